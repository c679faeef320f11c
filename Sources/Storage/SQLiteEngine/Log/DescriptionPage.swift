/// The page with the only row of `_kunlog_tablet`: sqlite.org/fileformat2.html#b_tree_pages.
enum DescriptionPage {
  /// The place of `applied_index` among the columns.
  private static let column = 3
  private static let tableLeaf: UInt8 = 13
  /// The serial type of an integer of 8 bytes.
  private static let longInteger: UInt8 = 6

  /// Its number; nil if the table has another layout. Blocks.
  static func find(on connection: TabletConnection) -> UInt32? {
    let page = try? connection.integer(
      "SELECT rootpage FROM main.sqlite_schema AS s, pragma_table_info('_kunlog_tablet', 'main') AS c "
        + "WHERE s.name = '_kunlog_tablet' AND c.name = 'applied_index' AND c.cid = \(column)")
    return page.flatMap { UInt32(exactly: $0) }
  }

  /// Does what `TabletConnection.setAppliedIndex` does. False: the page is not a leaf with one short row of integers.
  static func setAppliedIndex(_ index: UInt64, in bytes: UnsafeMutableRawPointer, usableBytes size: Int) -> Bool {
    let page = bytes.assumingMemoryBound(to: UInt8.self)
    // The cell has the record's length, the row's id, the length of the record's header, the types, and the values.
    let cell = Int(page[8]) << 8 | Int(page[9])
    guard page[0] == tableLeaf, page[3] == 0, page[4] == 1, cell > 128, cell + 3 <= size, page[cell] < 100,
      page[cell + 1] == 1, page[cell + 2] > column + 1, page[cell + 2] <= page[cell],
      case let end = cell + 2 + Int(page[cell]), end <= size
    else { return false }
    var (start, length) = (cell + 2 + Int(page[cell + 2]), 0)
    for place in 0...column {
      guard let next = valueBytes(ofType: page[cell + 3 + place]) else { return false }
      (start, length) = (start + length, next)
    }
    guard start + length <= end else { return false }
    // The value grows toward the page's start. Then the cell moves to the page's end, so that no free block is left.
    let (growth, cellBytes) = (8 - length, end - cell + 8 - length)
    (page[cell], page[cell + 3 + column]) = (page[cell] + UInt8(growth), longInteger)
    (bytes + cell - growth).copyMemory(from: bytes + cell, byteCount: start - cell)
    bytes.storeBytes(of: index.bigEndian, toByteOffset: start - growth, as: UInt64.self)
    (bytes + size - cellBytes).copyMemory(from: bytes + cell - growth, byteCount: cellBytes)
    (page[1], page[2], page[7]) = (0, 0, 0)
    bytes.storeBytes(of: UInt16(size - cellBytes).bigEndian, toByteOffset: 5, as: UInt16.self)
    bytes.storeBytes(of: UInt16(size - cellBytes).bigEndian, toByteOffset: 8, as: UInt16.self)
    return true
  }

  private static func valueBytes(ofType type: UInt8) -> Int? {
    switch type {
    case 0...4: Int(type)
    case 5: 6
    case longInteger: 8
    case 8, 9: 0
    default: nil
    }
  }
}
