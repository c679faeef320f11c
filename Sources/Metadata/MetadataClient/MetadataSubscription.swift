import MetadataRPC
import EventLoop
import Metadata
import MetadataWire
import ProtocolMetadata
import RPC

/// One stream of records from one meta node. It checks each message; its owner checks that records follow one another.
@LoopActor
package final class MetadataSubscription {
  /// A message of the stream.
  package enum Message: Sendable {
    case record(Record)
    /// Only if the request has a `summaryReader`.
    case summary(OutcomeSummary)
    /// The state to start with, because its records have been compacted or were not requested.
    case image(Image)
    /// All records up to the index have been sent or filtered out.
    case bookmark(UInt64)
    /// Only a sign of life: the meta node has not reached the requested index yet.
    case heartbeat
  }

  /// What happens if the meta node has not reached the requested start.
  package enum FutureIndex: Sendable {
    /// The stream fails after some seconds: another meta node may be further.
    case waitsForSeconds
    case waits
    /// It fails with `MetadataError.inFuture` if the leader has not reached it either.
    case isRefused
  }

  /// The start and the filters of a stream.
  package struct Request: Sendable {
    package var clusterID: ClusterID?
    package var afterIndex: UInt64 = 0
    package var allowsImage = false
    package var wantsImage = false
    package var families: [EventFamily] = []
    package var shards: [ShardID] = []
    /// With `tablets`: only events about these; see service.proto.
    package var tables: [ObjectID] = []
    package var includesPartitions = false
    package var tablets: [TabletID] = []
    package var futureIndex = FutureIndex.waitsForSeconds
    /// The maximum staleness of the meta node's data; nil: any.
    package var maximumStalenessMilliseconds: Int?
    package var endsAtPresent = false
    /// For audits: see service.proto.
    package var readsArchive = false
    package var readsSecrets = false
    package var summaryReader: OutcomeSummary.Reader?
    package init() {}

    var wire: Kunlog_Metadata_V1_SubscribeRequest {
      .with {
        $0.clusterID = .init(clusterID?.rawValue ?? [])
        $0.afterIndex = afterIndex
        $0.allowImage = allowsImage
        $0.wantImage = wantsImage
        $0.families = families.map(\.rawValue)
        $0.endAtPresent = endsAtPresent
        ($0.readArchive, $0.withSecrets) = (readsArchive, readsSecrets)
        $0.allowSummaries = summaryReader != nil
        $0.summaryShard = summaryReader?.shard?.rawValue ?? 0
        $0.shards = shards.map(\.rawValue)
        $0.tables = tables.map(\.rawValue)
        $0.includePartitions = includesPartitions
        $0.tablets = tablets.map(\.rawValue)
        $0.futureIndex =
          switch futureIndex {
          case .waitsForSeconds: .unspecified
          case .waits: .wait
          case .isRefused: .refuse
          }
        $0.maximumStalenessMilliseconds = maximumStalenessMilliseconds.map { UInt32(clamping: max(1, $0)) } ?? 0
      }
    }
  }

  /// Meta nodes send something about once a second; one that is silent for this long is abandoned.
  var silenceMilliseconds = 5_000
  private static let checkMilliseconds = 500

  /// The last report of the meta node at the other end, about once a second.
  package private(set) var follower: MetadataFollower?

  private let reader: RPCReader<Kunlog_Metadata_V1_SealedSubscribeResponse>
  private var decoder: ImageDecoder?
  private var watchdog: LoopTimer?
  /// Since when its owner has been waiting for a message; nil while it does something else.
  private var waitsSince: UInt64?
  private var isSilent = false

  package init(_ request: Request, on channel: RPCChannel) {
    reader = channel.serverStream(MetadataMethods.subscribe, request.wire)
    watchdog = LoopTimer(everyMilliseconds: Self.checkMilliseconds) { [weak self] in self?.checkSilence() }
  }

  /// The next message; nil at the end of a stream that was requested to end.
  package func next() async throws(MetadataError) -> Message? {
    while true {
      let response: Kunlog_Metadata_V1_SealedSubscribeResponse?
      waitsSince = Loop.now
      defer { waitsSince = nil }
      do throws(RPCError) {
        response = try await reader.next()
      } catch {
        cancel()
        throw isSilent ? .unavailable("it stopped responding") : MetadataError(error)
      }
      guard let response else {
        cancel()
        return nil
      }
      do throws(WireError) {
        if let message = try message(response) { return message }
      } catch {
        cancel()
        throw error.isOutdated ? .outdated("a meta node sent \(error)") : .malformed(error.description)
      }
    }
  }

  package func cancel() {
    watchdog?.cancel()
    watchdog = nil
    reader.cancel()
  }

  private func message(_ response: Kunlog_Metadata_V1_SealedSubscribeResponse) throws(WireError) -> Message? {
    if response.hasFollower { follower = MetadataFollower(response.follower, at: Loop.now) }
    switch response.kind {
    case .record(let sealed): return .record(try sealed.opened())
    case .summary(let bytes): return .summary(try OutcomeSummary(decoding: [UInt8](bytes)))
    case .bookmark(let index): return .bookmark(index)
    case .image(let part):
      // Decode in place: a copy of the decoder would copy what each part changes.
      if decoder == nil { decoder = ImageDecoder() }
      try decoder?.add([UInt8](part))
      guard let image = decoder?.finished else { return nil }
      decoder = nil
      return .image(image)
    case nil:
      guard response.hasFollower else { throw .malformed("message of an unknown kind") }
      return .heartbeat
    }
  }

  private func checkSilence() {
    guard let since = waitsSince else { return }
    let left = RoundTrip.extend(silenceMilliseconds, trips: 2) - Int((Loop.now - since) / 1_000_000)
    guard left < Self.checkMilliseconds else { return }
    // Never at once: if this process was paused, it first reads what has arrived.
    LoopTimer(afterMilliseconds: max(left, 20)) { [weak self] in
      guard let self, waitsSince == since else { return }
      isSilent = true
      cancel()
    }
  }
}

extension MetadataError {
  /// Translates a failed call.
  init(_ error: RPCError) {
    switch error.code {
    case .outOfRange:
      let isFuture = error.metadata["kunlog-reason"] == "future-index"
      self = isFuture ? .inFuture(error.message) : .compacted(error.message)
    case .failedPrecondition, .invalidArgument, .permissionDenied, .unauthenticated, .unimplemented, .dataLoss:
      self = .refused(error.message)
    default: self = .unavailable(error.description)
    }
  }
}
