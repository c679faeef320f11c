import EventLoop
import MetadataRPC
import MetadataWire
import ProtocolMetadata
import RPC
import WireFormat

/// Open calls of `AppendStream` to the leader, which save frequent appends the headers and state of a call. Each carries one request at
/// a time, so an error or a timeout concerns only that request.
@LoopActor
final class OpenAppends {
  typealias Response = Result<AppendResponse, WireError>

  private static let maximumIdle = 64

  private let channels: MetadataChannels
  private let watch: LeaderWatch
  /// That of the idle calls.
  private var channel: RPCChannel?
  private var idle: [(writer: RPCWriter<Kunlog_Metadata_V1_AppendRequest>, reader: RPCReader<Response>)] = []

  init(_ channels: MetadataChannels, _ watch: LeaderWatch) { (self.channels, self.watch) = (channels, watch) }

  /// The answer to an encoded request, as a call of `Append` would give it.
  func send(_ request: [UInt8], to endpoint: MetadataEndpoint, timeoutMilliseconds: Int) async throws(RPCError)
    -> Response
  {
    let used = channels.channel(endpoint)
    while let last = idle.last, channel !== used || !last.writer.isReady { idle.removeLast().reader.cancel() }
    channel = used
    let (writer, reader) =
      idle.popLast() ?? used.bidirectional(MetadataMethods.appendStream, decode: AppendResponse.decode)
    // If the call has failed already, the reader has the reason.
    if !writer.trySend(fields: { $0.append(request) }) { reader.cancel() }
    let timer = LoopTimer(afterMilliseconds: timeoutMilliseconds) { reader.cancel() }
    let number = watch.begin(to: endpoint) { reader.cancel() }
    var isKept = false
    defer {
      timer.cancel()
      watch.end(number)
      if isKept { idle.append((writer, reader)) } else { reader.cancel() }
    }
    guard let response = try await reader.next() else { throw RPCError(.aborted, "the call ended without an answer") }
    isKept = channel === used && idle.count < Self.maximumIdle
    return response
  }
}
