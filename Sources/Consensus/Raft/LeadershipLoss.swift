/// Why a node stopped leading, for the operator's log.
package enum LeadershipLoss: Sendable, Equatable, CustomStringConvertible {
  /// Another member began an election. The value is the delay of this node's heartbeats just before; 0: they were on time.
  case newerTerm(lateMilliseconds: UInt64)
  /// A majority has not answered for this long.
  case noQuorum(silentMilliseconds: UInt64)
  /// A write to the log has made no progress for this long.
  case stalledDisk(milliseconds: UInt64)
  case fullDisk
  /// An operator, the manager or a shutdown asked for it.
  case transfer
  /// See `Reach`.
  case partialPartition
  case removed

  package var description: String {
    switch self {
    case .newerTerm(0): "another member began an election"
    case .newerTerm(let late): "another member began an election after this process had stalled for \(late) ms"
    case .noQuorum(let silent): "a majority has not answered for \(silent) ms"
    case .stalledDisk(let stalled): "its disk has stalled for \(stalled) ms"
    case .fullDisk: "its disk is full"
    case .transfer: "it was asked to hand over"
    case .partialPartition: "another voter reaches more members"
    case .removed: "it was removed from the voters"
    }
  }
}
