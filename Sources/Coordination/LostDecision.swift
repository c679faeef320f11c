import Metadata

/// A transaction over several shards whose decision, if it had one, was lost with the meta nodes. Values in, values out.
package struct LostDecision: Sendable, Equatable {
  package var id: GlobalTransactionID
  /// The shards that were asked to prepare. Those where it wrote nothing have no trace of it.
  package var participants: Set<ShardID> = []
  /// The shards where it waits.
  package var prepared: Set<ShardID> = []
  /// What a shard has carried out.
  package var finished: TransactionOutcome?

  package init(_ id: GlobalTransactionID) { self.id = id }

  /// A commit that is whole is preferred, because its client may have been told of it.
  package var outcome: TransactionOutcome {
    finished ?? (!prepared.isEmpty && prepared == participants ? .commit : .abort)
  }

  /// Whether `outcome` is what the log had decided, or would have. Otherwise only the client knows.
  package var isCertain: Bool { finished != nil || prepared.isEmpty }

  /// For people.
  package var reason: String {
    let list = { (shards: Set<ShardID>) in shards.sorted().map(\.description).joined(separator: ", ") }
    if finished != nil { return "a shard has carried that out" }
    if prepared.isEmpty { return "it has only changed definitions" }
    guard prepared != participants else { return "all of its shards (\(list(prepared))) have prepared it" }
    return "it is prepared on shard \(list(prepared)), but not on \(list(participants.subtracting(prepared)))"
  }
}
