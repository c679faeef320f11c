import Metadata

/// Copies all tables, several at a time.
struct TableCopies {
  let control: ImportControl
  let tables: [ImportedTable]
  let workers: Workers

  /// - Parameter connectForCopy: opens a connection to the cluster in PostgreSQL's dialect.
  func copy(_ connectForCopy: @escaping () throws -> any Database) throws {
    let began = nowMilliseconds
    try control.advance {
      $0 = Import.Progress()
      $0.totalBytes = tables.reduce(0) { $0 + $1.sizeBytes }
    }
    try workers.eachTable(tables) { table, source, target in
      var batches = [target, try connectForCopy()].map { Batch(target: $0) }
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

  private struct Batch {
    let target: any Database
    var lines: [UInt8] = []
    var rows: UInt64 = 0
  }
}
