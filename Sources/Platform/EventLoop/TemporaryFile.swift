import Glibc

/// A file without a name in `FileSystem.temporaryDirectory`. Its space is free again with its last reference, or when the
/// process ends. Its functions block, and so does freeing a large one.
package final class TemporaryFile: Sendable {
  private let directory = FileSystem.temporaryDirectory
  private let descriptor: Int32

  package init() throws(FileError) {
    let path = "\(directory)/kunlog-\(UInt64.random(in: 0...UInt64.max))"
    descriptor = try FileSystem.openFile(path, O_RDWR | O_CREAT | O_EXCL, 0o600)
    unlink(path)
  }

  deinit { close(descriptor) }

  package func append(_ bytes: [UInt8]) throws(FileError) {
    try FileSystem.writeAll(descriptor, bytes, "a file in \(directory)")
  }

  package func read(_ range: Range<Int>) throws(FileError) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: range.count)
    guard pread(descriptor, &bytes, range.count, range.lowerBound) == range.count else {
      throw FileError("read", "a file in \(directory)")
    }
    return bytes
  }
}

extension FileSystem {
  /// `TMPDIR`, or /tmp.
  package static var temporaryDirectory: String { getenv("TMPDIR").map { String(cString: $0) } ?? "/tmp" }
}
