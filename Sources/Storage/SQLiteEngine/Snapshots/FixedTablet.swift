import CSQLite
import Metadata
import SQLTypes
import StorageEngine

/// A tablet as of one moment, for a long reader. It is a version, so writers and checkpoints go on. Blocks.
struct FixedTablet: Sendable {
  private static let pagesPerStep = 64

  let id: TabletID
  private let version: TabletVersion
  let description: SnapshotTablet

  var sizeBytes: Int { description.sizeBytes }

  var hasPageChecksums: Bool { version.source.hasChecksums }

  /// No entry may change the tablet meanwhile.
  init(_ id: TabletID, _ sources: PageSource.Maker) throws(EngineFailure) {
    let source = try sources.open(id)
    (self.id, version) = (id, source.version())
    description = SnapshotTablet(
      id: id, sizeBytes: version.pageCount * PageStore.pageBytes, fileVersion: sources.directory.versions[id] ?? 0,
      appliedIndex: try source.appliedIndex())
  }

  func connection(_ spill: SpillStore) throws(EngineFailure) -> TabletConnection {
    let fork = Fork(tablet: id, schema: PageFile.newStamp(), file: PageFile(version))
    return try TabletConnection([fork], purpose: .reader, spill: spill)
  }

  /// Some whole pages of a complete file, without their checksums. Throws XX001 rather than pass a damaged one on.
  func bytes(from offset: Int) throws(SQLError) -> [UInt8] {
    let (size, first) = (PageStore.pageBytes, offset / PageStore.pageBytes)
    var bytes = [UInt8](repeating: 0, count: min(Self.pagesPerStep, version.pageCount - first) * size)
    for place in 0..<bytes.count / size {
      let page = UInt32(first + place + 1)
      let result = bytes.withUnsafeMutableBytes {
        version.source.read(page, of: version, into: $0.baseAddress! + place * size, offset: 0, count: size)
      }
      guard result != SQLITE_OK else { continue }
      throw SQLError(
        result == SQLITE_CORRUPT ? .dataCorrupted : result == SQLITE_FULL ? .diskFull : .ioError,
        "cannot read page \(page) of tablet \(id): \(String(cString: sqlite3_errstr(result)))")
    }
    return bytes
  }
}
