import Glibc
import SQLTypes

/// Bytes that grow at their end. While they are few they are memory of the statement's budget; then they are the mapped pages
/// of a file without a name, which the kernel writes out when it needs the memory.
final class SpillBuffer {
  static let memoryBytes = 16 << 20

  private(set) var start: UnsafeMutableRawPointer?
  private(set) var count = 0
  private var capacity = 0
  private var file: Int32?
  private let budget = MemoryBudget.current

  deinit { release() }

  private func release() {
    if let file {
      if let start { munmap(start, capacity) }
      close(file)
    } else {
      free(start)
      budget?.add(-capacity)
    }
  }

  /// Adds bytes of any value, and returns their address. Earlier addresses are no longer valid.
  func extend(by length: Int) throws(SQLError) -> UnsafeMutableRawPointer {
    if count + length > capacity || start == nil { try grow(to: max(count + length, capacity + capacity / 2, 256)) }
    count += length
    return start! + (count - length)
  }

  private func grow(to wanted: Int) throws(SQLError) {
    if file == nil, wanted <= Self.memoryBytes, budget?.canSpare(wanted) != false, let grown = realloc(start, wanted) {
      budget?.add(wanted - capacity)
      (start, capacity) = (grown, wanted)
      return
    }
    let target = if let file { file } else { try Self.temporaryFile() }
    // The space is reserved first, because a full disk would end a process that writes to a mapped page.
    var failure = posix_fallocate(target, 0, wanted)
    let pages = failure == 0 ? mmap(nil, wanted, PROT_READ | PROT_WRITE, MAP_SHARED, target, 0) : nil
    if pages == MAP_FAILED { failure = errno }
    guard failure == 0, let pages else {
      if file == nil { close(target) }
      throw Self.error(failure)
    }
    if file == nil {
      if let start { pages.copyMemory(from: start, byteCount: count) }
      release()
    } else {
      munmap(start, capacity)
    }
    (start, capacity, file) = (pages, wanted, target)
  }

  private static func temporaryFile() throws(SQLError) -> Int32 {
    var path = Array(((getenv("TMPDIR").map { String(cString: $0) } ?? "/tmp") + "/kunlog-XXXXXX").utf8CString)
    let file = mkstemp(&path)
    guard file >= 0 else { throw error(errno) }
    unlink(path)
    _ = fcntl(file, F_SETFD, FD_CLOEXEC)
    return file
  }

  private static func error(_ number: Int32) -> SQLError {
    SQLError(
      number == ENOSPC ? .diskFull : number == ENOMEM ? .outOfMemory : .ioError,
      "could not write the rows of a query to a temporary file: \(String(cString: strerror(number)))",
      hint: "The compute node writes them to the folder that TMPDIR names.")
  }
}
