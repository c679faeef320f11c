import SQLTree
import SQLTypes

extension Analyzer {
  /// Gives both terms of a recursive query the columns of SEARCH and CYCLE (PostgreSQL 15 manual, 7.8.2).
  func addTracking(_ table: CommonTable, _ id: Int, _ first: inout Query, _ second: inout Query) throws(SQLError) {
    guard !table.tracking.isEmpty else { return }
    guard case .select(var step) = second.body,
      let prior = step.from.flatMap(\.relations).first(where: {
        if case .commonTable(id) = rangeTable[$0].source { true } else { false }
      })
    else { throw unsupported("SEARCH or CYCLE with the recursive reference in a subquery", at: table.location) }
    let (names, source) = (commonTables[id].columns.map(\.name), rangeTable.add(first, name: table.name))
    var start = Select(targets: names.indices.map { writes.column($0, of: source) }, from: [.relation(source)])
    for tracking in table.tracking {
      let keys = try tracking.columns.map { (name) throws(SQLError) in
        guard let place = names.firstIndex(of: name) else {
          throw failure(.syntaxError, "column \"\(name)\" not in WITH query column list", at: table.location)
        }
        return "c\(place)"
      }.joined(separator: ", ")
      func value(_ sql: String, _ term: Select, former: TypedExpression? = nil) throws(SQLError) -> TypedExpression {
        let scope = Scope(parent: nil)
        let columns =
          names.indices.map { Scope.Column(name: "c\($0)", expression: term.targets[$0]) }
          + (former.map { [Scope.Column(name: "former", expression: $0)] } ?? [])
        scope.items = [Scope.Item(name: "", columns: columns, visibleColumns: columns)]
        return try expressions.inStoredText { () throws(SQLError) in
          try expressions.analyze(parseExpression(sql), scope)
        }
      }
      /// Returns the column in the row that the step comes from.
      func add(_ name: String, initially value: TypedExpression) throws(SQLError) -> TypedExpression {
        guard !commonTables[id].columns.contains(where: { $0.name == name }) else {
          throw failure(
            .syntaxError, "column name \"\(name)\" already used in WITH query column list", at: table.location)
        }
        commonTables[id].columns.append(.init(name: name, type: value.type))
        rangeTable.extend(prior, with: [.init(name: name, type: value.type)])
        start.targets.append(value)
        return writes.column(start.targets.count - 1, of: prior)
      }
      var marks = try expressions.all(tracking.marks, Scope(parent: nil))
      if let name = tracking.markName {
        let type = try typing.commonType(marks, context: "CYCLE", at: table.location)
        marks = try marks.map { (value) throws(SQLError) in try typing.coerce(value, to: type, .implicit) }
        step.condition = typing.conjunction(
          (step.condition?.conjuncts ?? []) + [
            try typing.operatorCall(["<>"], add(name, initially: marks[1]), marks[0], at: -1)
          ])
      }
      let former = try add(
        tracking.name,
        initially: value(tracking.isBreadthFirst ? "ROW(0::int8, \(keys))" : "ARRAY[ROW(\(keys))]", start))
      if !marks.isEmpty {
        step.targets.append(
          .caseWhen(
            [.init(condition: try value("ROW(\(keys)) = ANY (former)", step, former: former), result: marks[0])],
            otherwise: marks[1], marks[0].type))
      }
      step.targets.append(
        try value(
          tracking.isBreadthFirst ? "ROW((former).f1 + 1, \(keys))" : "former || ROW(\(keys))", step, former: former))
    }
    first = Query(start, names: commonTables[id].columns.map(\.name))
    (second.body, second.columns) = (.select(step), first.columns)
  }
}
