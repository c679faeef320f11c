import SQLTypes

// Volatile routines, and functions that change or read a sequence or a variable, must run in the order of the returned rows:
// after ORDER BY, and with LIMIT only as often as needed. SQLite computes all columns before it sorts, so the sorted part
// becomes a subquery.
extension SQLWriter {
  /// The query with such columns computed last; nil if not needed.
  mutating func selectWithLateTargets(_ select: Select, _ query: Query) throws(SQLError) -> SQLText? {
    guard place == .compute, !query.orderBy.isEmpty || query.offset != nil, select.distinct == .no else { return nil }
    let sorted = query.orderBy.map(\.expression)
    let unsorted = select.targets.filter { !sorted.contains($0) }
    let late = unsorted.filter { $0.canBeLate && $0.computes(\.dependsOnOrder) }
    guard !late.isEmpty, !unsorted.contains(where: { !$0.canBeLate && $0.usesSequence }) else { return nil }
    var inner = select
    inner.targets = []
    for target in select.targets {
      // Two calls of random() are equal expressions, so they must not become one column of the subquery.
      let isLate =
        late.contains(target) || unsorted.contains(target) && target.canBeLate && !target.volatileSites.isEmpty
      for part in isLate ? inputs(of: target, select) : [target] where !inner.targets.contains(part) {
        inner.targets.append(part)
      }
    }
    let source: SQLText = "o\(orderedSources)"
    orderedSources += 1
    var first = query
    (first.limit, first.offset) = (nil, nil)
    first.commonTables = []
    first.columns = inner.targets.map { Query.Column(name: "", type: $0.type) }
    let text = try self.select(inner, first)
    let outer = replacements
    for (place, target) in inner.targets.enumerated() { replacements[target] = "\(source).c\(place + 1)" }
    var columns: [SQLText] = []
    for (index, target) in select.targets.enumerated() { columns.append("\(try expression(target)) AS c\(index + 1)") }
    replacements = outer
    let result: SQLText = "SELECT \(columns.joined(separator: ", ")) FROM (\(text) LIMIT -1) AS \(source)"
    // Rows skipped by OFFSET also advance the sequence.
    guard query.offset != nil else { return result + (try limits(query)) }
    return "SELECT \(outputList(query.columns)) FROM (\(result) LIMIT -1)" + (try limits(query))
  }

  /// What a late column takes from the sorted rows. Nothing else is computed early, because CASE may guard it.
  private func inputs(of value: TypedExpression, _ select: Select) -> [TypedExpression] {
    if value.isRowIndependent { return [] }
    switch value {
    case .column, .aggregate, .window, .subquery: return [value]
    case _ where replacements[value] != nil || select.groupBy.contains(value): return [value]
    default: return value.children.flatMap { inputs(of: $0, select) }
    }
  }
}

extension TypedExpression {
  private static let sequenceFunctions: Set<String> = [
    "nextval", "currval", "lastval", "setval", "_assign", "_variable",
  ]

  /// Whether its value depends on how often a sequence was advanced.
  var usesSequence: Bool { contains(intoQueries: false, \.isSequenceCall) }

  private var isSequenceCall: Bool {
    switch self {
    case .nextValue: true
    case .call(let call): Self.sequenceFunctions.contains(call.signature.name)
    default: false
    }
  }

  /// Subqueries are computed before the sort. So none may be volatile, or stand where a condition could skip it.
  fileprivate var canBeLate: Bool {
    !computes { part in
      switch part {
      case .subquery: part.isVolatile
      case .caseWhen, .coalesce, .and, .or: part.hasSubquery
      default: false
      }
    }
  }

  fileprivate var dependsOnOrder: Bool { isSequenceCall || isVolatileRoutine }

  /// Whether it has such a part outside of aggregates and windows.
  fileprivate func computes(_ isWanted: (TypedExpression) -> Bool) -> Bool {
    isWanted(self) || ownOperands.contains { $0.computes(isWanted) }
  }
}
