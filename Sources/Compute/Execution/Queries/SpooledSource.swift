import EventLoop
import SQLTypes
import SessionModel

/// Rows of shards that are read to their end at once, because their transaction may send other requests before it uses
/// them. Many rows wait in a temporary file.
@LoopActor
final class SpooledSource: BatchSource {
  private static let memoryBytes = 8 << 20

  private let columnCount: Int
  private let thread: WorkerThread
  private var file: TemporaryFile?
  /// The batches in the file that are still to be read.
  private var batches: ArraySlice<(rowCount: Int, place: Range<Int>)> = []

  private init(columnCount: Int, _ thread: WorkerThread) { (self.columnCount, self.thread) = (columnCount, thread) }

  /// Reads all rows, and closes the readers.
  static func reading(
    _ readers: [ShardReader], columnCount: Int, _ thread: WorkerThread, _ scope: StatementScope
  ) async throws(SQLError) -> any BatchSource {
    defer { for reader in readers { reader.close() } }
    let spool = SpooledSource(columnCount: columnCount, thread)
    var kept = ShardReader.Rows(fragment: 0, rowCount: 0, values: [])
    do throws(SQLError) {
      for reader in readers {
        while let rows = try await reader.next() {
          try scope.check()
          kept.rowCount += rows.rowCount
          kept.values += rows.values
          guard spool.file != nil || kept.values.count > memoryBytes else { continue }
          try await spool.append(kept)
          (kept.rowCount, kept.values) = (0, [])
        }
      }
    } catch {
      spool.close()
      throw error
    }
    return spool.file == nil ? StaticSource(try kept.batch(columnCount: columnCount)) : spool
  }

  private func append(_ rows: ShardReader.Rows) async throws(SQLError) {
    file = try await onThread { [file, bytes = rows.values] in
      let file = try file ?? TemporaryFile()
      try file.append(bytes)
      return file
    }
    let start = batches.last?.place.upperBound ?? 0
    batches.append((rows.rowCount, start..<(start + rows.values.count)))
  }

  func next() async throws(SQLError) -> RowBatch? {
    guard let file, let (rowCount, place) = batches.popFirst() else { return nil }
    let values = try await onThread { try file.read(place) }
    return try ShardReader.Rows(fragment: 0, rowCount: rowCount, values: values).batch(columnCount: columnCount)
  }

  func close() {
    guard let last = exchange(&file, with: nil) else { return }
    // Freeing a large file takes long.
    thread.post { extendLifetime(last) }
  }

  private func onThread<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) async throws(SQLError) -> Value
  {
    do { return try await thread.run(work) } catch {
      throw SQLError(
        .ioError, "the compute node cannot keep the rows of a large query: \(error)",
        hint: "Free space there, or start it with another TMPDIR.")
    }
  }
}
