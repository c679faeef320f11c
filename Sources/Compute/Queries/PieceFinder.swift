import ClusterTransactions
import EventLoop
import Metadata
import SQLPlanner
import SQLTypes
import SessionCore
import ShardClient
import TransactionSteps

/// Asks global indexes which pieces a statement needs. Where entries cannot tell, it names all pieces.
///
/// docs/design/global-indexes.md says why no row is missed.
@LoopActor
package struct PieceFinder {
  /// One request looks up at most this many values of keys.
  private static let maximumValues = 2000

  private let reading: QueryExecution
  private let scope: StatementScope
  private var session: SessionState { reading.session }
  private var transactions: TransactionControl { reading.engine.transactions }

  package init(_ reading: QueryExecution, _ scope: StatementScope) { (self.reading, self.scope) = (reading, scope) }

  /// The pieces that have no matching row at the snapshot; nil if no probe can tell.
  ///
  /// - Parameter snapshot: nil if the transaction has one, or reads the newest rows.
  func emptyPieces(_ probes: [EntryProbe], at snapshot: ClusterSnapshot?) async throws(AttemptFailure) -> Set<TabletID>?
  {
    let probes = probes.filter { reading.trusts($0.source, at: snapshot) }
    guard !probes.isEmpty, let answers = try await values(of: probes.map(\.fragments), at: snapshot) else { return nil }
    // Without a snapshot, a row could change its piece after its entry was read.
    let isFixed = session.transaction?.readsNewest != true && (session.transaction?.snapshot ?? snapshot) != nil
    let known = zip(probes, answers).compactMap { isFixed || $1.isEmpty ? $0.emptyPieces($1) : nil }
    return known.isEmpty ? nil : Set(known.joined())
  }

  /// For a whole unique key: the fragment for the piece that its entry names. If that finds no row, the caller must go the
  /// general way. Empty if there is no such row; nil if entries cannot tell.
  ///
  /// - Parameter locks: whether the fragments lock or change the row.
  package func likely(among fragments: [Fragment], _ probes: [EntryProbe], locks: Bool) async throws(AttemptFailure)
    -> [Fragment]?
  {
    guard fragments.count > 1, let probe = probes.first(where: \.isUnique) else { return nil }
    try await transactions.takeSnapshot(scope, joins: locks)
    // InnoDB waits for a transaction that has given a row this key. Its entry cannot be seen yet.
    let waits = locks && session.transaction?.mayLockGaps == true
    guard reading.canRead(probe.source), let found = try await values(of: [probe.fragments])?.first,
      found.count == 1 || found.isEmpty && !waits && reading.trusts(probe.source), let empty = probe.emptyPieces(found)
    else { return nil }
    let kept = fragments.filter { !$0.uses(anyOf: empty) }
    return kept.count == found.count ? kept : nil
  }

  /// Those fragments of an UPDATE, a DELETE or a locking query that can find rows, and their `ShardFragment.beganAt`.
  package func needed(among fragments: [Fragment], _ probes: [EntryProbe]) async throws(AttemptFailure) -> (
    fragments: [Fragment], beginning: ClusterSnapshot?
  ) {
    let probes = probes.filter { reading.trusts($0.source) }
    // After a wait, InnoDB also meets the rows that were committed meanwhile.
    guard fragments.count > 1, !probes.isEmpty, let transaction = session.transaction, !transaction.mayLockGaps,
      transaction.isRepeatableRead || transaction.snapshot == nil
    else { return (fragments, try await transactions.beginning(of: fragments, scope)) }
    var beginning: ClusterSnapshot?
    if transaction.isRepeatableRead {
      try await transactions.takeSnapshot(scope, joins: true)
    } else {
      beginning = try await transactions.snapshot(
        of: fragments + probes.flatMap(\.source.candidates), areCandidates: true, scope)
    }
    let empty = try await transaction.reading(newest: beginning == nil && transaction.readsNewest) {
      () throws(AttemptFailure) in try await emptyPieces(probes, at: beginning) ?? []
    }
    return (fragments.filter { !$0.uses(anyOf: empty) }, beginning)
  }

  /// The piece that probably has each referenced key, by the key's index.
  package func likelyPieces(of keys: [[StoredValue]], _ lookup: KeyLookup) async throws(AttemptFailure) -> [Int:
    TabletID]
  {
    guard let source = lookup.entries, let found = try await splitKeys(of: lookup.entryValues(keys), source) else {
      return [:]
    }
    var pieces: [Int: TabletID] = [:]
    for (key, values) in found.enumerated() { pieces[key] = values.first.flatMap(source.piece) }
    return pieces
  }

  /// For each value of an index, the split keys of the rows that have it; nil if the entries cannot tell.
  package func splitKeys(of keys: [[StoredValue]], _ source: EntrySource) async throws(AttemptFailure)
    -> [[StoredValue]]?
  {
    guard source.findsValues, reading.canRead(source), let first = keys.first else { return nil }
    var all = keys.map { _ in [StoredValue]() }
    let size = Self.maximumValues / (first.count + 1)
    for start in stride(from: 0, to: keys.count, by: size) {
      guard let found = try await values(of: [source.fragments(finding: keys[start...].prefix(size))])?.first else {
        return nil
      }
      for place in stride(from: 0, to: found.count, by: 2) {
        if let key = found[place].integerValue { all[Int(key)].append(found[place + 1]) }
      }
    }
    return all
  }

  /// The values that each list of fragments returns, with one request to each shard. nil if the entries have moved or gone.
  private func values(of lists: [[Fragment]], at snapshot: ClusterSnapshot? = nil) async throws(AttemptFailure)
    -> [[StoredValue]]?
  {
    let all = lists.enumerated().flatMap { list, fragments in fragments.map { (list: list, fragment: $0) } }
    let groups = Dictionary(grouping: all, by: \.fragment.shardID).sorted { $0.key < $1.key }.map(\.value)
    var values = lists.map { _ in [StoredValue]() }
    do throws(AttemptFailure) {
      let readers = try await reading.ofEntries.readers(groups.map { $0.map(\.fragment) }, at: snapshot, scope)
      defer { for reader in readers { reader.close() } }
      try await failingAsync { () throws(SQLError) in
        for (reader, group) in zip(readers, groups) {
          while let rows = try await reader.next() {
            let (list, fragment) = group[rows.fragment]
            values[list] += try rows.batch(columnCount: fragment.columnCount).values
          }
        }
      }
      return values
    } catch {
      // After a wrong guess of the snapshot, the caller takes one.
      guard error.leavesTableReadable, snapshot?.asked.isEmpty != true else { throw error }
      return nil
    }
  }
}

extension AttemptFailure {
  /// For a read of entries: whether only their route or their history was the problem.
  var leavesTableReadable: Bool { if case .failed(let error) = self { error.losesSnapshot } else { true } }
}
