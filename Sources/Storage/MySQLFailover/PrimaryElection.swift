import Metadata

/// The manager's policy for one MySQL shard: when an election begins, and who wins it (docs/design/mysql-shards.md).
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
    /// The last term whose first write the server has.
    package var historyTerm: UInt64 = 0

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
  /// The primaries in a row that did not begin to serve.
  private var failedStarts = 0
  /// The last primary, if it answered but could not get its writes acknowledged.
  private var avoided: NodeID?

  /// How long servers have been ahead of the metadata, and the last term that must not be used again because of that.
  private var aheadMilliseconds = 0
  private var usedTerm: UInt64 = 0

  package init() {}

  /// Call it regularly. A decision is repeated until the metadata shows it.
  /// - Parameter reports: by wrapper; those that do not answer are missing.
  package mutating func step(
    _ replication: MySQLReplication, acknowledgements: Int, reports: [NodeID: Report], elapsedMilliseconds: Int
  ) -> Decision? {
    let elapsed = min(elapsedMilliseconds, Self.longestStepMilliseconds)
    if (term, primary) != (replication.term, replication.primary) {
      if primary != nil, !hasServed, avoided != nil { failedStarts += 1 }
      (term, primary, hasServed, waitedMilliseconds) = (replication.term, replication.primary, false, 0)
    } else {
      waitedMilliseconds += elapsed
    }
    let reports = reports.filter { replication.servers[$0.key] != nil }
    // Metadata that was restored from a backup may lack terms, or a term's primary.
    let ahead = reports.values.filter { $0.promisedTerm > term || $0.historyTerm > term - (primary == nil ? 1 : 0) }
    aheadMilliseconds = ahead.isEmpty ? 0 : aheadMilliseconds + elapsed
    if aheadMilliseconds >= Self.patienceMilliseconds {
      usedTerm = ahead.reduce(usedTerm) { max($0, $1.promisedTerm, $1.historyTerm) }
    }
    guard term > usedTerm else { return .begin(term: term + 1, reason: "the servers have reached term \(usedTerm)") }
    guard ahead.isEmpty else { return nil }
    guard let primary else { return choose(replication, reports) }
    return watch(primary, replication, acknowledgements, reports)
  }

  private var startPatience: Int { Self.startMilliseconds << min(failedStarts, 5) }

  private mutating func watch(
    _ primary: NodeID, _ replication: MySQLReplication, _ acknowledgements: Int, _ reports: [NodeID: Report]
  ) -> Decision? {
    let report = reports[primary]
    let detached = reports.count { $0.key != primary && $0.value.state == .detached }
    let isCutOff = replication.servers.count - 1 - detached < acknowledgements
    avoided = nil
    if report?.state == .primary, report?.promisedTerm == term {
      (hasServed, failedStarts) = (true, 0)
      guard isCutOff else {
        waitedMilliseconds = 0
        return nil
      }
    }
    // A primary that waits for missing or unfinished replicas does no worse than another would.
    let isStarting = report?.state == .starting
    let voters = reports.values.count(where: \.canVote)
    let candidates = reports.values.count(where: \.canWin)
    let isAlive = isStarting || report?.state == .primary
    let helpers = isAlive ? candidates : reports.values.count { $0.state != .unreachable }
    guard voters >= replication.quorum, candidates > 0, helpers > acknowledgements else {
      waitedMilliseconds = 0
      return nil
    }
    guard waitedMilliseconds >= (isStarting && !hasServed ? startPatience : Self.patienceMilliseconds) else {
      return nil
    }
    if isAlive, isCutOff || !hasServed { avoided = primary }
    let reason =
      switch report?.state {
      case nil: "node \(primary), the primary, does not answer"
      case .unreachable: "the MySQL server of node \(primary), the primary, does not answer"
      case _ where isAlive && isCutOff: "the replicas cannot follow node \(primary), the primary"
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
    let others = votes.filter { $0.key != avoided || $0.key == replication.successor }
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
