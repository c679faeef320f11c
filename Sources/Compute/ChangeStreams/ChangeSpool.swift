import EventLoop
import RowStreams
import SQLTypes

/// The bytes of one commit. Those that do not fit in memory wait in a temporary file.
@LoopActor
final class ChangeSpool {
  private static let memoryBytes = 4 << 20
  private static let pageBytes = 8 << 10

  private let thread: WorkerThread
  private lazy var file = SpillFile(thread, contents: "the changes of a large transaction")
  private var fileBytes = 0
  /// What follows the file.
  private var tail: [UInt8] = []
  /// The pages of the file that were read last, since tablets take turns with a few bytes each.
  private var pages: [Int: [UInt8]] = [:]

  init(_ thread: WorkerThread) { self.thread = thread }

  /// Returns the offset of the bytes.
  func append(_ bytes: [UInt8]) async throws(SQLError) -> Int {
    if tail.count > Self.memoryBytes { fileBytes = try await file.append(exchange(&tail, with: [])).upperBound }
    tail += bytes
    return fileBytes + tail.count - bytes.count
  }

  /// Reads a part of what one `append` has got, after the last `append`.
  func read(_ range: Range<Int>) async throws(SQLError) -> ArraySlice<UInt8> {
    guard range.lowerBound < fileBytes else { return tail[(range.lowerBound - fileBytes)...].prefix(range.count) }
    let start = range.lowerBound - range.lowerBound % Self.pageBytes
    guard range.upperBound <= start + Self.pageBytes else { return try await file.read(range)[...] }
    if pages[start] == nil {
      if pages.count * Self.pageBytes > Self.memoryBytes { pages = [:] }
      pages[start] = try await file.read(start..<min(start + Self.pageBytes, fileBytes))
    }
    return pages[start, default: []].dropFirst(range.lowerBound - start).prefix(range.count)
  }
}
