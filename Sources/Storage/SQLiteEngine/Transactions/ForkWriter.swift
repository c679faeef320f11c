import EventLoop
import Metadata
import StorageEngine
import StorageModel

/// Runs a write once in a view's fork: on the loop if it can, or else on a worker. It locks nothing. The view undoes the changes
/// unless it is told to keep them.
@LoopActor
struct ForkWriter {
  typealias Outcome = Result<ForkWrite, ForkWrite.Failure>

  private let engine: SQLiteEngine
  private let transaction: EngineTransaction
  private let view: TabletView

  init(_ engine: SQLiteEngine, _ transaction: EngineTransaction, _ view: TabletView) {
    (self.engine, self.transaction, self.view) = (engine, transaction, view)
  }

  /// - Parameter history: of the written tablet, if its fork is to stay open (`OpenFork`).
  func run(_ fragment: ShardFragment, _ session: ShardSession, openFor history: TabletHistory? = nil)
    throws(EngineFailure) -> Eventual<Outcome>
  {
    let isOpen = history.flatMap { view.currentOpenFork($0) } != nil
    switch isOpen ? .ready([]) : try forks(for: fragment) {
    case .waits(let forks):
      return .waits { () async throws(EngineFailure) in try await runOnWorker(fragment, on: forks(), session) }
    case .ready(let ready):
      if let written = history == nil
        ? runAndCommit(fragment, on: ready, session) : runOpen(fragment, on: ready, session)
      {
        return .ready(.success(written))
      }
      // The failed try may have taken earlier writes out of the fork.
      return .waits { () async throws(EngineFailure) in
        try await runOnWorker(fragment, on: forks(for: fragment).value(), session)
      }
    }
  }

  /// Tries the write on the loop, in the view's open fork. If there is none, it opens the given one.
  func runOpen(_ fragment: ShardFragment, on forks: [Fork], _ session: ShardSession) -> ForkWrite? {
    if view.openFork?.connection == nil {
      view.openFork = engine.pool.takeIdle(.writer, forks).map { OpenFork($0, at: view.own.mark, engine.pool) }
    }
    guard let open = view.openFork, let connection = open.connection else { return nil }
    defer { view.noteWrite(in: open) }
    return runBriefly(fragment, on: connection, session, commits: false)
  }

  private func runAndCommit(_ fragment: ShardFragment, on forks: [Fork], _ session: ShardSession) -> ForkWrite? {
    guard let connection = engine.pool.takeIdle(.writer, forks) else { return nil }
    defer { engine.pool.give(connection) }
    return runBriefly(fragment, on: connection, session, commits: true)
  }

  private func forks(for fragment: ShardFragment) throws(EngineFailure) -> Eventual<[Fork]> {
    try engine.forks(of: fragment.writtenTabletFirst, transaction, isWrite: true)
  }

  private func runBriefly(
    _ fragment: ShardFragment, on connection: TabletConnection, _ session: ShardSession, commits: Bool
  ) -> ForkWrite? {
    let locksRows = !engine.hasLockedWhole(connection.tablet, transaction)
    let rowBytes = min(engine.maximumRowBytes, SQLiteEngine.batchBytes)
    let written = engine.briefly(fragment, on: connection) {
      try? ForkWrite.run(
        fragment, on: connection, session, locksRows: locksRows, maximumRowBytes: rowBytes, commits: commits
      ).get()
    }
    if let written { view.ran(written.changes) }
    return written
  }

  private func runOnWorker(_ fragment: ShardFragment, on forks: [Fork], _ session: ShardSession)
    async throws(EngineFailure) -> Outcome
  {
    let outcome = try await loadOrRun(fragment, on: forks, session)
    if case .success(let written) = outcome { view.ran(written.changes) }
    if let stop = transaction.stop { throw EngineFailure(error: stop) }
    return outcome
  }

  private func loadOrRun(_ fragment: ShardFragment, on forks: [Fork], _ session: ShardSession)
    async throws(EngineFailure) -> Outcome
  {
    let locksRows = !engine.hasLockedWhole(forks[0].tablet, transaction)
    if forks[0].version == nil, let load = BulkLoad(fragment) {
      let loader = try await engine.pool.take(.loader, forks)
      defer { engine.pool.give(loader) }
      let outcome = try await engine.job(transaction, loader) {
        load.run(on: loader, forks[0].file, session, locksRows: locksRows)
      }
      if let outcome { return outcome }
    }
    let connection = try await engine.pool.take(.writer, forks)
    defer { engine.pool.give(connection) }
    return try await engine.job(transaction, connection) { [rowBytes = engine.maximumRowBytes] in
      ForkWrite.run(fragment, on: connection, session, locksRows: locksRows, maximumRowBytes: rowBytes)
    }
  }
}
