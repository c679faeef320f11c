import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

/// Answers a fragment that asks for a `ShardFragment.KeyList`.
@LoopActor
struct KeyLists {
  private static let batchRows = 1000

  private let engine: SQLiteEngine
  private let tablet: TabletID
  /// The commits after the snapshot; nil if the tablet has come to this shard since, and the request therefore has no snapshot.
  private var later: [TabletHistory.Commit]?
  private let own: LargeBytes

  init(_ fragment: ShardFragment, _ transaction: EngineTransaction, _ engine: SQLiteEngine) throws(EngineFailure) {
    guard fragment.tablets.count == 1, transaction.snapshot != nil || fragment.keyList == .written else {
      throw EngineFailure(error: SQLError(.protocolViolation, "a list of keys needs one tablet and a snapshot"))
    }
    (self.engine, tablet) = (engine, fragment.tablets[0].id)
    own = transaction.views[tablet]?.own.all ?? LargeBytes()
    guard let snapshot = transaction.snapshot, snapshot.timestamp != .never else { return }
    let history = try engine.history(of: tablet)
    guard let commits = history.commits(after: snapshot) else { throw engine.history.tooOld(history) }
    later = commits
  }

  func start(_ list: ShardFragment.KeyList) -> FragmentProgress {
    .waits { (sink) async throws(EngineFailure) in
      let keys = list == .removed ? try await removedKeys() : try await writtenKeys()
      for start in stride(from: 0, to: keys.count, by: Self.batchRows) {
        let batch = keys[start...].prefix(Self.batchRows)
        let values = batch.flatMap { key -> [StoredValue] in
          key.map { [.blob($0.name), .blob($0.values)] } ?? [.null, .null]
        }
        guard await sink(EncodedRows(count: batch.count, bytes: RowCodec.encode(values))) else {
          throw EngineFailure(error: .canceled)
        }
      }
      return 0
    }
  }

  private func removedKeys() async throws(EngineFailure) -> [RowLocking.Key?] {
    var keys: [RowLocking.Key?] = []
    let commits = (later ?? []).filter { !$0.keepsKeys }
    let found = try await identities(in: commits.map(\.changes)) {
      $0.kind == .delete || $0.kind == .update && $0.old != $0.new
    }
    for (commit, changes) in zip(commits, found) {
      commit.keepsKeys = changes.isEmpty
      keys += changes.filter { $0.old != nil || commit.mayReinsert || commit.movedRows[$0.name] != nil }.map(\.old)
    }
    return keys
  }

  private func writtenKeys() async throws(EngineFailure) -> [RowLocking.Key?] {
    let written = try await identities(in: [own]) { _ in true }.joined()
    var keys: [RowLocking.Key?] = written.flatMap { $0.old == $0.new ? [$0.old] : [$0.old, $0.new] }
    keys.removeAll { $0 == nil }
    // An update has only a hidden key. If its row came from another piece, the insert has the other columns.
    let unknown = Set(written.filter { $0.kind != .insert && $0.old == nil }.map(\.name))
    guard !unknown.isEmpty else { return keys }
    guard let later else { return keys + [nil] }
    let arrivals = try await identities(in: later.map(\.changes)) { $0.kind == .insert && unknown.contains($0.name) }
    for (commit, changes) in zip(later, arrivals) {
      keys += changes.map(\.new).filter { $0 != nil || commit.mayReinsert }
    }
    return keys
  }

  /// The wanted changes of each changeset.
  private func identities(
    in changesets: [LargeBytes], where isWanted: @escaping @Sendable (RowLocking.Identity) -> Bool
  )
    async throws(EngineFailure) -> [[RowLocking.Identity]]
  {
    guard case let size = changesets.reduce(0, { $0 + $1.count }), size > 0 else { return [] }
    return try await engine.withLocking(of: tablet, changeBytes: size) { (connection) throws(EngineFailure) in
      let (locking, indexName) = (try connection.rowLocking(), try connection.identifyingIndex())
      var all = [[RowLocking.Identity]](repeating: [], count: changesets.count)
      for (place, changeset) in changesets.enumerated() where !changeset.isEmpty {
        for piece in try changeset.pieces() {
          let bytes = try piece.loaded()
          do throws(ChangeReader.Failure) {
            all[place] += try locking.identities(in: bytes, indexName: indexName).filter(isWanted)
          } catch {
            throw .damagedChanges(error, connection.tablet)
          }
        }
      }
      return all
    }
  }
}
