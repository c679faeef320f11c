import EventLoop
import Metadata
import RPC
import Replica
import SQLTypes

/// Why a step of a move has failed.
struct MoveFailure: Error, Equatable, CustomStringConvertible {
  enum Kind {
    /// A retry may succeed.
    case transient
    /// The snapshot is gone, so the copy must begin again.
    case snapshotLost
    /// A retry cannot succeed.
    case final
    /// This replica does not lead.
    case notLeader
  }
  var kind: Kind
  var description: String

  init(_ kind: Kind = .transient, _ description: String) {
    self.kind = kind
    self.description = description
  }

  init(_ error: any Error) {
    switch error {
    case let failure as MoveFailure: self = failure
    case let error as ReplicaError:
      switch error {
      case .notLeader, .lostLeadership, .stopped: self.init(.notLeader, "\(error)")
      case .compacted: self.init(.snapshotLost, "the shard's log does not go back to the snapshot any more: \(error)")
      case .tooLarge: self = .largeRow
      default: self.init("\(error)")
      }
    case let error as SQLError: self.init(error.sqlState == .dataCorrupted ? .final : .transient, error.message)
    default: self.init("\(error)")
    }
  }

  init(_ description: String) { self.init(.transient, description) }

  /// Below feature level 30, a row does not fit into one entry of the target's log. Between shards, its code is `outOfRange`.
  static let largeRow = MoveFailure(
    .final,
    "a row, or an update with its old and new values, is larger than the 15 MiB that a move can take at once; "
      + "shorten the table's largest rows")
}

extension RPCError {
  /// Ends the target's reading of a stream.
  init(arriving error: any Error) {
    self.init(error as? MoveFailure == .largeRow ? .outOfRange : .aborted, "\(error)")
  }
}

extension RPCWriter {
  /// Sends a message of a move.
  func send(rows message: Element) async throws {
    do { try await send(message) } catch  where error.code == .resourceExhausted {
      throw RPCError(arriving: MoveFailure.largeRow)
    }
  }
}

/// Sizes and times of moves.
enum MoveLimits {
  /// Approximate size of an entry in the target's log.
  static let pieceBytes = 256 << 10
  /// A larger piece has a large row. It is logged in parts, and would hold up the loop.
  static let largeBytes = 4 << 20
  /// Most row entries being committed to the target's log at a time.
  static let entriesInFlight = 8
  /// The same if the copy slows down in favour of statements: one entry is applied while the next is logged.
  static let pacedEntriesInFlight = 2
  /// How long writes may be refused before the shard asks the metadata log to end the cut. A manager does so after 3 s,
  /// so none is acting.
  static let cutMilliseconds: UInt64 = 5000
  /// How long a fence first waits for open transactions, and how long it then lets writers go on.
  static let graceMilliseconds = 250
  static let backOffMilliseconds = 500
  /// How long a snapshot waits for a suitable moment.
  static let quietMilliseconds = 5000
  /// How long a call waits for a step to end.
  static let stepMilliseconds = 1000

  @LoopActor
  static func offLoop<Value: Sendable>(ifLarge bytes: Int, _ work: @escaping @Sendable () throws -> Value)
    async rethrows -> Value
  {
    bytes > largeBytes ? try await concurrently(work) : try work()
  }

  @concurrent
  private static func concurrently<Value: Sendable>(_ work: @Sendable () throws -> Value) async rethrows -> Value {
    try work()
  }
}
