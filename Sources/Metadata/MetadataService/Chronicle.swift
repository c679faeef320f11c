import EventLoop
import Glibc
import Metadata
import MetadataAudit
import MetadataWire
import ProtocolMetadata
import Replica

/// Keeps the records about objects that the archive drops for room: the outcomes of transactions fill it quickly.
/// Each file `<last index>.records` is a `ChroniclePart`. Blocks.
struct Chronicle: Sendable {
  typealias Part = Kunlog_Metadata_V1_ChroniclePart
  private static let suffix = ".records"

  var folder: String

  /// The oldest first. After a crash, two may have the same records.
  var files: [String] {
    ((try? FileSystem.list(folder)) ?? []).filter { $0.hasSuffix(Self.suffix) }
      .compactMap { UInt64($0.dropLast(Self.suffix.count)) }.sorted().map(path)
  }

  func add(_ entries: [CommittedEntry]) throws {
    var part = Part()
    for entry in entries {
      let record = try Record(body: entry.payload, index: entry.index, term: entry.term)
      guard !record.isRoutine else { continue }
      part.records.append(.init(index: record.index, term: record.term, hash: record.hash, body: entry.payload))
    }
    guard let last = part.records.last, !FileSystem.exists(path(last.index)) else { return }
    try FileSystem.createDirectory(folder)
    try FileSystem.atomicReplace(path(last.index), try part.serializedBytes())
  }

  /// Deletes the oldest files beyond a size, and those that were written before a time (seconds since 1970).
  func prune(toBytes most: Int, before time: Int) {
    var bytes = 0
    for file in files.reversed() {
      var status = stat()
      guard stat(file, &status) == 0 else { continue }
      bytes += max(status.st_size, 4096)
      if bytes > most || status.st_mtim.tv_sec < time { unlink(file) }
    }
  }

  private func path(_ index: UInt64) -> String { "\(folder)/\(index)\(Self.suffix)" }
}
