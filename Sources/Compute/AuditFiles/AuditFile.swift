import EventLoop
import Glibc

/// An audit file that is being written, or waits for its last anchor.
@LoopActor
final class AuditFile {
  private static let maximumBytes = 64 << 20
  private static let maximumNanoseconds: UInt64 = 86_400_000_000_000

  let folder: String
  let name: String
  var path: String { folder + "/" + name }
  /// nil until the file can be created.
  private(set) var descriptor: Int32?
  private(set) var chain: AuditChain
  private(set) var lostLines = 0
  private var bytes = 0
  private let began = Loop.now
  var isFinal = false
  var syncedLines = 0
  /// The last one that the metadata log has.
  var anchor: AuditAnchor?

  init(folder: String, name: String) { (self.folder, self.name, chain) = (folder, name, AuditChain(file: name)) }

  /// A file that an earlier process has left.
  init(folder: String, name: String, finalChain: AuditChain) {
    (self.folder, self.name, chain, isFinal) = (folder, name, finalChain, true)
  }

  /// Makes the whole lines of a file without a final anchor durable, and removes a torn one. nil if the file has that anchor, is
  /// damaged, or its process is still stopping. Blocks.
  nonisolated static func recover(_ name: String, in folder: String) throws(FileError) -> AuditChain? {
    let path = folder + "/" + name
    var status = stat()
    guard stat(path, &status) == 0, status.st_mode & S_IWUSR != 0 else { return nil }
    let descriptor = open(path, O_WRONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw FileError("open", path) }
    defer { close(descriptor) }
    guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else { return nil }
    let check = AuditFileCheck(file: name, try FileSystem.read(path), anchors: [])
    guard check.problem == nil else { return nil }
    guard ftruncate(descriptor, check.bytes) == 0, fsync(descriptor) == 0 else { throw FileError("sync", path) }
    return check.chain
  }

  /// Marks it as having its final anchor.
  func makeReadOnly() { chmod(path, 0o400) }

  deinit { if let descriptor { close(descriptor) } }

  /// Whether it is too large or too old for further lines, or has been deleted.
  var hasEnded: Bool {
    var status = stat()
    let isDeleted = descriptor.map { fstat($0, &status) == 0 && status.st_nlink == 0 } ?? false
    return isFinal || isDeleted || bytes >= Self.maximumBytes || Loop.now - began >= Self.maximumNanoseconds
  }

  /// Writes the whole line or nothing. It then survives the end of the process, but not yet a power cut.
  func append(_ members: ArraySlice<UInt8>) throws(FileError) {
    var longer = chain
    let line = longer.link(members)
    do throws(FileError) {
      try write(line, to: opened())
    } catch {
      lostLines += 1
      throw error
    }
    (chain, bytes) = (longer, bytes + line.count)
  }

  private func opened() throws(FileError) -> Int32 {
    if let descriptor { return descriptor }
    try FileSystem.createDirectory(folder)
    let created = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    guard created >= 0 else { throw FileError("create", path) }
    flock(created, LOCK_EX | LOCK_NB)
    descriptor = created
    return created
  }

  private func write(_ line: [UInt8], to descriptor: Int32) throws(FileError) {
    var written = 0
    while written < line.count {
      let count = line[written...].withUnsafeBytes { pwrite(descriptor, $0.baseAddress, $0.count, bytes + written) }
      if count < 0, errno == EINTR { continue }
      guard count > 0 else {
        let error = FileError("write", path)
        _ = ftruncate(descriptor, bytes)
        throw error
      }
      written += count
    }
  }
}
