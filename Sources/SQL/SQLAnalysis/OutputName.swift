import SQLTree

/// The name that PostgreSQL gives to an output column without an alias.
package struct OutputName {
  /// The columns of analysed subqueries. Only the analysis knows what `*` stands for.
  var subqueries: [SelectStatement: String] = [:]

  package static func name(of expression: Expression) -> String { OutputName().name(of: expression) }

  func name(of expression: Expression) -> String { strength(of: expression).name ?? "?column?" }

  /// A name and its strength: 2 if the user wrote it, 1 for the name of a type or keyword, 0 for none.
  private func strength(of expression: Expression) -> (name: String?, strength: Int) {
    switch expression {
    case .column(let name, let isStar, _): return isStar ? (nil, 0) : (name.last, 2)
    case .indirection(let value, let steps, _):
      for step in steps.reversed() {
        if case .field(let name) = step { return (name, 2) }
      }
      return strength(of: value)
    case .function(let call): return call.name == [JSONClauses.predicate] ? (nil, 0) : (call.name.last, 2)
    case .cast(let value, let type, _):
      let inner = strength(of: value)
      return inner.strength > 1 ? inner : (type.name.last, 1)
    case .collate(let value, _, _): return strength(of: value)
    case .nullIf: return ("nullif", 2)
    case .caseWhen(_, _, let otherwise, _):
      let inner: (name: String?, strength: Int) = otherwise.map { strength(of: $0) } ?? (nil, 0)
      return inner.strength > 1 ? inner : ("case", 1)
    case .coalesce: return ("coalesce", 2)
    case .greatest: return ("greatest", 2)
    case .least: return ("least", 2)
    case .array: return ("array", 2)
    case .row: return ("row", 2)
    case .sqlValue(let keyword, _, _): return (keyword, 2)
    case .subquery(let subquery): return strength(of: subquery)
    case .groupingSet(let keyword, _, _): return (keyword.lowercased(), 2)
    default: return (nil, 0)
    }
  }

  /// The name of a query's first column.
  private func firstColumn(of query: SelectStatement) -> String? {
    switch query.body {
    case .select(let core): return core.targets.first.flatMap { $0.alias ?? name(of: $0.expression) }
    case .values: return "column1"
    case .setOperation(_, _, let left, _): return firstColumn(of: left)
    }
  }

  private func strength(of subquery: Subquery) -> (name: String?, strength: Int) {
    switch subquery.kind {
    case .exists: return ("exists", 2)
    case .array: return ("array", 2)
    case .scalar:
      return (subqueries[subquery.query] ?? firstColumn(of: subquery.query), 2)
    case .any, .all: return (nil, 0)
    }
  }
}
