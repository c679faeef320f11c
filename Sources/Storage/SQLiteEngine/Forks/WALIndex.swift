import CSQLite
import Synchronization

/// Reads and extends SQLite's index of a write-ahead log, which says in which frames a page is: sqlite.org/walformat.html.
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
    /// Rises by one with each commit, also over restarts of the log, and wraps around.
    var commitCount: UInt32 = 0
  }

  private static let formatVersion: UInt32 = 3_007_000
  /// The header's bytes for: initialized, little-endian checksums, pages of 4 KiB.
  private static let usualFlags: UInt32 = 0x1000_0001
  /// Of each of the header's two copies.
  private static let headerBytes = 48

  private static let regionBytes: Int32 = 32768
  private static let framesPerRegion: UInt32 = 4096
  /// The header takes the place of this many frames in the first region.
  private static let headerFrames: UInt32 = 34
  private static let hashSlots: UInt32 = 8192

  private let file: UnsafeMutablePointer<sqlite3_file>
  private var regions: [UnsafeMutableRawPointer] = []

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
      let (last, pageCount, commits) = (word(16), word(20), word(8))
      if last == word(64), pageCount == word(68), commits == word(56), last == word(16) {
        return Position(checkpointed: min(checkpointed, last), last: last, pageCount: pageCount, commitCount: commits)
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
      // A page that every commit writes has a long chain in the hash table, but is among the last frames.
      let last = min(position.last, before + Self.framesPerRegion - skipped)
      for frame in stride(from: last, to: max(before, position.checkpointed, last - min(last, 4)), by: -1)
      where region.load(fromByteOffset: Int(skipped + frame - before - 1) * 4, as: UInt32.self) == page {
        return frame
      }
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

  // MARK: For the holder of the write lock

  /// What further frames continue; nil if the index has another format, or no memory for that many.
  mutating func prepare(forFramesThrough last: UInt32) -> (salt: UInt64, checksum: WALFormat.Checksum)? {
    guard word(0) == Self.formatVersion, word(12) == Self.usualFlags,
      region(Int(Self.region(of: last)), creates: true) != nil
    else { return nil }
    return (regions[0].load(fromByteOffset: 32, as: UInt64.self), .init(first: word(24), second: word(28)))
  }

  /// Shows readers a commit whose frames follow the position in the log's file. Call `prepare` first.
  func commit(_ pages: [UInt32], after position: Position, pageCount: UInt32, _ checksum: WALFormat.Checksum) {
    var frame = position.last
    for page in pages {
      frame += 1
      add(page, in: frame)
    }
    let (first, second) = (regions[0], regions[0] + Self.headerBytes)
    func store(_ value: UInt32, at offset: Int) { second.storeBytes(of: value, toByteOffset: offset, as: UInt32.self) }
    store(position.commitCount &+ 1, at: 8)
    store(frame, at: 16)
    store(pageCount, at: 20)
    store(checksum.first, at: 24)
    store(checksum.second, at: 28)
    var own = WALFormat.Checksum()
    own.add(second, count: 40)
    store(own.first, at: 40)
    store(own.second, at: 44)
    atomicMemoryFence(ordering: .sequentiallyConsistent)
    first.copyMemory(from: second, byteCount: Self.headerBytes)
  }

  private func add(_ page: UInt32, in frame: UInt32) {
    let number = Self.region(of: frame)
    let skipped = number == 0 ? Self.headerFrames : 0
    let entry = frame - (number * Self.framesPerRegion + skipped - Self.headerFrames)
    let (region, place) = (regions[Int(number)], Int(skipped + entry - 1))
    let pages = region.assumingMemoryBound(to: UInt32.self)
    let slots = (region + Int(Self.framesPerRegion) * 4).assumingMemoryBound(to: UInt16.self)
    // Entries may be left from before the log's restart, or from a transaction that did not commit.
    if entry == 1 || pages[place] != 0 {
      for slot in 0..<Int(Self.hashSlots) where slots[slot] >= entry { slots[slot] = 0 }
      (pages + place).update(repeating: 0, count: Int(Self.framesPerRegion) - place)
    }
    var slot = (page &* 383) % Self.hashSlots
    while slots[Int(slot)] != 0 { slot = (slot + 1) % Self.hashSlots }
    (pages[place], slots[Int(slot)]) = (page, UInt16(entry))
  }

  // MARK: Memory

  private static func region(of frame: UInt32) -> UInt32 { (frame + headerFrames - 1) / framesPerRegion }

  private func word(_ offset: Int) -> UInt32 {
    atomicMemoryFence(ordering: .sequentiallyConsistent)
    return regions[0].load(fromByteOffset: offset, as: UInt32.self)
  }

  private mutating func region(_ number: Int, creates: Bool = false) -> UnsafeMutableRawPointer? {
    while regions.count <= number {
      var memory: UnsafeMutableRawPointer?
      let result = file.pointee.pMethods.pointee.xShmMap(
        file, Int32(regions.count), Self.regionBytes, creates ? 1 : 0, &memory)
      guard result == SQLITE_OK, let memory else { return nil }
      regions.append(memory)
    }
    return regions[number]
  }
}
