import MySQLClient
import MySQLFailover
import ProtocolStorage

/// What a keeper tells the manager and operators.
struct KeeperReport {
  var state = ServerState.unreachable
  var problem: String?
  var version = ""
  private var hasHistory = false
  private var position = Vote(historyTerm: 0, transactions: 0)
  /// The term for which `position` is a vote.
  private var votedTerm: UInt64?
  private var replicas = 0
  private var lagSeconds: UInt64 = 0
  /// Why the last step has failed. It stays until a later look finds nothing to do.
  private var failure: String?

  init(state: ServerState = .unreachable, problem: String? = nil, version: String = "") {
    (self.state, self.problem, self.version) = (state, problem, version)
  }

  mutating func becomeUnreachable(_ why: String) {
    (state, problem, votedTerm, replicas, failure) = (.unreachable, why, nil, 0, nil)
  }

  mutating func fail(_ why: String) { (failure, problem) = (why, why) }

  mutating func note(_ step: KeeperStep, _ policy: KeeperPolicy, serviceFailure: String?, cloneFailure: MySQLFailure?) {
    let server = policy.server
    (hasHistory, position, votedTerm) = (policy.hasHistory, server.vote, nil)
    (replicas, lagSeconds) = (server.replicas, server.channel?.lagSeconds ?? 0)
    var known: String?
    switch step {
    case .wait(_, let problem): (known, failure) = (problem, nil)
    case .vote(let vote): (position, votedTerm, failure) = (vote, policy.replication.term, nil)
    case .inspect where state != .unreachable && state != .primary: return
    default: break
    }
    state = policy.state(during: step)
    if state == .rebuilding { known = known ?? cloneFailure.map { "the clone has failed: \($0)" } }
    let channel = policy.promise?.isFenced == true ? server.channel : nil
    problem =
      known ?? failure ?? (state == .starting ? serviceFailure : nil) ?? channel?.applyError?.text
      ?? channel?.receiveError
  }

  func status(promisedTerm: UInt64) -> Kunlog_Storage_V1_MySQLServerStatus {
    var status = Kunlog_Storage_V1_MySQLServerStatus()
    (status.promisedTerm, status.isDetached, status.hasHistory_p) = (
      promisedTerm, votedTerm == promisedTerm, hasHistory
    )
    (status.historyTerm, status.transactions) = (position.historyTerm, position.transactions)
    (status.isReachable, status.state) = (state != .unreachable, state.rawValue)
    (status.problem, status.version) = (problem ?? "", version)
    (status.acknowledgingReplicas, status.lagSeconds) = (UInt32(replicas), lagSeconds)
    return status
  }
}

extension ServerChange {
  /// For the log.
  var description: String {
    switch self {
    case .fence: "making it read-only"
    case .promote(let count): "making it writable; acknowledgements for each commit: \(count)"
    case .attach(let source): "making it a replica of \(source)"
    case .startReceiving(let source): "reconnecting it to \(source)"
    case .stopReceiving: "disconnecting it from its source"
    case .startApplying: "starting its applier"
    case .forgetSource: "removing its source"
    case .resetGTIDs: "resetting its GTIDs, since it has no data"
    case .rebuild(let donor, let reason): "rebuilding it as a clone of \(donor), because \(reason)"
    case .cancelClone: "cancelling the clone of an earlier term"
    }
  }
}
