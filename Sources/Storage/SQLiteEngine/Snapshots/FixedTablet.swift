import Glibc
import EventLoop
import Metadata
import SQLTypes
import SQLite
import StorageEngine

/// A tablet as of one moment, held by a read transaction, as its part of a snapshot. Blocks.
///
/// Its own file has these bytes, unless an older reader kept a part in the write-ahead log. Then it is copied first.
///
/// Unchecked: only one job at a time uses it.
final class FixedTablet: @unchecked Sendable {
  private static let pagesPerStep = 256
  private static let bytesPerStep = 256 << 10

  let connection: TabletConnection
  private var part: SnapshotFile.Part
  /// nil: no copy is needed.
  private let copyPath: String?
  private var copying: SQLiteBackup?
  private var isCopied = false

  /// - Parameter scratch: where a copy may be made, from the first `next` until `close`. nil: only its rows are read,
  ///   through `connection`.
  init(_ id: TabletID, path: String, scratch: String?) throws(EngineFailure) {
    let connection = try TabletConnection(path: path, tablet: id, purpose: .reader, hasFunctions: scratch == nil)
    do throws(EngineFailure) {
      try connection.beginSnapshot()
      let length = try connection.integer("SELECT page_count * page_size FROM pragma_page_count, pragma_page_size")
      part = SnapshotFile.Part(id, length: Int(length ?? 0))
      if scratch != nil, try !Self.checkpointWhole(id, path) { copyPath = scratch } else { copyPath = nil }
    } catch {
      connection.close()
      throw error
    }
    self.connection = connection
  }

  /// The read transaction must be open: it keeps a writer from restarting the write-ahead log under the checkpoint, which
  /// damages the file before SQLite 3.51.3 (sqlite.org/wal.html#walresetbug).
  private static func checkpointWhole(_ id: TabletID, _ path: String) throws(EngineFailure) -> Bool {
    let other = try TabletConnection(path: path, tablet: id, purpose: .reader, hasFunctions: false)
    defer { other.close() }
    return try other.database().checkpointWhole()
  }

  /// Does a small step, and returns the next bytes: none while it copies, nil after the last.
  func next() throws(SQLError) -> [UInt8]? {
    guard part.offset < part.length else { return nil }
    let (offset, count) = (part.offset, min(Self.bytesPerStep, part.length - part.offset))
    guard let copyPath else {
      return part.framed(
        try withDatabase { (source) throws(SQLiteError) in try source.readFile(at: offset, count: count) })
    }
    guard isCopied else {
      if copying == nil { try? FileSystem.remove(copyPath) }
      try withDatabase { (source) throws(SQLiteError) in
        if copying == nil { copying = try SQLiteBackup(of: source, toFile: copyPath) }
        isCopied = try copying?.step(pages: Self.pagesPerStep) == true
      }
      if isCopied { copying = nil }
      return []
    }
    do throws(FileError) {
      let bytes = try FileSystem.read(copyPath, at: offset, count: count)
      guard bytes.count == count else { throw FileError("read", copyPath, number: EIO) }
      return part.framed(bytes)
    } catch { throw SQLError(error) }
  }

  func close() {
    copying = nil
    connection.close()
    if let copyPath { try? FileSystem.remove(copyPath) }
  }

  private func withDatabase<Value>(_ body: (SQLiteDatabase) throws(SQLiteError) -> Value) throws(SQLError) -> Value {
    do throws(EngineFailure) {
      let database = try connection.database()
      return try connection.checked { () throws(SQLiteError) in try body(database) }
    } catch { throw error.error }
  }
}
