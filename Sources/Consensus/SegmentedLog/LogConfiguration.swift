import Raft

/// Configuration of a log. Sizes in bytes.
package struct LogConfiguration: Sendable {
  /// The group and member that own the log.
  package var identity: LogIdentity
  /// The group's initial members, for a new directory.
  package var initialMembers: Configuration
  /// The random id for a new directory; never 0, which means unknown.
  package var newDisk: UInt64 = 0
  /// Whether a log may be created in an empty directory. False for a member that had one: its disk was lost.
  package var mayBegin = true
  /// Size of a segment's file, reserved when it is created. A larger entry gets a segment of its own size.
  package var segmentBytes = 16 * 1024 * 1024
  /// How far beyond the log's end a new segment is zero-filled. A write into filled space does not change the file's
  /// metadata, so its synchronization takes one disk write instead of two.
  package var fillBytes = 1024 * 1024
  /// How many dropped segments are kept for reuse.
  package var spareSegments = 1
  /// Whether files of dropped segments are reused. If so, the space after a segment's end may be nonzero, and
  /// `LogInspection` does not detect (harmless) damage there.
  package var recyclesSegments = true
  /// Whether full segments get a `SegmentIndex`. Damage to their entries is then found when they are read, not at the start.
  package var keepsSegmentIndexes = false
  /// Space reserved for when the disk is full: for terms, votes, and writes under way. 0: none.
  package var reserveBytes = 4 * 1024 * 1024
  /// How often to check whether a full disk has space again.
  package var spaceCheckMilliseconds = 500
  /// What to do with segments that the log no longer needs.
  package var archive = ArchiveRetention.none
  /// Most bytes of recent entries kept in memory.
  package var cacheBytes = 4 * 1024 * 1024
  /// Deliberate bugs for the simulator to find; none in production.
  package var mutants: LogMutants = []

  /// Makes a configuration with the defaults.
  package init(identity: LogIdentity, initialMembers: Configuration) {
    self.identity = identity
    self.initialMembers = initialMembers
  }
}

/// What to do with segments that the log no longer needs.
package enum ArchiveRetention: Sendable, Equatable {
  /// Delete or reuse them.
  case none
  /// Keep the latest ones in the directory's `archive`, up to this size.
  case bytes(Int)
  /// Keep them forever.
  case all
}

/// The names of a log's files.
package enum LogFileName {
  /// The suffix of segment files.
  package static let segmentSuffix = ".log"
  /// The prefix of spare files for later segments.
  package static let sparePrefix = "spare-"

  /// `0000000012.log`
  package static func segment(_ number: UInt64) -> String {
    let digits = String(number)
    return String(repeating: "0", count: max(0, 10 - digits.count)) + digits + segmentSuffix
  }

  /// The number in a segment's file name; nil for other files.
  package static func segmentNumber(_ name: String) -> UInt64? {
    guard name.hasSuffix(segmentSuffix) else { return nil }
    return UInt64(name.dropLast(segmentSuffix.count))
  }

  /// `index-12`
  package static func index(_ number: UInt64) -> String { indexPrefix + String(number) }
  static let indexPrefix = "index-"

  /// The file that reserves space.
  static let reserve = "reserve"

  /// `spare-3`
  package static func spare(_ number: UInt64) -> String { sparePrefix + String(number) }
}
