import Metadata
import SQLTypes

/// Invariant 19, on the rows that the log's decisions have committed. The methods return what is wrong.
struct IndexChecker {
  typealias Tables = [ObjectID: [IndexRow: IndexRow]]

  /// By table and key.
  private(set) var committed: Tables = [:]
  var undecided: [GlobalTransactionID: [IndexWrite]] = [:]

  /// In every phase, an entry matches its row. A readable index also lacks none.
  mutating func recorded(_ image: Image, _ tableID: ObjectID) -> String? {
    for (id, writes) in undecided {
      guard let outcome = image.transactions.open[id]?.outcome else { continue }
      undecided[id] = nil
      for write in writes where outcome == .commit {
        committed[write.tablet.tableID, default: [:]][write.key] = write.row
      }
    }
    for global in GlobalIndexes(image).of(table: tableID) {
      let (present, expected) = (
        Set(committed[global.entryTable.id, default: [:]].values), Self.entries(global, committed)
      )
      if !present.isSubset(of: expected) { return "\(global.index.name) has an entry that matches no row" }
      if global.isReadable, present != expected { return "\(global.index.name) is readable, but lacks an entry" }
    }
    return nil
  }

  static func lookedUp(_ value: StoredValue, in global: GlobalIndex, found: [IndexRow], snapshot: Tables) -> String? {
    let expected = entries(global, snapshot).filter { $0[0] == value }
    return Set(found) == expected ? nil : "a lookup of \(value) in \(global.index.name) differs from the table"
  }

  private static func entries(_ global: GlobalIndex, _ tables: Tables) -> Set<IndexRow> {
    let all = tables[global.index.tableID, default: [:]].values.map { row in global.columns.map { row[$0 - 1] } }
    return Set(all.filter { $0[0] != .null })
  }
}
