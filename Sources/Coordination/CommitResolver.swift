import Metadata

/// Determines which decisions the log may forget: those applied by every participant. Usually the coordinator reports
/// them; this is for those whose coordinator is gone or missed the end.
package enum CommitResolver {
  /// The shards to query.
  package static func shards(of open: some Sequence<(key: GlobalTransactionID, value: OpenTransaction)>) -> Set<ShardID>
  {
    open.reduce(into: []) { $0.formUnion($1.value.participants) }
  }

  /// Decisions whose participants all report, after consuming them, that they no longer hold the transaction. Mutants
  /// are for the simulator.
  package static func resolvable(
    _ open: some Sequence<(key: GlobalTransactionID, value: OpenTransaction)>, _ reports: [ShardID: ShardTransactions],
    mutants: CoordinationMutants = []
  ) -> [GlobalTransactionID] {
    guard !mutants.contains(.neverResolves) else { return [] }
    return open.compactMap { id, transaction in
      let isFinished = transaction.participants.allSatisfy { shard in
        guard let report = reports[shard] else { return mutants.contains(.resolvesUnheard) }
        return report.metadataIndex >= transaction.index && !report.prepared.contains(id)
      }
      return isFinished ? id : nil
    }.sorted()
  }
}
