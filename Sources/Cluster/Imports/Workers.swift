import Synchronization

/// Works through jobs on several threads. Each has one reader of a snapshot and one connection to the cluster.
struct Workers {
  static let count = 4

  let snapshot: Snapshot
  let sockets: Sockets
  /// Opens another connection to the cluster.
  let connect: () throws -> any Database

  /// Starts the jobs in their order. The first failure interrupts the other threads, and is thrown.
  func run<Job>(
    _ jobs: [Job], _ body: @escaping (Job, _ source: any Database, _ target: any Database) throws -> Void
  ) throws {
    let queue = Queue(jobs.indices)
    let threads = snapshot.readers.prefix(jobs.count).map { source in
      Awaited(onThread: {
        do {
          let target = try connect()
          while let place = queue.state.withLock({ $0.places.popFirst() }) { try body(jobs[place], source, target) }
        } catch {
          queue.state.withLock { $0 = (0..<0, $0.failure ?? error) }
          sockets.interrupt()
        }
      })
    }
    for thread in threads { try thread.value() }
    if let failure = queue.state.withLock({ $0.failure }) { throw failure }
  }

  /// The largest table first.
  func eachTable(
    _ tables: [ImportedTable],
    _ body: @escaping (ImportedTable, _ source: any Database, _ target: any Database) throws -> Void
  ) throws {
    try run(tables.sorted { $0.sizeBytes > $1.sizeBytes }) { table, source, target in
      try ImportFailure.about(table.text) {
        guard source.address.isSource else { return try body(table, source, target) }
        try source.reading(table) { try body(table, source, target) }
      }
    }
  }

  private final class Queue: Sendable {
    let state: Mutex<(places: Range<Int>, failure: (any Error)?)>
    init(_ places: Range<Int>) { state = Mutex((places, nil)) }
  }
}
