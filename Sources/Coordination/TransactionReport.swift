import Metadata

/// A transaction as seen by one shard's leader.
package struct ShardTransaction: Sendable, Equatable {
  package struct Wait: Sendable, Equatable {
    package var tablet: TabletID
    /// Transactions that hold the tablet's lock or wait ahead of this one.
    package var blockers: [TransactionName]
    package var milliseconds: UInt64
    package init(tablet: TabletID, blockers: [TransactionName], milliseconds: UInt64) {
      self.tablet = tablet
      self.blockers = blockers
      self.milliseconds = milliseconds
    }
  }
  /// An advisory lock.
  package struct AdvisoryName: Sendable, Equatable {
    package var name: [UInt8]
    package var isShared: Bool
    package init(name: [UInt8], isShared: Bool) {
      self.name = name
      self.isShared = isShared
    }
  }
  /// Chosen by the compute node.
  package var name: TransactionName
  /// Set if it is prepared.
  package var id: GlobalTransactionID?
  package var participants: [ShardID]
  /// Time since its first request here, or since it was prepared.
  package var ageMilliseconds: UInt64
  package var lockedTablets: [TabletID]
  package var wait: Wait?
  package var advisoryLocks: [AdvisoryName] = []
  package init(
    name: TransactionName, id: GlobalTransactionID? = nil, participants: [ShardID] = [], ageMilliseconds: UInt64 = 0,
    lockedTablets: [TabletID] = [], wait: Wait? = nil
  ) {
    self.name = name
    self.id = id
    self.participants = participants
    self.ageMilliseconds = ageMilliseconds
    self.lockedTablets = lockedTablets
    self.wait = wait
  }
}

/// The transactions reported by a shard's leader.
package struct ShardTransactions: Sendable, Equatable {
  package var transactions: [ShardTransaction]
  /// The metadata index that the shard had consumed: the report does not cover later decisions.
  package var metadataIndex: UInt64
  package init(transactions: [ShardTransaction], metadataIndex: UInt64) {
    self.transactions = transactions
    self.metadataIndex = metadataIndex
  }

  package var prepared: Set<GlobalTransactionID> { Set(transactions.compactMap(\.id)) }
}

/// A transaction of the cluster, for operators: combines the views of the shards and the log.
package struct TransactionReport: Sendable, Equatable {
  package enum State: String, Sendable {
    /// Open: it has written or read, and is not committed.
    case active
    /// Open, and waiting for a lock.
    case waiting
    /// Durable on shards, but undecided.
    case prepared
    /// Prepared for longer than a coordinator normally takes: the shards ask the log to abort it.
    case inDoubt = "in doubt"
    /// The log has decided; a shard has not applied the decision yet.
    case committing, aborting
    /// All shards have applied the decision; the log has not forgotten it yet.
    case committed, aborted
  }

  /// Age from which a prepared transaction counts as in doubt.
  package static let doubtMilliseconds: UInt64 = 1000

  /// Its `TransactionName`; empty if only the log knows it.
  package var name: String
  package var id: GlobalTransactionID?
  package var state: State
  /// The longest time since its first request, or since it was prepared, on any shard.
  package var ageMilliseconds: UInt64
  /// Where it is open or prepared; all participants if it is decided.
  package var shards: [ShardID]
  /// The names of transactions that block it.
  package var waitsFor: [String]
  /// The record with the decision.
  package var decisionIndex: UInt64?

  /// All transactions: prepared and decided ones first, then by age.
  package static func all(
    _ shards: [ShardID: ShardTransactions],
    _ decisions: some Sequence<(key: GlobalTransactionID, value: OpenTransaction)>
  ) -> [TransactionReport] {
    var byName: [TransactionName: TransactionReport] = [:]
    let decided = Dictionary(uniqueKeysWithValues: decisions.map { ($0.key, $0.value) })
    for shard in shards.keys.sorted() {
      for transaction in shards[shard]!.transactions {
        // A shard's local names are unique only on that shard.
        let key =
          transaction.name.isComputeNodes
          ? transaction.name : TransactionName(transaction.name.bytes + [UInt8(truncatingIfNeeded: shard.rawValue)])
        var report =
          byName[key]
          ?? TransactionReport(
            name: "\(transaction.name)", id: nil, state: .active, ageMilliseconds: 0, shards: [], waitsFor: [])
        report.add(transaction, on: shard)
        byName[key] = report
      }
    }
    var reports = Array(byName.values)
    for place in reports.indices {
      guard let id = reports[place].id else { continue }
      guard let decision = decided[id] else {
        if reports[place].ageMilliseconds >= doubtMilliseconds { reports[place].state = .inDoubt }
        continue
      }
      reports[place].decide(decision, isCarriedOut: false)
    }
    let held = Set(reports.compactMap(\.id))
    for (id, decision) in decided where !held.contains(id) {
      var report = TransactionReport(
        name: "", id: id, state: .committed, ageMilliseconds: 0, shards: [], waitsFor: [])
      report.decide(decision, isCarriedOut: decision.participants.allSatisfy { shards[$0] != nil })
      reports.append(report)
    }
    return reports.sorted {
      ($0.id == nil ? 1 : 0, $1.ageMilliseconds, $0.name) < ($1.id == nil ? 1 : 0, $0.ageMilliseconds, $1.name)
    }
  }

  private mutating func add(_ transaction: ShardTransaction, on shard: ShardID) {
    shards.append(shard)
    ageMilliseconds = max(ageMilliseconds, transaction.ageMilliseconds)
    if let id = transaction.id {
      self.id = id
      state = .prepared
    } else if let wait = transaction.wait {
      if state == .active { state = .waiting }
      waitsFor += wait.blockers.map(\.description)
    }
  }

  private mutating func decide(_ decision: OpenTransaction, isCarriedOut: Bool) {
    shards = decision.participants
    decisionIndex = decision.index
    switch decision.outcome {
    case .commit: state = isCarriedOut ? .committed : .committing
    case .abort: state = isCarriedOut ? .aborted : .aborting
    }
  }
}
