import EventLoop
import KeyConstraints
import Metadata
import RowStreams
import Plans
import SQLTypes
import SessionCore
import SessionModel
import ShardClient

/// The result of a write.
@LoopActor
package struct WriteOutcome {
  package var affected = 0
  /// The rows that an INSERT has tried to write.
  package var offered = 0
  /// Rows that lookups have found.
  package var lookedUp = 0
  /// Set if all rows that the new ones refer to were looked up in their request: so many.
  package var lookups: Int?
  /// The last rows that tablets have returned; nil if they return none.
  package var rows: RowBatch?
  /// The earlier rows of a statement's RETURNING.
  private var store: RowStore?
  /// What the rows mean for foreign keys; nil if there is nothing to check.
  package var keys: CheckedKeys?
  /// The numbers of the rows that the last numbered fragments have written, in the order of their answers.
  package var rowNumbers: [Int] = []
  /// For a mirror table, the changed rows of each copy.
  private var affectedByShard: [ShardID: Int] = [:]

  /// What foreign keys still have to check.
  package var uncheckedKeys: CheckedKeys? { lookups == lookedUp ? nil : keys }

  /// An empty result.
  ///
  /// - Parameter columnCount: number of columns of RETURNING; 0 if there is none.
  package init(columnCount: Int, checks: ReferenceChecks? = nil) {
    rows = columnCount > 0 ? RowBatch(columnCount: columnCount) : nil
    keys = checks.map { CheckedKeys($0) }
  }

  /// The same for a whole statement, which may return any number of rows: see `result`.
  package init(returning columnCount: Int, checks: ReferenceChecks? = nil, _ session: SessionState) {
    self.init(columnCount: columnCount, checks: checks)
    if columnCount > 0 { store = RowStore(columnCount: columnCount, session) }
  }

  /// All rows of RETURNING; nil if there is none.
  package func result() async throws(SQLError) -> (any BatchSource)? {
    guard let rows else { return nil }
    guard let store, store.rowCount > 0 else { return StaticSource(rows) }
    try await store.append(rows)
    return store.source()
  }

  /// Adds what the statement has done to another table.
  package mutating func add(_ other: WriteOutcome) async throws(SQLError) {
    affected += other.affected
    offered += other.offered
    guard let source = try await other.result() else { return }
    defer { source.close() }
    while let batch = try await source.next() {
      for index in 0..<batch.rowCount { rows?.append(batch[index]) }
      try await storeRows()
    }
  }

  /// Keeps `rows` short. Their order must be final.
  package mutating func storeRows() async throws(SQLError) {
    guard let store, let batch = rows, batch.rowCount >= store.sliceRows else { return }
    rows = RowBatch(columnCount: batch.columnCount)
    try await store.append(batch)
  }

  /// Adds a part of the answer to the chunk's request.
  package mutating func add(_ answer: ShardAnswer, to chunk: WriteChunk) throws(SQLError) {
    switch answer {
    case .rows(let fragment, let rowCount, let values):
      guard !chunk.sources[fragment].fragment.fragment.isCopy else { return }
      // See `KeyLookup.atCopy`.
      if lookups != nil, chunk.fragments[fragment].kind == .query { return lookedUp -= rowCount }
      try add(
        ShardReader.Rows(fragment: fragment, rowCount: rowCount, values: values),
        isNumbered: chunk.sources[fragment].fragment.isNumbered)
    case .done(let fragment, let affected):
      let source = chunk.sources[fragment].fragment
      guard source.entryBatch == nil else { return }
      if source.kind == .query { lookedUp += chunk.fragments[fragment].parameterRows }
      if source.isLookup { lookedUp += affected } else { add(affected, by: source.fragment) }
    case .committed, .prepared, .changes: break
    }
  }

  /// Completes the result of a committed request whose answer broke off. The shard remembers counts, but no rows.
  mutating func addLostAnswers(of reader: ShardReader, from first: Int, to chunk: WriteChunk) throws(SQLError) {
    let counts = reader.sentCommit?.affected ?? []
    for (index, fragment) in reader.request.fragments.enumerated().dropFirst(first) {
      guard fragment.resultColumns == 0, counts.count == reader.request.fragments.count else {
        throw SQLError(
          .statementCompletionUnknown, "the statement was committed, but its result was lost",
          detail: "The answer of shard \(reader.request.shardID) broke off.")
      }
      try add(.done(fragment: index, affected: Int(clamping: counts[index])), to: chunk)
    }
  }

  /// Each row has the columns of RETURNING, those that foreign keys check, and its number.
  package mutating func add(_ encoded: ShardReader.Rows, isNumbered: Bool) throws(SQLError) {
    let (returned, checked) = (rows?.columnCount ?? 0, keys?.checks.columnCount ?? 0)
    let width = returned + checked + (isNumbered ? 1 : 0)
    guard width > 0 else { return }
    let batch = try encoded.batch(columnCount: width)
    for index in 0..<batch.rowCount {
      let row = batch[index]
      rows?.append(row.prefix(returned))
      if checked > 0 { keys?.add(row.dropFirst(returned).prefix(checked)) }
      if isNumbered { rowNumbers.append(Int(row.last?.integerValue ?? 0)) }
    }
  }

  /// Adds the rows that a fragment has changed.
  package mutating func add(_ count: Int, by fragment: Fragment) {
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
