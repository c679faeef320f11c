import EventLoop
import Metadata
import SQLite
import StorageEngine

extension TabletFile {
  /// nil if the file cannot be read. Blocks.
  static func occupancy(_ path: String, _ id: TabletID) -> TabletOccupancy? {
    guard let connection = try? TabletConnection(path: path, tablet: id, purpose: .reader, hasFunctions: false) else {
      return nil
    }
    defer { connection.close() }
    return try? connection.occupancy(writtenBytes: FileSystem.size(path))
  }
}

extension TabletConnection {
  private static let sampledPages = 128

  /// SQLite counts only the pages that are entirely free, so a sample of pages tells how full the others are. Free pages keep
  /// their old content. Each of the two measures can therefore only be too high, and the lower one counts. Blocks.
  ///
  /// - Parameter writtenBytes: the size of the file without its write-ahead log.
  fileprivate func occupancy(writtenBytes: Int) throws -> TabletOccupancy {
    let pageCount = Int(try integer("SELECT page_count FROM pragma_page_count") ?? 1)
    let freeCount = Int(try integer("SELECT freelist_count FROM pragma_freelist_count") ?? 0)
    var fill = 1 - Double(freeCount) / Double(pageCount)
    let written = min(pageCount, writtenBytes / PageStore.pageBytes)
    if written > Self.sampledPages {
      var usedBytes = 0
      for number in 1...Self.sampledPages {
        // Multiples of the golden ratio spread evenly, and miss no regular pattern of table and index pages.
        let page = Int((Double(number) * 0.618_033_988_75).truncatingRemainder(dividingBy: 1) * Double(written))
        usedBytes += Self.usedBytes(
          of: try database().readFile(at: page * PageStore.pageBytes, count: PageStore.pageBytes))
      }
      fill = min(fill, Double(usedBytes) / Double(Self.sampledPages * PageStore.pageBytes))
    }
    return TabletOccupancy(fileBytes: pageCount * PageStore.pageBytes, fill: fill)
  }

  /// Of a leaf page of a b-tree (sqlite.org/fileformat.html, 1.6). Other pages count as full.
  private static func usedBytes(of page: [UInt8]) -> Int {
    func number(at offset: Int) -> Int { Int(page[offset]) << 8 | Int(page[offset + 1]) }
    guard page[0] == 0x0A || page[0] == 0x0D else { return page.count }
    var freeBytes = number(at: 5) - 8 - 2 * number(at: 3) + Int(page[7])
    var (block, previous) = (number(at: 1), 0)
    while block > previous, block + 4 <= page.count {
      freeBytes += number(at: block + 2)
      (previous, block) = (block, number(at: block))
    }
    return page.count - max(0, min(page.count, freeBytes))
  }
}
