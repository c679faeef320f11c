import SQLTypes

/// Visits a query and everything in it: subqueries in expressions and FROM, common tables, function arguments.
///
/// A class, because each closure of a walk would copy a struct.
package final class QueryWalker {
  package let rangeTable: RangeTable
  /// Called for each top-level expression of a clause.
  package var onExpression: (TypedExpression) -> Void = { _ in }
  package var onQuery: (Query) -> Void = { _ in }
  /// Called for each entry of a FROM.
  package var onRelation: (Int) -> Void = { _ in }
  package var entersIslands = true

  package init(rangeTable: RangeTable, entersIslands: Bool = true) {
    (self.rangeTable, self.entersIslands) = (rangeTable, entersIslands)
  }

  package func walk(_ query: Query) {
    onQuery(query)
    for table in query.commonTables { walk(table.query) }
    query.forEachOwnExpression { walk($0) }
    switch query.body {
    case .select(let select): for node in select.from { node.forEachRelation { walk(relation: $0) } }
    case .values: break
    case .setOperation(_, _, let left, let right):
      walk(left)
      walk(right)
    }
  }

  package func walk(_ expression: TypedExpression) {
    onExpression(expression)
    expression.visit(intoQueries: false) { if case .subquery(let subquery) = $0 { walk(subquery.query) } }
  }

  /// Relations of the enclosing queries that the expression refers to.
  package static func outerRelations(of expression: TypedExpression, _ rangeTable: RangeTable) -> Set<Int> {
    outerRelations(rangeTable) { $0.walk(expression) }
  }

  /// Relations outside of the query that it refers to.
  package static func outerRelations(of query: Query, _ rangeTable: RangeTable) -> Set<Int> {
    outerRelations(rangeTable) { $0.walk(query) }
  }

  private static func outerRelations(_ rangeTable: RangeTable, _ walk: (QueryWalker) -> Void) -> Set<Int> {
    var named: Set<Int> = []
    var own: Set<Int> = []
    let walker = QueryWalker(rangeTable: rangeTable)
    walker.onQuery = { own.insert($0.outputRelation) }
    walker.onRelation = { own.insert($0) }
    walker.onExpression = { expression in
      expression.visit(intoQueries: false) { if case .column(let relation, _, _) = $0 { named.insert(relation) } }
    }
    walk(walker)
    return named.subtracting(own)
  }

  package func walk(relation id: Int) {
    onRelation(id)
    switch rangeTable[id].source {
    case .subquery(let query): if entersIslands || !rangeTable[id].isIsland { walk(query) }
    case .setFunction(let function): for argument in function.arguments { walk(argument) }
    case .lockstep(let functions): for argument in functions.flatMap(\.arguments) { walk(argument) }
    case .single(let values), .lookup(_, _, let values): for value in values { walk(value) }
    default: break
    }
  }
}

extension Query {
  /// The entries of WITH in the query and in all its subqueries, by their ids. Empty if no FROM names any.
  package func allCommonTables(_ rangeTable: RangeTable) -> [Int: CommonTableQuery] {
    guard rangeTable.entries.contains(where: { if case .commonTable = $0.source { true } else { false } }) else {
      return [:]
    }
    let walker = QueryWalker(rangeTable: rangeTable)
    var tables: [Int: CommonTableQuery] = [:]
    walker.onQuery = { for table in $0.commonTables { tables[table.id] = table } }
    walker.walk(self)
    return tables
  }

  /// The query without entries of WITH that nothing refers to, so that they are not read.
  package func withoutUnusedTables(_ rangeTable: RangeTable) -> Query {
    guard !commonTables.isEmpty else { return self }
    var used: Set<Int> = []
    let walker = QueryWalker(rangeTable: rangeTable)
    walker.onRelation = { if case .commonTable(let id) = rangeTable[$0].source { used.insert(id) } }
    var result = self
    result.commonTables = []
    walker.walk(result)
    for table in commonTables.reversed() where used.contains(table.id) {
      result.commonTables.insert(table, at: 0)
      walker.walk(table.query)
    }
    return result
  }
}

extension RangeTable {
  /// The columns of these relations that the expressions name, also in their subqueries; each once.
  package func columns(in expressions: [TypedExpression], of relations: Set<Int>) -> [TypedExpression] {
    var found: [TypedExpression] = []
    let walker = QueryWalker(rangeTable: self)
    walker.onExpression = { expression in
      expression.visit(intoQueries: false) {
        if case .column(let id, _, _) = $0, relations.contains(id) { found.append($0) }
      }
    }
    for expression in expressions { walker.walk(expression) }
    return found.withoutRepeats
  }
}

extension RangeTable.SetFunction {
  package var arguments: [TypedExpression] {
    switch kind {
    case .series(let start, let stop, let step, _): [start, stop, step]
    case .elements(let array): [array]
    case .jsonElements(let document, _): [document]
    }
  }
}

extension TypedExpression {
  /// The same value without casts that do not change its stored form.
  package var unwrapped: TypedExpression {
    switch self {
    case .call(let call) where call.signature.implementation == .inline("$1") && call.arguments.count == 1:
      return call.arguments[0].unwrapped
    case .collate(let value, _): return value.unwrapped
    default: return self
    }
  }

  /// The value as a plan parameter, if it is a constant or $n.
  package var planParameter: PlanParameter? {
    switch unwrapped {
    case .constant(let value, _): .constant(value)
    case .parameter(let number, _): .parameter(number)
    default: nil
    }
  }

  /// Whether a statement must evaluate it on the compute node.
  package var mustStayLocal: Bool {
    if case .column = self { return false }
    return needsComputeNode || holdsNames
  }

  /// Whether it depends on rows, and a part of it has a type that `holdsNames`.
  package var holdsNames: Bool {
    contains(intoQueries: false) {
      // A row's type takes long to make.
      if case .row(let fields) = $0 { fields.contains { $0.type.namesObjects } } else { $0.type.holdsNames }
    } && !relations.isEmpty
  }

  /// Whether only the compute node can evaluate it: it reads the catalog for each row or advances a sequence.
  package var needsComputeNode: Bool {
    contains(intoQueries: false) { part in
      switch part {
      case .nextValue: return true
      case .aggregate(let call): return PlannerFunctions.looksUpNames(call.signature, call.arguments, call.type)
      case .window(let call): return PlannerFunctions.looksUpNames(call.signature, call.arguments, call.type)
      case .call(let call):
        guard PlannerFunctions.isComputeNodeOnly(call) else { return false }
        return call.signature.volatility == .volatile || !part.relations.isEmpty
          || part.contains(intoQueries: false) {
            switch $0 {
            case .subquery, .aggregate, .window: true
            default: false
            }
          }
      default: return false
      }
    }
  }

  /// Whether it contains an aggregate of its own query.
  package var hasAggregate: Bool {
    contains(intoQueries: false) { if case .aggregate = $0 { true } else { false } }
  }

  /// Whether its value may change between calls.
  package var isVolatile: Bool {
    contains { part in
      switch part {
      case .nextValue: true
      case .call(let call): call.signature.volatility == .volatile
      case .subquery(let subquery): subquery.isVolatile
      default: false
      }
    }
  }

  /// Whether a tablet can filter by it.
  package var isPushable: Bool {
    !mustStayLocal && !isVolatile
      && !contains(intoQueries: false) {
        switch $0 {
        case .subquery, .aggregate, .window: true
        default: false
        }
      }
  }

  /// The expression with a relation's columns replaced.
  package func substituting(_ relation: Int, _ values: [TypedExpression]) -> TypedExpression {
    if case .column(relation, let index, _) = self { return values[index] }
    return mapChildren { $0.substituting(relation, values) }
  }
}
