/// How many followers of a shard must have a commit on disk before a client is told of it. Since feature level 17.
package struct Fullsync: Sendable, Hashable, CustomStringConvertible {
  package static let timeoutRange: ClosedRange<UInt32> = 100...300_000

  /// The number of voting followers. A majority of the replicas is always needed; 0 asks for no more.
  package var level: UInt32
  /// After this time the client is told that the outcome is unknown.
  package var timeoutMilliseconds: UInt32

  package init(level: UInt32 = 0, timeoutMilliseconds: UInt32 = 10_000) {
    (self.level, self.timeoutMilliseconds) = (level, timeoutMilliseconds)
  }

  package var description: String { "fullsync level \(level), timeout \(timeoutMilliseconds) ms" }
}
