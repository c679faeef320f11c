import Glibc

/// Deletes large files in small steps. Freeing a large file at once keeps the processor and the disk busy for
/// long, and statements wait meanwhile.
package final class FileRemover: Sendable {
  private static let stepBytes: Int64 = 1 << 20
  /// With `stepBytes`: at most about 250 MB/s.
  private static let pauseMicroseconds: UInt32 = 4_000
  private static let lookMicroseconds: UInt32 = 100_000
  /// Readers may use a deleted file for a while: look this many times.
  private static let patienceLooks = 600

  /// Not in the background, because other threads wait for the kernel's locks that it holds. The pauses limit its load.
  private let worker = WorkerThread(name: "remover")

  package init() {}

  /// Removes the names of files at once, and frees their space step by step once nobody else has them open. If the
  /// process ends before, the kernel frees the rest. A missing file is no error.
  package func remove(_ paths: [String]) throws(FileError) {
    for path in paths {
      // While the file is open, removing its name does not free its space.
      let descriptor = open(path, O_RDWR | O_CLOEXEC)
      do throws(FileError) { try FileSystem.remove(path) } catch {
        if descriptor >= 0 { close(descriptor) }
        throw error
      }
      guard descriptor >= 0 else { continue }
      if !worker.post({ Self.free(descriptor) }) { close(descriptor) }
    }
  }

  package func shutdown() { worker.shutdown() }

  private static func free(_ descriptor: Int32) {
    defer { close(descriptor) }
    var status = stat()
    // A file that has another name, in a copy of the directory by hard links, must stay whole.
    guard fstat(descriptor, &status) == 0, status.st_nlink == 0, status.st_size > stepBytes else { return }
    var looks = 0
    while !isAlone(descriptor) {
      looks += 1
      guard looks < patienceLooks else { return }
      usleep(lookMicroseconds)
    }
    var bytes = Int64(status.st_size)
    while bytes > 0 {
      bytes = max(0, bytes - stepBytes)
      guard ftruncate(descriptor, off_t(bytes)) == 0 else { return }
      usleep(pauseMicroseconds)
    }
  }

  /// Whether nobody else has the file open: only then does the kernel grant a write lease (fcntl(2), F_SETLEASE).
  private static func isAlone(_ descriptor: Int32) -> Bool {
    let setLease: Int32 = 1024
    guard fcntl(descriptor, setLease, Int32(F_WRLCK)) == 0 else { return false }
    return fcntl(descriptor, setLease, Int32(F_UNLCK)) == 0
  }
}
