import EventLoop
import Metadata
import RPC
import StorageWire

// A machine that hangs or is cut off breaks no connection. Requests would wait for it long after its shard has elected
// another leader.
extension StorageClient {
  /// How often to look at a node. It has half as long to answer a question, plus the round trip.
  private static let silenceMilliseconds = 150
  private static let askingMilliseconds = 20

  /// Runs while requests wait for a node. If it is silent and another replica leads, ends the connection, so that they
  /// go there.
  func watch(_ link: StorageLink, to node: NodeID) async {
    repeat {
      try? await loopSleep(milliseconds: Self.silenceMilliseconds)
      let heard = link.channel.lastReceived
      let silentMilliseconds = Int((Loop.now - min(heard, Loop.now)) / 1_000_000)
      guard link.isAwaited, silentMilliseconds > Self.silenceMilliseconds / 2,
        await link.role(RoundTrip.extend(Self.silenceMilliseconds / 2, trips: 1)) == nil
      else { continue }
      while link.isAwaited, link.channel.lastReceived == heard,
        let shard = image().shards.values.first(where: { $0.replicas.contains(node) })
      {
        for other in shard.replicas where other != node {
          guard
            await self.link(to: other)?.role(RoundTrip.extend(Self.silenceMilliseconds), missesLeader: true) == "leader"
          else {
            continue
          }
          isLeading(other, shard.id)
          return close(link, to: node)
        }
        try? await loopSleep(milliseconds: Self.askingMilliseconds)
      }
    } while link.isAwaited
  }
}

extension StorageLink {
  /// The node's role in its shard; nil if it does not answer in time.
  fileprivate func role(_ timeoutMilliseconds: Int, missesLeader: Bool = false) async -> String? {
    try? await channel.unary(
      StorageMethods.status, .with { ($0.onlySpace, $0.missesLeader) = (true, missesLeader) },
      timeoutMilliseconds: timeoutMilliseconds
    ).role
  }
}
