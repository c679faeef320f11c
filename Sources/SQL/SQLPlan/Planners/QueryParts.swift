import SQLTypes

/// What a query reads, without looking into its islands. Relations are ids in the range table, in order of reference.
struct QueryParts {
  private(set) var tables: [Int] = []
  private(set) var islands: [Int] = []
  private(set) var subqueries: [Int] = []
  private(set) var virtuals: [Int] = []
  private(set) var usedColumns: [Int: Set<Int>] = [:]
  private(set) var mustStayLocal = false
  private(set) var isVolatile = false
  /// Whether FROM has a function that returns one row.
  private(set) var hasSingleRows = false
  private(set) var hasRowOrder = false
  private(set) var hasLimit = false

  init(of query: Query, _ rangeTable: RangeTable) {
    var parts = self
    var walker = QueryWalker(rangeTable: rangeTable, entersIslands: false)
    walker.onQuery = {
      if $0.limit != nil { parts.hasLimit = true }
      guard case .select(let select) = $0.body else { return }
      if !select.rowOrder.isEmpty { parts.hasRowOrder = true }
    }
    walker.onRelation = { id in
      for key in rangeTable[id].scanOrder {
        if case .column(_, let index, _) = key.expression { parts.usedColumns[id, default: []].insert(index) }
      }
      switch rangeTable[id].source {
      case .table: if !parts.tables.contains(id) { parts.tables.append(id) }
      case .virtual: if !parts.virtuals.contains(id) { parts.virtuals.append(id) }
      case .subquery where rangeTable[id].isIsland: if !parts.islands.contains(id) { parts.islands.append(id) }
      case .subquery: if !parts.subqueries.contains(id) { parts.subqueries.append(id) }
      case .single: parts.hasSingleRows = true
      default: break
      }
    }
    walker.onExpression = { expression in
      if expression.needsComputeNode || expression.holdsNames { parts.mustStayLocal = true }
      if expression.isVolatile { parts.isVolatile = true }
      expression.visit(intoQueries: false) {
        if case .column(let relation, let index, _) = $0 { parts.usedColumns[relation, default: []].insert(index) }
      }
    }
    walker.walk(query)
    self = parts
  }

  /// Whether it asks for the tablets of rows, to lock or to change them.
  func identifiesRows(_ rangeTable: RangeTable) -> Bool { tables.contains { identifiesRows(of: $0, rangeTable) } }

  func identifiesRows(of id: Int, _ rangeTable: RangeTable) -> Bool {
    usedColumns[id]?.contains { rangeTable[id].columns[$0].name == RangeTable.tabletColumn } == true
  }
}
