import Metadata
import SQLTypes

/// Writes the SQL that shards run, in the form for which SQLite finds a good plan.
struct ShardQueries {
  /// A smaller table is read quickly in any order.
  private static let largeRows = 10_000.0
  /// SQLite would scan the table for a more likely condition, also if the value is a rare one.
  private static let greatestLikelihood = 0.02

  let rangeTable: RangeTable
  let image: Image
  /// See `PredicateCollector`.
  let predicates: [Int: [TypedExpression]]
  /// The tables in the order of `QueryPlan.relations`.
  let planned: [Int]
  let facts: QueryFacts

  var rules: Set<Rule> { facts.rules }
  var paths: PathPlanner { facts.paths }

  func with(_ rangeTable: RangeTable) -> ShardQueries {
    ShardQueries(rangeTable: rangeTable, image: image, predicates: predicates, planned: planned, facts: facts)
  }

  func rewriter(by rules: Set<Rule>? = nil) -> Rewriter {
    Rewriter(rangeTable: rangeTable, image: image, rules: rules ?? self.rules, paths: paths)
  }

  /// nil unless the relation is a table.
  func table(_ id: Int) -> IndexedTable? { paths.table(id, rangeTable) }

  /// The same under its `predicates`.
  func filtered(_ id: Int) -> FilteredTable? { paths.filtered(id, by: predicates[id] ?? [], rangeTable) }

  func placement(_ colocation: Colocation) -> Placement {
    Placement(
      relations: colocation.tables.compactMap(planned.firstIndex),
      drivers: colocation.drivers.compactMap(planned.firstIndex))
  }

  /// For a query that is the whole of a fragment.
  func ordered(_ query: Query) -> Query { Optimizer(rewriter: rewriter(), facts: facts).run(.joinOrder, on: query) }

  /// - Parameters:
  ///   - query: gets the form in which it is to be written.
  ///   - tables: in the order of their slots.
  ///   - getsKeys: the keys of other inputs may be added to its conditions.
  func writer(for query: inout Query, tables: [Int], getsKeys: Bool = false) -> SQLWriter {
    let optimizer = Optimizer(rewriter: rewriter(), facts: facts)
    if !getsKeys { query = optimizer.run(.indexes, on: query) }
    return with(optimizer.rewriter.rangeTable).shardWriter(for: &query, tables: tables)
  }

  private func shardWriter(for query: inout Query, tables: [Int]) -> SQLWriter {
    let slots = Dictionary(uniqueKeysWithValues: tables.enumerated().map { ($1, SQLWriter.TableName.slot($0)) })
    let used = QueryParts(of: query, rangeTable).usedColumns
    var writer = writer(for: &query, at: .storage, tables: slots, usedColumns: used)
    (writer.paths, writer.usedColumns) = (paths, used.merging(query.ownRelations.map { ($0, []) }) { own, _ in own })
    // A shard's nodes know formulas if the cluster has reached this level.
    if image.featureLevel < FeatureLevel.numericFormulas { writer.fusesArithmetic = false }
    for id in tables {
      guard let filtered = filtered(id), case let estimates = filtered.estimates, estimates.isAnalyzed else { continue }
      writer.likelihoods.merge(likelihoods(id, filtered)) { first, _ in first }
      if query.limit == nil, estimates.rows >= Self.largeRows {
        writer.sortedColumns[id] = scatteredColumns(estimates, used: used[id] ?? [])
      }
    }
    return writer
  }

  /// What holds for the compute node's SQLite too.
  func writer(
    for query: inout Query, at place: SQLWriter.Place, tables: [Int: SQLWriter.TableName], usedColumns: [Int: Set<Int>]
  ) -> SQLWriter {
    let (rewriter, isLocal) = (self.rewriter(), place == .compute)
    query = Optimizer(rewriter: rewriter, facts: facts).run(isLocal ? .computeSQL : .shardSQL, on: query)
    var writer = SQLWriter(rangeTable: rewriter.rangeTable, place: place, tables: tables)
    writer.fusesArithmetic = rules.contains(.fuseArithmetic)
    let unindexed = UnindexedLookups(rangeTable: rewriter.rangeTable, paths: paths, query: query, isLocal: isLocal)
    var lookups: [Int: SQLWriter.Lookup] = [:]
    for (id, expressions) in unindexed.tables {
      let columns = (usedColumns[id] ?? []).sorted()
      // A tablet's hidden columns, except the row's number, are written as slots, which work only on the table itself.
      if !isLocal, case .table(let table) = rangeTable[id].source,
        columns.contains(where: { $0 >= table.columns.count && rangeTable[id].columns[$0].name != RangeTable.rowColumn }
        )
      {
        continue
      }
      lookups[id] = SQLWriter.Lookup(
        columns: columns, expressions: expressions, conditions: isLocal ? [] : predicates[id] ?? [])
    }
    writer.use(lookups)
    writer.storedSubqueries = unindexed.subqueries
    return writer
  }

  /// SQLite has no statistics, and takes each index for equally good. These tell it which is better.
  private func likelihoods(_ id: Int, _ filtered: FilteredTable) -> [TypedExpression: Double] {
    guard !filtered.findsOneRow else { return [:] }
    let estimates = filtered.estimates
    let unique = Set(estimates.indexes.filter(\.isAlwaysUnique).flatMap(\.parts).map { $0.column - 1 })
    var likelihoods: [TypedExpression: Double] = [:]
    for condition in filtered.conditions where !condition.isImplied {
      guard let column = condition.fixedColumn, !unique.contains(column),
        table(id)?.isSearched(by: condition.key) == true
      else { continue }
      let share = 1 / estimates.spread(column)
      likelihoods[condition.sql] = share * Self.greatestLikelihood / (share + Self.greatestLikelihood)
    }
    return likelihoods
  }

  /// Columns for which SQLite would follow an index to get groups in order, and look up each row. A sort is faster.
  private func scatteredColumns(_ estimates: TableEstimates, used: Set<Int>) -> Set<Int> {
    let key = estimates.rowKey?.parts.map { $0.column - 1 } ?? []
    let covering = estimates.indexes.filter { used.isSubset(of: key + $0.parts.map { $0.column - 1 }) }
    return Set(estimates.indexes.map { $0.parts[0].column - 1 })
      .subtracting(covering.map { $0.parts[0].column - 1 } + key.prefix(1))
  }
}
