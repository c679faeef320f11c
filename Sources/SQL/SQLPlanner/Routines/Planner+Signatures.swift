import Metadata
import SQLTree
import SQLTypes

// The checks of CREATE and DROP FUNCTION.
extension Planner {
  /// Gives a function its parameters and result.
  package func sign(_ function: inout FunctionDefinition, _ definition: RoutineStatement.Definition, text: String)
    throws(SQLError)
  {
    func type(_ name: TypeName) throws(SQLError) -> SQLType {
      let type = try routineType(name, text: text)
      return SQLType(oid: type.oid, modifier: type.rowRelation == nil ? -1 : type.modifier)
    }
    for parameter in definition.parameters {
      var argument = FunctionDefinition.Argument(name: parameter.name, type: try type(parameter.type))
      argument.mode = .init(rawValue: parameter.mode) ?? .in
      argument.defaultExpression = try parameter.standard.map { (value) throws(SQLError) in
        try argument.type.category == .pseudo
          ? String(
            qualified(StoredExpression.prefix + ExpressionText.text(value)).dropFirst(StoredExpression.prefix.count))
          : normalizedDefault(value, column: parameter.name, type: image.resolved(argument.type), text: text)
      }
      function.arguments.append(argument)
    }
    let (inputs, outputs) = (function.inputs, function.outputs)
    let implied =
      outputs.count > (function.isProcedure ? 0 : 1)
      ? SQLType.record : outputs.first?.type ?? (function.isProcedure ? .void : nil)
    function.result = try definition.result.map(type) ?? implied
    // A function of MySQL's dialect keeps the length of its result when a dump loads it.
    if function.isMySQL, implied == nil, let name = definition.result {
      function.result?.modifier = try routineType(name, text: text).modifier
    }
    let open = (outputs.map(\.type) + [function.result ?? .void]).filter(\.isPolymorphic)
    let faults = [
      (function.traits["language"] == nil, "no language specified"),
      (function.result == nil, "function result type must be specified"),
      (
        function.result != implied ?? function.result,
        "function result type must be \(implied?.displayName ?? "") because of OUT parameters"
      ),
      (inputs.dropLast().contains { $0.mode == .variadic }, "VARIADIC parameter must be the last input parameter"),
      (
        inputs.contains {
          $0.mode == .variadic && !image.resolved($0.type).isArray
            && (!$0.type.isPolymorphic || $0.type.isPolymorphicRange)
        },
        "VARIADIC parameter must be an array"
      ),
      (
        inputs.drop { $0.defaultExpression == nil }.contains { $0.defaultExpression == nil },
        "input parameters after one with a default value must also have defaults"
      ),
      (
        open.contains { type in
          !inputs.contains {
            (type.isPolymorphicRange ? $0.type.isPolymorphicRange : $0.type.isPolymorphic)
              && $0.type.isCompatibleFamily == type.isCompatibleFamily
          }
        }, "cannot determine result data type"
      ),
      (
        function.result == .trigger && !(function.isProcedural && inputs.isEmpty),
        "a trigger function must be in plpgsql and have no arguments"
      ),
    ]
    if let fault = faults.first(where: \.0) { throw SQLError(.invalidFunctionDefinition, fault.1) }
  }

  /// Analyses the statements of a function in SQL, unless their meaning depends on the call.
  package func check(_ program: Program, of function: FunctionDefinition) throws(SQLError) {
    let isStandard = function.traits["body"] == "standard"
    if function.inputs.contains(where: \.type.isPolymorphic) {
      guard isStandard else { return }
      throw SQLError(
        .invalidFunctionDefinition, "SQL function with unquoted function body cannot have polymorphic arguments")
    }
    let effects = RoutineEffects(program)
    guard case .statements(let all) = program.body,
      isStandard || function.settings.isEmpty && !effects.calls(function.name) && !effects.hasCommonTables
    else { return }
    var (planner, columns) = (self, [SQLType]())
    for sql in all {
      if case .select = sql.tree {} else if sql.tree.writtenRelation == nil { return }
      planner.session.variables = RoutineVariables(sql.names, function.inputs.map { image.resolved($0.type) } + [.void])
      do { columns = try planner.checking.analyze(sql.tree, text: sql.text).columns.map(\.type) } catch var error {
        // A dump must be restored even if one of its functions cannot run.
        if error.sqlState == .featureNotSupported { return }
        // PostgreSQL looks for the index of ON CONFLICT only when the statement runs.
        if error.sqlState == .invalidColumnReference, sql.tree.mayUpsert { return }
        (error.position, error.context) = (nil, "SQL function \"\(function.name)\"")
        throw error
      }
    }
    try checkResult(columns, of: function)
  }

  /// Gives an aggregate its parameters, result and body.
  package func define(aggregate: inout FunctionDefinition, _ definition: RoutineStatement.Definition, text: String)
    throws(SQLError)
  {
    let options = Dictionary(definition.options.map { ($0.name.lowercased(), $0.value) }) { $1 }
    if let name = options.keys.filter({ !Self.hints.contains($0) && !["sfunc", "finalfunc", "initcond"].contains($0) })
      .min()
    {
      throw SQLError(.featureNotSupported, "the option \(name.uppercased()) of aggregates is not supported")
    }
    guard definition.result != nil, let sfunc = options["sfunc"] else {
      throw SQLError(
        .invalidFunctionDefinition, "aggregate \(definition.result == nil ? "stype" : "sfunc") must be specified")
    }
    aggregate.traits["language"] = "plpgsql"
    try sign(&aggregate, definition, text: text)
    guard let state = aggregate.result, state.rowRelation == nil, state.isPolymorphic || state.category != .pseudo,
      aggregate.arguments.allSatisfy({ $0.mode == .in })
    else {
      throw SQLError(.featureNotSupported, "aggregates with VARIADIC, or with a state of this type, are not supported")
    }
    let step = try helper(sfunc, [state] + aggregate.arguments.map(\.type))
    let final = try options["finalfunc"].map { (name) throws(SQLError) in try helper(name, [state]) }
    let only = aggregate.arguments.count == 1 ? image.resolved(aggregate.arguments[0].type).withoutDomain : .record
    let isPlain = only.category != .pseudo && !only.isArray && only.composite == nil
    aggregate.traits["elements"] = isPlain ? nil : "records"
    (aggregate.traits["sfunc"], aggregate.traits["finalfunc"]) = (step.reference, final?.reference)
    (aggregate.traits["stype"], aggregate.traits["initcond"]) = ("\(state.oid)", options["initcond"]?.text)
    (aggregate.result, aggregate.volatility) = (final?.result ?? state, .immutable)
    let values = isPlain ? ["item"] : aggregate.arguments.indices.map { "item.f\($0 + 1)" }
    var loop = "state := \(step.name)(\((["state"] + values).joined(separator: ", ")));"
    if step.isStrict, let first = values.first {
      if options["initcond"] == nil {
        loop = "IF has_begun THEN \(loop) ELSE state := \(first); has_begun := true; END IF;"
      }
      loop = "CONTINUE WHEN pg_catalog.num_nulls(\(values.joined(separator: ", "))) > 0; " + loop
    }
    aggregate.body = """
      DECLARE \(isPlain ? "" : "item record; ")has_begun boolean := false;
      BEGIN IF items IS NOT NULL THEN FOREACH item IN ARRAY items LOOP \(loop) END LOOP; END IF;
      RETURN \(final.map { "\($0.name)(state)" } ?? "state"); END
      """
  }
}

extension Statement {
  fileprivate var mayUpsert: Bool {
    SyntaxNode.statement(self).descendants.contains {
      if case .statement(.insert(let insert)) = $0 { insert.onConflict != nil } else { false }
    }
  }
}
