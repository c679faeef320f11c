import SQLTree
import SQLTypes

// Functions of the catalog that return rows of several columns.
extension Analyzer {
  /// The function of a call and its arguments; nil if it is another function.
  private func recordCall(
    _ call: FunctionCall, _ scope: Scope
  ) throws(SQLError) -> (function: RecordFunction, arguments: [TypedExpression])? {
    let schema = call.name.count > 1 ? call.name[call.name.count - 2] : "pg_catalog"
    let named = RecordFunction.all.filter { $0.name == call.name.last && $0.schema == schema }
    guard !named.isEmpty else { return nil }
    var arguments = try expressions.all(call.arguments, scope)
    let count = named[0].hasOptions ? min(arguments.count, named[0].arguments.count) : arguments.count
    guard var function = named.first(where: { $0.arguments.count == count }) else {
      throw typing.noFunction(call, arguments.map(\.type))
    }
    for (place, type) in function.arguments.enumerated() {
      if type.isArray { arguments[place] = try expressions.arrayOfVector(arguments[place]) }
      if !type.isArray || arguments[place].type.oid == SQLType.unknown.oid {
        arguments[place] = try typing.coerce(arguments[place], to: type, .implicit)
      }
      guard arguments[place].type.isArray == type.isArray else { throw typing.noFunction(call, arguments.map(\.type)) }
    }
    if function.name == "_pg_expandarray", let element = arguments[0].type.elementType {
      function.columns[0].type = element
    }
    for place in count..<arguments.count {
      arguments[place] = try typing.coerce(arguments[place], to: call.isVariadic ? .textArray : .text, .implicit)
    }
    // The function must know whether its options are one array.
    if function.hasOptions { arguments.insert(.constant(.boolean(call.isVariadic), .bool), at: count) }
    return (function, arguments)
  }

  /// The records that a call returns; nil if it is another function.
  func recordFunction(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> RangeTable.SetFunction? {
    guard let (function, given) = try recordCall(call, scope) else { return nil }
    let arguments: [TypedExpression] = [.constant(.integer(Int64(function.number)), .int4)] + given
    let signature = FunctionSignature(
      kind: .function, name: function.name, argumentTypes: [.int4] + given.map { _ in .any }, resultType: .textArray,
      isStrict: !function.hasOptions, volatility: function.changesState ? .volatile : .stable,
      implementation: .sqlite(function.changesState ? function.name : "pg_catalog_records"))
    var records = TypedExpression.call(.init(signature: signature, arguments: arguments, type: .textArray))
    // These return one record, not a set, so a NULL argument gives a NULL record.
    if function.changesState, !function.hasOptions {
      records = .coalesce([records, .constant(.text("{NULL}"), .textArray)], .textArray)
    }
    return setFunction(.elements(records), of: function.rowType)
  }

  /// Adds the relation of the catalog that a call returns; nil if it is another function.
  func catalogRelation(_ call: FunctionCall) -> Int? {
    guard call.arguments.isEmpty, let name = call.name.last, let relation = RecordFunction.relations[name],
      let source = planner.session.systemRelations.relation(schema: "pg_catalog", name: relation)
    else { return nil }
    return rangeTable.add(
      RangeTable.Entry(
        name: name, columns: source.columns.map { RangeTable.Column(name: $0.name, type: $0.type) },
        source: .virtual(source)))
  }
}
