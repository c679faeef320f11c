import Coordination
import EventLoop
import Logging
import Metadata
import MetadataClient
import RPC
import StorageWire

/// Makes the copies of automatic mirrors while this manager acts. Gives up a mirror whose table has grown large, or to which no
/// piece refers any more.
@LoopActor
final class AutomaticMirrorKeeper {
  /// A shard's usage lists all its tablets, so it is asked for at most this often.
  private static let lookMilliseconds: UInt64 = 2000

  private let client: MetadataClient
  private let channel: @LoopActor (NodeDefinition) -> RPCChannel
  private let logger = Logger(label: "manager")
  private var schedules: [TabletID: MirrorSchedule] = [:]
  private var moves = MoveBackoff<TabletID>()
  /// The answers of this round.
  private var usages: [ShardID: ShardUsage?] = [:]
  private var nextLook: UInt64 = 0

  init(client: MetadataClient, channel: @escaping @LoopActor (NodeDefinition) -> RPCChannel) {
    self.client = client
    self.channel = channel
  }

  /// Runs one round.
  /// - Parameter epoch: in which this manager acts.
  func run(_ epoch: UInt64) async {
    let (image, now) = (client.image, Loop.now / 1_000_000)
    guard now >= nextLook, !BackgroundWork.isPaused(in: image) else { return }
    (nextLook, usages) = (now + Self.lookMilliseconds, [:])
    moves.noteEnded(image, now)
    moves.keep(where: image.mirrors.contains)
    schedules = schedules.filter { image.mirrors.contains($0.key) }
    for id in image.mirrors.sorted() {
      guard let tablet = client.image.tablets[id], let command = await step(tablet, now),
        client.image.tablets[id] == tablet, client.image.migrations.open(of: id) == nil
      else { continue }
      do throws(MetadataError) {
        let result = try await client.append(
          AppendRequest(principal: client.configuration.principal, managerEpoch: epoch, commands: [command]))
        for case .migration(.planned(let plan)) in result.events { moves.planned(plan.id, for: id) }
      } catch {
        moves.refused(id, now)
        logger.info("the automatic mirror of tablet \(id) stays as it is: \(error)")
      }
    }
  }

  private func step(_ tablet: TabletDefinition, _ now: UInt64) async -> Command? {
    guard let mirror = tablet.automaticMirror, mirror.isWanted else { return nil }
    let missing = tablet.shardsToMirror(in: client.image)
    let own = missing.isEmpty ? nil : await usage(of: tablet.shardID)?.tablets[tablet.id]
    // The manager asks for a mirror when it plans a split, before there are pieces.
    let isUseless = client.image.migrations.open.isEmpty && tablet.referringShards(in: client.image).isEmpty
    if isUseless || own?.sizeBytes ?? 0 > AutomaticMirror.maximumBytes {
      return .migration(.mirror(tablet.tableID, .setWanted(false)))
    }
    guard schedules[tablet.id, default: MirrorSchedule()].isDue(mirror, writes: own?.writes, nowMilliseconds: now),
      let own, !moves.isLeftAlone(tablet.id, now), client.image.schemaChanges.ofObject[tablet.tableID] == nil
    else { return nil }
    for shard in missing where await usage(of: shard)?.hasRoom(forBytes: own.sizeBytes) == true {
      return tablet.mirroring(to: shard)
    }
    return nil
  }

  private func usage(of shard: ShardID) async -> ShardUsage? {
    if let known = usages[shard] { return known }
    let image = client.image
    let usage = await ShardUsage.ask(
      replicas: image.shards[shard]?.replicas ?? [], timeoutMilliseconds: RoundTrip.extend(500)
    ) { [channel] in image.nodes[$0].map(channel) }
    usages[shard] = .some(usage)
    return usage
  }
}
