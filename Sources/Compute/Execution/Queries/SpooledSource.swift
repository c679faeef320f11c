import EventLoop
import SQLTypes
import SessionModel

/// Rows of shards that are read to their end at once, because their transaction may send other requests before it uses
/// them. Many rows wait in a temporary file.
@LoopActor
final class SpooledSource: BatchSource {
  private let columnCount: Int
  private let spool: Spool
  /// Those that are still to be read.
  private var batches: ArraySlice<Spool.Batch>

  private init(_ batches: [Spool.Batch], of spool: Spool, columnCount: Int) {
    (self.batches, self.spool, self.columnCount) = (batches[...], spool, columnCount)
  }

  /// Reads all rows, and closes the readers.
  static func reading(
    _ readers: [ShardReader], columnCount: Int, _ thread: WorkerThread, _ scope: StatementScope
  ) async throws(SQLError) -> any BatchSource {
    let spool = Spool(thread)
    let batches = try await spool.read(readers, scope).flatMap(\.self)
    guard spool.isInMemory else { return SpooledSource(batches, of: spool, columnCount: columnCount) }
    let all = ShardReader.Rows(
      fragment: 0, rowCount: batches.map(\.rowCount).reduce(0, +), values: batches.flatMap(\.values))
    return StaticSource(try all.batch(columnCount: columnCount))
  }

  /// The same with a source for each fragment that has rows. Closing one closes all.
  static func readingEach(
    _ readers: [ShardReader], columnCount: Int, _ thread: WorkerThread, _ scope: StatementScope
  ) async throws(SQLError) -> [any BatchSource] {
    let spool = Spool(thread)
    return try await spool.read(readers, scope).map { SpooledSource($0, of: spool, columnCount: columnCount) }
  }

  func next() async throws(SQLError) -> RowBatch? {
    guard let batch = batches.popFirst(), let values = try await spool.values(of: batch) else { return nil }
    return try ShardReader.Rows(fragment: 0, rowCount: batch.rowCount, values: values).batch(columnCount: columnCount)
  }

  func close() { spool.close() }
}

/// Keeps the first rows in memory, and the others in a file.
@LoopActor
private final class Spool {
  struct Batch {
    var rowCount: Int
    /// Its values are here, or at this place of the file.
    var values: [UInt8] = []
    var place: Range<Int>?
  }

  private let thread: WorkerThread
  private var file: TemporaryFile?
  private var (roomBytes, fileBytes) = (8 << 20, 0)

  init(_ thread: WorkerThread) { self.thread = thread }

  var isInMemory: Bool { fileBytes == 0 }

  /// The batches of each fragment.
  func read(_ readers: [ShardReader], _ scope: StatementScope) async throws(SQLError) -> [[Batch]] {
    defer { for reader in readers { reader.close() } }
    var fragments: [[Batch]] = []
    do throws(SQLError) {
      for reader in readers {
        var current: Int?
        while let rows = try await reader.next() {
          try scope.check()
          guard rows.rowCount > 0 else { continue }
          if exchange(&current, with: rows.fragment) != rows.fragment { fragments.append([]) }
          let batch = try await keep(rows)
          fragments[fragments.count - 1].append(batch)
        }
      }
    } catch {
      close()
      throw error
    }
    return fragments
  }

  private func keep(_ rows: ShardReader.Rows) async throws(SQLError) -> Batch {
    roomBytes -= rows.values.count
    guard roomBytes < 0 else { return Batch(rowCount: rows.rowCount, values: rows.values) }
    file = try await onThread { [file, bytes = rows.values] in
      let file = try file ?? TemporaryFile()
      try file.append(bytes)
      return file
    }
    fileBytes += rows.values.count
    return Batch(rowCount: rows.rowCount, place: (fileBytes - rows.values.count)..<fileBytes)
  }

  /// nil once the file is closed.
  func values(of batch: Batch) async throws(SQLError) -> [UInt8]? {
    guard let place = batch.place else { return batch.values }
    guard let file else { return nil }
    return try await onThread { try file.read(place) }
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
