import EventLoop
import Metadata
import ProtocolStorage
import RPC
import SQLTypes
import StorageWire

/// Reads the commits of one shard for a stream, through changes of its leader.
@LoopActor
final class ShardTail {
  typealias Piece = Kunlog_Storage_V1_StreamResponse.Piece

  /// It stops reading while more than this waits.
  private static let bufferBytes = 2 << 20
  /// A shard sends something each second.
  private static let silenceMilliseconds = 2500
  /// An idle shard logs at most one entry in this time for the stream.
  private static let closingMilliseconds = 20
  /// A shard that is being written sends more often than this: it gathers for `StreamSource.gatherMilliseconds`.
  private static let busyMilliseconds = 35

  let shard: ShardID
  private let shards: ShardStreams
  private let changed: WakeUp
  private let room = WakeUp()
  private var pieces: ArraySlice<Piece> = []
  private var bufferedBytes = 0
  /// All commits up to it have been received.
  private(set) var closed: Timestamp
  /// Where to start again for the commits after a timestamp, ascending.
  private var places: ArraySlice<(closed: Timestamp, place: StreamPosition.Place)>
  /// The timestamps of the pieces after `closed` that have been received. A new call sends them again.
  private var unclosed: [Timestamp] = []
  /// No replica has the log any more.
  private(set) var isLost = false
  private var isClosing = false
  /// Since the last changes came. Each doubles the patience, because the next message may have a large row.
  private var silences = 0
  private var lastPiece: UInt64 = 0
  private var task: Task<Void, Never>?
  private var reader: RPCReader<Kunlog_Storage_V1_StreamResponse>?

  /// - Parameter changed: is woken when something has been received.
  init(_ shard: ShardID, after position: StreamPosition, _ shards: ShardStreams, changed: WakeUp) {
    (self.shard, self.shards, self.changed, closed) = (shard, shards, changed, position.timestamp)
    places = [(position.timestamp, position.places[shard] ?? StreamPosition.Place())]
    task = LoopActor.start { [self] in await follow() }
  }

  func stop() {
    task?.cancel()
    reader?.cancel()
    room.wake()
  }

  var first: Piece? { pieces.first }
  var firstTimestamp: Timestamp? { first.map { Timestamp(wire: $0.timestamp) } }
  /// The latest that it knows of.
  var latest: Timestamp { pieces.last.map { Timestamp(wire: $0.timestamp) } ?? closed }

  /// Whether no unknown commit can come before the timestamp.
  func hasReached(_ timestamp: Timestamp) -> Bool { (firstTimestamp ?? closed) >= timestamp }

  func removeFirst() {
    bufferedBytes -= pieces.removeFirst().changes.count
    if bufferedBytes <= Self.bufferBytes / 2 { room.wake() }
  }

  /// Where all commits after the timestamp begin. Earlier places are forgotten.
  func place(after timestamp: Timestamp) -> StreamPosition.Place {
    while places.count > 1, places[places.startIndex + 1].closed <= timestamp { places.removeFirst() }
    return places[places.startIndex].place
  }

  /// Makes an idle shard say that it has no commits up to the timestamp.
  func close(at timestamp: Timestamp) {
    guard !isClosing else { return }
    isClosing = true
    LoopActor.start { [self] in
      // The next commit of a busy shard says the same for free.
      let isBusy = Loop.now - lastPiece < UInt64(Self.busyMilliseconds) * 1_000_000
      if !isBusy { try? await shards.close(shard, at: timestamp) }
      try? await loopSleep(milliseconds: isBusy ? Self.closingMilliseconds / 2 : Self.closingMilliseconds)
      isClosing = false
      changed.wake()
    }
  }

  private func follow() async {
    // A new replica lacks the older log, which the others may have.
    var lacking: Set<NodeID> = []
    while !Task.isCancelled {
      let replicas = shards.replicas(of: shard)
      for node in replicas where !Task.isCancelled {
        let before = closed
        do throws(RPCError) { try await read(from: node, allowsFollower: !lacking.isEmpty) } catch {
          if error.code == .dataLoss { lacking.insert(node.id) }
        }
        if closed > before { lacking = [] }
      }
      isLost = !replicas.isEmpty && replicas.allSatisfy { lacking.contains($0.id) }
      if isLost { return changed.wake() }
      try? await loopSleep(milliseconds: 20)
    }
  }

  private func read(from node: NodeDefinition, allowsFollower: Bool) async throws(RPCError) {
    var request = shards.request(to: shard)
    (request.timestamp, request.place, request.allowsFollower) = (
      closed.wire, places[places.endIndex - 1].place.wire, allowsFollower
    )
    let reader = shards.channels[node].serverStream(StorageMethods.readStream, request)
    self.reader = reader
    defer { reader.cancel() }
    var repeated = unclosed.count
    while !Task.isCancelled {
      let watchdog = LoopTimer(afterMilliseconds: Self.silenceMilliseconds << min(silences, 4)) { [self] in
        silences += 1
        reader.cancel()
      }
      defer { watchdog.cancel() }
      guard let response = try await reader.next() else { return }
      watchdog.cancel()
      if !response.pieces.isEmpty { silences = 0 }
      if !allowsFollower { shards.leaders[shard] = node.id }
      take(response, skipping: min(repeated, response.pieces.count))
      repeated -= min(repeated, response.pieces.count)
      while bufferedBytes > Self.bufferBytes, !Task.isCancelled { await room.wait(milliseconds: 1000) }
    }
  }

  private func take(_ response: Kunlog_Storage_V1_StreamResponse, skipping repeated: Int) {
    for piece in response.pieces.dropFirst(repeated) {
      pieces.append(piece)
      lastPiece = Loop.now
      bufferedBytes += piece.changes.count
      unclosed.append(Timestamp(wire: piece.timestamp))
    }
    if response.hasClosed, case let new = Timestamp(wire: response.closed), new >= closed {
      unclosed.removeAll { $0 <= new }
      if places.count > 1, new == closed { places.removeLast() }
      closed = new
      places.append((new, StreamPosition.Place(wire: response.place)))
    }
    changed.wake()
  }
}
