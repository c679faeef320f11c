import Metadata

/// Decides when an automatic mirror gets its copies: after a time without writes, which doubles whenever a write undoes them soon.
package struct MirrorSchedule: Sendable {
  private static let quietMilliseconds: UInt64 = 10_000
  private static let maximumDoublings: UInt64 = 8
  /// Copies that last so long were worth making.
  private static let worthMilliseconds: UInt64 = 60_000

  private var writes: UInt64?
  private var quietSince: UInt64 = 0
  private var doublings: UInt64 = 0
  /// The last copy that was seen, and when; nil after its end.
  private var copy: (index: UInt64, seenAt: UInt64?) = (0, nil)

  package init() {}

  /// Whether to make a missing copy now.
  ///
  /// - Parameter count: the tablet's writes; nil if its shard was not asked.
  package mutating func isDue(_ mirror: AutomaticMirror, writes count: UInt64?, nowMilliseconds now: UInt64) -> Bool {
    if mirror.sinceIndex != copy.index { copy = (mirror.sinceIndex, now) }
    if mirror.phase == .serving { return true }
    if let seenAt = copy.seenAt.take() {
      doublings = now - seenAt < Self.worthMilliseconds ? min(doublings + 1, Self.maximumDoublings) : 0
      quietSince = now
    }
    if count == nil || count != writes { (writes, quietSince) = (count, now) }
    return now - quietSince >= Self.quietMilliseconds << doublings
  }
}
