import SQLTree
import SQLTypes

// Rows as values: `ROW(…)`, the row of a table, values of composite types.
extension ExpressionAnalyzer {
  /// The row of an entry of FROM.
  func wholeRow(_ item: Scope.Item) throws(SQLError) -> TypedExpression {
    // A bound body depends on no single column of a whole row.
    let fields = (planner.isBindingBody ? item.columns : analyzer.requireReading(item.columns)).map(\.expression)
    if item.columns.allSatisfy(analyzer.isOfSubquery) {
      analyzer.noteName { $0.rowFields.insert(item.columns.map(\.name)) }
    }
    if item.isScalar { return fields[0] }
    let type = SQLType.record(
      of: zip(item.fieldNames ?? item.columns.map(\.name), fields).map { .init(name: $0, type: $1.type) },
      relationOID: item.relationOID)
    var value = typing.call(TypeResolver.rowFunction, [try typing.row(fields)], type, .inline("($1)"))
    if item.mayBeMissing, !item.isJoin, !fields.isEmpty {
      value = typing.unless(
        typing.conjunction(
          (fields + RowPresence(analyzer: analyzer).marks(of: item)).map { .isNull($0, isNegated: false) }), value)
    }
    if let presence = item.presence { value = typing.unless(.not(presence), value) }
    if item.fieldNames != nil { analyzer.notes.fieldAliases[value] = item.columns.map(\.name) }
    return value
  }

  /// The columns of `*`, `t.*` and `(value).*`; nil for other expressions.
  func expanded(_ expression: Expression, _ scope: Scope) throws(SQLError) -> [Scope.Column]? {
    if case .column(let name, true, let location) = expression {
      let columns = try starColumns(name, scope, at: location).filter { !$0.isInvisible }
      analyzer.noteName { $0.stars[location] = columns }
      return analyzer.requireReading(columns)
    }
    guard case .indirection(let inner, let steps, let location) = expression, case .star? = steps.last else {
      return nil
    }
    let value = try indirection(inner, steps.dropLast(), scope, at: location)
    guard let columns = typing.columns(of: value) else {
      throw failure(.wrongObjectType, "type \(value.type.displayName) is not composite", at: location)
    }
    return columns
  }

  /// The columns of a subquery that may have one row at most; nulls if it has none.
  func fields(ofOnlyRow subquery: Subquery, _ scope: Scope) throws(SQLError) -> [TypedExpression] {
    let query = try analyzer.analyzeQuery(subquery.query, parent: scope)
    // Subqueries for single columns could each find another row, if the query is volatile or has a LIMIT.
    let id = analyzer.rangeTable.add(query, name: "source")
    let row = TypedExpression.row(query.columns.indices.map { analyzer.writes.column($0, of: id) })
    let whole = TypedSubquery(
      kind: .scalar, query: Query(Select(targets: [row], from: [.relation(id)])),
      isVolatile: query.isVolatile(analyzer.rangeTable))
    let fields = typing.fields(of: .subquery(whole)) ?? []
    guard !whole.isVolatile else { return fields }
    // SQLite computes a subquery once if it can, but a function of it for each row.
    return fields.map { .subquery(TypedSubquery(kind: .scalar, query: Query(Select(targets: [$0], from: [])))) }
  }

  /// `ROW(…)`, in which `t.*` stands for the columns.
  func row(_ items: [Expression], _ scope: Scope) throws(SQLError) -> TypedExpression {
    var fields: [TypedExpression] = []
    for item in items {
      if let columns = try expanded(item, scope) {
        fields += columns.map(\.expression)
      } else {
        fields.append(try analyze(item, scope))
      }
    }
    return try typing.row(fields)
  }
}

extension TypedExpression {
  var isRowConstructor: Bool { if case .row = self { true } else { false } }
}

extension SQLType {
  /// Whether values of the other type can be read as values of this one. All records have the same oid.
  func hasFields(of other: SQLType) -> Bool {
    guard let own = definition?.composite?.attributes, let others = other.definition?.composite?.attributes else {
      return oid == other.oid
    }
    return own.elementsEqual(others) { $0.type.hasFields(of: $1.type) }
  }
}
