import SQLTypes

/// What a query reads, without looking into its islands. Relations are ids in the range table, in order of reference.
package struct QueryParts {
  package private(set) var tables: [Int] = []
  package private(set) var islands: [Int] = []
  package private(set) var subqueries: [Int] = []
  package private(set) var virtuals: [Int] = []
  package private(set) var usedColumns: [Int: Set<Int>] = [:]
  package private(set) var mustStayLocal = false
  package private(set) var isVolatile = false
  package private(set) var mayChangeSession = false
  /// Whether FROM has a function that returns one row.
  package private(set) var hasSingleRows = false
  /// Whether FROM has a set-returning function or a WITH query.
  package private(set) var makesRows = false
  package private(set) var hasRowOrder = false
  package private(set) var hasLimit = false

  package init(of query: Query, _ rangeTable: RangeTable) {
    var parts = self
    let walker = QueryWalker(rangeTable: rangeTable, entersIslands: false)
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
      default: parts.makesRows = true
      }
    }
    walker.onExpression = { expression in
      if expression.needsComputeNode || expression.holdsNames { parts.mustStayLocal = true }
      if expression.isVolatile {
        parts.isVolatile = true
        if expression.mayChangeSession { parts.mayChangeSession = true }
      }
      expression.visit(intoQueries: false) {
        if case .column(let relation, let index, _) = $0 { parts.usedColumns[relation, default: []].insert(index) }
      }
    }
    walker.walk(query)
    self = parts
  }

  /// Whether it asks for the tablets of rows, to lock or to change them.
  package func identifiesRows(_ rangeTable: RangeTable) -> Bool {
    tables.contains { identifiesRows(of: $0, rangeTable) }
  }

  package func identifiesRows(of id: Int, _ rangeTable: RangeTable) -> Bool {
    usedColumns[id]?.contains { rangeTable[id].columns[$0].name == RangeTable.tabletColumn } == true
  }
}
