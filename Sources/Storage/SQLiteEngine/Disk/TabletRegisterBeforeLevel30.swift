import EventLoop
import Glibc
import Metadata

/// The file TABLETS, which says which tablets must have a file. Without it, a replica that has lost one would pass over
/// the tablet's entries, and as leader would create the tablet anew on all replicas.
///
/// It has a line `+7` after a tablet is created and `-7` before it is dropped. Failures to write are ignored: the next
/// start then misses a loss, or rebuilds the tablets needlessly. Blocks.
struct TabletRegister: Sendable {
  let path: String

  func add(_ id: TabletID) { append("+\(id)\n") }
  func remove(_ id: TabletID) { append("-\(id)\n") }

  func read() -> Set<TabletID> {
    var ids: Set<TabletID> = []
    for line in ((try? FileSystem.read(path)) ?? []).split(separator: UInt8(ascii: "\n")) {
      guard let number = Int64(String(decoding: line, as: UTF8.self)) else { continue }
      let id = TabletID(rawValue: number.magnitude)
      if number > 0 { ids.insert(id) } else { ids.remove(id) }
    }
    return ids
  }

  /// Begins the file anew.
  func write(_ ids: some Sequence<TabletID>) {
    try? FileSystem.write(path, ids.sorted().flatMap { "+\($0)\n".utf8 })
  }

  private func append(_ line: String) {
    let descriptor = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { return }
    _ = Glibc.write(descriptor, line, line.utf8.count)
    close(descriptor)
  }
}
