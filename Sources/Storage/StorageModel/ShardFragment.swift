import Coordination
import Metadata
import SQLTypes

/// An SQL text for one shard, in the dialect of its storage engine, with parameters (`kunlog.storage.v1.Fragment`). A
/// compute node plans it and an engine runs it.
package struct ShardFragment: Sendable, Equatable {
  /// A tablet, with the route and the definition that the fragment was planned for.
  package struct Tablet: Sendable, Equatable {
    package var id: TabletID
    /// The epoch of the route.
    package var epoch: UInt64
    /// The table's `TableDefinition.definitionIndex`. The text may fit no other definition.
    package var definitionIndex: UInt64
    /// It has moved to another shard after the snapshot, and is read as this shard had it.
    package var isFormer: Bool
    /// The fragment's condition fixes all columns of a unique key.
    package var isSearchedByUniqueKey = false
    /// The statement may find more rows if this tablet loses one.
    package var isAntiJoined = false
    /// The columns that decide which of its rows the fragment changes or locks.
    package var searchedColumns = ColumnMask()
    package init(id: TabletID, epoch: UInt64, definitionIndex: UInt64 = 0, isFormer: Bool = false) {
      self.isFormer = isFormer
      self.id = id
      self.epoch = epoch
      self.definitionIndex = definitionIndex
    }
  }

  /// What a fragment does.
  package enum Kind: Sendable {
    case query
    /// UPDATE, DELETE or REPLACE.
    case change
    /// Inserts each of its rows, or fails.
    case insert
    /// ON CONFLICT DO NOTHING.
    case insertOrSkip
    /// ON CONFLICT DO UPDATE.
    case upsert
    /// A write that changes nothing, and so only locks its rows.
    case rowLocks
    /// Runs nothing, and locks each of its parameters in the first tablet as if it were a row.
    case valueLocks
    /// Runs nothing, and locks the first tablet like a write.
    case tabletLock
    /// The same, but others may still lock rows.
    case lockAgainstWrites
    /// Takes or releases its `advisoryLock`. It names no tablets.
    case advisoryLock

    /// Whether it is a write that only locks.
    package var changesNothing: Bool { self == .rowLocks || self == .valueLocks || self == .lockAgainstWrites }
    package var locksTablet: Bool { self == .tabletLock || self == .lockAgainstWrites }
    package var inserts: Bool { self == .insert || self == .insertOrSkip || self == .upsert }
  }

  /// Keys of a tablet's rows, each as two blobs: its name and its encoded values. NULLs stand for a moved row whose key is unknown.
  package enum KeyList: Sendable {
    /// The keys that commits after the snapshot have removed.
    case removed
    /// The keys of the rows that the transaction has changed.
    case written
  }

  package let kind: Kind
  /// A write changes only the first tablet.
  package var tablets: [Tablet]
  /// Empty if its kind runs nothing.
  package var sql: String
  /// Rows of values for ?1, ?2 …, encoded by `RowCodec`. The text runs once per row.
  package var parameters: [UInt8]
  package var parameterColumns: Int
  /// With 0 and with 1 the text runs once.
  package var parameterRows: Int
  /// Follows from `kind`.
  package let isWrite: Bool
  package var locking: WriteLocking
  /// The lock on rows that a write updates to what they are already. For a query with SKIP LOCKED and no `rowLocks`: the
  /// lock that rows must admit.
  package var unchangedStrength = RowLockStrength.noKeyUpdate
  /// For a query: the rows to lock among those that it returns.
  package var rowLocks: [RowLock] = []
  /// What to do if one of them is not free.
  package var lockWait = LockWait.block
  /// The rows that SKIP LOCKED leaves out. A compute node may list some, and the engine adds its own.
  /// Without SKIP LOCKED: keys of `KeyList.removed` whose rows the snapshot must not show.
  package var heldRows: HeldRows?
  /// A query of one tablet returns this list instead of running `sql`.
  package var keyList: KeyList?
  /// Set if its statement uses several partitions, one after another. It fails with 40001 if a row that it would have found
  /// at this moment has gone to another partition since.
  package var beganAt: Timestamp?
  /// The rows that it deletes go to another partition or piece, or those that it inserts come from one.
  package var movesRows = false
  /// They do not just change their piece.
  package var leavesPartition = false
  /// Until the transaction ends, inserts wait if they would change what it finds.
  package var locksGaps = false
  /// Until the transaction ends, updates of `searchedColumns` wait if it would then find their rows. `locksGaps` implies it.
  package var locksSearch = false
  /// Its text does not ask for the time of the statement, as MySQL's NOW() does, or for the present time.
  package var ignoresClock = false
  /// The columns of the written tablet, from 0, that global indexes copy. Changing them is an error without `reportsChanges`.
  package var indexedColumns: [Int] = []
  /// It returns the old and new values of those columns, for each row in which they change.
  package var reportsChanges = false
  /// It writes as under READ COMMITTED, whatever its transaction's level.
  package var ignoresSnapshot = false
  /// For each of the tablet's first columns: the parameter, from 1, that this key column equals in all rows that it reads; 0: none.
  /// A write names its whole key or nothing. `rowLocks` with a key have no other condition.
  package var keyParameters: [Int] = []
  /// Set if its changes may be published.
  package var label: ChangeLabel?
  package private(set) var advisoryLock: AdvisoryLock?
  /// How a write counts updated rows; nil: once each.
  package var counting: RowCounting?
  /// Number of columns that it returns; 0: no rows.
  package var resultColumns: Int
  package init(
    _ kind: Kind, tablets: [Tablet], sql: String, parameters: [UInt8] = [], parameterColumns: Int = 0,
    parameterRows: Int = 0,
    locking: WriteLocking = .tablet, resultColumns: Int = 0
  ) {
    self.tablets = tablets
    self.sql = sql
    self.parameters = parameters
    self.parameterColumns = parameterColumns
    self.parameterRows = parameterRows
    (self.kind, isWrite) = (kind, kind != .query && kind != .advisoryLock)
    self.locking = locking
    self.resultColumns = resultColumns
  }

  package var tabletIDs: [TabletID] { tablets.map(\.id) }

  package var namesFormerTablet: Bool { tablets.contains(where: \.isFormer) }
}

extension [ShardFragment] {
  /// Whether they differ at most in their parameters and labels.
  package func areLike(_ others: [ShardFragment]) -> Bool {
    count == others.count
      && withUnsafeBufferPointer { own in
        others.withUnsafeBufferPointer { other in
          own.indices.allSatisfy { (own.baseAddress! + $0).isLike(other.baseAddress! + $0) }
        }
      }
  }
}

extension UnsafePointer<ShardFragment> {
  /// By pointers, because copying two fragments costs more than comparing them.
  fileprivate func isLike(_ other: Self) -> Bool {
    pointee.kind == other.pointee.kind && pointee.advisoryLock == other.pointee.advisoryLock
      && pointee.tablets == other.pointee.tablets && pointee.sql == other.pointee.sql
      && pointee.parameterColumns == other.pointee.parameterColumns
      && pointee.parameterRows == other.pointee.parameterRows && pointee.isWrite == other.pointee.isWrite
      && pointee.locking == other.pointee.locking
      && pointee.unchangedStrength == other.pointee.unchangedStrength && pointee.rowLocks == other.pointee.rowLocks
      && pointee.lockWait == other.pointee.lockWait && pointee.keyList == other.pointee.keyList
      && pointee.heldRows == other.pointee.heldRows && pointee.beganAt == other.pointee.beganAt
      && pointee.movesRows == other.pointee.movesRows && pointee.leavesPartition == other.pointee.leavesPartition
      && pointee.indexedColumns == other.pointee.indexedColumns
      && pointee.reportsChanges == other.pointee.reportsChanges
      && pointee.ignoresSnapshot == other.pointee.ignoresSnapshot
      && pointee.keyParameters == other.pointee.keyParameters && pointee.locksSearch == other.pointee.locksSearch
      && pointee.locksGaps == other.pointee.locksGaps && pointee.counting == other.pointee.counting
      && pointee.resultColumns == other.pointee.resultColumns && pointee.ignoresClock == other.pointee.ignoresClock
  }
}

/// Rows that other transactions have locked.
package final class HeldRows: Sendable, Equatable {
  /// Rows whose locks only compute nodes know: each a tablet's id and a row key, encoded by `RowCodec`.
  package let listed: Set<[UInt8]>
  private let isLocked: @Sendable (TabletID, [UInt8]) -> Bool

  package init(listed: Set<[UInt8]>, isLocked: @escaping @Sendable (TabletID, [UInt8]) -> Bool = { _, _ in false }) {
    (self.listed, self.isLocked) = (listed, isLocked)
  }

  /// The element of `listed` for a row.
  package static func entry(_ tablet: TabletID, _ key: [UInt8]) -> [UInt8] {
    RowCodec.encode([.integer(Int64(bitPattern: tablet.rawValue))]) + key
  }

  package func contains(_ tablet: TabletID, _ key: [UInt8]) -> Bool {
    isLocked(tablet, key) || !listed.isEmpty && listed.contains(Self.entry(tablet, key))
  }

  /// In any order.
  package func listedKeys(of tablet: TabletID) -> [[UInt8]] {
    let prefix = Self.entry(tablet, [])
    return listed.filter { $0.starts(with: prefix) }.map { Array($0.dropFirst(prefix.count)) }
  }

  package static func == (left: HeldRows, right: HeldRows) -> Bool { left === right }
}

/// What a write locks until its transaction ends.
package enum WriteLocking: Sendable {
  /// The written tablet.
  case tablet
  /// The changed rows.
  case rows
  /// Like `rows`. The text contains a key and changes at most the row with that key, per parameter row.
  case keyedRows
}

/// A lock on a name that applications agree on.
package struct AdvisoryLock: Sendable, Hashable {
  package var name: [UInt8]
  package var isShared: Bool
  /// Release it.
  package var releases: Bool
  /// The session had it under the shard's former leader.
  package var reclaims: Bool
  package init(name: [UInt8], isShared: Bool, releases: Bool = false, reclaims: Bool = false) {
    self.name = name
    self.isShared = isShared
    self.releases = releases
    self.reclaims = reclaims
  }
}

extension ShardFragment {
  /// A fragment that takes or releases an advisory lock.
  package init(_ lock: AdvisoryLock, _ wait: LockWait) {
    self.init(.advisoryLock, tablets: [], sql: "")
    (advisoryLock, lockWait) = (lock, wait)
  }
}
