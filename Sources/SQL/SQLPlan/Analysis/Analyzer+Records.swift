import SQLTree
import SQLTypes

// Functions of the catalog that return rows of several columns.
extension Analyzer {
  /// The function of a call and its argument; nil if it is another function.
  private func recordCall(
    _ call: FunctionCall, _ scope: Scope
  ) throws(SQLError) -> (function: RecordFunction, argument: TypedExpression)? {
    let schema = call.name.count > 1 ? call.name[call.name.count - 2] : "pg_catalog"
    guard let function = RecordFunction.all.first(where: { $0.name == call.name.last && $0.schema == schema }) else {
      return nil
    }
    guard call.arguments.count == 1 else {
      throw typing.noFunction(call, try expressions.all(call.arguments, scope).map(\.type))
    }
    var argument = try expressions.arrayOfVector(expressions.analyze(call.arguments[0], scope))
    if argument.type.oid == SQLType.unknown.oid {
      argument = try typing.coerce(argument, to: function.argument, .implicit)
    }
    guard argument.type.isArray else { throw typing.noFunction(call, [argument.type]) }
    return (function, argument)
  }

  /// The records that a call returns; nil if it is another function.
  func recordFunction(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> RangeTable.SetFunction? {
    guard let (function, argument) = try recordCall(call, scope) else { return nil }
    let signature = FunctionSignature(
      kind: .function, name: function.name, argumentTypes: [.int4, .any], resultType: .textArray,
      volatility: .stable, implementation: .sqlite("pg_catalog_records"))
    let arguments: [TypedExpression] = [.constant(.integer(Int64(function.number)), .int4), argument]
    return setFunction(
      .elements(.call(TypedExpression.Call(signature: signature, arguments: arguments, type: .textArray))),
      of: function.rowType)
  }

  /// Adds the relation of the catalog that a call returns; nil if it is another function.
  func catalogRelation(_ call: FunctionCall) -> Int? {
    guard call.arguments.isEmpty, let name = call.name.last, let relation = RecordFunction.relations[name],
      let source = SystemRelations.relation(schema: "pg_catalog", name: relation)
    else { return nil }
    return rangeTable.add(
      RangeTable.Entry(
        name: name, columns: source.columns.map { RangeTable.Column(name: $0.name, type: $0.type) },
        source: .virtual(source)))
  }
}
