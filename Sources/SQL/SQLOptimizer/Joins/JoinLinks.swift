import SQLTypes

/// Finds the links of a query: a table's row matters only if its value in a column is among those of another table's column.
///
/// Each link holds whatever rows the tables have. So tables can be narrowed one after another, in any order, each by what is
/// left of the others.
struct JoinLinks {
  /// A column of a table in the range table; as a source also one of an island or of a given relation.
  struct Column: Hashable {
    var relation: Int
    var index: Int
  }
  struct Link: Hashable {
    var column: Column
    var source: Column
  }

  /// Beyond this, no more links are derived from others.
  private static let maximumLinks = 100

  private(set) var links: [Link] = []
  /// Those of `id::text = name`, whose keys must be converted.
  private(set) var printedLinks: [Link] = []
  private let rangeTable: RangeTable
  /// Entries of WITH that are not recursive, and how often each is named.
  private var commonTables: [Int: (query: Query, uses: Int)] = [:]

  init(rangeTable: RangeTable, query: Query, filters: [PredicateCollector.Filter]) {
    self.rangeTable = rangeTable
    let walker = QueryWalker(rangeTable: rangeTable)
    var uses: [Int: Int] = [:]
    walker.onRelation = { if case .commonTable(let id) = rangeTable[$0].source { uses[id, default: 0] += 1 } }
    walker.walk(query)
    for (id, table) in query.allCommonTables(rangeTable) where !table.isRecursive {
      commonTables[id] = (table.query, uses[id] ?? 0)
    }
    for filter in filters { collect(filter.condition, filter.relations) }
    // What narrows a column also narrows those that it narrows.
    var next = 0
    while next < min(links.count, Self.maximumLinks) {
      for later in links where later.column == links[next].source { add([links[next].column], later.source) }
      next += 1
    }
  }

  /// The relations whose keys narrow a table, or the tables of a subquery, by this condition.
  func sources(of condition: TypedExpression, for relation: Int) -> Set<Int> {
    var single = self
    (single.links, single.printedLinks) = ([], [])
    single.collect(condition, [relation])
    let walker = QueryWalker(rangeTable: rangeTable)
    var tables: Set<Int> = []
    walker.onRelation = { tables.insert($0) }
    walker.walk(relation: relation)
    return Set(
      (single.links + single.printedLinks).filter { tables.contains($0.column.relation) }.map(\.source.relation))
  }

  /// - Parameter relations: those whose rows are lost if the condition is not true for them.
  private mutating func collect(_ condition: TypedExpression, _ relations: Set<Int>) {
    switch condition {
    case .call(let call) where call.signature.isNativeEquality && call.arguments.count == 2:
      for (side, other) in zip(call.arguments, call.arguments.reversed()) {
        add(narrowed(side, among: relations), source(of: other))
        guard let number = side.printedInteger, other.type.comparesLike(.text) else { continue }
        for (own, given) in [(number, other), (other, number)] {
          guard let source = source(of: given) else { continue }
          printedLinks += narrowed(own, among: relations).filter { $0.relation != source.relation }
            .map { Link(column: $0, source: source) }
        }
      }
    case .quantified(let signature, isAll: false, let test, array: .subquery(let subquery)):
      guard signature.isNativeEquality, case .array = subquery.kind,
        test.type.comparesLike(subquery.query.columns[0].type), !subquery.query.columns[0].type.isArray
      else { return }
      add(narrowed(test, among: relations), source(ofColumn: 0, of: subquery.query))
    case .subquery(let subquery):
      switch subquery.kind {
      case .compare(let tests, let operators, isAll: false) where operators.allSatisfy(\.isNativeEquality):
        for (place, test) in tests.enumerated() where test.type.comparesLike(subquery.query.columns[place].type) {
          add(narrowed(test, among: relations), source(ofColumn: place, of: subquery.query))
          add(narrowed(column: place, of: subquery.query), source(of: test))
        }
      case .exists:
        // An aggregate makes a row even if none matches.
        guard case .select(let select) = subquery.query.body, !select.isGrouped else { return }
        for inner in select.condition?.conjuncts ?? [] { collect(inner, relations) }
      default: break
      }
    default: break
    }
  }

  private mutating func add(_ columns: [Column], _ source: Column?) {
    guard let source else { return }
    for column in columns where column.relation != source.relation && type(column).comparesLike(type(source)) {
      let link = Link(column: column, source: source)
      if !links.contains(link) { links.append(link) }
    }
  }

  private func type(_ column: Column) -> SQLType { rangeTable[column.relation].columns[column.index].type }

  /// The column that the expression is, if it also compares as that column does.
  private func column(_ expression: TypedExpression) -> Column? {
    guard case .column(let relation, let index, let type) = expression.unwrapped, type.comparesLike(expression.type)
    else { return nil }
    // Tablets know the other hidden columns only as slots.
    if case .table(let table) = rangeTable[relation].source, index >= table.columns.count,
      rangeTable[relation].columns[index].name != RangeTable.rowColumn
    {
      return nil
    }
    return Column(relation: relation, index: index)
  }

  // MARK: Where values come from

  /// A table's column that has all values of the expression, except NULL.
  private func source(of expression: TypedExpression) -> Column? {
    if case .subquery(let subquery) = expression, subquery.kind == .scalar {
      return source(ofColumn: 0, of: subquery.query)
    }
    guard let column = column(expression) else { return nil }
    switch rangeTable[column.relation].source {
    case .subquery where rangeTable[column.relation].isIsland: return column
    case .table: return column
    case .virtual(let relation) where relation.content == .given: return column
    case .subquery(let query): return source(ofColumn: column.index, of: query)
    case .commonTable(let id): return commonTables[id].flatMap { source(ofColumn: column.index, of: $0.query) }
    default: return nil
    }
  }

  private func source(ofColumn index: Int, of query: Query) -> Column? {
    guard case .select(let select) = query.body, index < select.targets.count else { return nil }
    return source(of: select.targets[index])
  }

  // MARK: What can be narrowed

  /// The tables' columns by which rows can be left out, if only some values of the expression matter.
  private func narrowed(_ expression: TypedExpression, among relations: Set<Int>) -> [Column] {
    guard let column = column(expression), relations.contains(column.relation) else { return [] }
    switch rangeTable[column.relation].source {
    case .table: return [column]
    case .subquery(let query): return narrowed(column: column.index, of: query)
    case .commonTable(let id):
      guard let (query, uses) = commonTables[id], uses == 1 else { return [] }
      return narrowed(column: column.index, of: query)
    default: return []
    }
  }

  private func narrowed(column index: Int, of query: Query) -> [Column] {
    // Keys may pass the fence around a table with row security: comparing them cannot fail.
    let isFence = query.offset == .constant(.integer(0), .int8) && !query.isVolatile(rangeTable)
    guard query.limit == nil, query.offset == nil || isFence else { return [] }
    switch query.body {
    case .select(let select):
      if case .on = select.distinct { return [] }
      guard index < select.targets.count, !select.hasWindows,
        !select.isGrouped || select.groupBy.contains(select.targets[index])
      else { return [] }
      return narrowed(select.targets[index], among: select.from.filterable)
    case .setOperation(_, _, let left, let right):
      let parts = [left, right]
      guard parts.allSatisfy({ $0.columns[index].type.comparesLike(query.columns[index].type) }) else { return [] }
      return parts.flatMap { narrowed(column: index, of: $0) }
    case .values: return []
    }
  }
}
