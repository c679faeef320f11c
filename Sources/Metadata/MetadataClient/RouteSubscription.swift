import EventLoop
import Metadata
import MetadataRPC
import ProtocolMetadata
import RPC

/// Follows the routes at one meta node after another (routes.proto).
@LoopActor
package final class RouteSubscription {
  private static let silenceMilliseconds = 3_000

  private let client: MetadataClient
  private var index: UInt64
  private var wantsSnapshot = true
  private var turn: MetadataChannels.Turn
  private var reader: RPCReader<Kunlog_Metadata_V1_RouteUpdate>?

  /// - Parameter index: of the first snapshot; 0: the present.
  package init(_ client: MetadataClient, after index: UInt64) {
    (self.client, self.index, turn) = (client, index, client.channels.firstTurn())
  }

  /// The next update, with all its parts in one; nil once the client or the task has ended.
  package func next() async throws(MetadataError) -> Kunlog_Metadata_V1_RouteUpdate? {
    while !client.isStopped, !Task.isCancelled {
      let isNew = reader == nil
      do throws(MetadataError) {
        let update = try await read()
        (index, wantsSnapshot) = (update.index, false)
        return update
      } catch {
        cancel()
        if case .refused = error { throw error }
        turn.ended(heardOf: !isNew)
        try? await loopSleep(milliseconds: client.channels.backoffMilliseconds(turn))
      }
    }
    cancel()
    return nil
  }

  package func cancel() { reader.take()?.cancel() }

  private func read() async throws(MetadataError) -> Kunlog_Metadata_V1_RouteUpdate {
    var whole = try await nextPart()
    while whole.isContinued {
      let part = try await nextPart()
      whole.tables += part.tables
      whole.isContinued = part.isContinued
    }
    return whole
  }

  private func nextPart() async throws(MetadataError) -> Kunlog_Metadata_V1_RouteUpdate {
    let reader = reader ?? open()
    self.reader = reader
    let limit = LoopTimer(afterMilliseconds: RoundTrip.extend(Self.silenceMilliseconds)) { reader.cancel() }
    defer { limit.cancel() }
    let part: Kunlog_Metadata_V1_RouteUpdate?
    do throws(RPCError) { part = try await reader.next() } catch { throw MetadataError(error) }
    guard let part else { throw .unavailable("the stream has ended") }
    return part
  }

  private func open() -> RPCReader<Kunlog_Metadata_V1_RouteUpdate> {
    let request = Kunlog_Metadata_V1_WatchRoutesRequest.with {
      ($0.clusterID, $0.afterIndex) = (.init(client.image.clusterID?.rawValue ?? []), index)
      $0.wantSnapshot = wantsSnapshot
    }
    return client.channels.channel(client.channels.endpoint(at: turn)).serverStream(RouteMethods.watch, request)
  }
}
