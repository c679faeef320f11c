import Coordination
import EventLoop
import Metadata
import RPC
import StorageWire

/// Makes sure that an arriving tablet does not fill the disk of any replica of this shard. The copy is refused in time,
/// so that the shard's other tablets keep working and the new one can be dropped.
@LoopActor
final class RoomWatch {
  /// The other replicas are asked again after this many bytes or this time.
  private static let bytesPerLook: UInt64 = 8 << 20
  private static let nanosecondsPerLook: UInt64 = 500_000_000
  private static let askMilliseconds = 300
  /// A replica that did not answer is not asked again for this time.
  private static let silenceNanoseconds: UInt64 = 5_000_000_000

  private let configuration: StorageNodeConfiguration
  private let feed: any MetadataFeed
  private let channel: @LoopActor (NodeID) -> RPCChannel?
  private var others: [NodeID: DiskSpace] = [:]
  private var silentUntil: [NodeID: UInt64] = [:]
  private var lookedAt: UInt64 = 0
  private var takenBytes: UInt64 = 0
  private var isAsking = false

  init(
    configuration: StorageNodeConfiguration, feed: any MetadataFeed,
    channel: @escaping @LoopActor (NodeID) -> RPCChannel?
  ) {
    self.configuration = configuration
    self.feed = feed
    self.channel = channel
  }

  /// Call it before rows of this size are fetched.
  func begin(_ bytes: UInt64) async throws {
    await ask()
    for (node, space) in spaces where space.roomBytes < bytes {
      throw MoveFailure(
        "\(text(node, space)): \(ByteText.size(bytes)) are to come, and there is room for "
          + ByteText.size(space.roomBytes))
    }
  }

  /// Call it before the rest of the rows is fetched.
  func resume() async throws {
    await ask()
    try check()
  }

  /// Call it before this many bytes are logged.
  func take(_ bytes: Int) async throws {
    takenBytes += UInt64(bytes)
    if takenBytes >= Self.bytesPerLook { await ask() }
    try look()
  }

  /// Call it often while the tablet grows. It does not wait for answers, because writes may be blocked meanwhile.
  func look() throws {
    if Loop.now >= lookedAt + Self.nanosecondsPerLook, !exchange(&isAsking, with: true) { Task { await self.ask() } }
    try check()
  }

  private func check() throws {
    for (node, space) in spaces where space.isLow {
      throw MoveFailure("\(text(node, space)): a move leaves \(ByteText.size(space.keptBytes)) free")
    }
  }

  /// This node's own disk is checked each time.
  private var spaces: [(NodeID, DiskSpace)] {
    let own = (try? FileSystem.space(configuration.dataDirectory)).map {
      (configuration.nodeID, DiskSpace(freeBytes: $0.freeBytes, totalBytes: $0.totalBytes))
    }
    return (own.map { [$0] } ?? []) + others.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
  }

  private func ask() async {
    isAsking = true
    defer { isAsking = false }
    let replicas = (feed.image.shards[configuration.shardID]?.replicas ?? []).filter {
      $0 != configuration.nodeID && Loop.now >= silentUntil[$0] ?? 0
    }
    let answers = await DiskSpace.ask(
      replicas: replicas, timeoutMilliseconds: RoundTrip.extend(Self.askMilliseconds), channel: channel)
    for replica in replicas where answers[replica] == nil { silentUntil[replica] = Loop.now + Self.silenceNanoseconds }
    others = answers
    lookedAt = Loop.now
    takenBytes = 0
  }

  private func text(_ node: NodeID, _ space: DiskSpace) -> String {
    let name = feed.image.nodes[node]?.name ?? "node \(node)"
    return "the disk of \(name) (shard \(configuration.shardID)) has \(ByteText.size(space.freeBytes)) free of "
      + ByteText.size(space.totalBytes)
  }
}
