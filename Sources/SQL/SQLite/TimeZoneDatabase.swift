import Glibc
import SQLTypes
import Synchronization

/// Time zones by name, from the system's tzdata (`/usr/share/zoneinfo`). Zones are read once per process.
package enum TimeZoneDatabase {
  private static let directory = "/usr/share/zoneinfo"
  /// Earlier results, by lower-case name.
  private static let cache = Mutex<[String: TimeZoneRule?]>([:])
  /// Limits the memory, since names come from clients.
  private static let maximumCached = 1000

  /// Finds a zone by its full name, ignoring case, or by a POSIX definition such as `FOO+3`. The result has the name as
  /// written in tzdata.
  package static func zone(named name: String) -> TimeZoneRule? {
    let key = name.lowercased()
    guard key.utf8.count <= 64 else { return nil }
    if let known = cache.withLock({ $0[key] }) { return known }
    let zone = find(key) ?? TimeZoneRule(posix: name)
    cache.withLock { cache in
      if cache.count >= maximumCached { cache.removeAll() }
      cache[key] = .some(zone)
    }
    return zone
  }

  /// The names of all zones, sorted.
  package static let names = files(below: "").filter { $0.first?.isUppercase == true && zone(named: $0) != nil }
    .sorted()

  private static func files(below folder: String) -> [String] {
    entries(in: directory + "/" + folder).filter { $0.first != "." && $0 != "posix" && $0 != "right" }.flatMap { name in
      let inner = files(below: folder + name + "/")
      return inner.isEmpty ? [folder + name] : inner
    }
  }

  private static func find(_ name: String) -> TimeZoneRule? {
    var path = directory
    // Look up each part in its folder. So case does not matter, and no name leads out of the directory.
    for part in name.split(separator: "/", omittingEmptySubsequences: false) {
      guard !part.isEmpty, part.first != ".", let entry = entries(in: path).first(where: { $0.lowercased() == part })
      else { return nil }
      path += "/" + entry
    }
    return read(path).flatMap { TimeZoneRule(name: String(path.dropFirst(directory.count + 1)), tzif: $0) }
  }

  private static func entries(in path: String) -> [String] {
    guard let folder = opendir(path) else { return [] }
    var names: [String] = []
    defer { closedir(folder) }
    while let entry = readdir(folder) {
      let found = withUnsafePointer(to: &entry.pointee.d_name) {
        $0.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
      }
      names.append(found)
    }
    return names
  }

  private static func read(_ path: String) -> [UInt8]? {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    var buffer = [UInt8](repeating: 0, count: 65_536)
    var bytes: [UInt8] = []
    while bytes.count < 1_000_000 {
      let count = Glibc.read(descriptor, &buffer, buffer.count)
      guard count > 0 else { break }
      bytes.append(contentsOf: buffer[..<count])
    }
    return bytes
  }
}
