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
    package init(id: TabletID, epoch: UInt64, definitionIndex: UInt64 = 0, isFormer: Bool = false) {
      self.isFormer = isFormer
      self.id = id
      self.epoch = epoch
      self.definitionIndex = definitionIndex
    }
  }

  /// A write changes only the first tablet.
  package var tablets: [Tablet]
  /// Empty if `isLockOnly`.
  package var sql: String
  /// Rows of values for ?1, ?2 …, encoded by `RowCodec`. The text runs once per row.
  package var parameters: [UInt8]
  package var parameterColumns: Int
  /// With 0 and with 1 the text runs once.
  package var parameterRows: Int
  package var isWrite: Bool
  package var locking: WriteLocking
  /// The lock on rows that a write updates to what they are already. For a query with SKIP LOCKED and no `rowLocks`: the
  /// lock that rows must admit.
  package var unchangedStrength = RowLockStrength.noKeyUpdate
  /// For a query: the rows to lock among those that it returns.
  package var rowLocks: [RowLock] = []
  /// What to do if one of them is not free.
  package var lockWait = LockWait.block
  /// The rows that SKIP LOCKED leaves out. Set by the engine.
  package var heldRows: HeldRows?
  /// Set if its statement uses several partitions, one after another. It fails with 40001 if a row that it would have found
  /// at this moment has gone to another partition since.
  package var beganAt: Timestamp?
  /// A write that only locks rows. With `isLockOnly`: others may still do that.
  package var changesNothing = false
  /// The rows that it deletes go to another partition.
  package var movesRows = false
  /// Until the transaction ends, inserts wait if they would change what it finds.
  package var locksGaps = false
  /// Locks the first tablet like a write and runs nothing.
  package var isLockOnly = false
  /// Takes or releases an advisory lock and runs nothing. Then it names no tablets.
  package var advisoryLock: AdvisoryLock?
  /// Runs nothing, and locks each of its parameters in the first tablet as if it were a row.
  package var locksValues = false
  /// How a write counts updated rows; nil: once each.
  package var counting: RowCounting?
  /// Number of columns that it returns; 0: no rows.
  package var resultColumns: Int
  package init(
    tablets: [Tablet], sql: String, parameters: [UInt8] = [], parameterColumns: Int = 0, parameterRows: Int = 0,
    isWrite: Bool = false, locking: WriteLocking = .tablet, resultColumns: Int = 0
  ) {
    self.tablets = tablets
    self.sql = sql
    self.parameters = parameters
    self.parameterColumns = parameterColumns
    self.parameterRows = parameterRows
    self.isWrite = isWrite
    self.locking = locking
    self.resultColumns = resultColumns
  }

  package var tabletIDs: [TabletID] { tablets.map(\.id) }

  package var namesFormerTablet: Bool { tablets.contains(where: \.isFormer) }

  /// Locks a whole tablet until the end of the transaction.
  package static func lock(_ tablet: Tablet) -> ShardFragment {
    var fragment = ShardFragment(tablets: [tablet], sql: "", isWrite: true)
    fragment.isLockOnly = true
    return fragment
  }
}

/// Rows that other transactions have locked.
package final class HeldRows: Sendable, Equatable {
  /// Takes a tablet and a row's key.
  package let contains: @Sendable (TabletID, [UInt8]) -> Bool

  package init(contains: @escaping @Sendable (TabletID, [UInt8]) -> Bool) { self.contains = contains }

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
    self.init(tablets: [], sql: "")
    (advisoryLock, lockWait) = (lock, wait)
  }
}
