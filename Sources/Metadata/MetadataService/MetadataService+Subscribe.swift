import EventLoop
import Metadata
import MetadataLog
import MetadataWire
import ProtocolMetadata
import RPC
import Replica

/// The start of subscriptions.
extension MetadataService {
  static let maximumSubscribers = 4096

  func subscribe(
    _ request: Kunlog_Metadata_V1_SubscribeRequest, _ writer: Subscription.Writer, _ context: RPCContext,
    _ end: RPCStreamEnd
  ) {
    do {
      try check(request.clusterID)
      let place = try SubscriptionCursor.Request(request)
      guard hub.count < Self.maximumSubscribers else {
        throw RPCError(.resourceExhausted, "this meta node already has \(hub.count) subscribers")
      }
      if place.filter.unknownName(in: machine.image) == nil {
        begin(request, place, writer, context, end)
      } else {
        LoopActor.start { [self] in await confirmNames(request, place, writer, context, end) }
      }
    } catch { end(error) }
  }

  /// The filter contains names unknown to this replica, which may be behind.
  private func confirmNames(
    _ request: Kunlog_Metadata_V1_SubscribeRequest, _ place: SubscriptionCursor.Request, _ writer: Subscription.Writer,
    _ context: RPCContext, _ end: RPCStreamEnd
  ) async {
    do throws(RPCError) {
      try await confirm()
      if let unknown = place.filter.unknownName(in: machine.image) {
        throw RPCError(.invalidArgument, unknown.description)
      }
      begin(request, place, writer, context, end)
    } catch { end(error) }
  }

  private func begin(
    _ request: Kunlog_Metadata_V1_SubscribeRequest, _ place: SubscriptionCursor.Request, _ writer: Subscription.Writer,
    _ context: RPCContext, _ end: RPCStreamEnd
  ) {
    guard !context.isCancelled else { return }
    let disclosure = place.filter.passesRoles ? context.disclosure(withSecrets: request.withSecrets) : .withoutVerifiers
    let subscription = Subscription(
      self, request, SubscriptionCursor(place), hub.group(place.filter, disclosure), writer, context, end)
    hub.add(subscription)
    subscription.begin()
  }

  /// Carries out a cursor's step `readLog`.
  func read(from index: UInt64, readsArchive: Bool, into cursor: inout SubscriptionCursor) async throws {
    let entries: [CommittedEntry]
    do throws(ReplicaError) {
      entries = try await replica.entries(from: index, limitBytes: 64 * 1024, readsArchive: readsArchive)
    } catch {
      guard case .compacted(let first) = error else { throw RPCError(error) }
      return cursor.logCompacted(firstIndex: first)
    }
    // Applied here, but not reported yet by the replica.
    guard !entries.isEmpty else { return try await loopSleep(milliseconds: 5) }
    do throws(ApplyError) {
      try cursor.logRead(entries.map { ($0.index, $0.term, $0.payload) }, machine.image)
    } catch { throw RPCError(.dataLoss, error.description) }
  }

  /// This replica's state, for subscribers.
  var follower: Kunlog_Metadata_V1_FollowerState {
    .with {
      $0.nodeID = replica.configuration.nodeID
      $0.commitIndex = replica.commitIndex
      $0.appliedIndex = replica.appliedIndex
      $0.recordIndex = machine.image.index
      $0.leaderNodeID = replica.leaderID ?? 0
      if let contact = replica.contactMilliseconds { $0.contactMilliseconds = contact }
    }
  }
}

extension SubscriptionCursor.Request {
  /// Converts from protobuf.
  init(_ wire: Kunlog_Metadata_V1_SubscribeRequest) throws(RPCError) {
    self.init()
    afterIndex = wire.afterIndex
    allowsImage = wire.allowImage
    wantsImage = wire.wantImage
    endsAtPresent = wire.endAtPresent
    readsArchive = wire.readArchive
    if case .UNRECOGNIZED(let value) = wire.futureIndex {
      throw RPCError(
        .invalidArgument, "future_index is \(value); valid are 0 (wait for some seconds), 1 (wait) and 2 (refuse)")
    }
    do throws(SubscriptionFilter.UnknownName) {
      filter = try SubscriptionFilter(
        familyNames: wire.families, shards: wire.shards.map(ShardID.init), tables: wire.tables.map(ObjectID.init),
        tablets: wire.tablets.map(TabletID.init), includesPartitions: wire.includePartitions)
    } catch { throw RPCError(.invalidArgument, error.description) }
    guard wire.allowSummaries, filter.isEmpty, !endsAtPresent else { return }
    summaryReader = wire.summaryShard == 0 ? .coordinator : .replica(of: ShardID(rawValue: wire.summaryShard))
  }
}
