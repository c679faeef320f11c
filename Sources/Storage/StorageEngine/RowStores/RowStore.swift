import Metadata
import SQLTypes

/// Holds the committed rows of an engine's tablets, in place of their files. Any thread may use it.
///
/// The shard's log writes the rows of a transaction to the store before the engine gets its entry, unless the transaction has a
/// definition for which the table is copied (`TableVersion.keepsRows`). The engine writes all else.
package protocol RowStore: AnyObject, Sendable {
  var tablets: [StoredTablet] { get }
  func tablet(_ id: TabletID) -> StoredTablet?
  /// The rows as of an entry of the shard's log. No version of a later entry may have been asked for. Does not block.
  func version(of tablet: TabletID, at index: UInt64) -> (any TableVersion)?
  /// The same for a reader of the whole table, which a replica may serve.
  func versionToCopy(of tablet: TabletID, at index: UInt64) -> (any TableVersion)?
  /// Estimates. Does not block.
  var sizes: [TabletID: UInt64] { get }
  /// Returns a test that throws if a table with this definition cannot hold a row. Throws if there can be no such table.
  func rowCheck(for definition: TabletRedefinition) throws(SQLError) -> (TabletRow) throws(SQLError) -> Void

  // These block. Each records the entry's index once its change is complete, and can be repeated until then.

  /// Creates a table, or replaces one, with the rows that the body returns up to its first nil.
  func replace(_ tablet: StoredTablet, rows: () throws(RowStoreFailure) -> TabletRow?) throws(RowStoreFailure)
  /// Changes the definition of a table whose columns and key stay the same.
  func redefine(_ tablet: StoredTablet) throws(RowStoreFailure)
  func drop(_ tablet: TabletID) throws(RowStoreFailure)
  /// Writes rows that arrive from another shard. Earlier versions of the table are lost.
  func write(arriving changes: TabletChangeset, at index: UInt64) throws(RowStoreFailure)
  /// Records that the table lacks an entry's changes, and must not be used.
  func refuse(_ tablet: TabletID, reason: String, at index: UInt64) throws(RowStoreFailure)
  func writeCheckpoint(_ state: EngineState) throws(RowStoreFailure)
}

/// A tablet in a `RowStore`.
package struct StoredTablet: Sendable {
  package let id: TabletID
  package var definition: TabletRedefinition
  package var generation: UInt64
  /// The last entry that the engine has written to it.
  package var appliedIndex: UInt64
  /// Why it must not be used.
  package var refusal: String?

  package init(id: TabletID, definition: TabletRedefinition, generation: UInt64, appliedIndex: UInt64) {
    (self.id, self.definition, self.generation, self.appliedIndex) = (id, definition, generation, appliedIndex)
  }
}

package enum RowStoreFailure: Error, Sendable {
  /// The store has not taken the change, and goes on.
  case refused(SQLError)
  /// The change may or may not have been made, and the store is of no more use.
  case lost(SQLError)

  package var error: SQLError {
    switch self {
    case .refused(let error), .lost(let error): error
    }
  }
}

/// The committed rows of a tablet at one moment. Later commits do not change it.
package protocol TableVersion: AnyObject, Sendable {
  var access: TableAccess { get }
  /// Whether a search compares a column with this value exactly as SQLite does.
  func canCompare(_ value: StoredValue, with column: Int) -> Bool
  func canHold(_ value: StoredValue, in column: Int) -> Bool
  /// Throws if the table cannot hold the row.
  func check(_ row: TabletRow) throws(SQLError)
  /// Whether the table can get this definition without a copy of its rows.
  func keepsRows(under definition: TabletRedefinition) -> Bool
  /// Whether the first row comes before the second in the search's result.
  func precedes(_ first: TabletRow, _ second: TabletRow, in search: RowSearch) -> Bool
  func rows(_ search: RowSearch) -> any RowCursor
}

/// Reads the result of a search. One thread at a time uses it.
package protocol RowCursor: AnyObject {
  /// nil after the last row. Blocks.
  func next() throws(SQLError) -> TabletRow?
}
