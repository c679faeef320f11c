import Coordination
import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTypes
import SessionCore
import ShardClient
import WriteRequests

/// Adds the entries of a table's rows, piece by piece, in short transactions that lock the rows.
///
/// A transaction never waits for a row while it holds one, so no client loses a deadlock to it. It takes no table lock: shards refuse
/// its requests after DDL.
@LoopActor
struct EntryFiller {
  private static let maximumRows = 2000
  private static let maximumBytes = 2 << 20
  private static let bytesPerSpaceCheck = 8 << 20
  /// Short enough that a shard ends the wait if the row's holder asks for the whole tablet (`TabletLocks`).
  private static let patienceMilliseconds = 100

  private let session: ComputeSession
  private(set) var progress: GlobalIndexProgress
  /// Shrinks when a row is not free, and grows again.
  private var batchRows = 250
  private var bytesUntilSpaceCheck = 0

  init(session: ComputeSession, progress: GlobalIndexProgress) { (self.session, self.progress) = (session, progress) }

  /// Tries the next rows. False if all have their entries.
  mutating func addBatch(to global: GlobalIndex) async throws(SQLError) -> Bool {
    guard let statements = EntryStatements(global, session.image),
      let piece = progress.enterPiece(among: statements.pieces)
    else { return false }
    if bytesUntilSpaceCheck <= 0 {
      try await checkSpace(for: global)
      bytesUntilSpaceCheck = Self.bytesPerSpaceCheck
    }
    let rows: [[StoredValue]]
    do throws(SQLError) {
      session.transactions.beginImplicitly()
      rows = try await session.state.inScope { [self] (scope) throws(SQLError) in
        do throws(AttemptFailure) { return try await copy(from: piece, statements, scope) } catch {
          if case .failed(let failure) = error { throw failure }
          throw SQLError(.serializationFailure, "a tablet has moved or changed")
        }
      }
      try await session.commitImplicitTransaction()
    } catch {
      await session.transactionFailed()
      let passing: [SQLState] = [.lockNotAvailable, .serializationFailure, .deadlockDetected, .programLimitExceeded]
      guard passing.contains(error.sqlState), !session.state.isClosed else { throw error }
      if batchRows == 1 { try? await loopSleep(milliseconds: 20) }
      batchRows = max(1, batchRows / 4)
      return true
    }
    progress.pass(rows.count, upTo: rows.count == batchRows ? rows.last.map(statements.rowKey) : nil)
    let bytes = rows.joined().reduce(0) { $0 + $1.memoryBytes }
    bytesUntilSpaceCheck -= bytes
    guard rows.count == batchRows else { return true }
    batchRows = min(batchRows * 4, Self.maximumRows, 1 + Self.maximumBytes / max(1, bytes / rows.count))
    return true
  }

  /// Throws 53100 while there is still room: a shard whose disks are full has no leader, and could not even drop the entries.
  private func checkSpace(for global: GlobalIndex) async throws(SQLError) {
    let image = session.image
    let replicas = Set(image.tablets(of: global.entryTable.id).flatMap { image.shards[$0.shardID]?.replicas ?? [] })
    let spaces = await session.services.shards.diskSpaces(of: replicas.sorted())
    guard let (node, space) = spaces.filter(\.value.isLow).min(by: { $0.key < $1.key }) else { return }
    throw SQLError(
      .diskFull,
      "the disk of \(image.nodes[node]?.name ?? "node \(node)") has only \(ByteText.size(space.freeBytes)) free, "
        + "and a build must leave \(ByteText.size(space.keptBytes))")
  }

  /// Returns the rows that it has passed, in the order of their keys.
  private func copy(from piece: TabletTarget, _ statements: EntryStatements, _ scope: StatementScope)
    async throws(AttemptFailure) -> [[StoredValue]]
  {
    var query = statements.rows(of: piece, ">", progress.lastKey, limit: batchRows)
    if batchRows > 1 { (query.rowLocks, query.lockWait) = ([statements.rowLock], .noWait) }
    let passed = try await read(query, scope)
    var locked = passed
    if batchRows == 1, let row = passed.first {
      // A row that is never free for long is only had by waiting in its queue.
      query = statements.rows(of: piece, "=", statements.rowKey(of: row), limit: 1)
      query.rowLocks = [statements.rowLock]
      locked = try await read(query, scope)
    }
    var entries: [[StoredValue]] = []
    do { for row in locked { if let entry = try statements.entry(of: row, in: piece) { entries.append(entry) } } } catch
    {
      throw .failed(error)
    }
    if try await insert(entries, statements, skipsOthers: true, scope) < entries.count,
      statements.global.enforcesUniqueness
    {
      _ = try await insert(entries, statements, skipsOthers: false, scope)
    }
    return passed
  }

  private func read(_ query: Fragment, _ scope: StatementScope) async throws(AttemptFailure) -> [[StoredValue]] {
    let request = session.queries.request(query.shardID, [session.queries.encoded(query, query.constants)])
    request.lockTimeoutMilliseconds = Self.patienceMilliseconds
    let reader = ShardReader(request, shards: session.services.shards, scope: scope.cancellation)
    let source = try await session.queries.resume(
      reader, columnCount: query.columnCount, visibleColumns: query.columnCount, scope)
    var rows: [[StoredValue]] = []
    try await source.forEachRow { rows.append($0) }
    return rows
  }

  /// Returns the number of new entries.
  ///
  /// - Parameter skipsOthers: otherwise the entry of another row with the same key is a violation.
  private func insert(
    _ entries: [[StoredValue]], _ statements: EntryStatements, skipsOthers: Bool, _ scope: StatementScope
  ) async throws(AttemptFailure) -> Int {
    var byLeaf: [Int: [[StoredValue]]] = [:]
    do { for entry in entries { byLeaf[try statements.router.leaf(for: entry), default: []].append(entry) } } catch {
      throw .failed(error)
    }
    let fragments = byLeaf.sorted { $0.key < $1.key }.map { leaf, rows in
      WriteFragment(
        fragment: statements.insertion(into: statements.router.tree.leaves[leaf], skipsOthers: skipsOthers), rows: rows,
        kind: skipsOthers ? .insertOrSkip : .change, lockWait: .noWait)
    }
    var outcome = WriteOutcome(columnCount: 0)
    try await session.writer.shards(scope, lockTimeoutMilliseconds: Self.patienceMilliseconds).send(fragments, &outcome)
    return outcome.affected
  }
}

extension Fragment {
  fileprivate var constants: [StoredValue] {
    parameters.compactMap { if case .constant(let value) = $0 { value } else { nil } }
  }
}
