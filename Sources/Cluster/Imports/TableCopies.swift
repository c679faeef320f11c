import Metadata
import Synchronization

/// Copies or compares all tables, several at a time.
struct TableCopies {
  static let threads = 4

  let control: ImportControl
  let tables: [ImportedTable]
  let snapshot: Snapshot
  /// Opens another connection to the cluster.
  let connect: () throws -> any Database

  /// - Parameter connectForCopy: opens a connection to the cluster in PostgreSQL's dialect.
  func copy(_ connectForCopy: @escaping () throws -> any Database) throws {
    let began = nowMilliseconds
    try control.advance {
      $0 = Import.Progress()
      $0.totalBytes = tables.reduce(0) { $0 + $1.sizeBytes }
    }
    try eachTable { table, source, target in
      var batches = [target, target is PostgresDatabase ? target : try connectForCopy()].map { Batch(target: $0) }
      func load(_ batch: inout Batch) throws {
        if !batch.lines.isEmpty { try batch.target.load(batch.lines, into: table) }
        try control.advance {
          ($0.bytes, $0.rows) = ($0.bytes + UInt64(batch.lines.count), $0.rows + batch.rows)
          $0.bytesPerSecond = $0.bytes * 1000 / max(1, nowMilliseconds - began)
        }
        batch = Batch(target: batch.target)
        guard case let limit = control.plan.bytesPerSecond, limit > 0 else { return }
        try control.sockets.sleep(
          milliseconds: Int(control.progress.bytes * 1000 / limit) - Int(nowMilliseconds - began))
      }
      let limit = control.plan.bytesPerSecond > 0 ? Int(clamping: control.plan.bytesPerSecond / 8) : .max
      try source.export(table) { line, isForCopy in
        let place = isForCopy ? 1 : 0
        batches[place].lines += line
        batches[place].rows += 1
        if batches[place].lines.count >= min(limit, batches[place].target.loadBytes) { try load(&batches[place]) }
      }
      for place in batches.indices { try load(&batches[place]) }
    }
  }

  /// The cluster must have the changes up to the snapshot, and no others.
  func compare() throws {
    try eachTable { table, source, target in
      let (theirs, ours) = (try checksum(table, source), try checksum(table, target))
      guard theirs != ours else { return }
      throw ImportFailure(
        theirs.rows == ours.rows
          ? "the cluster has other values than the source"
          : "the source has \(theirs.rows) rows, the cluster \(ours.rows)",
        .copyAgain)
    }
  }

  /// It does not depend on the order of the rows.
  private func checksum(_ table: ImportedTable, _ database: any Database) throws -> (rows: Int, sum: Int) {
    var result = (rows: 0, sum: 0)
    try database.scan(table) { line in
      var hasher = Hasher()
      line.withUnsafeBytes { hasher.combine(bytes: $0) }
      result = (result.rows + 1, result.sum &+ hasher.finalize())
    }
    return result
  }

  /// The largest first. The first failure interrupts the other threads, and is thrown.
  private func eachTable(
    _ body: @escaping (ImportedTable, _ source: any Database, _ target: any Database) throws -> Void
  ) throws {
    let queue = Queue(tables.sorted { $0.sizeBytes < $1.sizeBytes })
    let threads = snapshot.readers.map { source in
      Awaited(onThread: {
        do {
          let target = try connect()
          while let table = queue.state.withLock({ $0.tables.popLast() }) {
            try ImportFailure.about(table.text) { try body(table, source, target) }
          }
        } catch {
          queue.state.withLock { $0 = ([], $0.failure ?? error) }
          control.sockets.interrupt()
        }
      })
    }
    for thread in threads { try thread.value() }
    if let failure = queue.state.withLock({ $0.failure }) { throw failure }
  }

  private struct Batch {
    let target: any Database
    var lines: [UInt8] = []
    var rows: UInt64 = 0
  }

  private final class Queue: Sendable {
    let state: Mutex<(tables: [ImportedTable], failure: (any Error)?)>
    init(_ tables: [ImportedTable]) { state = Mutex((tables, nil)) }
  }
}
