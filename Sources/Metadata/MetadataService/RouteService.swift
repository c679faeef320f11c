import AccessControl
import EventLoop
import Metadata
import MetadataLog
import MetadataRPC
import MetadataWire
import ProtocolMetadata
import RPC
import Replica
import SQLTypes

/// The gRPC service for routers: routes.proto. It asks for the shards' leaders only while somebody watches.
@LoopActor
final class RouteService {
  private static let maximumWatchers = 1024
  private static let maximumKeys = 10_000
  private static let tickMilliseconds = 250
  private static let bookmarkNanoseconds: UInt64 = 700_000_000
  private static let turnNanoseconds: UInt64 = 5_000_000
  private static let leaderlessMilliseconds: UInt64 = 3_000

  var probe: (any StorageProbe)?
  private let service: MetadataService
  private let past: PastImages
  private var leaders: [ShardID: NodeID] = [:]
  private var probed: Set<ShardID> = []
  private var watchers = 0
  private var timer: LoopTimer?
  /// The work for routers since their last pause, and when that pause ends.
  private var (workNanoseconds, pauseEnd): (UInt64, UInt64) = (0, 0)
  private var waiting: [UnsafeContinuation<Void, Never>] = []

  init(_ service: MetadataService, past: PastImages) {
    (self.service, self.past) = (service, past)
    service.onUrgentChange = { [weak self] in self?.wake() }
  }

  func register(at server: RPCServer) {
    server.handleStream(RouteMethods.watch) { [self] request, writer, context in
      try service.check(request.clusterID)
      guard watchers < Self.maximumWatchers else {
        throw RPCError(.resourceExhausted, "this meta node already serves \(watchers) routers: ask another one")
      }
      watchers += 1
      defer { watchers -= 1 }
      if timer == nil {
        timer = LoopTimer(everyMilliseconds: Self.tickMilliseconds) { [self] in tick() }
        tick()
        // The first update should name the leaders.
        for _ in 0..<100 where !probed.isEmpty { try await loopSleep(milliseconds: 2) }
      }
      try await watch(request, writer, context)
    }
    server.handle(RouteMethods.find) { [self] request, _ in
      try service.check(request.clusterID)
      guard request.keys.count <= Self.maximumKeys else {
        throw RPCError(.invalidArgument, "a request has at most \(Self.maximumKeys) keys")
      }
      try await service.confirm()
      return try Self.find(request, in: service.machine.image)
    }
  }

  private static func find(_ request: Kunlog_Metadata_V1_FindPiecesRequest, in image: Image) throws(RPCError)
    -> Kunlog_Metadata_V1_FindPiecesResponse
  {
    do throws(SQLError) {
      let keys = request.keys.map { $0.hasText ? $0.text : nil }
      let tablets = try image.tablets(of: ObjectID(rawValue: request.tableID), holding: keys)
      return .with { ($0.index, $0.pieces) = (image.index, tablets.map { $0.route(withBound: true) }) }
    } catch { throw RPCError(.invalidArgument, error.message) }
  }

  private func watch(
    _ request: Kunlog_Metadata_V1_WatchRoutesRequest, _ writer: RPCWriter<RouteFeed.Update>, _ context: RPCContext
  ) async throws {
    try await service.confirm()
    var resumed = try await image(at: request.afterIndex)
    // The router may have seen records that a rebuild of the meta nodes has lost.
    if resumed?.index != request.afterIndex, !request.wantSnapshot { resumed = nil }
    let first = resumed ?? service.machine.image
    var (feed, place) = (RouteFeed(first), SubscriptionCursor.Request())
    (place.afterIndex, place.allowsImage, place.filter) = (first.index, true, RouteFeed.filter)
    var (cursor, lastSent) = (SubscriptionCursor(place), UInt64(0))
    var updates: [RouteFeed.Update] = []
    if resumed == nil || request.wantSnapshot {
      updates = try await paced { feed.snapshot(of: first, leaders: leaders) }
    }
    while !context.isCancelled {
      for update in exchange(&updates, with: []) {
        try await writer.send(update)
        lastSent = Loop.now
      }
      try checkAccess(context)
      switch cursor.next(service.machine.state, credit: .max, isBookmarkDue: false) {
      case .records(let elements):
        for element in elements { updates += try await paced { feed.updates(for: element.record, leaders: leaders) } }
        // A router that is far behind must not block the loop.
        try await loopSleep(milliseconds: 0)
      case .image(let image): updates = try await paced { feed.snapshot(of: image, leaders: leaders) }
      case .readLog(let index): try await service.read(from: index, readsArchive: false, into: &cursor)
      default:
        let update = feed.update(reaching: service.machine.image, leaders: leaders)
        if update.hasChanges || Loop.now - lastSent > Self.bookmarkNanoseconds {
          updates = [update]
        } else {
          await withUnsafeContinuation { waiting.append($0) }
        }
      }
    }
  }

  /// All routers together get at most half of the loop's time, in short turns. Otherwise many of them could cause an election.
  private func paced(_ work: () -> [RouteFeed.Update]) async throws -> [RouteFeed.Update] {
    while case let now = Loop.now, now < pauseEnd {
      try await loopSleep(milliseconds: Int(pauseEnd - now) / 1_000_000 + 1)
    }
    let start = Loop.now
    defer {
      workNanoseconds += Loop.now - start
      if workNanoseconds >= Self.turnNanoseconds { pauseEnd = Loop.now + exchange(&workNanoseconds, with: 0) }
    }
    return work()
  }

  /// nil if the router must begin with the present.
  private func image(at index: UInt64) async throws(RPCError) -> Image? {
    guard index > 0 else { return nil }
    do throws(RPCError) { return try await past.image(at: .index(index)) } catch {
      if error.code == .outOfRange { return nil }
      throw error
    }
  }

  private func checkAccess(_ context: RPCContext) throws {
    if let asker = AppendDesk.Asker(context), asker.caller.isRevocable {
      try service.desk.gate?.recheck(asker.caller, peerAddress: asker.address)
    }
    guard service.replica.leaderID == nil, service.replica.contactMilliseconds ?? 0 > Self.leaderlessMilliseconds
    else { return }
    throw RPCError(.unavailable, "this meta node knows no leader: ask another one")
  }

  // MARK: Leaders

  private func tick() {
    wake()
    guard watchers > 0 else {
      timer.take()?.cancel()
      return leaders = [:]
    }
    for shard in service.machine.image.shards.values where shard.mysql == nil && probed.insert(shard.id).inserted {
      LoopActor.start { [self] in
        let leader = await leader(of: shard)
        probed.remove(shard.id)
        guard leaders[shard.id] != leader else { return }
        leaders[shard.id] = leader
        wake()
      }
    }
  }

  private func leader(of shard: ShardDefinition) async -> NodeID? {
    let nodes = shard.replicas.compactMap { service.machine.image.nodes[$0] }
    if let same = await probe?.leader(among: nodes.filter { $0.id == leaders[shard.id] }) { return same }
    return await probe?.leader(among: nodes)
  }

  private func wake() {
    for watcher in exchange(&waiting, with: []) { watcher.resume() }
  }
}
