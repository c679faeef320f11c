import Metadata
import SQLTree
import SQLTypes

// Composite values.
extension TypeResolver {
  /// The name of the calls that the planner makes for rows and their fields. No SQL text spells them.
  package static let rowFunction = "row value"

  /// The fields of a row or a composite value; nil for another one.
  func fields(of value: TypedExpression) -> [TypedExpression]? {
    if case .row(let items) = value { return items }
    return value.type.composite?.attributes.enumerated().map { place, attribute in
      let type = attribute.type.oid == SQLType.unknown.oid ? .text : attribute.type.withoutDomain
      let text = "pg_record_field($1, \(place))"
      return call(
        Self.rowFunction, [value], type,
        .inline(type.isArray ? text : "pg_in(\(type.stored.oid), \(text), \(type.readingModifier))"))
    }
  }

  /// NULL if the condition holds, else the value.
  func unless(_ condition: TypedExpression, _ value: TypedExpression) -> TypedExpression {
    .caseWhen([.init(condition: .not(condition), result: value)], otherwise: nil, value.type)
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
        .undefinedColumn, "column \"\(name)\" not found in data type \(value.type.displayName)", at: location
      ).about(name)
    }
    return column.expression
  }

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
    let language = symbol == "=" || symbol == "<>" ? nil : language(of: arguments)
    return TypedExpression.Call(
      signature: signature.ordered(as: type.with(collation: language)), arguments: arguments, type: .bool)
  }

  func row(_ fields: [TypedExpression]) throws(SQLError) -> TypedExpression {
    // The description of a type doubles with each level.
    let bytes = fields.map(\.type).reduce(0) { $0 + ($1.definition?.composite == nil ? 0 : $1.argument.utf8.count) }
    guard bytes <= 128 << 10 else { throw failure(.programLimitExceeded, "rows are nested too deeply") }
    return .row(fields)
  }

  /// The same with their names.
  package func columns(of value: TypedExpression) -> [Scope.Column]? {
    guard let form = value.type.composite, let fields = fields(of: value) else { return nil }
    return zip(analyzer.notes.fieldAliases[value] ?? form.attributes.map(\.name), fields).map {
      Scope.Column(name: $0, expression: $1)
    }
  }
}
