import EventLoop

/// What the running statements of a compute node hold, by kind. A statement releases everything when it ends, so an
/// idle node holds nothing.
package struct Holdings: Sendable, Equatable, CustomStringConvertible {
  package enum Kind: Int, Sendable, CaseIterable {
    /// Statements that run or have rows that the client has not fetched.
    case statement
    /// Timers that will stop a statement.
    case timeout
    /// Requests to shards that have not ended.
    case shardRequest
    /// Connections of the local SQLite.
    case localConnection
    /// Statements waiting for a slot of the local SQLite.
    case localWait
    /// Requests that the deadlock detector watches.
    case lockWatch
    /// Snapshots of several shards that are being taken.
    case clusterSnapshot
    /// Open transactions of sessions, blocks and implicit ones.
    case transaction

    /// The label in metrics.
    package var name: String {
      switch self {
      case .statement: "statement"
      case .timeout: "timeout"
      case .shardRequest: "shard_request"
      case .localConnection: "local_connection"
      case .localWait: "local_wait"
      case .lockWatch: "lock_watch"
      case .clusterSnapshot: "cluster_snapshot"
      case .transaction: "transaction"
      }
    }
  }

  private var counts = [Int](repeating: 0, count: Kind.allCases.count)

  package init() {}

  /// How many are held.
  package subscript(kind: Kind) -> Int {
    get { counts[kind.rawValue] }
    set { counts[kind.rawValue] = newValue }
  }

  package var isEmpty: Bool { counts.allSatisfy { $0 == 0 } }

  /// `2 statement, 1 timeout`
  package var description: String {
    let held = Kind.allCases.filter { self[$0] != 0 }.map { "\(self[$0]) \($0.name)" }
    return held.isEmpty ? "nothing" : held.joined(separator: ", ")
  }
}

/// Counts what the running statements of a node hold.
@LoopActor
package final class HoldingCounter {
  package private(set) var holdings = Holdings()

  package nonisolated init() {}

  package func took(_ kind: Holdings.Kind) { holdings[kind] += 1 }

  package func gaveBack(_ kind: Holdings.Kind) { holdings[kind] -= 1 }
}
