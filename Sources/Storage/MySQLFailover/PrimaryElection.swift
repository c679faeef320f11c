import Metadata

/// The manager's policy for one MySQL shard: when an election begins, and who wins it (docs/design/mysql-replication.md).
///
/// Only the quorum and the order of votes matter for safety. All times here decide when, and among equally safe choices.
package struct PrimaryElection: Sendable {
  /// A wrapper's last answer.
  package struct Report: Sendable, Equatable {
    package var state: ServerState
    package var promisedTerm: UInt64
    /// The server has all that it has ever acknowledged, so it could win.
    package var hasHistory: Bool
    /// For the promised term.
    package var vote: Vote?

    package init(state: ServerState, promisedTerm: UInt64, hasHistory: Bool, vote: Vote? = nil) {
      (self.state, self.promisedTerm, self.hasHistory, self.vote) = (state, promisedTerm, hasHistory, vote)
    }

    fileprivate var canWin: Bool { hasHistory && state != .unreachable }
    /// A server that is being rebuilt votes with the position of its donor.
    fileprivate var canVote: Bool { canWin || state == .rebuilding }
  }

  package enum Decision: Sendable, Equatable {
    case begin(term: UInt64, reason: String)
    case choose(term: UInt64, NodeID)
  }

  /// How long a primary may be silent or out of service.
  package static let patienceMilliseconds = 3000
  /// How long a new primary may take to begin serving. It doubles each time in a row that this is not enough.
  package static let startMilliseconds = 10_000
  /// How long a quorum waits for other votes. A server that is left out may have to be rebuilt.
  package static let stragglerMilliseconds = 500
  /// How long a quorum waits for the vote of the wished successor.
  package static let successorMilliseconds = 5000
  /// A longer step means that the manager itself was paused.
  private static let longestStepMilliseconds = 500

  private var term: UInt64 = 0
  private var primary: NodeID?
  private var hasServed = false
  /// How long the primary has failed while another could be elected, or how long a quorum has waited.
  private var waitedMilliseconds = 0
  /// The primaries in a row that did not begin to serve, and the last of them.
  private var failedStarts = 0
  private var failedStarter: NodeID?

  package init() {}

  /// Call it regularly. A decision is repeated until the metadata shows it.
  /// - Parameter reports: by wrapper; those that do not answer are missing.
  package mutating func step(
    _ replication: MySQLReplication, acknowledgements: Int, reports: [NodeID: Report], elapsedMilliseconds: Int
  ) -> Decision? {
    if (term, primary) != (replication.term, replication.primary) {
      if let primary, !hasServed, waitedMilliseconds >= startPatience {
        (failedStarts, failedStarter) = (failedStarts + 1, primary)
      } else if primary != nil {
        failedStarter = nil
      }
      (term, primary, hasServed, waitedMilliseconds) = (replication.term, replication.primary, false, 0)
    } else {
      waitedMilliseconds += min(elapsedMilliseconds, Self.longestStepMilliseconds)
    }
    let reports = reports.filter { replication.servers[$0.key] != nil }
    guard let primary else { return choose(replication, reports) }
    return watch(primary, replication, acknowledgements, reports)
  }

  private var startPatience: Int { Self.startMilliseconds << min(failedStarts, 5) }

  private mutating func watch(
    _ primary: NodeID, _ replication: MySQLReplication, _ acknowledgements: Int, _ reports: [NodeID: Report]
  ) -> Decision? {
    let report = reports[primary]
    if report?.state == .primary, report?.promisedTerm == term {
      (hasServed, waitedMilliseconds, failedStarts, failedStarter) = (true, 0, 0, nil)
      return nil
    }
    // A primary that waits for missing or unfinished replicas does no worse than another would.
    let isStarting = report?.state == .starting
    let voters = reports.values.count(where: \.canVote)
    let candidates = reports.values.count(where: \.canWin)
    let helpers = isStarting ? candidates : reports.values.count { $0.state != .unreachable }
    guard voters >= replication.quorum, candidates > 0, helpers > acknowledgements else {
      waitedMilliseconds = 0
      return nil
    }
    guard waitedMilliseconds >= (isStarting && !hasServed ? startPatience : Self.patienceMilliseconds) else {
      return nil
    }
    let reason =
      switch report?.state {
      case nil: "node \(primary), the primary, does not answer"
      case .unreachable: "the MySQL server of node \(primary), the primary, does not answer"
      default: "node \(primary), the primary, does not serve"
      }
    return .begin(term: term + 1, reason: reason)
  }

  private mutating func choose(_ replication: MySQLReplication, _ reports: [NodeID: Report]) -> Decision? {
    let votes = reports.compactMapValues { $0.promisedTerm == term && $0.canVote ? $0.vote : nil }
    guard let winner = Self.winner(of: votes, replication, reports) else {
      waitedMilliseconds = 0
      return nil
    }
    let awaited = reports.filter { $0.value.canVote && votes[$0.key] == nil }.keys
    let awaitsSuccessor = replication.successor.map(awaited.contains) ?? false
    let patience = awaitsSuccessor ? Self.successorMilliseconds : Self.stragglerMilliseconds
    guard awaited.isEmpty || waitedMilliseconds >= patience else { return nil }
    // A primary that is cut off from its replicas would win each time, with the write that nobody has received.
    let others = votes.filter { $0.key != failedStarter || $0.key == replication.successor }
    return .choose(term: term, Self.winner(of: others, replication, reports) ?? winner)
  }

  /// The highest candidate, if a quorum is no higher.
  private static func winner(of votes: [NodeID: Vote], _ replication: MySQLReplication, _ reports: [NodeID: Report])
    -> NodeID?
  {
    let candidates = votes.filter { reports[$0.key]?.canWin == true }
    guard let highest = candidates.values.max(), votes.values.count(where: { $0 <= highest }) >= replication.quorum
    else { return nil }
    let winners = candidates.filter { $0.value == highest }.keys.sorted()
    return winners.first { $0 == replication.successor } ?? winners.first
  }
}
