import Metadata
import SQLTypes

/// Chooses the global indexes that can find the rows of one relation.
package struct EntryPlanner {
  /// A value with more rows is in every piece, and the pieces have more indexes than the entries.
  private static let maximumRowsPerValue = 1000.0

  private let filtered: FilteredTable
  private let paths: PathPlanner
  private let table: TableDefinition
  /// For the table, or for each of its partitions.
  private let sources: [[EntrySource]]
  private var id: Int { filtered.analysis.relation }
  private var rangeTable: RangeTable { filtered.analysis.rangeTable }
  private var estimates: TableEstimates { filtered.estimates }

  /// nil if the relation has no global index to read.
  package init?(_ filtered: FilteredTable, _ image: Image, _ paths: PathPlanner, _ rules: @autoclosure () -> Set<Rule>)
  {
    let analysis = filtered.analysis
    guard case .table(let table) = analysis.rangeTable[analysis.relation].source, image.isDivided(table) else {
      return nil
    }
    sources = image.leaves(of: table.id).map { EntrySource.all(of: $0.id, in: image) }.filter { !$0.isEmpty }
    guard !sources.isEmpty, rules().contains(.globalIndexes) else { return nil }
    (self.filtered, self.paths, self.table) = (filtered, paths, table)
  }

  /// The best search for each split table. One that serves only some values of the parameters comes last.
  ///
  /// - Parameters:
  ///   - joined: a column whose values a join supplies.
  ///   - isRepeatable: see `EntryProbe.isUnique`.
  package func searches(joined: Int? = nil, isRepeatable: Bool = false) -> [EntrySearch] {
    sources.compactMap { candidates in
      func best(mayTest: Bool) -> EntrySearch? {
        let found = candidates.compactMap {
          $0.global.computedKey == nil
            ? search($0, joined: joined, mayTest: mayTest) : computedSearch($0, joined: joined, mayTest: mayTest)
        }
        return found.filter { $0.rows <= Self.maximumRowsPerValue }.min { $0.rows < $1.rows }?.search
      }
      var found = best(mayTest: false) ?? (filtered.findsOneRow ? nil : best(mayTest: true))
      if !isRepeatable { found?.isUnique = false }
      return found
    }
  }

  /// - Returns: also the estimated entries for one value; 0 for a whole unique key.
  private func search(_ source: EntrySource, joined: Int?, mayTest: Bool) -> (search: EntrySearch, rows: Double)? {
    let key = source.keyColumns
    // An implied bound may name further columns.
    let builder = KeyRangeBuilder(filtered) {
      ($0.kind.isPoint ? $0.tests.isEmpty || mayTest : !$0.isImplied) ? $0.on(key) : nil
    }
    func isGiven(_ column: Int) -> Bool { column == joined || builder.ranges.tests(column, by: \.isEquality) }
    // A row with NULL in the key has no entry.
    guard joined ?? key[0] == key[0], isGiven(key[0]),
      key.allSatisfy({ isGiven($0) || source.table.columns[$0].isNotNull }),
      let template = try? template(source, where: builder.used.compactMap(Self.condition))
    else { return nil }
    let isUnique = source.global.enforcesUniqueness && builder.ranges.fixes(key)
    let rows = isUnique ? 0 : key.prefix(while: isGiven).map(estimates.spread).reduce(estimates.rows, /)
    return (
      EntrySearch(source: source, ranges: builder.ranges, method: .conditions(template), isUnique: isUnique), rows
    )
  }

  /// The SQL for alternatives. Entries may lack the other columns that VALUES is compared with.
  private static func condition(_ alternatives: [[KeyCondition]]) -> TypedExpression? {
    let branches = alternatives.compactMap { conditions in
      TypedExpression.all(
        conditions.map { if case .subquery = $0.sql { .inList($0.key, $0.values, isNegated: false) } else { $0.sql } })
    }
    return branches.count > 1 ? .or(branches) : branches.first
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

  /// The same for an index with a `ComputedKey`, whose first part or all parts are looked up.
  private func computedSearch(_ source: EntrySource, joined: Int?, mayTest: Bool) -> (
    search: EntrySearch, rows: Double
  )? {
    let (definition, types) = (source.global.index, source.coder.types)
    let (columns, hasNulls) = (definition.parts.map { $0.column - 1 }, definition.options.nullsAreEqual)
    guard joined ?? columns[0] == columns[0], let index = typedIndex(source, isJoined: joined != nil) else {
      return nil
    }
    // For the other types, `=` finds more values equal than the index does.
    let usable = types.indices.filter {
      PartitionHash.isReliable(for: types[$0]) && types[$0].withoutDomain != .nummultirange
    }
    let builder = KeyRangeBuilder(filtered) { condition in
      guard joined == nil, condition.kind == .null ? hasNulls : condition.kind.isPoint && condition.isSearchable
      else { return nil }
      return usable.lazy.compactMap { part in
        guard let own = condition.rewritten(for: index.keys[part]), own.tests.isEmpty || mayTest else { return nil }
        return (part, columns[part] < 0 ? types[part].withoutDomain : condition.key.type, own)
      }.first
    }
    let given = usable.filter { part in joined != nil ? part == 0 : builder.ranges.tests(part) { _ in true } }
    let hasEntries = columns.indices.allSatisfy {
      given.contains($0) || hasNulls || columns[$0] >= 0 && source.table.columns[columns[$0]].isNotNull
    }
    let known = filtered.conjuncts + (hasNulls ? [] : given.map { .isNull(index.keys[$0].value, isNegated: true) })
    guard given.first == 0, hasEntries, let tests = index.tests(toCover: known, filtered.conditions, filtered.analysis),
      case let premise = builder.computed(tests), tests.isEmpty || mayTest && premise != nil
    else { return nil }
    let partCount = given.count == types.count ? types.count : 1
    let isUnique = source.global.enforcesUniqueness && builder.ranges.fixes(types.indices)
    var rows = isUnique ? 0.0 : 1
    if partCount < types.count, columns[0] >= 0 { rows = estimates.rows / estimates.spread(columns[0]) }
    let method = EntrySearch.Method.computed(partCount: partCount, premise: premise)
    return (EntrySearch(source: source, ranges: builder.ranges, method: method, isUnique: isUnique), rows)
  }

  /// Its expressions take long to analyse, so this is also nil if no condition can concern it.
  private func typedIndex(_ source: EntrySource, isJoined: Bool) -> IndexedTable.Index? {
    let (index, inputs) = (source.global.index, source.global.computedKey?.inputs ?? [])
    let isNamed = TypedExpression.and(filtered.conjuncts).contains {
      guard case .column(id, let column, _) = $0 else { return false }
      return column >= table.columns.count || inputs.contains(source.table.attributeNumber(ofColumn: column + 1))
    }
    guard isJoined || isNamed else { return nil }
    let name: IndexName = index.isRowKey ? .rowKey : .secondary([source.table.id: index.id])
    return IndexedTable(source.table, id, rangeTable, paths.planner, withValues: true).indexes.first { $0.name == name }
  }

  /// For a plan whose only relation this is.
  ///
  /// - Parameter addsOrder: its merge may sort by further columns of the table.
  func covered(_ plan: QueryPlan, columns: Set<Int>, addsOrder: Bool) -> CoveredQuery? {
    guard let search = plan.relations[0].searches.first, search.source.table.id == table.id,
      case .conditions = search.method, !search.ranges.hasPremises, plan.pushdown?.readsKeyTables == false,
      case let global = search.source.global,
      columns.allSatisfy({ global.columns.contains($0 + 1) }), search.isUnique || isOnlyAccessPath(global)
    else { return nil }
    return CoveredQuery(
      plan, by: search.source, search.pruning, merges: !addsOrder || global.columns.count == table.columns.count)
  }

  /// Whether a piece would search this index too, and meet its rows in the order of the entries.
  private func isOnlyAccessPath(_ global: GlobalIndex) -> Bool {
    let index = global.index
    let fixed = filtered.listedColumns.union([index.parts[0].column - 1])
    return global.keyColumns.starts(with: index.parts.map(\.column)) && index.servesAllRows
      && !index.parts.contains(where: \.isDescending)
      && !estimates.indexes.contains { $0.id != index.id && fixed.contains($0.parts[0].column - 1) }
  }
}

extension SQLTemplate {
  fileprivate var readsKeyTables: Bool {
    parts.withoutPaths.contains { if case .keyTable = $0 { true } else { false } }
  }
}
