import CZstd
import EventLoop
import Glibc
import SQLTypes

extension SQLiteEngine {
  /// Tablets that are not synced need a snapshot with a copy of them all.
  func writeCopy(
    to path: String, _ index: UInt64, _ nodeState: [UInt8], isCompressed: Bool, onFixed: @escaping @LoopActor () -> Void
  ) async throws(SQLError) {
    var writer = SnapshotBytes.Writer(path: path, isCompressed: isCompressed)
    try await readSnapshot(of: nil, index: index, nodeState: nodeState, onFixed: onFixed, isNeeded: { _ in true }) {
      (bytes) async throws(SQLError) in
      writer = try await onWorker { [writer] () throws(FileError) in
        var writer = writer
        try writer.append(bytes)
        return writer
      }
    }
    try await onWorker { [writer] () throws(FileError) in try writer.finish() }
  }
}

extension SnapshotBytes {
  /// Writes a new file. Blocks.
  struct Writer: Sendable {
    let path: String
    let isCompressed: Bool
    private var fileBytes = 0
    private var contentBytes = 0

    init(path: String, isCompressed: Bool) { (self.path, self.isCompressed) = (path, isCompressed) }

    mutating func append(_ content: [UInt8]) throws(FileError) {
      guard isCompressed else { return try write(content) }
      if fileBytes == 0 { try write(magic + [UInt8](repeating: 0, count: 8)) }
      for start in stride(from: 0, to: content.count, by: frameBytes) {
        let part = Array(content[start...].prefix(frameBytes))
        guard let frame = zstd(ZSTD_compressBound(part.count), { ZSTD_compress($0, $1, part, part.count, 1) }) else {
          throw FileError("compress", path, number: ENOMEM)
        }
        var lengths: [UInt8] = []
        for length in [frame.count, part.count] { lengths.append(number: UInt32(length)) }
        try write(lengths + frame)
      }
      contentBytes += content.count
    }

    func finish() throws(FileError) {
      var size: [UInt8] = []
      size.append(number: UInt64(contentBytes))
      if isCompressed { try FileSystem.write(path, size, at: magic.count) }
    }

    private mutating func write(_ bytes: [UInt8]) throws(FileError) {
      try FileSystem.writeSteadily(path, bytes, at: fileBytes)
      fileBytes += bytes.count
    }
  }
}
