import Cancellation
import Coordination
import EventLoop
import Logging
import Metadata
import MetadataClient
import RPC
import SQLTypes

/// Fences the epochs of other loops, and runs `EpochRetirement`.
@LoopActor
package final class Fences {
  /// How long a statement waits for a loop that can be neither reached nor fenced.
  package static let patienceMilliseconds = 10_000
  /// The loop that has recorded a fence retires its epoch. Others step in after so many ticks.
  private static let helpTicks = 4

  private let services: LoopServices
  private var membership: LoopMembership { services.membership }
  private let logger = Logger(label: "compute")
  private var retiring: Set<UInt64> = []
  private var ticksWithFences = 0
  /// Those that have not logged the last fence yet.
  private var awaitedShards: Set<ShardID> = []

  init(_ services: LoopServices) { self.services = services }

  /// The error of a statement that has waited in vain.
  package var unconfirmed: SQLError {
    SQLError(
      .connectionFailure, "a compute node can be neither reached nor fenced",
      detail: awaitedShards.min().map { "Shard \($0) has not confirmed the fence." }
        ?? "The metadata log has not recorded the fence.",
      hint: "Try again once the metadata log and every shard have a leader; see kunlog cluster status.")
  }

  /// One try, so that it does not land long after the reason has gone.
  package func fence(_ peer: LoopEpoch, reason: String) async {
    guard let log = membership.links?.log, membership.number > 0 else { return }
    let request = AppendRequest(
      principal: log.configuration.principal, loopEpoch: membership.number,
      commands: [.node(.fenceEpoch(peer.number, reason: reason))])
    do throws(MetadataError) {
      _ = try await log.append(request, timeoutMilliseconds: RoundTrip.extend(1000))
      logger.warning("fenced epoch \(peer.number) of compute node \(peer.loop.loopOwner): \(reason)")
      retire()
    } catch {
      logger.warning("cannot fence compute node \(peer.loop.loopOwner): \(error)")
    }
  }

  /// Whether the epochs are retired by the deadline.
  package func areRetired(_ numbers: [UInt64], by deadline: UInt64) async -> Bool {
    if !numbers.isEmpty { retire() }
    return await membership.changes.wait(until: deadline) { numbers.allSatisfy { membership.epochs[$0] == nil } }
  }

  package func tick() {
    ticksWithFences = membership.epochs.fences.isEmpty ? 0 : ticksWithFences + 1
    if ticksWithFences >= Self.helpTicks { retire() }
  }

  /// Begins to retire the fenced epochs. If that fails, a later tick tries again.
  func retire() {
    let fenced = Set(membership.epochs.fences.keys)
    guard let links = membership.links, !fenced.isSubset(of: retiring) else { return }
    retiring.formUnion(fenced)
    LoopActor.start { [self] in
      defer { retiring.subtract(fenced) }
      var retirement = EpochRetirement(links.log.image, now: Loop.now)
      let (roster, own) = (retirement.roster, membership.current.number)
      let answers = retirement.awaitedShards.map { shard in
        (
          shard,
          LoopActor.start {
            await links.shards.fence(roster, on: shard, from: own, withinMilliseconds: RoundTrip.extend(2000))
          }
        )
      }
      for (shard, answer) in answers where await answer.value { retirement.logged(by: shard, now: Loop.now) }
      awaitedShards = retirement.awaitedShards
      guard let due = retirement.dueTime, !roster.fenced.isEmpty else { return }
      while Loop.now < due { try? await loopSleep(milliseconds: millisecondsLeft(until: due)) }
      if membership.links != nil { _ = try? await links.log.append(retirement.commands) }
    }
  }
}
