import RowStreams
import SQLPlanner
import SQLTypes
import SessionCore
import ShardClient

extension QueryExecution {
  /// Runs a query once for each list of parameters, with one request to each shard.
  ///
  /// - Returns: all rows, and for each row the place of its parameters. nil, before anything is sent, if a run needs several tablets.
  package func rows(of plan: QueryPlan, forEach runs: [[StoredValue]], _ scope: StatementScope)
    async throws(AttemptFailure) -> (rows: RowStore, runs: [Int])?
  {
    guard plan.sessionExpressions.isEmpty, plan.rowCounts.isEmpty else { return nil }
    var fragments: [Fragment] = []
    for values in runs {
      switch plan.bind(values, reading: .first) {
      case .pushdown(let fragment): fragments.append(fragment)
      case .merge(let parts, let merge) where parts.count == 1 && merge.order.isEmpty && merge.probes.isEmpty:
        guard merge.limit == nil, merge.offset == nil else { return nil }
        fragments.append(parts[0])
      default: return nil
      }
    }
    let places = Dictionary(grouping: fragments.indices) { fragments[$0].shardID }.sorted { $0.key < $1.key }.map(
      \.value)
    let readers = try await readers(places.map { $0.map { fragments[$0] } }, scope)
    defer { for reader in readers { reader.close() } }
    do throws(SQLError) {
      let store = RowStore(columnCount: plan.columnCount, session)
      var owners: [Int] = []
      for (reader, places) in zip(readers, places) {
        while let rows = try await reader.next() {
          try await store.append(rows)
          owners += repeatElement(places[rows.fragment], count: rows.rowCount)
        }
      }
      return (store, owners)
    } catch {
      await awaitTrial(readers)
      throw .failed(error)
    }
  }
}
