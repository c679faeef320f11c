import Coordination
import EventLoop
import Metadata
import ProtocolStorage
import RPC
import StorageWire

extension StorageClient {
  /// Most bytes of rows that are taken without waiting for the client to read them.
  private static let askedBytes = 1 << 20

  package func ask(
    _ request: ShardRequest, then: @escaping @LoopActor (Result<[ShardAnswer], ShardFailure>) -> Void
  ) -> (@LoopActor () -> Void)? {
    guard let node = knownLeader(of: request.shardID), let link = watchedLink(to: node) else { return nil }
    let startedAt = Loop.now
    let shard = request.shardID
    let call = link.send(request)
    var answers: [ShardAnswer] = []
    var failure: ShardFailure?
    var bytes = 0
    func end(_ error: RPCError?) {
      if error != nil, failure == nil {
        lost(node, shard)
        failure = .interrupted("node \(node) has not answered")
      }
      statistics.ended(shard, isGood: failure == nil, startedAt: startedAt)
      then(failure.map { .failure($0) } ?? .success(answers))
    }
    call.reader.onMessage = { [self] response in
      observe(Timestamp(wire: response.clock))
      answers += StorageMessages.answers(response)
      bytes += response.rows.reduce(0) { $0 + $1.values.count }
      if response.hasNotLeader { failure = .unavailable("node \(node) does not lead") }
      if let refusal = StorageMessages.refusal(response) { failure = refusal }
      if response.isLast {
        call.finish()
        end(nil)
      } else if bytes > Self.askedBytes {
        failure = .unavailable("there are too many rows to take them at once")
        call.reader.cancel()
      }
    }
    call.reader.onEnd = { end($0) }
    return { call.reader.cancel() }
  }
}
