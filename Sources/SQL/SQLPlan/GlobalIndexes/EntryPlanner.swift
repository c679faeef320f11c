import Metadata
import SQLTypes

/// Chooses the global indexes that can find the rows of one relation.
struct EntryPlanner {
  /// A value with more rows is in every piece, and the pieces have more indexes than the entries.
  private static let maximumRowsPerValue = 1000.0

  private let id: Int
  private let table: TableDefinition
  private let conditions: [TypedExpression]
  private let rangeTable: RangeTable
  private let estimates: TableEstimates
  /// For the table, or for each of its partitions.
  private let sources: [[EntrySource]]

  /// nil if the relation has no global index to read.
  ///
  /// - Parameter conditions: all rows that matter meet them.
  init?(
    _ id: Int, where conditions: [TypedExpression], _ rangeTable: RangeTable, _ image: Image,
    _ rules: @autoclosure () -> Set<Rule>
  ) {
    guard case .table(let table) = rangeTable[id].source, image.isDivided(table) else { return nil }
    sources = image.leaves(of: table.id).map { EntrySource.all(of: $0.id, in: image) }.filter { !$0.isEmpty }
    guard !sources.isEmpty, rules().contains(.globalIndexes) else { return nil }
    (self.id, self.table, self.rangeTable) = (id, table, rangeTable)
    (self.conditions, estimates) = (conditions.filter(\.isPushable), TableEstimates(table, id, image))
  }

  /// The best search for each split table.
  ///
  /// - Parameters:
  ///   - joined: a column whose values a join supplies.
  ///   - isRepeatable: see `EntryProbe.isUnique`.
  ///   - evaluate: computes the values that are compared with a `ComputedKey`.
  func searches(joined: Int? = nil, isRepeatable: Bool = false, evaluate: Planner.Evaluate? = nil) -> [EntrySearch] {
    sources.compactMap { candidates in
      let found = candidates.compactMap { source in
        source.global.computedKey == nil
          ? search(source, joined: joined, isRepeatable: isRepeatable)
          : computedSearch(source, joined: joined, isRepeatable: isRepeatable, evaluate)
      }
      return found.min { $0.rows < $1.rows }?.search
    }
  }

  /// - Returns: also the estimated entries for one value; 0 for a whole unique key.
  private func search(_ source: EntrySource, joined: Int?, isRepeatable: Bool) -> (search: EntrySearch, rows: Double)? {
    let key = source.keyColumns
    let builder = PruningBuilder(relation: id, columns: Set(key))
    let used = conditions.filter { condition in
      builder.alternatives([condition]) != nil
        && !condition.contains(intoQueries: false) {
          if case .column(let relation, let column, _) = $0 { relation != id || !key.contains(column) } else { false }
        }
    }
    let alternatives = builder.alternatives(used) ?? [[]]
    func isGiven(_ column: Int) -> Bool {
      column == joined || alternatives.allSatisfy { $0.contains { $0.column == column && $0.test.isEquality } }
    }
    // A row with NULL in the key has no entry.
    guard joined ?? key[0] == key[0], isGiven(key[0]),
      key.allSatisfy({ isGiven($0) || source.table.columns[$0].isNotNull })
    else { return nil }
    let isUnique =
      source.global.enforcesUniqueness && alternatives.count == 1
      && key.allSatisfy { column in alternatives[0].contains { $0.column == column && $0.test.hasOneValue } }
    let rows = isUnique ? 0 : key.prefix(while: isGiven).map(estimates.distinctValues).reduce(estimates.rows, /)
    guard rows <= Self.maximumRowsPerValue, let template = try? template(source, where: used) else { return nil }
    let pruning = PartitionPruning(tree: source.entries, alternatives: alternatives)
    return (
      EntrySearch(source: source, method: .conditions(template, pruning), isUnique: isUnique && isRepeatable), rows
    )
  }

  private func computedSearch(_ source: EntrySource, joined: Int?, isRepeatable: Bool, _ evaluate: Planner.Evaluate?)
    -> (search: EntrySearch, rows: Double)?
  {
    guard let search = ComputedSearch(source, id, where: conditions, joined: joined, rangeTable, evaluate) else {
      return nil
    }
    let (parts, isUnique) = (source.global.index.parts, search.isSingle && source.global.enforcesUniqueness)
    var rows = isUnique ? 0.0 : 1
    if search.partCount < parts.count, parts[0].expression == nil {
      rows = estimates.rows / estimates.distinctValues(parts[0].column - 1)
    }
    guard rows <= Self.maximumRowsPerValue else { return nil }
    return (EntrySearch(source: source, method: .computed(search), isUnique: isUnique && isRepeatable), rows)
  }

  /// The statement's own conditions test the entries, so both compare values alike.
  private func template(_ source: EntrySource, where used: [TypedExpression]) throws(SQLError) -> SQLTemplate {
    var writer = SQLWriter(rangeTable: rangeTable, place: .storage, tables: [id: .slot(0)])
    var text: SQLText = "SELECT \(try writer.column(id, source.splitColumn)) FROM \(slot: .table(0)) AS r\(id)"
    if !used.isEmpty { text += " WHERE " + (try writer.filter(all: used)) }
    text += SQLText(slot: .keys(hasCondition: !used.isEmpty)) + " LIMIT \(source.maximumEntries + 1)"
    let template = writer.template(text, columnCount: 1)
    guard !template.readsKeyTables else { throw SQLError(.internalError, "entries have no GIN index") }
    return source.reading(template)
  }

  /// For a plan whose only relation this is.
  ///
  /// - Parameter addsOrder: its merge may sort by further columns of the table.
  func covered(_ plan: QueryPlan, columns: Set<Int>, addsOrder: Bool) -> CoveredQuery? {
    guard let search = plan.relations[0].searches.first, search.source.table.id == table.id,
      case .conditions(_, let pruning) = search.method, plan.pushdown?.readsKeyTables == false,
      case let global = search.source.global,
      columns.allSatisfy({ global.columns.contains($0 + 1) }), search.isUnique || isOnlyAccessPath(global)
    else { return nil }
    return CoveredQuery(
      plan, by: search.source, pruning, merges: !addsOrder || global.columns.count == table.columns.count)
  }

  /// Whether a piece would search this index too, and meet its rows in the order of the entries.
  private func isOnlyAccessPath(_ global: GlobalIndex) -> Bool {
    let index = global.index
    let fixed = conditions.compactMap { estimates.fixedColumn($0)?.column } + [index.parts[0].column - 1]
    return global.keyColumns.starts(with: index.parts.map(\.column)) && index.servesAllRows
      && !index.parts.contains(where: \.isDescending)
      && !estimates.indexes.contains { $0.id != index.id && fixed.contains($0.parts[0].column - 1) }
  }
}

extension PartitionPruning.Condition.Test {
  var isEquality: Bool {
    switch self {
    case .among, .element: true
    case .compare, .isNull: false
    }
  }

  var hasOneValue: Bool { if case .among(let values) = self { values.count == 1 } else { false } }
}

extension SQLTemplate {
  fileprivate var readsKeyTables: Bool {
    parts.withoutPaths.contains { if case .keyTable = $0 { true } else { false } }
  }
}
