import Metadata
import SQLTree
import SQLTypes

/// A call of a function or procedure that users have defined.
package struct RoutineCall {
  package var function: FunctionDefinition
  /// One for each input.
  var arguments: [TypedExpression]
  /// For each of the function's parameters, where the call gives it.
  package var places: [Int?]
  package var result: SQLType
  /// Of an aggregate.
  var state = SQLType.void
  var stateDomain: SQLType?

  /// The name of a single OUT parameter.
  var columnName: String? {
    function.outputs.count == 1 && !function.outputs[0].name.isEmpty ? function.outputs[0].name : nil
  }

  /// That of the arguments, which the routine's variables take.
  var collation: TextCollation?
  /// By the places of polymorphic inputs: their domains.
  var domains: [Int: SQLType] = [:]
  /// The definer of a MySQL view that has the call; nil: the current role calls.
  var caller: ObjectID?

  /// The call by SQLite: the function's id, the types of its result and arguments as those of a record, and the arguments. A
  /// set is an array of texts. A record's description has no domains, so their oids are the names of its fields. The
  /// `caller` is in the upper 32 bits of the id, because indexes store this text.
  func expression(asSet: Bool) -> TypedExpression {
    let types = SQLType.record(
      of: ([result] + arguments.indices.map { domains[$0] ?? arguments[$0].type }).map {
        .init(name: $0.hasDomain ? String($0.oid) : "", type: $0)
      })
    let id = Int64(caller?.rawValue ?? 0) << 32 | Int64(function.id.rawValue)
    let list =
      ["\(id)", asSet ? "1" : "0", types.argument, "\(collation?.oid ?? 0)"]
      + arguments.indices.map { "$\($0 + 1)" }
    let signature = FunctionSignature(
      kind: .function, name: function.name, argumentTypes: arguments.map(\.type),
      resultType: asSet ? .textArray : result.withoutDomain,
      isStrict: false, volatility: function.volatility == .volatile ? .volatile : .stable,
      implementation: .inline("pg_routine(\(list.joined(separator: ", ")))"))
    return .call(.init(signature: signature, arguments: arguments, type: signature.resultType))
  }
}

extension TypedExpression {
  package var callsRoutine: Bool { contains { if case .call(let call) = $0 { call.isRoutine } else { false } } }
}

extension ExpressionAnalyzer {
  /// The routines of a name, in the order of the search path.
  func routines(named name: QualifiedName, asOverloads: Bool = true) -> [FunctionDefinition] {
    let all = planner.image.functions(named: name.last ?? "")
    analyzer.dependencies.functions[name.last ?? ""] = all
    guard !all.isEmpty else { return [] }
    var seen: Set<[UInt32]> = []
    // Anybody may create temporary functions, so they are never found without their schema.
    return (name.dropLast().last.map { [$0] } ?? analyzer.effectiveSearchPath.filter { !$0.hasPrefix("pg_temp") })
      .compactMap(
        planner.image.schema
      )
      .flatMap { schema in all.filter { $0.schemaID == schema.id } }.filter {
        !asOverloads || seen.insert($0.key.argumentTypes).inserted
      }
  }

  /// nil if the call means no routine of users.
  package func routine(_ call: FunctionCall, _ scope: Scope, isProcedure: Bool = false) throws(SQLError) -> RoutineCall?
  {
    // The catalog's texts name users' functions with their schemas. No later function may take a built-in one's place there.
    guard
      call.name.count > 1
        || analyzer.context.depth == analyzer.routine.depth
          && (!analyzer.readsStoredText || catalog.functions(named: call.name[0]).isEmpty)
    else { return nil }
    try analyzer.lookUp(schema: call.name.dropLast().last, at: call.location)
    let known = routines(named: call.name).filter(\.isRoutine)
    guard !known.isEmpty, !call.isStar, !call.isDistinct, call.over == nil, call.orderBy.isEmpty, call.filter == nil
    else { return nil }
    // JDBC passes parameters of type void in the places of a function's results.
    let given = try all(call.arguments, scope).filter {
      if case .parameter(_, .void) = $0 { isProcedure } else { true }
    }
    var types = given.map(\.type)
    var matches = known.compactMap { match($0, call, types) }.sorted {
      !$0.candidate.signature.isVariadic && $1.candidate.signature.isVariadic
    }
    // All row types have the oid of `record`.
    let ofOwnRows = matches.filter { match in
      zip(match.candidate.types, types).allSatisfy { Set([$0, $1].compactMap { $0.composite?.relationOID }).count < 2 }
    }
    if !ofOwnRows.isEmpty { matches = ofOwnRows }
    var builtIn =
      isBuiltIn(call.name) && !isProcedure
      ? typing.candidates(catalog.functions(named: call.name.last ?? ""), count: given.count) : []
    // Users may have defined these themselves while Kunlog lacked them.
    if builtIn.contains(where: { $0.signature.featureLevel >= FeatureLevel.revisedFunctions }),
      case .one = typing.choose(matches.map(\.candidate), types)
    {
      builtIn = []
    }
    if builtIn.isEmpty { types = transactionIDs.argumentTypes(types, for: matches.map(\.candidate)) }
    switch typing.choose(
      matches.map(\.candidate).reduce(builtIn) { known, own in
        // With a schema, the user's function comes first.
        call.name.count > 1
          ? known.filter { $0.signature.resultType == .void || $0.types != own.types } + [own]
          : known.contains { $0.types == own.types } ? known : known + [own]
      }, types)
    {
    case .none where builtIn.isEmpty: throw typing.noFunction(call, types)
    case .none: return nil
    case .several: throw notUnique(call, types)
    case .one(let chosen):
      guard let (function, targets, _) = matches.first(where: { $0.candidate.signature === chosen.signature }) else {
        return nil
      }
      // Through defaults, several functions of one schema can take the same types.
      let equal = matches.count {
        $0.function.schemaID == function.schemaID && $0.candidate.types == chosen.types
          && $0.candidate.signature.isVariadic == chosen.signature.isVariadic
      }
      guard equal == 1 else { throw notUnique(call, types) }
      guard function.isProcedure == isProcedure else {
        throw failure(
          .wrongObjectType, "\(typing.signatureText(call, types)) is \(isProcedure ? "not " : "")a procedure",
          at: call.location,
          hint: isProcedure ? "To call a function, use SELECT." : "To call a procedure, use CALL.")
      }
      noteCall(of: function, at: call.location)
      analyzer.noteName { $0.calls[call.location] = (function.id, chosen.types) }
      return try bind(function, given, to: targets, chosen, at: call.location)
    }
  }

  func noteCall(of function: FunctionDefinition, at location: SourceLocation) {
    analyzer.dependencies.called.insert(function.id)
    analyzer.noteName { $0.functions.insert(function.id) }
    if function.kind != "cast" { analyzer.requireUsage(of: function.schemaID) }
    analyzer.noteName { $0.routines[location] = function.id }
  }

  private func notUnique(_ call: FunctionCall, _ types: [SQLType]) -> SQLError {
    failure(
      .ambiguousFunction, "function \(typing.signatureText(call, types)) is not unique", at: call.location,
      hint: "Could not choose a best candidate function. You might need to add explicit type casts.")
  }

  /// The parameter for each argument, if the function can be called so.
  private func match(_ function: FunctionDefinition, _ call: FunctionCall, _ types: [SQLType]) -> (
    function: FunctionDefinition, targets: [Int], candidate: TypeResolver.Candidate
  )? {
    let parameters = function.arguments.indices.filter { function.isProcedure || function.arguments[$0].isInput }
    let spread = call.isVariadic ? nil : parameters.last.flatMap { function.arguments[$0].mode == .variadic ? $0 : nil }
    var (targets, wanted) = ([Int](), [SQLType]())
    for (place, type) in types.enumerated() {
      let named = call.argumentNames[place].map { name in parameters.first { function.arguments[$0].name == name } }
      guard let target = named ?? (place < parameters.count ? parameters[place] : spread),
        target == spread || !targets.contains(target)
      else { return nil }
      var declared = resolved(function.arguments[target].type).withoutDomain.base
      if target == spread {
        declared = declared.elementType ?? (declared.oid == SQLType.anyarray.oid ? .anyelement : .anycompatible)
      }
      if let fields = declared.composite?.attributes, let others = type.composite?.attributes,
        fields.count != others.count
      {
        return nil
      }
      targets.append(target)
      wanted.append(function.arguments[target].isInput ? declared : type)
    }
    guard parameters.allSatisfy({ targets.contains($0) || function.arguments[$0].defaultExpression != nil }) else {
      return nil
    }
    guard typing.rangesAgree(wanted, types) else { return nil }
    let signature = FunctionSignature(
      kind: .function, name: function.name, argumentTypes: wanted, isVariadic: spread != nil, resultType: .void,
      implementation: .inline(""))
    return (function, targets, TypeResolver.Candidate(signature: signature, types: wanted))
  }

  func resolved(_ type: SQLType) -> SQLType {
    if let table = type.rowRelation.flatMap({ planner.image.tables[$0] }) {
      analyzer.dependencies.tables[table.id] = table.version
    }
    typing.use(planner.image.resolved(type))
    return planner.image.resolved(type)
  }

  func bind(
    _ function: FunctionDefinition, _ given: [TypedExpression], to targets: [Int], _ chosen: TypeResolver.Candidate,
    at location: SourceLocation
  ) throws(SQLError) -> RoutineCall {
    var inputs: [(type: SQLType, values: [TypedExpression], isSpread: Bool)] = []
    for (place, parameter) in function.arguments.enumerated() where parameter.isInput {
      var values = zip(targets, given).filter { $0.0 == place }.map(\.1)
      let isSpread = parameter.mode == .variadic && chosen.signature.isVariadic && !values.isEmpty
      if values.isEmpty {
        values = [
          try inStoredText { () throws(SQLError) in
            try analyze(analyzer.parseExpression(parameter.defaultExpression ?? "NULL"), Scope(parent: nil))
          }
        ]
      }
      inputs.append((resolved(parameter.type), values, isSpread))
    }
    for (target, value) in zip(targets, given) where !function.arguments[target].isInput {
      _ = try typing.resolveUnknown(value)
    }
    func concrete(_ declared: SQLType) throws(SQLError) -> SQLType {
      guard declared.isPolymorphic else { return function.isMySQL ? declared : blanks.keeping(declared) }
      let family = inputs.filter { $0.type.isPolymorphic && $0.type.isCompatibleFamily == declared.isCompatibleFamily }
      let ranges = family.filter(\.type.isPolymorphicRange).map { $0.values[0].type }
      if declared.isPolymorphicRange, let range = ranges.compactMap(declared.concreteRange).first { return range }
      let elements = family.flatMap { input in
        input.values.compactMap {
          input.type.isPolymorphicRange
            ? $0.type.rangeElement
            : typing.isArrayPolymorphic(input.type) && !input.isSpread ? $0.type.elementType : $0.type
        }
      }.filter { $0.oid != SQLType.unknown.oid }
      guard !declared.isPolymorphicRange, !elements.isEmpty || declared.isCompatibleFamily else {
        throw failure(.datatypeMismatch, "could not determine polymorphic type because input has type unknown")
      }
      let element =
        elements.isEmpty
        ? .text
        : try typing.commonType(elements.map { .constant(.null, $0) }, context: function.name, at: location).base
      guard let type = typing.isArrayPolymorphic(declared) ? element.arrayType : element else {
        throw failure(.undefinedObject, "could not find array type for data type \(element.displayName)")
      }
      return blanks.keeping(type)
    }
    let arguments = try inputs.map { (input) throws(SQLError) -> TypedExpression in
      let type = try concrete(input.type)
      let element = input.isSpread ? type.elementType ?? type : type
      let values = try input.values.map { (value) throws(SQLError) in
        let isChecked = input.type.isPolymorphic && domains.has(value, element)
        return try typing.coerce(
          analyzer.row(value, asAncestor: element) ?? value, to: isChecked ? element.withoutDomain : element,
          isChecked && value.type.oid == element.oid ? .implicit : .assignment, at: location)
      }
      return input.isSpread ? .array(values, type) : values[0]
    }
    func domain(_ declared: SQLType) -> SQLType? {
      if declared.hasDomain, function.hasPolymorphicHelper(in: planner.image) { return declared }
      guard declared.isPolymorphic, !declared.isPolymorphicRange, domains.request(for: given)
      else { return nil }
      let family = inputs.filter { $0.type.isPolymorphic && $0.type.isCompatibleFamily == declared.isCompatibleFamily }
      let element = domains.element(
        of: family.flatMap { input in input.values.map { _ in input.isSpread ? SQLType.anyelement : input.type } },
        family.flatMap(\.values))
      return typing.isArrayPolymorphic(declared) ? element?.arrayType : element
    }
    let state = resolved(function.traits["stype"].flatMap { UInt32($0) }.map { SQLType(oid: $0) } ?? .void)
    var call = RoutineCall(
      function: function, arguments: arguments, places: function.arguments.indices.map(targets.firstIndex),
      result: try result(of: function) { type throws(SQLError) in
        if let found = domain(type) { found } else { try concrete(type) }
      },
      state: try concrete(state), stateDomain: domain(state),
      collation: !function.isMySQL && ExtensionLetters(analyzer: analyzer).routinesTakeCollations
        ? try typing.collations(of: given).first : nil)
    for (place, input) in inputs.enumerated() { call.domains[place] = domain(input.type) }
    if !call.domains.isEmpty { analyzer.dependencies.passesDomain = true }
    return call
  }

  package func result(of function: FunctionDefinition, _ concrete: (SQLType) throws(SQLError) -> SQLType)
    throws(SQLError)
    -> SQLType
  {
    guard function.outputs.count > (function.isProcedure ? 0 : 1) else {
      return try concrete(resolved(function.result ?? .void))
    }
    return .record(
      of: try function.outputs.enumerated().map { (place, output) throws(SQLError) in
        .init(name: output.name.isEmpty ? "column\(place + 1)" : output.name, type: try concrete(resolved(output.type)))
      })
  }

  /// An analysed expression over a table as the catalog keeps it: users' functions have their schemas.
  package func storedText(_ expression: Expression, on table: TableDefinition) throws(SQLError) -> String {
    let written = try planner.resolvingLiterals(
      inExpression: ExpressionText.text(expression), on: table, rows: [table.name])
    guard !analyzer.dependencies.called.isEmpty else { return written }
    return String(
      try planner.condition("(\(written)) ISNULL", on: table, rows: [table.name]).text.dropFirst().dropLast(
        ") ISNULL".count))
  }

  /// Analyses text of the catalog, which sees no variables and has no positions.
  package func inStoredText<Result>(_ body: () throws(SQLError) -> Result) throws(SQLError) -> Result {
    guard analyzer.context.depth < 32 else {
      throw failure(.invalidObjectDefinition, "infinite recursion detected in a policy, a view or a default")
    }
    let outer = analyzer.enterCatalogText(as: .whereClause)
    defer { analyzer.leave(outer) }
    analyzer.context.depth += 1
    return try analyzer.inDialect(nil, body)
  }

  /// The value of a call that returns one.
  func value(of call: RoutineCall, at location: SourceLocation) throws(SQLError) -> TypedExpression {
    guard !call.function.returnsSet else {
      throw failure(
        .featureNotSupported, "set-returning functions are not allowed in \(analyzer.clause.name)", at: location)
    }
    if let value = inlined(call), !analyzer.computed.keepsCall(call, withBody: value) {
      return domains.declaring(value, as: call.result)
    }
    if let value = InlinedLookup(analyzer: analyzer, call: call).value() {
      return domains.declaring(value, as: call.result)
    }
    analyzer.dependencies.runs(call.function, in: planner.callGraph)
    return domains.declaring(call.expression(asSet: false), as: call.result)
  }

  /// The expression of a function that consists of one, so that shards can compute it and indexes can serve it.
  private func inlined(_ call: RoutineCall) -> TypedExpression? {
    let (function, arguments) = (call.function, call.arguments)

    analyzer.dependencies.grants[function.id] = planner.image.grants[function.id] ?? []
    guard !function.isProcedural || function.volatility == .immutable, let body = function.bodyAsSQL,
      !function.isSecurityDefiner, function.settings.isEmpty,
      call.result.category != .pseudo, call.result.composite == nil,
      analyzer.context.depth < 4, !arguments.contains(where: { $0.isVolatile || $0.hasSubquery || $0.callsRoutine }),
      planner.image.grants[function.id]?.contains(where: { $0.grantee == nil }) == true,
      let parsed = try? planner.parse(body), parsed.count == 1, let expression = parsed[0].statement.onlyExpression
    else { return nil }
    let (before, outerGeneration) = (analyzer.dependencies.access, analyzer.context.formerGeneration)
    analyzer.context.formerGeneration = outerGeneration ?? planner.image.formerGeneration(of: function)
    defer { analyzer.context.formerGeneration = outerGeneration }
    guard
      let value = try? inBody(
        of: call,
        { () throws(SQLError) in
          let value = try analyze(expression, Scope(parent: nil))
          return domains.has(value, call.result) ? value : try typing.coerce(value, to: call.result, .assignment)
        }),
      !value.hasSubquery, !value.callsRoutine, function.volatility == .volatile || !value.isVolatile
    else {
      analyzer.dependencies.access = before
      return nil
    }
    return try? result(value, of: call)
  }

  /// An inlined body as the call's value.
  func result(_ body: TypedExpression, of call: RoutineCall) throws(SQLError) -> TypedExpression {
    var value = body
    if call.function.isStrict, !call.arguments.isEmpty {
      let areGiven = typing.conjunction(call.arguments.map { .isNull($0, isNegated: true) })
      value = .caseWhen([.init(condition: areGiven, result: value)], otherwise: nil, value.type)
    }
    return try InlinedCollations(analyzer: analyzer, call: call).result(value)
  }

  /// Analyses a part of the function's body, in which the arguments stand for its parameters.
  func inBody<Result>(of call: RoutineCall, _ body: () throws(SQLError) -> Result) throws(SQLError) -> Result {
    let inputs = call.function.inputs
    let arguments = try InlinedCollations(analyzer: analyzer, call: call).arguments().enumerated().map {
      domains.declaring($1, as: call.domains[$0] ?? planner.image.resolved(inputs[$0].type))
    }
    return try with(arguments, named: inputs.map(\.name), label: call.function.name) { () throws(SQLError) in
      analyzer.routine.variables?.isBound = call.function.isBound
      return try inStoredText(body)
    }
  }

  /// The rows of a call in FROM.
  package func rows(of call: RoutineCall) -> RangeTable.SetFunction {
    analyzer.dependencies.runs(call.function, in: planner.callGraph)
    return analyzer.setFunction(.elements(call.expression(asSet: true)), of: call.result)
  }
}

extension RoutineCall {
  /// Takes the fields of a `record` from the list of columns after a call in FROM.
  mutating func declare(_ columns: [ColumnTypeAlias], _ typing: TypeResolver, at location: SourceLocation)
    throws(SQLError)
  {
    guard (result.oid == SQLType.record.oid && result.composite == nil) != columns.isEmpty else {
      throw typing.failure(
        .syntaxError,
        "a column definition list is \(columns.isEmpty ? "required" : "only allowed") for functions returning \"record\"",
        at: location)
    }
    guard !columns.isEmpty else { return }
    result = .record(
      of: try columns.map { (column) throws(SQLError) in .init(name: column.name, type: try typing.type(column.type)) })
  }
}

extension FunctionDefinition {
  /// The body as statements of SQL, also for `BEGIN RETURN …; END`; nil for other bodies in PL/pgSQL.
  var bodyAsSQL: String? {
    guard isProcedural else { return body.lowercased().hasPrefix("return") ? "SELECT " + body.dropFirst(6) : body }
    guard !isMySQL, outputs.isEmpty else { return nil }
    var rest = body[...]
    for word in ["begin", "return"] {
      rest = rest.drop(while: \.isWhitespace)
      guard rest.prefix(while: { $0.isLetter || $0 == "_" }).lowercased() == word else { return nil }
      rest = rest.dropFirst(word.count)
    }
    while rest.last?.isWhitespace == true || rest.last == ";" { rest.removeLast() }
    return rest.suffix(3).lowercased() == "end" ? "SELECT " + rest.dropLast(3) : nil
  }
}
