import SQLTree
import SQLTypes

// Rows as values: `ROW(…)`, the row of a table, values of composite types.
extension Analyzer {
  /// The name of the calls that the planner makes for rows and their fields. No SQL text spells them.
  static let rowFunction = "row value"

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
    return try row(fields)
  }

  private func row(_ fields: [TypedExpression]) throws(SQLError) -> TypedExpression {
    // The description of a type doubles with each level.
    let bytes = fields.map(\.type).reduce(0) { $0 + ($1.definition?.composite == nil ? 0 : $1.argument.utf8.count) }
    guard bytes <= 128 << 10 else { throw failure(.programLimitExceeded, "rows are nested too deeply") }
    return .row(fields)
  }

  /// The row of an entry of FROM.
  func wholeRow(_ item: Scope.Item) throws(SQLError) -> TypedExpression {
    let fields = requireReading(item.columns).map(\.expression)
    if item.isScalar { return fields[0] }
    let type = SQLType.record(of: item.columns.map { .init(name: $0.name, type: $0.expression.type) })
    let value = call(Self.rowFunction, [try row(fields)], type, .inline("($1)"))
    guard item.mayBeMissing, !fields.isEmpty else { return value }
    return unless(conjunction(fields.map { .isNull($0, isNegated: false) }), value)
  }

  /// NULL if the condition holds, else the value.
  private func unless(_ condition: TypedExpression, _ value: TypedExpression) -> TypedExpression {
    .caseWhen([.init(condition: .not(condition), result: value)], otherwise: nil, value.type)
  }

  /// The columns of `*`, `t.*` and `(value).*`; nil for other expressions.
  func expanded(_ expression: Expression, _ scope: Scope) throws(SQLError) -> [Scope.Column]? {
    if case .column(let name, true, let location) = expression {
      return try requireReading(starColumns(name, scope, at: location))
    }
    guard case .indirection(let inner, let steps, let location) = expression, case .star? = steps.last else {
      return nil
    }
    let value = try indirection(inner, steps.dropLast(), scope, at: location)
    guard let columns = columns(of: value) else {
      throw failure(.wrongObjectType, "type \(value.type.displayName) is not composite", at: location)
    }
    return columns
  }

  /// A record as a value of a composite type, or of another record's type.
  func compositeValue(
    _ value: TypedExpression, _ target: SQLType, _ form: CompositeForm, _ context: CastContext,
    at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    let items = fields(of: value) ?? []
    guard items.count == form.attributes.count else {
      throw failure(
        .cannotCoerce, "cannot cast type record to \(target.displayName)", at: location,
        detail: items.count < form.attributes.count ? "Input has too few columns." : "Input has too many columns.")
    }
    var fields: [TypedExpression] = []
    for (item, attribute) in zip(items, form.attributes) {
      let type = attribute.type.oid == SQLType.unknown.oid ? .text : attribute.type
      fields.append(try coerce(item, to: type, context, at: location))
    }
    let converted = retyped(.row(fields), target.base)
    return value.isRowConstructor ? converted : unless(.isNull(value, isNegated: false), converted)
  }

  // MARK: Fields

  /// A field of a composite value.
  func field(_ name: String, of value: TypedExpression, at location: SourceLocation) throws(SQLError) -> TypedExpression
  {
    guard let columns = columns(of: value) else {
      throw failure(
        .wrongObjectType,
        "column notation .\(name) applied to type \(value.type.displayName), which is not a composite type",
        at: location)
    }
    guard let column = columns.first(where: { $0.name == name }) else {
      throw failure(
        .undefinedColumn, "column \"\(name)\" not found in data type \(value.type.displayName)", at: location)
    }
    return column.expression
  }

  /// The fields of a row or a composite value; nil for another one.
  func fields(of value: TypedExpression) -> [TypedExpression]? {
    if case .row(let items) = value { return items }
    return value.type.composite?.attributes.enumerated().map { place, attribute in
      let type = attribute.type.oid == SQLType.unknown.oid ? .text : attribute.type.withoutDomain
      let text = "pg_record_field($1, \(place))"
      return call(
        Self.rowFunction, [value], type, .inline(type.isArray ? text : "pg_in(\(type.stored.oid), \(text), -1)"))
    }
  }

  /// The same with their names.
  func columns(of value: TypedExpression) -> [Scope.Column]? {
    guard let form = value.type.composite, let fields = fields(of: value) else { return nil }
    return zip(form.attributes, fields).map { Scope.Column(name: $0.name, expression: $1) }
  }

  /// The columns of a subquery that may have one row at most; nulls if it has none.
  func fields(ofOnlyRow subquery: Subquery, _ scope: Scope) throws(SQLError) -> [TypedExpression] {
    let query = try analyzeQuery(subquery.query, parent: scope)
    // Subqueries for single columns could each find another row, if the query is volatile or has a LIMIT.
    let id = rangeTable.add(query, name: "source")
    let row = TypedExpression.row(query.columns.indices.map { column($0, of: id) })
    let whole = TypedSubquery(
      kind: .scalar, query: Query(Select(targets: [row], from: [.relation(id)])),
      isVolatile: query.isVolatile(rangeTable))
    let fields = fields(of: .subquery(whole)) ?? []
    guard !whole.isVolatile else { return fields }
    // SQLite computes a subquery once if it can, but a function of it for each row.
    return fields.map { .subquery(TypedSubquery(kind: .scalar, query: Query(Select(targets: [$0], from: [])))) }
  }

  // MARK: Comparisons

  /// A comparison of composite values, in which null fields are equal; nil for other operands.
  func compositeComparison(
    _ symbol: String, _ left: TypedExpression, _ right: TypedExpression, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression.Call? {
    let type =
      left.type.composite == nil || left.isRowConstructor && right.type.composite != nil ? right.type : left.type
    guard type.composite != nil, ["=", "<>", "<", "<=", ">", ">="].contains(symbol),
      canCoerce(left.type, type, .implicit), canCoerce(right.type, type, .implicit)
    else { return nil }
    let signature = FunctionSignature(
      kind: .infixOperator, name: symbol, argumentTypes: [type, type], resultType: .bool, implementation: .inline(""))
    let arguments = try [
      coerce(left, to: type, .implicit, at: location), coerce(right, to: type, .implicit, at: location),
    ]
    return TypedExpression.Call(signature: signature.ordered(as: type), arguments: arguments, type: .bool)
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
