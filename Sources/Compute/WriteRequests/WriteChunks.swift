import Coordination
import Metadata
import PreparedStatements
import Plans
import SQLTypes
import StorageModel

/// A fragment with its parameter rows.
package struct WriteFragment {
  package var fragment: Fragment
  /// Values of ?1, ?2 … for each run. One empty row means one run without values.
  package var rows: [[StoredValue]]
  package var kind: ShardFragment.Kind
  /// Whether it inserts or replaces `rows`, one per run.
  var isInsert: Bool
  /// See `InsertPlan.numbersRows`.
  var isNumbered: Bool
  /// The rows that it deletes go to another partition or piece, or an update has deleted the rows that it inserts.
  package var movesRows: Bool
  /// See `ShardFragment.leavesPartition`.
  package var leavesPartition = false
  /// See `ShardFragment.locksGaps`.
  package var locksGaps: Bool
  /// See `ShardFragment.locksSearch`.
  package var locksSearch = false
  /// See `ShardFragment.ignoresSnapshot`.
  package var ignoresSnapshot = false
  /// See `ShardFragment.beganAt`.
  package var beganAt: Timestamp?
  /// The lock of a lookup. Rows that others refer to must only keep their keys.
  package var strength: RowLockStrength
  package var lockWait: LockWait

  /// For each of `rows`, its place in the order in which the statement locks them. No two rows of a table have the same.
  /// Empty if the order does not matter.
  package var positions: [Int]
  /// See `ChangeLabel`. With a role, each of `rows` has a number.
  package var streamRole: ChangeLabel.Role?
  package var streamNumbers: [UInt64] = []

  /// A query that must see the writes of its request. Its rows are the outcome's.
  package var followsWrites = false
  /// Each run changes one row, which it finds by its key.
  var isByKey: Bool
  /// The number of trailing result columns that are only for `WatchedWrites`.
  var watchedKeyColumns = 0
  var maintenance = Maintenance.absent

  /// Its part in keeping global indexes right. Only `ShardWrites.send` gives it one.
  enum Maintenance {
    /// The shard refuses to change an indexed column.
    case absent
    case reports(to: ReportedChanges)
    /// The entries of its rows are sent with it.
    case isAccompanied
    /// It writes entries.
    case writes(EntryBatch)
  }

  package init(
    fragment: Fragment, rows: [[StoredValue]], kind: ShardFragment.Kind = .change, isInsert: Bool = false,
    isNumbered: Bool = false,
    movesRows: Bool = false, locksGaps: Bool = false, beganAt: Timestamp? = nil, strength: RowLockStrength = .keyShare,
    lockWait: LockWait = .block, isByKey: Bool = false, positions: [Int] = []
  ) {
    self.positions = positions
    (self.fragment, self.rows, self.kind, self.isByKey) = (fragment, rows, kind, isByKey)
    (self.isInsert, self.isNumbered, self.movesRows) = (isInsert, isNumbered, movesRows)
    (self.locksGaps, self.beganAt, self.strength, self.lockWait) = (locksGaps, beganAt, strength, lockWait)
  }

  /// The global indexes whose entries it may affect.
  package var affectedEntries: EntryLayout? {
    isLookup || kind.locksTablet || fragment.entryEffect == .unchanged ? nil : fragment.tablets.first?.entries
  }
  var entryBatch: EntryBatch? { if case .writes(let batch) = maintenance { batch } else { nil } }
  /// A query looks for keys at the copy of an automatic mirror.
  var isLookup: Bool { kind.changesNothing || kind == .query }
  /// Whether each run writes or locks at most one row.
  var isPerRow: Bool { isInsert || isLookup || isByKey || fragment.isKeyed }
  var locking: WriteLocking { kind.locksTablet ? .tablet : fragment.isKeyed ? .keyedRows : .rows }
}

extension InsertPlan {
  package var fragmentKind: ShardFragment.Kind {
    switch onConflict {
    case .fail: .insert
    case .skip: .insertOrSkip
    case .update: .upsert
    case .replace: .change
    }
  }
}

extension [WriteFragment] {
  package var rowCount: Int { reduce(0) { $0 + $1.rows.count } }
}

/// The fragments of one request, with the rows from which they were made, for errors.
package struct WriteChunk {
  package var shardID: ShardID
  package var fragments: [ShardFragment] = []
  fileprivate var ownSources: [(fragment: WriteFragment, firstRow: Int)] = []
  /// Set if it shares its fragments with other runs of a prepared statement.
  fileprivate var route: PreparedRoutes.Route?
  /// The row of such a shared chunk: see `ShardRequest.parameters`.
  package var parameters: [UInt8]?

  var sources: [(fragment: WriteFragment, firstRow: Int)] {
    guard let route else { return ownSources }
    let kind = fragments[0].kind
    return [
      (
        WriteFragment(
          fragment: route.fragment, rows: [], kind: kind, isInsert: kind == .insert, locksGaps: fragments[0].locksGaps),
        0
      )
    ] + route.lookups.map { (WriteFragment(fragment: $0.fragment, rows: [], kind: .rowLocks), 0) }
  }
}

extension PreparedRoutes.Route {
  /// Keeps the chunk of one row, without that row.
  package func share(_ chunk: WriteChunk) {
    sentWrite = chunk.fragments
    for place in sentWrite.indices { sentWrite[place].parameters = [] }
  }

  /// The shared chunk with another row.
  package func chunk(with row: [StoredValue]) -> WriteChunk {
    var fragments = sentWrite
    for place in lookups.indices {
      fragments[place + 1].parameters = RowCodec.encode(lookups[place].columns.map { row[$0 - 1] })
    }
    return WriteChunk(shardID: fragment.shardID, fragments: fragments, route: self, parameters: RowCodec.encode(row))
  }
}

/// Splits fragments into requests of about a megabyte, which are encoded one at a time.
package struct WriteChunks {
  /// Approximate size of the values in one request.
  private static let requestBytes = 1 << 20

  package let fragments: [WriteFragment]
  private let shardID: ShardID
  private var place = 0
  private var row = 0

  package init(_ fragments: [WriteFragment], to shardID: ShardID) {
    // Queries come first, so that the statement can be planned again if their copy is gone.
    let hasQueries = fragments.count > 1 && fragments.contains { $0.kind == .query && !$0.followsWrites }
    let ordered =
      hasQueries ? fragments.filter { $0.kind == .query } + fragments.filter { $0.kind != .query } : fragments
    (self.fragments, self.shardID) = (ordered.filter { !$0.rows.isEmpty }, shardID)
  }

  package var isAtEnd: Bool { place == fragments.count }

  package mutating func next() -> WriteChunk? {
    var chunk = WriteChunk(shardID: shardID)
    var bytes = 0
    while !isAtEnd, bytes < Self.requestBytes {
      let source = fragments[place]
      let first = row
      var parameters: [UInt8] = []
      parameters.reserveCapacity(source.rows[first].count * 12)
      while row < source.rows.count, row == first || bytes + parameters.count < Self.requestBytes {
        RowCodec.append(source.rows[row], to: &parameters)
        row += 1
      }
      bytes += parameters.count
      var fragment = ShardFragment(
        source.kind, tablets: source.fragment.tablets.map(\.reference), sql: source.fragment.sql,
        parameters: parameters,
        parameterColumns: source.rows[first].count, parameterRows: row - first, locking: source.locking,
        resultColumns: source.fragment.columnCount)
      (fragment.movesRows, fragment.locksGaps, fragment.beganAt) = (source.movesRows, source.locksGaps, source.beganAt)
      (fragment.leavesPartition, fragment.locksSearch) = (source.leavesPartition, source.locksSearch)
      (fragment.counting, fragment.ignoresClock) = (source.fragment.counting, !source.fragment.readsClock)
      (fragment.lockWait, fragment.ignoresSnapshot) = (source.lockWait, source.ignoresSnapshot)
      if fragment.isWrite || source.followsWrites { fragment.keyParameters = source.fragment.keyParameters }
      if source.isLookup { fragment.unchangedStrength = source.strength }
      if let entries = source.fragment.tablets.first?.entries { fragment.indexedColumns = entries.tabletColumns }
      switch source.maintenance {
      case .absent: break
      case .reports: fragment.reportsChanges = true
      case .isAccompanied: fragment.indexedColumns = []
      case .writes(let batch): fragment.ignoresSnapshot = batch.ignoresSnapshot
      }
      chunk.fragments.append(fragment)
      chunk.ownSources.append((source, first))
      if row == source.rows.count { (place, row) = (place + 1, 0) }
    }
    return chunk.fragments.isEmpty ? nil : chunk
  }
}
