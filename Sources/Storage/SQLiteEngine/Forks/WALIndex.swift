import CSQLite
import Synchronization

/// Reads SQLite's index of a write-ahead log, which says in which frames a page is: sqlite.org/walformat.html.
///
/// Writers only add to it, until they start the log again. `PageSource` hears of that before frames are overwritten.
struct WALIndex {
  /// What a reader sees: the frames of a range, and the database file for pages that are in none of them.
  struct Position {
    /// Frames are numbered from 1. Those up to this one are in the database file too.
    var checkpointed: UInt32
    var last: UInt32
    /// The size of the database; 0: that of its file.
    var pageCount: UInt32
  }

  private static let regionBytes: Int32 = 32768
  private static let framesPerRegion: UInt32 = 4096
  /// The header takes the place of this many frames in the first region.
  private static let headerFrames: UInt32 = 34
  private static let hashSlots: UInt32 = 8192

  private let file: UnsafeMutablePointer<sqlite3_file>
  private var regions: [UnsafeRawPointer] = []

  /// - Parameter file: the database file of a connection that has read, and that stays open.
  init?(_ file: UnsafeMutablePointer<sqlite3_file>) {
    self.file = file
    guard region(0) != nil else { return nil }
  }

  /// The last commit.
  var position: Position {
    // Read first: a later checkpoint may go beyond the commit.
    let checkpointed = word(96)
    while true {
      // A writer changes the second copy of the header, then the first.
      let (last, pageCount) = (word(16), word(20))
      if last == word(64), pageCount == word(68), last == word(16) {
        return Position(checkpointed: min(checkpointed, last), last: last, pageCount: pageCount)
      }
    }
  }

  /// The last frame with the page among those of a position; 0: there is none. nil: the index cannot be read.
  mutating func frame(of page: UInt32, at position: Position) -> UInt32? {
    guard position.last > position.checkpointed else { return 0 }
    for number in (Self.region(of: position.checkpointed + 1)...Self.region(of: position.last)).reversed() {
      guard let region = region(Int(number)) else { return nil }
      let skipped = number == 0 ? Self.headerFrames : 0
      let before = number * Self.framesPerRegion + skipped - Self.headerFrames
      var (slot, found) = ((page &* 383) % Self.hashSlots, UInt32(0))
      while true {
        let entry = UInt32(region.load(fromByteOffset: Int(Self.framesPerRegion * 4 + slot * 2), as: UInt16.self))
        guard entry > 0 else { break }
        let frame = before + entry
        if frame <= position.last, frame > position.checkpointed,
          region.load(fromByteOffset: Int(skipped + entry - 1) * 4, as: UInt32.self) == page
        {
          found = max(found, frame)
        }
        slot = (slot + 1) % Self.hashSlots
      }
      if found > 0 { return found }
    }
    return 0
  }

  private static func region(of frame: UInt32) -> UInt32 { (frame + headerFrames - 1) / framesPerRegion }

  private func word(_ offset: Int) -> UInt32 {
    atomicMemoryFence(ordering: .sequentiallyConsistent)
    return regions[0].load(fromByteOffset: offset, as: UInt32.self)
  }

  private mutating func region(_ number: Int) -> UnsafeRawPointer? {
    while regions.count <= number {
      var memory: UnsafeMutableRawPointer?
      let result = file.pointee.pMethods.pointee.xShmMap(file, Int32(regions.count), Self.regionBytes, 0, &memory)
      guard result == SQLITE_OK, let memory else { return nil }
      regions.append(memory)
    }
    return regions[number]
  }
}
