import Metadata

/// How far back `kunlog.as_of` can read. Each replica keeps the commits of that time in memory.
package struct Retention: Sendable, Equatable {
  /// Settings in the metadata log.
  package static let secondsName = "retention.seconds"
  package static let bytesName = "retention.bytes"
  /// A tablet that has moved away occupies its disk space for no longer than this.
  package static let departedSeconds: UInt64 = 60
  package static let none = Retention(seconds: 0, bytes: 0)

  package var seconds: UInt64
  /// Beyond it, the busiest tablets lose their oldest commits.
  package var bytes: Int

  package init(seconds: UInt64, bytes: Int) { (self.seconds, self.bytes) = (seconds, bytes) }

  package init(_ image: Image) {
    self = .none
    guard image.featureLevel >= FeatureLevel.followerReads else { return }
    seconds = min(image.settings[Self.secondsName].flatMap { UInt64($0) } ?? 300, 86_400)
    bytes = max(image.settings[Self.bytesName].flatMap { Int($0) } ?? 32 << 20, 0)
  }
}
