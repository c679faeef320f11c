import Metadata
import SQLTree
import SQLTypes

// Calls of functions, aggregates and window functions.
extension ExpressionAnalyzer {
  /// A call in an expression.
  func function(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression {
    if call.name.count == 2, call.name[0] == "mysql" { return try enclosedMySQL(call, scope) }
    if call.name == StoredAssignment.function,
      let value = try StoredAssignment(analyzer: analyzer).value(of: call, scope)
    {
      return value
    }
    if call.json != nil, let value = try JSONSyntax(analyzer: analyzer).value(of: call, scope) { return value }
    let mayReturnSet = call.name.count > 1 || routines(named: call.name).contains(where: \.returnsSet)
    if [.groupBy, .orderBy, .distinctOn].contains(analyzer.clause), let known = try repeatedSetCall(call, scope) {
      return known
    }
    if analyzer.clause == .select, mayReturnSet, let relation = try setReturning(call, scope) { return relation }
    if let value = try userAggregate(call, scope) { return value }
    if let value = try catalogMacro(call, scope) { return value }
    if let routine = try routine(call, scope) {
      if let shown = SpecialCalls(analyzer: analyzer).shown(routine, call) { return shown }
      return try value(of: routine, at: call.location)
    }
    guard let name = call.name.last, isBuiltIn(call.name) else {
      if let range = try SpecialCalls(analyzer: analyzer).userRange(call, scope) { return range }
      throw typing.noFunction(call, try all(call.arguments, scope).map(\.type))
    }
    if let value = try SpecialCalls(analyzer: analyzer).value(of: call, scope) { return value }
    if name == "grouping" { return try analyzer.grouping(call, scope) }
    if call.isWithinGroup { return try blanks.withoutLength(orderedSetAggregate(name, call, scope)) }
    if !call.argumentNames.isEmpty {
      guard let positional = ArgumentNames.positional(call) else {
        throw typing.noFunction(call, try all(call.arguments, scope).map(\.type))
      }
      return try function(positional, scope)
    }
    if let record = try analyzer.populatedRecord(call, scope) { return record }
    if name == "overlaps", call.arguments.count == 4 { return try overlaps(call, scope) }
    let signatures = catalog.functions(named: name)
    if signatures.isEmpty, let range = try SpecialCalls(analyzer: analyzer).userRange(call, scope) { return range }
    if signatures.contains(where: { $0.kind == .aggregate }) {
      return try blanks.withoutLength(aggregate(name, signatures, call, scope))
    }
    if signatures.contains(where: { $0.kind == .window }) {
      return try blanks.withoutLength(windowFunction(name, signatures, call, scope))
    }
    if signatures.isEmpty, call.isStar || call.isDistinct || !call.orderBy.isEmpty || call.filter != nil {
      throw typing.noFunction(call, try all(call.arguments, scope).map(\.type))
    }
    if call.over != nil {
      throw failure(
        .wrongObjectType, "OVER specified, but \(name) is not a window function nor an aggregate function",
        at: call.location)
    }
    if call.isStar || call.isDistinct || !call.orderBy.isEmpty || call.filter != nil {
      let what = call.isStar ? "\(name)(*)" : call.isDistinct ? "DISTINCT" : call.filter != nil ? "FILTER" : "ORDER BY"
      throw failure(
        .wrongObjectType, "\(what) specified, but \(name) is not an aggregate function", at: call.location)
    }
    if analyzer.clause == .select, let relation = try setReturning(call, scope) { return relation }
    // JDBC passes parameters of type void in the places of a function's results.
    let arguments = try all(call.arguments, scope).filter { if case .parameter(_, .void) = $0 { false } else { true } }
    if name == "nextval", let sequence = try sequenceArgument(arguments) { return sequence }
    if name == "currval" || name == "lastval" { noteReadSequence(arguments.first) }
    if name == "current_setting" { analyzer.dependencies.readsSettings = true }
    if name == "statement_timestamp" { analyzer.dependencies.readsStatementTime = true }
    if name == "set_config" { analyzer.steps.searchChangesSettings = true }
    let letters = ExtensionLetters(analyzer: analyzer)
    if let value = try letters.value(of: call, arguments) { return value }
    let value = try plainCall(name, signatures, letters.flagged(arguments, of: call), call)
    // MariaDB's SETVAL only moves forwards, and its LASTVAL is NULL at first.
    return mysql != nil && ["setval", "currval"].contains(name)
      ? typing.sessionCall(name, value.children, .int8) : value
  }

  func plainCall(
    _ name: String, _ signatures: [FunctionSignature], _ arguments: [TypedExpression], _ call: FunctionCall
  ) throws(SQLError) -> TypedExpression {
    var arguments = arguments
    if call.isVariadic, let last = arguments.popLast() {
      guard let items = try constantItems(last) else {
        throw unsupported("VARIADIC with an array that is known only when it runs", at: call.location)
      }
      arguments += items
    }
    let types = arguments.map { $0.type.oid == SQLType.varchar.oid ? SQLType.text : $0.type }
    let signatures = signatures + (planner.image.userRange(among: types)?.signatures(like: signatures) ?? [])
    let fitting = typing.candidates(signatures.filter { $0.kind == .function }, count: arguments.count)
    // `float8(x)`: a function with the name of a type is a cast.
    if fitting.isEmpty || !isExact(fitting, types), arguments.count == 1,
      let target = SQLType.named(name), name != "char", canCastByName(arguments[0].type, target)
    {
      return domains.declaring(try typing.coerce(arguments[0], to: target, .explicit, at: call.location), as: target)
    }
    switch typing.choose(fitting, types) {
    case .one(let candidate):
      if name == "pg_typeof", arguments[0].type.oid == SQLType.unknown.oid, case .constant = arguments[0] {
        return .constant(.integer(Int64(SQLType.unknown.oid)), .regtype)
      }
      if name == "pg_typeof", let oid = try domains.shownOID(of: arguments[0], at: call.location) {
        return typing.call(name, arguments, .regtype, .inline("pg_typeof(\(oid), $1)"))
      }
      for index in arguments.indices where typing.isAnyType(candidate.types[index]) {
        arguments[index] = try typing.resolveUnknown(arguments[index])
      }
      return .call(
        try typing.makeCall(
          candidate, arguments, at: call.location, places: call.arguments.map { self.location($0) }))
    case .none:
      if let test = try ComparisonFunctions(analyzer: analyzer).value(of: name, arguments, at: call.location) {
        return test
      }
      throw typing.noFunction(call, arguments.map(\.type))
    case .several:
      throw failure(
        .ambiguousFunction, "function \(typing.signatureText(call, arguments.map(\.type))) is not unique",
        at: call.location,
        hint: "Could not choose a best candidate function. You might need to add explicit type casts.")
    }
  }

  private func isExact(_ candidates: [TypeResolver.Candidate], _ types: [SQLType]) -> Bool {
    candidates.contains { zip($0.types, types).allSatisfy { $0.0.oid == $0.1.oid } }
  }

  private func canCastByName(_ source: SQLType, _ target: SQLType) -> Bool {
    if source.oid == SQLType.unknown.oid || source.oid == target.oid { return true }
    guard let cast = catalog.cast(from: source, to: target) else { return false }
    // So is a conversion through the text of a value, as in `inet(host(address))`.
    guard mysql == nil, source.composite == nil, case .inline(let sql) = cast.implementation else {
      return cast.isBinaryCoercible
    }
    return cast.isBinaryCoercible || sql.hasPrefix("pg_in(") || sql.hasPrefix("pg_out(")
  }

  private func noteReadSequence(_ argument: TypedExpression?) {
    guard analyzer.mysql == nil, analyzer.clause == .select || analyzer.clause == .returning else { return }
    if let argument, case .constant(.integer(let oid), _)? = try? typing.coerce(argument, to: .regclass, .implicit) {
      analyzer.steps.readSequences.insert(ObjectID(rawValue: UInt32(truncatingIfNeeded: oid)))
    } else {
      analyzer.steps.readSequences.insert(nil)
    }
  }

  /// `nextval('s')`: the sequence can be resolved now.
  private func sequenceArgument(_ arguments: [TypedExpression]) throws(SQLError) -> TypedExpression? {
    guard arguments.count == 1 else { return nil }
    let argument = try typing.coerce(arguments[0], to: .regclass, .implicit)
    guard case .constant(.integer(let oid), _) = argument, let id = UInt32(exactly: oid) else { return nil }
    let sequence = ObjectID(rawValue: id)
    guard let definition = planner.image.sequences[sequence] else {
      let name = planner.image.tables[sequence]?.name ?? String(id)
      throw failure(.wrongObjectType, "\"\(name)\" is not a sequence")
    }
    analyzer.dependencies.sequences.insert(definition.id)
    analyzer.dependencies.advancedSequences.insert(definition.id)
    return .nextValue(sequenceID: id)
  }

  /// The column of a set-returning call that the select list has too.
  private func repeatedSetCall(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    let named = scope.setCalls.filter { $0.name == call.name }
    guard !named.isEmpty else { return nil }
    let arguments = try all(call.arguments, scope)
    return named.first { $0.arguments == arguments }?.column
  }

  /// A set-returning call in a select list becomes an entry of FROM.
  private func setReturning(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    guard let column = try addSetCall(call, scope) else { return nil }
    // As GROUP BY would read them, so that calls in the arguments are not added again.
    let outer = exchange(&analyzer.clause, with: .groupBy)
    defer { analyzer.clause = outer }
    if let arguments = try? all(call.arguments, scope) { scope.setCalls.append((call.name, arguments, column)) }
    return column
  }

  private func addSetCall(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    if call.name.last == "pg_partition_ancestors" {
      let id = try analyzer.partitionAncestors(call, scope)
      analyzer.level.setReturningRelations.append(id)
      return .column(relation: id, index: 0, .regclass)
    }
    guard let function = try analyzer.setFunction(call, scope) else { return nil }
    // There is one entry for each depth of nesting: a call runs once for each row of the calls in its arguments.
    let used = function.arguments.reduce(into: Set<Int>()) { $0.formUnion($1.relations) }
    let depth = analyzer.level.setReturningRelations.lastIndex(where: used.contains).map { $0 + 1 } ?? 0
    if depth < analyzer.level.setReturningRelations.count {
      return try beside(analyzer.level.setReturningRelations[depth], function, call)
    }
    let id = analyzer.rangeTable.add(
      RangeTable.Entry(
        name: call.name.last ?? "", columns: [RangeTable.Column(name: call.name.last ?? "", type: function.type)],
        source: .setFunction(function)))
    analyzer.level.setReturningRelations.append(id)
    return .column(relation: id, index: 0, function.type)
  }

  /// Further set-returning calls of one depth run in lockstep with the first.
  private func beside(
    _ relation: Int, _ function: RangeTable.SetFunction, _ call: FunctionCall
  ) throws(SQLError) -> TypedExpression {
    let functions: [RangeTable.SetFunction]
    switch analyzer.rangeTable[relation].source {
    case .setFunction(let first): functions = [first, function]
    case .lockstep(let others): functions = others + [function]
    default: throw unsupported("this set-returning function beside another", at: call.location)
    }
    try analyzer.checkLockstep(functions, at: call.location)
    analyzer.rangeTable.extend(relation, with: [RangeTable.Column(name: call.name.last ?? "", type: function.type)])
    analyzer.rangeTable.replace(relation, .lockstep(functions))
    return .column(relation: relation, index: functions.count - 1, function.type)
  }

  // MARK: - Aggregates

  private func aggregate(
    _ name: String, _ signatures: [FunctionSignature], _ call: FunctionCall, _ scope: Scope
  ) throws(SQLError) -> TypedExpression {
    let outerClause = analyzer.clause
    let misplaced =
      outerClause == .aggregateArgument
      ? "aggregate function calls cannot be nested" : "aggregate functions are not allowed in \(outerClause.name)"
    // In a subquery, its arguments tell to which query it belongs.
    if call.over == nil, !outerClause.allowsAggregates, !scope.hasOuterItems {
      throw failure(.groupingError, misplaced, at: call.location)
    }
    analyzer.clause = call.over == nil ? .aggregateArgument : .windowArgument
    defer { analyzer.clause = outerClause }
    let arguments = try all(call.arguments, scope)
    if call.isDistinct, ["json_agg", "jsonb_agg"].contains(name), arguments.count == 1, !arguments[0].type.isArray {
      analyzer.clause = outerClause
      let all = try aggregate("array_agg", catalog.functions(named: "array_agg"), call, scope)
      guard name == "jsonb_agg" || arguments[0].type.composite == nil else { return try typing.builtIn("to_json", all) }
      return try typing.cast(typing.builtIn("to_jsonb", all), to: name == "json_agg" ? .json : .jsonb, at: -1)
    }
    guard !arguments.isEmpty || call.isStar else {
      throw failure(
        .wrongObjectType, "\(name)(*) must be used to call a parameterless aggregate function", at: call.location)
    }
    let ofRanges = planner.image.userRange(among: arguments.map(\.type))?.signatures(like: signatures) ?? []
    guard
      case .one(let candidate) = typing.choose(
        typing.candidates(signatures + ofRanges, count: arguments.count),
        arguments.map { $0.type.oid == 1043 ? .text : $0.type })
    else { throw typing.noFunction(call, arguments.map(\.type)) }
    var typed = try typing.makeCall(candidate, arguments, at: call.location)
    if typed.type.isArray { typed.signature = typed.signature.ordered(as: typed.type) }
    // ORDER BY can only refer to the arguments as written, before the conversions for the call.
    var written: [TypedExpression] = []
    for argument in arguments { written.append(try typing.resolveUnknown(argument)) }
    var filter: TypedExpression?
    if let written = call.filter {
      if outerClause != .windowArgument { analyzer.clause = .filter }
      filter = try typing.coerceToBoolean(analyze(written, scope), clause: "FILTER", at: location(written))
    }
    let orderBy = try sortKeys(call.orderBy, scope)
    if let over = call.over {
      if call.isDistinct { throw unsupported("DISTINCT for a window function", at: call.location) }
      if !orderBy.isEmpty { throw unsupported("an aggregate's ORDER BY with OVER", at: call.location) }
      analyzer.clause = outerClause
      return try window(typed, isStar: call.isStar, filter: filter, over, call, scope)
    }
    if call.isDistinct, orderBy.contains(where: { !written.contains($0.expression) }) {
      throw failure(
        .invalidColumnReference,
        "in an aggregate with DISTINCT, ORDER BY expressions must appear in argument list",
        at: call.orderBy.first.map { location($0.expression, $0.location) } ?? -1)
    }
    let aggregate = TypedExpression.aggregate(
      TypedExpression.AggregateCall(
        signature: typed.signature, arguments: typed.arguments, isStar: call.isStar, isDistinct: call.isDistinct,
        orderBy: orderBy, filter: filter, type: typed.type,
        collation: call.isDistinct ? written.first.flatMap(aggregateCollation) : nil))
    if scope.hasOuterItems,
      let owner = try owner(
        ofAggregateOver: QueryWalker.outerRelations(of: aggregate, analyzer.rangeTable), scope, at: call.location)
    {
      return try column(for: aggregate, of: owner, at: call.location)
    }
    guard outerClause.allowsAggregates else { throw failure(.groupingError, misplaced, at: call.location) }
    analyzer.level.hasAggregates = true
    return aggregate
  }

  /// SQLite's name of the collation for an aggregate that sorts texts itself; nil if they sort by code point.
  func aggregateCollation(of value: TypedExpression) -> String? {
    if value.type.holdsNames { return value.type.namesCollation }
    if value.type.isOrderedByParts, let language = typing.language(of: [value]) ?? value.type.collation,
      value.type.orderCollations(default: language).contains(where: { $0.locale != nil })
    {
      return value.type.with(collation: language).sqliteOrderCollation
    }
    guard planner.image.featureLevel >= FeatureLevel.revisedFunctions, !value.type.isArray else { return nil }
    let collation = typing.language(of: [value]) ?? value.type.collation ?? value.type.withoutDomain.collation
    return collation?.isByCodePoint == false ? SQLType.text.with(collation: collation).sqliteOrderCollation : nil
  }

  // MARK: - Windows

  private func windowFunction(
    _ name: String, _ signatures: [FunctionSignature], _ call: FunctionCall, _ scope: Scope
  ) throws(SQLError) -> TypedExpression {
    guard let over = call.over else {
      throw failure(
        .wrongObjectType, "window function \(name) requires an OVER clause", at: call.location)
    }
    if call.filter != nil {
      throw failure(
        .featureNotSupported, "FILTER is not implemented for non-aggregate window functions", at: call.location)
    }
    let outerClause = analyzer.clause
    analyzer.clause = .windowArgument
    let arguments: [TypedExpression]
    do throws(SQLError) { arguments = try all(call.arguments, scope) } catch {
      analyzer.clause = outerClause
      throw error
    }
    analyzer.clause = outerClause
    guard
      case .one(let candidate) = typing.choose(
        typing.candidates(signatures, count: arguments.count), arguments.map(\.type))
    else { throw typing.noFunction(call, arguments.map(\.type)) }
    let typed = try typing.makeCall(candidate, arguments, at: call.location)
    return try window(typed, isStar: false, filter: nil, over, call, scope)
  }

  private func window(
    _ typed: TypedExpression.Call, isStar: Bool, filter: TypedExpression?, _ over: WindowDefinition,
    _ call: FunctionCall, _ scope: Scope
  ) throws(SQLError) -> TypedExpression {
    if analyzer.clause == .windowArgument || analyzer.clause == .windowDefinition {
      throw failure(.windowingError, "window function calls cannot be nested", at: call.location)
    }
    guard analyzer.clause.allowsWindows else {
      throw failure(
        .windowingError, "window functions are not allowed in \(analyzer.clause.name)", at: call.location)
    }
    analyzer.level.hasWindows = true
    let definition = try resolveWindow(over, scope)
    let outerClause = analyzer.clause
    analyzer.clause = .windowDefinition
    defer { analyzer.clause = outerClause }
    let partitionBy = try all(definition.partitionBy, scope).map { item throws(SQLError) in
      try typing.resolveUnknown(item)
    }
    var orderBy = try sortKeys(definition.orderBy, scope)
    var frame: TypedFrame?
    if let written = definition.frame {
      let inputs = typed.arguments + partitionBy + orderBy.map(\.expression) + [filter].compactMap(\.self)
      frame = try typedFrame(
        written, &orderBy, scope, isVolatile: inputs.contains(where: \.isVolatile), at: definition.location)
    }
    return .window(
      TypedExpression.WindowCall(
        signature: typed.signature, arguments: typed.arguments, isStar: isStar, filter: filter,
        partitionBy: partitionBy, orderBy: orderBy, frame: frame, type: typed.type))
  }

  /// `OVER w` and `OVER (w …)`, completed from the named window.
  private func resolveWindow(_ over: WindowDefinition, _ scope: Scope) throws(SQLError) -> WindowDefinition {
    guard let name = over.baseName ?? over.name else { return over }
    guard let base = scope.windows.first(where: { isSameName($0.name ?? "", name) }) else {
      throw failure(.undefinedObject, "window \"\(name)\" does not exist", at: over.location)
    }
    var definition = try resolveWindow(
      {
        var copy = base
        copy.name = nil
        return copy
      }(), scope)
    if !over.partitionBy.isEmpty {
      throw failure(
        .windowingError, "cannot override PARTITION BY clause of window \"\(name)\"", at: over.location)
    }
    if !over.orderBy.isEmpty {
      guard definition.orderBy.isEmpty else {
        throw failure(
          .windowingError, "cannot override ORDER BY clause of window \"\(name)\"", at: over.location)
      }
      definition.orderBy = over.orderBy
    }
    if let frame = over.frame { definition.frame = frame }
    return definition
  }

  /// ORDER BY of an aggregate or a window.
  package func sortKeys(_ items: [SortItem], _ scope: Scope) throws(SQLError) -> [SortKey] {
    var keys: [SortKey] = []
    for item in items { keys.append(try sortKey(item, try typing.resolveUnknown(analyze(item.expression, scope)))) }
    transactionIDs.note(order: keys)
    return keys
  }

  func sortKey(_ item: SortItem, _ expression: TypedExpression) throws(SQLError) -> SortKey {
    var isDescending = item.isDescending
    if let name = item.usingOperator?.last, name == "~<~" || name == "~>~", expression.type.category == .string,
      expression.type.sqliteCollation == nil
    {
      var plain = item
      plain.usingOperator = [name == "~<~" ? "<" : ">"]
      var key = try sortKey(plain, expression)
      key.language = .binary
      return key
    }
    if let name = item.usingOperator?.last {
      guard name == "<" || name == ">" else {
        throw failure(
          .wrongObjectType, "operator \(name) is not a valid ordering operator", at: item.location,
          hint: "Ordering operators must be \"<\" or \">\" members of btree operator families.")
      }
      isDescending = name == ">"
    }
    try checkOrdering(expression.type, at: location(item.expression, item.location))
    let nullsFirst: Bool
    switch item.nulls {
    case .first: nullsFirst = true
    case .last: nullsFirst = false
    case .byDirection: nullsFirst = isDescending
    }
    return SortKey(
      expression: try mysql == nil ? expression : typing.labelNumber(expression) ?? expression,
      isDescending: isDescending, nullsFirst: nullsFirst, language: typing.language(of: [expression]))
  }

  /// 42883 for types without an order.
  func checkOrdering(_ type: SQLType, at location: SourceLocation) throws(SQLError) {
    if type.base == .vector || type.base == .halfvec || type.entry?.typtype == "m" {
      throw unsupported("the order of type \(type.base.displayName)", at: location)
    }
    if mysql == nil, [.json, .xid, .xml, .point].contains(type) {
      throw failure(
        .undefinedFunction, "could not identify an ordering operator for type \(type.displayName)", at: location,
        hint: "Use an explicit ordering operator or modify the query.")
    }
  }
}
