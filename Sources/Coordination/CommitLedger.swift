import Metadata

/// The ids that a coordinator assigns to transactions over several shards, from their first use until the log may
/// forget them. Values in, values out.
///
/// Ids rise from start to start, whatever the clock says: what an earlier run left undecided can only be aborted.
package struct CommitLedger: Sendable, Equatable {
  private let node: NodeID
  private let startMicroseconds: UInt64
  private let mutants: CoordinationMutants
  private var incarnation: UInt64?
  private var lastSequence: UInt64 = 0
  /// Transactions that all participants have finished.
  private var finished: [GlobalTransactionID] = []
  /// Ids that a shard may still look up in the log.
  private var inUse: Set<GlobalTransactionID> = []
  /// Some ids were abandoned without a decision: the log must be told that nobody will look them up.
  private var hasGaps = false

  /// - Parameters:
  ///   - node: the coordinator.
  ///   - startMicroseconds: the wall clock at the start of its process.
  ///   - mutants: deliberate bugs for the simulator to find; none in production.
  package init(node: NodeID, startMicroseconds: UInt64, mutants: CoordinationMutants = []) {
    self.node = node
    self.startMicroseconds = startMicroseconds
    self.mutants = mutants
  }

  /// How many finished transactions have not been reported to the log.
  package var finishedCount: Int { finished.count }

  /// Returns a new id.
  ///
  /// - Parameter table: the transactions in the metadata log.
  package mutating func next(_ table: TransactionTable) -> GlobalTransactionID {
    let known = mutants.contains(.reusesNames) ? 0 : table.coordinators[node]?.incarnation ?? 0
    let start = mutants.contains(.reusesNames) ? 1 : max(1, startMicroseconds)
    let present = incarnation ?? max(start, known + 1)
    incarnation = present
    lastSequence += 1
    let id = GlobalTransactionID(coordinator: node, incarnation: present, sequence: lastSequence)
    inUse.insert(id)
    return id
  }

  /// All participants have applied the decision: the log may forget it.
  package mutating func finish(_ id: GlobalTransactionID) { finished.append(id) }

  /// The transaction ended without a decision, and nobody will ever ask for one.
  package mutating func giveUp(_ id: GlobalTransactionID) {
    inUse.remove(id)
    hasGaps = true
  }

  /// The next commands for the log, for at most `maximum` transactions; `failed` undoes this.
  package mutating func takeResolutions(
    _ maximum: Int, _ table: TransactionTable
  ) -> (ids: [GlobalTransactionID], commands: [TransactionCommand]) {
    let ids = Array(finished.prefix(maximum))
    finished.removeFirst(ids.count)
    inUse.subtract(ids)
    guard !mutants.contains(.neverResolves) else { return ([], []) }
    var commands = ids.sorted().map { TransactionCommand.resolve($0) }
    if let first = settlement(table) { commands.append(.settle(before: first)) }
    return (ids, commands)
  }

  /// The append failed. A manager will resolve the transactions instead.
  package mutating func failed(_ ids: [GlobalTransactionID]) {
    inUse.formUnion(ids)
    hasGaps = true
  }

  /// The first id still in use, if ids before it were never decided.
  private mutating func settlement(_ table: TransactionTable) -> GlobalTransactionID? {
    guard hasGaps, let incarnation else { return nil }
    hasGaps = false
    // A manager may have resolved what this node could not.
    inUse = inUse.filter { !table.isPast($0) }
    let next = GlobalTransactionID(coordinator: node, incarnation: incarnation, sequence: lastSequence + 1)
    return inUse.min() ?? next
  }
}
