/// The layout of SQLite's write-ahead log: sqlite.org/fileformat2.html#walformat.
enum WALFormat {
  static let headerBytes = 32
  static let frameHeaderBytes = 24
  static var frameBytes: Int { frameHeaderBytes + PageStore.pageBytes }

  /// Frames are numbered from 1.
  static func offset(ofFrame frame: Int) -> Int { headerBytes + (frame - 1) * frameBytes }
  static func offset(ofPageIn frame: Int) -> Int { offset(ofFrame: frame) + frameHeaderBytes }

  /// The frame with this byte; the first one for the log's header.
  static func frame(at offset: Int) -> Int { max(0, offset - headerBytes) / frameBytes + 1 }
}
