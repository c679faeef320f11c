import EventLoop
import SQLTypes

/// A temporary file for what does not fit in memory. A worker thread writes, reads and frees it.
@LoopActor
package final class SpillFile {
  private let thread: WorkerThread
  private let contents: String
  private var file: TemporaryFile?
  private var fileBytes = 0

  /// - Parameter contents: what an error calls the data.
  package init(_ thread: WorkerThread, contents: String) { (self.thread, self.contents) = (thread, contents) }

  /// Freeing a large file takes long.
  deinit { if let file { thread.post { extendLifetime(file) } } }

  /// Returns the range for `read`.
  package func append(_ bytes: [UInt8]) async throws(SQLError) -> Range<Int> {
    file = try await onThread { [file] in
      let file = try file ?? TemporaryFile()
      try file.append(bytes)
      return file
    }
    fileBytes += bytes.count
    return (fileBytes - bytes.count)..<fileBytes
  }

  package func read(_ range: Range<Int>) async throws(SQLError) -> [UInt8] {
    try await onThread { [file] in try file?.read(range) ?? [] }
  }

  private func onThread<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) async throws(SQLError) -> Value
  {
    do { return try await thread.run(work) } catch {
      throw SQLError(
        .ioError, "the compute node cannot keep \(contents): \(error)",
        hint: "Free space there, or start it with another TMPDIR.")
    }
  }
}
