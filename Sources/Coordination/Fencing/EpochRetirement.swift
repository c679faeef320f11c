import Metadata

/// Followers and a loop's own catalog know of no fence. So a loop uses them only within a lease, which begins when it asks the metadata log or a
/// shard's leader whether its epoch is live. Times are nanoseconds of a monotonic clock.
package struct EpochLease: Sendable {
  package static let nanoseconds: UInt64 = 1_000_000_000

  private var epoch: UInt64 = 0
  private var end: UInt64 = 0

  package init() {}

  package mutating func confirmed(_ epoch: UInt64, askedAt time: UInt64) {
    if (epoch, time + Self.nanoseconds) > (self.epoch, end) { (self.epoch, end) = (epoch, time + Self.nanoseconds) }
  }

  package func covers(_ epoch: UInt64, at time: UInt64) -> Bool { epoch == self.epoch && time < end }
}

/// Decides when fenced epochs may be retired: once every shard has logged their fences, and their leases have ended.
package struct EpochRetirement: Sendable {
  /// To be logged by the shards.
  package let roster: EpochRoster
  package private(set) var awaitedShards: Set<ShardID>
  private var lastAnswer: UInt64
  private let mutants: FencingMutants

  package init(_ image: Image, now: UInt64, mutants: FencingMutants = []) {
    roster = EpochRoster(image.epochs, at: image.index)
    awaitedShards = Set(image.shards.values.filter { !$0.replicas.isEmpty }.map(\.id))
    (lastAnswer, self.mutants) = (now, mutants)
  }

  package mutating func logged(by shard: ShardID, now: UInt64) {
    awaitedShards.remove(shard)
    if mutants.contains(.retiresWithoutAllShards) { awaitedShards = [] }
    lastAnswer = now
  }

  /// From when on `commands` may be appended; nil while shards are awaited. Clocks may differ in rate by a fifth.
  package var dueTime: UInt64? {
    guard awaitedShards.isEmpty else { return nil }
    return lastAnswer + (mutants.contains(.retiresWithinLease) ? 0 : EpochLease.nanoseconds * 6 / 5)
  }

  package var commands: [Command] { roster.fenced.sorted().map { .node(.retireEpoch($0)) } }
}
