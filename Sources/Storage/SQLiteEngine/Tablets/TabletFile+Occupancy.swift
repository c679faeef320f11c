import EventLoop
import Metadata
import SQLite
import StorageEngine

extension TabletFile {
  /// When a table needs a heap, as a multiple of the usual share of large rows.
  enum HeapBar: Double {
    case usual = 1
    /// For a copy that is made anyway. Its sample is not the one that has asked for the copy.
    case lowered = 0.5
  }

  /// nil if the file cannot be read. Blocks.
  ///
  /// - Parameter heapBar: nil: no heap is allowed, as below feature level 30.
  static func occupancy(_ path: String, _ id: TabletID, heapBar: HeapBar?) -> TabletOccupancy? {
    guard let connection = try? TabletConnection(path: path, tablet: id, purpose: .reader, functions: .never) else {
      return nil
    }
    defer { connection.close() }
    return try? connection.occupancy(writtenBytes: FileSystem.size(path), heapBar: heapBar)
  }
}

extension TabletConnection {
  private static let sampledPages = 128
  /// With this share of overflow pages, the average row is too large for the B-tree of the key.
  private static let overflowShare = 1.0 / 3
  /// A few values of so many pages are enough, because the searches for their neighbours read them.
  private static let longChain = (pages: 64, share: 0.02)

  /// SQLite counts only the pages that are entirely free, so a sample of pages tells how full the others are. Free pages keep
  /// their old content. Each of the two measures can therefore only be too high, and the lower one counts. Blocks.
  ///
  /// - Parameter writtenBytes: the size of the file without its write-ahead log.
  fileprivate func occupancy(writtenBytes: Int, heapBar: TabletFile.HeapBar?) throws -> TabletOccupancy {
    let pageCount = Int(try integer("SELECT page_count FROM pragma_page_count") ?? 1)
    let freeCount = Int(try integer("SELECT freelist_count FROM pragma_freelist_count") ?? 0)
    let freeShare = Double(freeCount) / Double(pageCount)
    var occupancy = TabletOccupancy(fileBytes: pageCount * PageStore.pageBytes, fill: 1 - freeShare)
    let written = min(pageCount, writtenBytes / PageStore.pageBytes)
    guard written > Self.sampledPages else { return occupancy }
    let sample = try (1...Self.sampledPages).map { number in
      // Multiples of the golden ratio spread evenly, and miss no regular pattern of table and index pages.
      let page = Int((Double(number) * 0.618_033_988_75).truncatingRemainder(dividingBy: 1) * Double(written))
      return try database().readFile(at: page * PageStore.pageBytes, count: PageStore.pageBytes)
    }
    let usedBytes = sample.reduce(0) { $0 + Self.usedBytes(of: $1) }
    occupancy.fill = min(occupancy.fill, Double(usedBytes) / Double(sample.count * PageStore.pageBytes))
    guard let heapBar, case let table = try FormerTable(self, tablet), !table.key.isEmpty, table.layout == .clustered
    else {
      return occupancy
    }
    let overflow = sample.filter { ![0x02, 0x05, 0x0A, 0x0D].contains($0[0]) }
    func share(_ count: Int) -> Double { (Double(count) / Double(sample.count) - freeShare) / heapBar.rawValue }
    occupancy.needsHeap =
      try share(overflow.count) >= Self.overflowShare
      || share(overflow.count { try continuesLong($0, pageCount: written) }) >= Self.longChain.share
    return occupancy
  }

  /// An overflow page begins with the number of the next one, or 0.
  private func continuesLong(_ page: [UInt8], pageCount: Int) throws -> Bool {
    var page = page
    for _ in 0..<Self.longChain.pages {
      let next = page.prefix(4).reduce(0) { $0 << 8 | Int($1) }
      guard next > 0, next <= pageCount else { return false }
      page = try database().readFile(at: (next - 1) * PageStore.pageBytes, count: PageStore.pageBytes)
    }
    return true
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
