import SQLTypes
import StorageEngine
import Synchronization

/// An InnoDB table as of one entry of the shard's log: its present rows, with the later commits undone.
final class StoredVersion: TableVersion {
  /// The rows that later commits have changed, as they were before.
  struct EarlierRows {
    /// The last commit that was read.
    fileprivate var index: UInt64
    fileprivate var sizeBytes = 0
    /// By `TableAccess.key`; nil: there was no row.
    fileprivate(set) var byKey: [[UInt8]: TabletRow?] = [:]
    /// The same rows, in the order in which they were changed.
    fileprivate(set) var all: [TabletRow] = []
  }

  let table: StoredTable
  let shape: TableShape
  let connections: StoreConnections
  /// Asked before the primary.
  let replica: ReplicaReader?
  private let index: UInt64
  private let epoch: Int
  private let earlier: Mutex<EarlierRows>

  init(
    of table: StoredTable, _ shape: TableShape, index: UInt64, epoch: Int, _ connections: StoreConnections,
    replica: ReplicaReader?
  ) {
    (self.table, self.shape, self.index, self.epoch, self.connections) = (table, shape, index, epoch, connections)
    self.replica = replica
    earlier = Mutex(EarlierRows(index: index))
  }

  deinit { table.releaseVersion(at: index) }

  /// Call it after a query. Throws if the version is lost.
  func withEarlierRows(_ body: (EarlierRows) -> Void) throws(SQLError) {
    try earlier.withLock { (earlier) throws(SQLError) in
      for commit in try table.commits(after: earlier.index, epoch: epoch) {
        let size = earlier.sizeBytes + commit.changes.reduce(0) { $0 + $1.count }
        guard size <= StoredTable.maximumUndoBytes else { throw StoredTable.tooOld }
        for changes in commit.changes { try undo(changes, in: &earlier) }
        (earlier.index, earlier.sizeBytes) = (commit.index, size)
      }
      body(earlier)
    }
  }

  /// Only the first change of a row counts.
  private func undo(_ changes: LargeBytes, in earlier: inout EarlierRows) throws(SQLError) {
    try RowChange.forEach(in: changes) { (change) throws(SQLError) in
      let (old, new) = try change.wholeRows()
      if let old, case let key = access.key(of: old), earlier.byKey.index(forKey: key) == nil {
        earlier.byKey[key] = old
        earlier.all.append(old)
      }
      if let new, case let key = access.key(of: new), earlier.byKey.index(forKey: key) == nil {
        earlier.byKey.updateValue(nil, forKey: key)
      }
    }
  }

  var access: TableAccess { shape.access }

  func canCompare(_ value: StoredValue, with column: Int) -> Bool {
    var literal: [UInt8] = []
    return access.searchable.contains(column) && shape[column].appendSearchLiteral(value, to: &literal)
  }

  func canHold(_ value: StoredValue, in column: Int) -> Bool { (try? shape[column].check(value)) != nil }

  func check(_ row: TabletRow) throws(SQLError) { try shape.check(row) }

  func keepsRows(under definition: TabletRedefinition) -> Bool { shape.keepsRows(under: definition) }

  func precedes(_ first: TabletRow, _ second: TabletRow, in search: RowSearch) -> Bool {
    shape.precedes(first, second, in: search)
  }

  func rows(_ search: RowSearch) -> any RowCursor { PageCursor(search.fittingOneQuery, self) }
}
