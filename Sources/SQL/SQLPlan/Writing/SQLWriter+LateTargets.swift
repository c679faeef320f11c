import SQLTypes

// Volatile routines, and functions that change or read a sequence or a variable, must run in the order of the returned rows: after ORDER BY, and with LIMIT
// only as often as needed. SQLite computes all columns before it sorts, so the sorted part becomes a subquery.
extension SQLWriter {
  /// The query with such columns computed last; nil if not needed.
  mutating func selectWithLateTargets(_ select: Select, _ query: Query) throws(SQLError) -> SQLText? {
    guard place == .compute, !query.orderBy.isEmpty || query.offset != nil, select.distinct == .no else { return nil }
    let sorted = query.orderBy.map(\.expression)
    let late = Set(
      select.targets.indices.filter { index in
        let target = select.targets[index]
        return !sorted.contains(target)
          && (target.usesSequence || target.contains(\.isVolatileRoutine) && !target.hasSubquery)
      })
    guard !late.isEmpty, late.allSatisfy({ !select.targets[$0].hasSubquery }) else { return nil }
    var inner = select
    inner.targets = []
    for (index, target) in select.targets.enumerated() {
      for part in late.contains(index) ? target.steadyParts : [target] where !inner.targets.contains(part) {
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
}

extension TypedExpression {
  private static let sequenceFunctions: Set<String> = [
    "nextval", "currval", "lastval", "setval", "_assign", "_variable",
  ]

  /// Whether its value depends on how often a sequence was advanced.
  var usesSequence: Bool {
    contains(intoQueries: false) { part in
      switch part {
      case .nextValue: true
      case .call(let call): Self.sequenceFunctions.contains(call.signature.name)
      default: false
      }
    }
  }

  /// Its largest parts whose value does not depend on when they are computed.
  fileprivate var steadyParts: [TypedExpression] {
    if isRowIndependent { return [] }
    return isVolatile ? children.flatMap(\.steadyParts) : [self]
  }
}
