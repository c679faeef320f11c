import EventLoop
import Replica

/// The replicated log of a shard, which applies its entries to a `ShardStateMachine`. `Replica` describes the methods.
@LoopActor
package protocol ShardLog: AnyObject {
  func propose(
    _ payload: [UInt8], onAppended: @LoopActor (UInt64) -> Void,
    then: @escaping @LoopActor (Result<UInt64, ReplicaError>) -> Void)
  func mayRead() -> Bool
  func readIndex() async throws(ReplicaError)
  func entries(from index: UInt64, limitBytes: Int, readsArchive: Bool) async throws(ReplicaError) -> [CommittedEntry]
  func logBytes(after index: UInt64) -> Int
  func wake()
  var commitIndex: UInt64 { get }
  var appliedIndex: UInt64 { get }
  var standing: LogStanding { get }
}

/// A replica's role in its shard's log, and how far that goes.
package struct LogStanding: Sendable {
  /// "leader", "follower", …
  package var role: String
  package var term: UInt64
  package var leaderID: UInt64?
  package var leaderAddress: String?
  package var firstIndex: UInt64 = 0
  package var lastIndex: UInt64 = 0
  package var isDiskFull = false

  package init(role: String, term: UInt64, leaderID: UInt64?, leaderAddress: String?) {
    (self.role, self.term, self.leaderID, self.leaderAddress) = (role, term, leaderID, leaderAddress)
  }
}

extension ShardLog {
  func propose(_ payload: [UInt8], then: @escaping @LoopActor (Result<UInt64, ReplicaError>) -> Void) {
    propose(payload, onAppended: { _ in }, then: then)
  }

  func propose(_ payload: [UInt8]) async throws(ReplicaError) -> UInt64 {
    try await withUnsafeContinuation { continuation in propose(payload) { continuation.resume(returning: $0) } }.get()
  }

  func entries(from index: UInt64, limitBytes: Int) async throws(ReplicaError) -> [CommittedEntry] {
    try await entries(from: index, limitBytes: limitBytes, readsArchive: false)
  }
}

extension Replica: ShardLog {
  package var standing: LogStanding {
    let status = status
    var standing = LogStanding(
      role: "\(status.role)", term: status.term, leaderID: status.leaderID, leaderAddress: status.leaderAddress)
    (standing.firstIndex, standing.lastIndex) = (status.firstIndex, status.lastIndex)
    standing.isDiskFull = status.isDiskFull
    return standing
  }
}
