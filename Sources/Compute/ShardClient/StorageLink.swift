import EventLoop
import Metadata
import ProtocolStorage
import RPC
import StorageWire

/// The connection to one storage node. A request takes an idle `RequestSeries` if there is one. Otherwise it gets a call
/// of its own, and a series is opened for later requests. Older nodes refuse that, and get only single calls.
@LoopActor
package final class StorageLink {
  /// The answers to one request. They end with `isLast` or with the call.
  @LoopActor
  struct Answers {
    let reader: RPCReader<ShardResponse>
    fileprivate let series: RequestSeries?
    fileprivate let link: StorageLink

    /// Call it after the answer with `isLast`. The reader then belongs to another request.
    func finish() { if let series { link.rest(series) } }
  }

  private static let maximumIdle = 128
  private static let idleNanoseconds: UInt64 = 5_000_000_000
  /// The pause after a series could not be opened.
  private static let retryNanoseconds: UInt64 = 1_000_000_000
  private static let unanswered = RPCError(.aborted, "the request ended without an answer")

  let node: NodeID
  let host: String
  let port: Int
  let channel: RPCChannel
  /// Whether `StorageClient.watch` runs for it.
  var isWatched = false
  /// The index of the last image in which the node had this address; nil once the link is closed.
  var checkedIndex: UInt64?
  private let clusterID: ClusterID
  private let image: @LoopActor () -> Image
  /// The one that was used last is at the end.
  private var idle: [RequestSeries] = []
  /// When the next series may be opened, on the loop's clock; `.max` while one is being opened.
  private var nextOpening: UInt64 = 0
  /// Of a request in a series, as the node has said for the last one that was opened.
  private var maximumFragments = 1

  init(
    to node: NodeID, host: String, port: Int, tls: TLSConfiguration?, clusterID: ClusterID,
    image: @escaping @LoopActor () -> Image
  ) {
    self.node = node
    self.host = host
    self.port = port
    self.clusterID = clusterID
    self.image = image
    channel = RPCChannel(host: host, port: port, tls: tls, options: .forRows)
  }

  /// Ends the connection; its requests fail.
  func close() {
    checkedIndex = nil
    channel.close()
  }

  /// The unanswered messages that keep transactions alive. No request waits for them.
  var keepAlives = 0

  /// Whether a request waits for the node.
  var isAwaited: Bool { channel.pendingCalls > idle.count + keepAlives }

  func send(_ request: ShardRequest) -> Answers {
    if RequestSeries.suits(request, maximumFragments: maximumFragments, image: image) {
      while let series = takeIdle(withPlans: true) {
        if series.send(request, clusterID, image: image) {
          return Answers(reader: series.reader, series: series, link: self)
        }
        series.reader.cancel()
      }
      openSeries()
    }
    let reader = channel.serverStream(
      StorageMethods.execute, StorageMessages.execute(request, clusterID), decode: ShardResponse.init)
    return Answers(reader: reader, series: nil, link: self)
  }

  /// Calls a unary method with encoded messages. It takes an idle series if there is one, which saves both nodes a call's headers and
  /// state.
  func call<Request, Response>(
    _ method: RPCMethod<Request, Response>, _ bytes: [UInt8], inSeries: Kunlog_Storage_V1_SeriesMethod
  ) async throws(RPCError) -> [UInt8] {
    let timeoutMilliseconds = StorageClient.commitPatienceMilliseconds
    if image().featureLevel >= FeatureLevel.scaling {
      while let series = takeIdle(withPlans: false) {
        guard series.send(bytes, of: inSeries) else {
          series.reader.cancel()
          continue
        }
        let timer = LoopTimer(afterMilliseconds: timeoutMilliseconds) { series.reader.cancel() }
        defer { timer.cancel() }
        return try await onlyAnswer(of: series).get()
      }
      openSeries()
    }
    let answer: Result<[UInt8], RPCError> = await withUnsafeContinuation { waiter in
      channel.unary(
        method, fields: { $0.append(bytes) }, timeoutMilliseconds: timeoutMilliseconds, decode: { [UInt8]($0) },
        then: { waiter.resume(returning: $0) })
    }
    return try answer.get()
  }

  /// Uses callbacks, because the generic `RPCReader.next` looks its types up for each message.
  private func onlyAnswer(of series: RequestSeries) async -> Result<[UInt8], RPCError> {
    await withUnsafeContinuation { waiter in
      series.reader.onEnd = { waiter.resume(returning: .failure($0 ?? Self.unanswered)) }
      series.reader.onMessage = { [self] answer in
        guard answer.isLast else {
          (series.reader.onEnd, series.reader.onMessage) = (nil, nil)
          series.reader.cancel()
          return waiter.resume(returning: .failure(Self.unanswered))
        }
        rest(series)
        waiter.resume(returning: .success(answer.allValues))
      }
    }
  }

  /// A second phase keeps its series for long. If it took those with plans, each plan would have to be defined in many series.
  private func takeIdle(withPlans: Bool) -> RequestSeries? {
    guard let last = idle.last, last.hasPlans != withPlans else { return idle.popLast() }
    return idle.remove(at: idle.lastIndex { $0.hasPlans == withPlans } ?? 0)
  }

  /// Ends the series that have not been used for some seconds.
  func closeIdle() {
    while let oldest = idle.first, oldest.idleSince + Self.idleNanoseconds < Loop.now {
      idle.removeFirst().reader.cancel()
    }
  }

  private func openSeries() {
    guard Loop.now >= nextOpening, channel.isConnected else { return }
    nextOpening = .max
    let series = RequestSeries(channel)
    series.reader.onMessage = { [self] greeting in
      (nextOpening, maximumFragments) = (0, greeting.takesFragments ? StorageMethods.seriesFragments : 1)
      rest(series)
    }
    series.reader.onEnd = { [self] _ in nextOpening = Loop.now + Self.retryNanoseconds }
  }

  private func rest(_ series: RequestSeries) {
    series.reader.onEnd = nil
    series.reader.onMessage = nil
    guard idle.count < Self.maximumIdle else { return series.reader.cancel() }
    series.idleSince = series.reader.receivedAt
    idle.append(series)
  }
}
