import Coordination
import Metadata
import SQLPlan
import SQLTypes
import SessionModel
import StorageModel

/// The result of a write.
package struct WriteOutcome {
  var affected = 0
  /// Rows that lookups have found.
  var lookedUp = 0
  /// Rows of RETURNING.
  var rows: RowBatch?
  /// What the rows mean for foreign keys; nil if there is nothing to check.
  var keys: CheckedKeys?
  /// The numbers of the rows that the last numbered fragments have written, in the order of their answers.
  var rowNumbers: [Int] = []
  /// For a mirror table, the changed rows of each copy.
  private var affectedByShard: [ShardID: Int] = [:]

  /// An empty result.
  ///
  /// - Parameter columnCount: number of columns of RETURNING; 0 if there is none.
  init(columnCount: Int, checks: ReferenceChecks? = nil) {
    rows = columnCount > 0 ? RowBatch(columnCount: columnCount) : nil
    keys = checks.map { CheckedKeys($0) }
  }

  /// Adds the rows that a fragment has changed.
  mutating func add(_ count: Int, by fragment: Fragment) {
    if !fragment.isCopy { affected += count }
    if fragment.tablets.first?.copies.isEmpty == false { affectedByShard[fragment.shardID, default: 0] += count }
  }

  /// Sorts the rows that numbered fragments have just returned by their numbers.
  mutating func restoreOrder() {
    guard let all = rows, zip(rowNumbers, rowNumbers.dropFirst()).contains(where: { $0 > $1 }) else { return }
    let start = all.rowCount - rowNumbers.count
    var sorted = RowBatch(
      columnCount: all.columnCount, rowCount: start, values: Array(all.values.prefix(start * all.columnCount)))
    for place in rowNumbers.indices.sorted(by: { rowNumbers[$0] < rowNumbers[$1] }) {
      sorted.append(all[start + place])
    }
    rows = sorted
  }

  /// Throws if the copies of a mirror table changed different numbers of rows. The statement must then be rolled back.
  func checkCopies() throws(SQLError) {
    guard Set(affectedByShard.values).count > 1 else { return }
    let counts = affectedByShard.sorted { $0.key < $1.key }.map { "\($0.value) on shard \($0.key)" }
    throw SQLError(
      .serializationFailure, "could not serialize access: the copies of a mirror table did not change alike",
      detail: "Rows changed: \(counts.joined(separator: ", ")).", hint: "Retry the transaction.")
  }
}

/// A fragment with its parameter rows.
struct WriteFragment {
  var fragment: Fragment
  /// Values of ?1, ?2 … for each run. One empty row means one run without values.
  var rows: [[StoredValue]]
  /// Whether the fragment inserts `rows`, one per run.
  var isInsert = false
  /// See `InsertPlan.numbersRows`.
  var isNumbered = false
  /// Locks the tablet and runs nothing.
  var isLockOnly = false
  /// The rows that it deletes go to another partition.
  var movesRows = false
  /// See `ShardFragment.locksGaps`.
  var locksGaps = false
  /// See `ShardFragment.beganAt`.
  var beganAt: Timestamp?
  /// Locks rows and changes nothing. With `isLockOnly`: others may still lock rows.
  var isLookup = false
  /// The lock of a lookup. Rows that others refer to must only keep their keys.
  var strength = RowLockStrength.keyShare
  var lockWait = LockWait.block

  var locking: WriteLocking { isLockOnly ? .tablet : fragment.isKeyed ? .keyedRows : .rows }
}

/// The changes of an UPDATE or DELETE by key.
struct KeyedChanges {
  var fragments: [WriteFragment] = []
  /// An UPDATE that moves rows to other tablets first removes them from theirs.
  var removals: [WriteFragment] = []
}

/// The fragments of one request, with the rows from which they were made, for errors.
struct WriteChunk {
  var fragments: [ShardFragment] = []
  var sources: [(fragment: WriteFragment, firstRow: Int)] = []
}

/// Splits fragments into requests of about a megabyte, which are encoded one at a time.
struct WriteChunks {
  /// Approximate size of the values in one request.
  private static let requestBytes = 1 << 20

  private let fragments: [WriteFragment]
  private var place = 0
  private var row = 0

  init(_ fragments: [WriteFragment]) { self.fragments = fragments }

  mutating func next() -> WriteChunk? {
    var chunk = WriteChunk()
    var bytes = 0
    while place < fragments.count, bytes < Self.requestBytes {
      let source = fragments[place]
      guard row < source.rows.count else {
        place += 1
        row = 0
        continue
      }
      let first = row
      var parameters: [UInt8] = []
      while row < source.rows.count, row == first || bytes + parameters.count < Self.requestBytes {
        RowCodec.append(source.rows[row], to: &parameters)
        row += 1
      }
      bytes += parameters.count
      var fragment = ShardFragment(
        tablets: source.fragment.tablets.map(\.reference), sql: source.fragment.sql, parameters: parameters,
        parameterColumns: source.rows[first].count, parameterRows: row - first, isWrite: true, locking: source.locking,
        resultColumns: source.fragment.columnCount)
      fragment.isLockOnly = source.isLockOnly
      fragment.movesRows = source.movesRows
      fragment.locksGaps = source.locksGaps
      (fragment.beganAt, fragment.changesNothing) = (source.beganAt, source.isLookup)
      fragment.counting = source.fragment.counting
      if source.isLookup { (fragment.unchangedStrength, fragment.lockWait) = (source.strength, source.lockWait) }
      chunk.fragments.append(fragment)
      chunk.sources.append((source, first))
    }
    return chunk.fragments.isEmpty ? nil : chunk
  }
}
