import Glibc

/// Large files, part by part. These functions block.
extension FileSystem {
  /// At most `count` bytes; none at the end of the file.
  package static func read(_ path: String, at offset: Int, count: Int) throws(FileError) -> [UInt8] {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw FileError("open", path) }
    defer { close(descriptor) }
    var length = 0
    let bytes = [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
      repeat { length = pread(descriptor, buffer.baseAddress, count, offset) } while length < 0 && errno == EINTR
      filled = max(length, 0)
    }
    guard length >= 0 else { throw FileError("read", path) }
    return bytes
  }

  /// Offset 0 begins a new file. Does not sync.
  package static func write(_ path: String, _ bytes: [UInt8], at offset: Int) throws(FileError) {
    let descriptor = open(path, O_WRONLY | O_CLOEXEC | (offset == 0 ? O_CREAT | O_TRUNC : 0), 0o600)
    guard descriptor >= 0 else { throw FileError("open", path) }
    defer { close(descriptor) }
    var done = 0
    while done < bytes.count {
      let count = bytes.withUnsafeBytes { pwrite(descriptor, $0.baseAddress! + done, $0.count - done, offset &+ done) }
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { throw FileError("write", path) }
      done += count
    }
  }

  /// The same for a large file beside a log. It is synced every few megabytes: one sync at its end would hold up those of
  /// the log for so long that its group elects another leader.
  package static func writeSteadily(_ path: String, _ bytes: [UInt8], at offset: Int) throws(FileError) {
    let stepBytes = 4 << 20
    try write(path, bytes, at: offset)
    if offset / stepBytes != (offset + bytes.count) / stepBytes { try syncFile(path) }
  }
}
