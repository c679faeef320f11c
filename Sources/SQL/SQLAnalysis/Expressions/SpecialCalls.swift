import Metadata
import SQLTree
import SQLTypes

/// The built-in functions that no signature can describe.
struct SpecialCalls: AnalyzerPart {
  let analyzer: Analyzer

  /// nil for other calls.
  func value(of call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    switch (call.name.last, call.arguments.count) {
    case ("set_limit", 1): return try setLimit(call, scope)
    case ("pg_input_is_valid", 2): return try isValidInput(call, scope)
    case ("merge_action", 0):
      guard let action = sequence(first: scope, next: \.parent).lazy.compactMap(\.mergeAction).first else {
        throw failure(
          .syntaxError, "MERGE_ACTION() can only be used in the RETURNING list of a MERGE command", at: call.location)
      }
      return action
    default: return try JSONSyntax(analyzer: analyzer).value(of: call, scope)
    }
  }

  /// `set_limit` of `pg_trgm` is another way to set its threshold.
  private func setLimit(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression {
    let value = try typing.cast(
      typing.cast(expressions.analyze(call.arguments[0], scope), to: .float4, at: call.location), to: .text, at: -1)
    let set = try typing.builtIn(
      "set_config", .text(SearchSettings.defaults[1].name), value, .constant(.boolean(false), .bool))
    return try typing.cast(set, to: .float4, at: -1)
  }

  private func isValidInput(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression {
    try requireLevel(FeatureLevel.postgreSQL18, for: "pg_input_is_valid", at: call.location)
    let values = try expressions.all(call.arguments, scope).map { value throws(SQLError) in
      try typing.coerce(value, to: .text, .implicit, at: call.location)
    }
    guard let written = values[1].literal?.textValue else {
      throw unsupported("pg_input_is_valid with a type that is not a constant", at: call.location)
    }
    guard case .cast(.constant(.null, _), var name, _)? = try? analyzer.parseExpression("NULL::" + written) else {
      throw failure(.syntaxError, "invalid type name \"\(written)\"", at: call.location)
    }
    name.location = -1
    let type = try typing.type(name)
    guard !type.hasDomain, !(type.elementType ?? type).isRegistered else {
      throw unsupported("pg_input_is_valid for type \(type.displayName)", at: call.location)
    }
    let signature = FunctionSignature(
      kind: .function, name: "pg_input_is_valid", argumentTypes: [.text, .text], resultType: .bool, volatility: .stable,
      implementation: .inline("pg_is_input(\(type.argument), \(type.modifier), $1, $2)"))
    return .call(.init(signature: signature, arguments: values, type: .bool))
  }

  /// A call of a user's function that can be printed, but not run; nil unless `ExpressionNotes.shownCalls` asks for it.
  func shown(_ routine: RoutineCall, _ call: FunctionCall) -> TypedExpression? {
    let function = routine.function
    guard analyzer.notes.shownCalls != nil, !function.isMySQL, call.argumentNames.isEmpty,
      call.arguments.count == function.inputs.count, function.inputs.allSatisfy({ $0.mode != .variadic })
    else { return nil }
    analyzer.notes.shownCalls?.insert(function.id)
    let isShort =
      planner.names.isVisible(function) && catalog.functions(named: function.name).isEmpty
    let name =
      (isShort ? "" : Quoting.name(planner.names.schemaName(function.schemaID)) + ".") + Quoting.name(function.name)
    return typing.call(TypedExpression.Call.shownName, routine.arguments, routine.result, .inline(name))
  }

  /// A call of the constructor of a user's range type; nil for another call.
  func userRange(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    guard !planner.image.types.isEmpty, let name = call.name.last,
      let type = try? typing.type(TypeName(name: call.name, location: call.location)),
      !type.hasDomain, let constructors = planner.image.userRange(among: [type])?.constructors(of: type)
    else { return nil }
    return try analyzer.expressions.plainCall(name, constructors, analyzer.expressions.all(call.arguments, scope), call)
  }
}

extension TypedExpression.Call {
  /// The name of the calls of `SpecialCalls.shown`, whose implementation is the function's name in SQL.
  package static let shownName = "shown call"
}
