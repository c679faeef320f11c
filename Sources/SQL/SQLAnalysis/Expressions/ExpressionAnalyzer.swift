import Metadata
import MySQLValues
import SQLTree
import SQLTypes

/// Turns the syntax of expressions into typed ones: finds their columns in a scope, and checks what the clause allows.
/// It hands subqueries back to the `Analyzer`.
package struct ExpressionAnalyzer: AnalyzerPart {
  package let analyzer: Analyzer

  /// Resolves an expression in a scope.
  package func analyze(_ expression: Expression, _ scope: Scope) throws(SQLError) -> TypedExpression {
    let uses = analyzer.latin1Uses
    let value = domains.withoutUnusedMarks(try analyzeOnce(expression, scope), of: expression)
    guard uses != analyzer.latin1Uses, let unified = try latin1.unified(expression, scope, since: uses) else {
      return value
    }
    return unified
  }

  private func analyzeOnce(_ expression: Expression, _ scope: Scope) throws(SQLError) -> TypedExpression {
    if mysql != nil, let value = try mysqlExpression(expression, scope) { return value }
    if let stored = expression.storedContent { return try analyzer.analyze(stored: stored, scope) }
    let effects = analyzer.modes.isEmpty ? nil : ModeEffects(analyzer: analyzer)
    let value = try typing.collated(resolve(effects?.transformed(expression) ?? expression, scope))
    transactionIDs.note(value)
    domains.allowArrays(in: expression, value)
    return try effects?.applied(to: value) ?? value
  }

  private func resolve(_ expression: Expression, _ scope: Scope) throws(SQLError) -> TypedExpression {
    switch expression {
    case .column(let name, let isStar, let location):
      if isStar { return try wholeRow(starItem(name, scope, at: location)) }
      let value = try column(name, scope, at: location).expression
      if analyzer.clause != .aggregateArgument {
        analyzer.notes.columnLocations[value] = analyzer.notes.columnLocations[value] ?? location
      }
      return value
    case .constant(let constant, let location): return try constantValue(constant, at: location)
    case .parameter(let number, let location): return try parameter(number, at: location)
    case .cast(let value, let typeName, let location):
      let target = try typing.type(typeName)
      return try domains.cast(castExpression(value, target, scope, at: location), to: target)
    case .binary(let name, let left, let right, let location):
      return try binary(name, left, right, scope, at: location)
    case .quantified(let name, let isAll, let left, let right, let location):
      return try quantified(name, isAll, left, right, scope, at: location)
    case .distinct(let left, let right, let isNegated, let location):
      return try distinct(left, right, isNegated, scope, at: location)
    case .nullIf(let left, let right, let location): return try nullIf(left, right, scope, at: location)
    case .inList(let value, let items, let isNegated, let location):
      return try inList(value, items, isNegated, scope, at: location)
    case .like(let kind, let value, let pattern, let isNegated, let location):
      return try like(kind, value, pattern, isNegated, scope, at: location)
    case .between(let value, let low, let high, let isNegated, let isSymmetric, let location):
      return try between(value, low, high, isNegated, isSymmetric, scope, at: location)
    case .and(let items, _): return .and(try booleans(items, "AND", scope))
    case .or(let items, _): return .or(try booleans(items, "OR", scope))
    case .not(let value, _): return .not(try booleans([value], "NOT", scope)[0])
    case .isNull(let value, let isNegated, _): return try isNull(value, isNegated, scope)
    case .booleanTest(let value, let test, let location):
      let operand = try analyze(value, scope)
      return .booleanTest(
        try typing.coerceToBoolean(operand, clause: test.keyword, at: self.location(value, location)), test)
    case .function(let call): return try function(call, scope)
    case .caseWhen(let operand, let branches, let otherwise, let location):
      return try caseWhen(operand, branches, otherwise, scope, at: location)
    case .coalesce(let items, let location):
      let (values, type) = try common(items, "COALESCE", scope, at: location)
      return .coalesce(values, type)
    case .greatest(let items, let location):
      let (values, type) = try common(items, "GREATEST", scope, at: location)
      return .extreme(isGreatest: true, values, type)
    case .least(let items, let location):
      let (values, type) = try common(items, "LEAST", scope, at: location)
      return .extreme(isGreatest: false, values, type)
    case .subquery(let subquery): return try self.analyzer.subquery(subquery, scope)
    case .array(let items, let location): return try array(items, scope, at: location)
    case .row(let items, _): return try row(items, scope)
    case .collate(let value, let collation, let location): return try collate(value, collation, scope, at: location)
    case .sqlValue(let keyword, let precision, let location):
      return try sqlValue(keyword, precision, at: location)
    case .indirection(let value, let steps, let location): return try indirection(value, steps, scope, at: location)
    case .defaultValue(let location):
      throw failure(.syntaxError, "DEFAULT is not allowed in this context", at: location)
    case .groupingSet(let keyword, _, let location): throw unsupported(keyword, at: location)
    }
  }

  package func all(_ items: [Expression], _ scope: Scope) throws(SQLError) -> [TypedExpression] {
    var typed: [TypedExpression] = []
    for item in items { typed.append(try analyze(item, scope)) }
    return typed
  }

  // MARK: - Leaves

  private func constantValue(_ constant: Constant, at location: SourceLocation) throws(SQLError) -> TypedExpression {
    switch constant {
    case .null: return .constant(.null, .unknown)
    case .boolean(let value): return .constant(.boolean(value), .bool)
    case .integer(let value):
      return .constant(.integer(value), Int32(exactly: value) == nil ? .int8 : .int4)
    case .decimal(let text):
      // -2147483648 is an integer, although the number without its sign is not.
      if let value = Int64(text) { return .constant(.integer(value), Int32(exactly: value) == nil ? .int8 : .int4) }
      guard let numeric = NumericLiteral.canonical(text) else {
        throw failure(.numericValueOutOfRange, "value overflows numeric format", at: location)
      }
      return .constant(.text(numeric), .numeric)
    case .string(let text):
      analyzer.notes.literalLocations[text] = location
      return .constant(.text(text), .unknown)
    case .bitString(let digits):
      try typing.requireLevel(FeatureLevel.textSearch, for: "a bit string", at: location)
      return try typing.foldLiteral(digits, to: .bit, at: location)
    }
  }

  private func parameter(_ number: Int, at location: SourceLocation) throws(SQLError) -> TypedExpression {
    if let value = try variable(["$\(number)"]) { return value }
    guard analyzer.routine.variables == nil, number >= 1, number <= 65535 else {
      throw failure(.undefinedParameter, "there is no parameter $\(number)", at: location)
    }
    while analyzer.parameterTypes.count < number { analyzer.parameterTypes.append(.unknown) }
    blanks.noteUse(ofParameter: number)
    let type = analyzer.parameterTypes[number - 1].withoutDomain
    return domains.declaring(
      .parameter(number, type.keepsBlanks ? type.paddedBase : type.base), as: analyzer.parameterTypes[number - 1])
  }

  private func castExpression(
    _ value: Expression, _ target: SQLType, _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    if case .array(let items, let arrayLocation) = value, let element = target.withoutDomain.elementType {
      let type = target.keepsBlanks ? target : target.withoutDomain.base
      let array = try array(items, of: type.elementType ?? element, type, scope, at: arrayLocation)
      return target.elementType == nil || target.modifier >= 0
        ? try typing.cast(array, to: target, at: location) : array
    }
    let operand = try analyze(value, scope)
    if operand.type.oid == SQLType.unknown.oid {
      return try typing.cast(operand, to: target, at: self.location(value, location))
    }
    return try typing.cast(operand, to: target, at: location)
  }

  // MARK: - Operators

  private func binary(
    _ name: QualifiedName, _ left: Expression?, _ right: Expression, _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    // `(a, b) = (SELECT x, y …)`.
    if case .row(let items, _)? = left, case .subquery(let subquery) = right, subquery.kind == .scalar {
      let (row, fields) = (try row(items, scope), try fields(ofOnlyRow: subquery, scope))
      return try userOperators.comparison(name, row, .row(fields), at: location)
    }
    let forms = QueryForms(analyzer: analyzer, scope: scope)
    let leftTyped = try left.map { left throws(SQLError) in try forms.operand(left, beside: right) }
    let rightTyped = try forms.operand(right, beside: left ?? .constant(.null, location: -1))
    if let value = try userOperators.call(name, [leftTyped, rightTyped].compactMap { $0 }, at: location) {
      return value
    }
    return try typing.operatorCall(
      name, leftTyped, rightTyped, at: location,
      places: [left, right].compactMap { $0 }.map { self.location($0) })
  }

  private func quantified(
    _ name: QualifiedName, _ isAll: Bool, _ left: Expression, _ right: Expression, _ scope: Scope,
    at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    let value = try analyze(left, scope)
    var array = try analyze(right, scope)
    if try userOperators.apply(name, value, [.constant(.null, array.type.elementType ?? .unknown)], at: location) {
      return try userOperators.quantified(name, isAll: isAll, value, array: array, at: location)
    }
    let symbol = name.last == "!=" ? "<>" : name.last ?? ""
    if let items = array.arrayItems, !items.isEmpty {
      if let list = try listTest(value, items, symbol, isAll, at: location) { return list }
      var tests: [TypedExpression] = []
      for item in items { tests.append(try typing.operatorCall(name, value, item, at: location)) }
      return isAll ? typing.conjunction(tests) : typing.disjunction(tests)
    }
    if array.type.oid == SQLType.unknown.oid {
      var element = value.type.oid == SQLType.unknown.oid ? SQLType.text : value.type.base
      // The operator may take another type on its right, as `jsonb ? text` does.
      if (try? typing.operatorCandidate(symbol, element, element, at: location)) == nil, element.composite == nil {
        element = try typing.operatorCandidate(symbol, element, .unknown, at: location).types[1]
      }
      array = try typing.coerce(
        array, to: element.arrayType ?? .textArray, .implicit, at: self.location(right, location))
    }
    array = try arrayOfVector(array, at: location)
    guard let element = array.type.elementType?.withoutDomain else {
      throw failure(
        .wrongObjectType, "op ANY/ALL (array) requires array on right side", at: location)
    }
    if let call = try typing.compositeComparison(symbol, value, .constant(.null, element), at: location) {
      return .quantified(call.signature, isAll: isAll, call.arguments[0], array: array)
    }
    let candidate = try typing.operatorCandidate(symbol, value.type, element.base, at: location)
    guard candidate.signature.resultType.oid == SQLType.bool.oid else {
      throw failure(.wrongObjectType, "op ANY/ALL (array) requires operator to yield boolean", at: location)
    }
    let isEnum = candidate.types[0].oid == SQLType.anyenum.oid
    let keepsBlanks =
      value.type.keepsBlanks && candidate.types[0] == .bpchar && TrailingBlanks.areSeen(by: candidate.signature)
    let left =
      try keepsBlanks
      ? value : typing.coerce(value, to: isEnum ? element.base : candidate.types[0], .implicit, at: location)
    array = blanks.trimmed(array)
    if candidate.types[1].oid != element.oid, let wanted = candidate.types[1].arrayType {
      array = try typing.coerce(array, to: wanted, .implicit, at: location)
    }
    let signature =
      try LetterRules(analyzer: analyzer).revised(candidate.signature, for: [value, array]) ?? candidate.signature
    let collated = try typing.collated(
      candidate.signature, typing.hasNewestFunctions ? [left, array] : [left], at: location)
    return try StoredQuantifiers(analyzer: analyzer).test(
      collated ?? signature, isAll: isAll, typing.folded(left, like: [array]), array)
  }

  /// `= ANY (ARRAY[…])` as IN, `<> ALL (ARRAY[…])` as NOT IN; nil for other operators.
  private func listTest(
    _ value: TypedExpression, _ items: [TypedExpression], _ symbol: String, _ isAll: Bool, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression? {
    guard symbol == (isAll ? "<>" : "=") else { return nil }
    let candidate = try typing.operatorCandidate(symbol, value.type, items[0].type, at: location)
    guard candidate.signature.isNativeComparison else { return nil }
    var list: [TypedExpression] = []
    for item in items { list.append(try typing.coerce(item, to: candidate.types[1], .implicit, at: location)) }
    let left = try typing.coerce(value, to: candidate.types[0], .implicit, at: location)
    return .inList(try typing.folded(left, like: items), list, isNegated: isAll)
  }

  private func equality(
    _ left: TypedExpression, _ right: TypedExpression, at location: SourceLocation
  ) throws(SQLError) -> (FunctionSignature, TypedExpression, TypedExpression) {
    let pair = mysql == nil ? [left, right] : try typing.comparable(typing.roundedAlike([left, right]))
    let (left, right) = (pair[0], pair[1])
    let call =
      if let call = try typing.compositeComparison("=", left, right, at: location) { call } else {
        try typing.makeCall(
          typing.operatorCandidate("=", left.type, right.type, at: location), [left, right], at: location)
      }
    return (call.signature, call.arguments[0], call.arguments[1])
  }

  private func distinct(
    _ left: Expression, _ right: Expression, _ isNegated: Bool, _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    let forms = QueryForms(analyzer: analyzer, scope: scope)
    let (a, b) = (try forms.operand(left, beside: right), try forms.operand(right, beside: left))
    func test(_ a: TypedExpression, _ b: TypedExpression) throws(SQLError) -> TypedExpression {
      if case .row(let leftItems) = a, case .row(let rightItems) = b {
        guard leftItems.count == rightItems.count else {
          throw failure(.syntaxError, "unequal number of entries in row expressions", at: location)
        }
        let tests = try zip(leftItems, rightItems).map { x, y throws(SQLError) in try test(x, y) }
        return isNegated ? typing.conjunction(tests) : typing.disjunction(tests)
      }
      if let test = try userOperators.distinct(a, b, isNegated: isNegated, at: location) { return test }
      let (signature, first, second) = try equality(a, b, at: location)
      return .distinct(try typing.folded(first, like: [second]), second, isNegated: isNegated, equality: signature)
    }
    return try test(a, b)
  }

  private func nullIf(
    _ left: Expression, _ right: Expression, _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    let (value, other) = try (analyze(left, scope), analyze(right, scope))
    if let equal = try userOperators.implied(["="], value, other, at: location) {
      return try typing.unless(
        .booleanTest(equal, .isTrue), value.type == .unknown ? typing.cast(value, to: other.type, at: location) : value)
    }
    let (signature, first, second) = try equality(value, other, at: location)
    if value.type.keepsBlanks, first.type.isPadded {
      return .nullIf(value, second, equality: value.type.isArray ? signature : TrailingBlanks.equality)
    }
    return .nullIf(try typing.folded(first, like: [second]), second, equality: signature)
  }

  private func inList(
    _ value: Expression, _ items: [Expression], _ isNegated: Bool, _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    let operand = try analyze(value, scope)
    let forms = QueryForms(analyzer: analyzer, scope: scope)
    let typed = try items.map { item throws(SQLError) in try forms.operand(item, beside: value) }
    let (name, common) = (
      [isNegated ? "<>" : "="],
      mysql == nil ? try? typing.commonType([operand] + typed, context: "IN", at: location) : nil
    )
    // PostgreSQL first converts a list of several constants to the common type.
    let isArray = typed.count > 1 && typed.allSatisfy(\.relations.isEmpty)
    let compared =
      common.flatMap { isArray ? [TypedExpression.constant(.null, domains.common([operand] + typed) ?? $0)] : nil }
      ?? typed
    if operand.type.composite == nil, try !userOperators.apply(name, operand, compared, at: location),
      var type = common,
      ![SQLType.numrange, .nummultirange].contains(type.withoutDomain),
      typing.canCoerce(operand.type, type, .implicit), typed.allSatisfy({ typing.canCoerce($0.type, type, .implicit) })
    {
      _ = try typing.operatorCandidate("=", type, type, at: location)
      if type.keepsBlanks, !blanks.searchesColumn([operand] + typed) { type.modifier = -1 }
      // Integers compare as they are. A cast would stay in a check when its column gets another type.
      let areIntegers = [operand.type, type].allSatisfy { [.int2, .int4, .int8].contains($0) }
      let left = areIntegers ? operand : try typing.coerce(operand, to: type, .implicit, at: location)
      var list: [TypedExpression] = []
      for (item, source) in zip(typed, items) {
        list.append(try typing.coerce(item, to: type, .implicit, at: self.location(source, location)))
      }
      return .inList(try typing.folded(left, like: typed), list, isNegated: isNegated)
    }
    var tests: [TypedExpression] = []
    for item in typed { tests.append(try userOperators.comparison(name, operand, item, at: location)) }
    return isNegated ? typing.conjunction(tests) : typing.disjunction(tests)
  }

  private func like(
    _ kind: LikeKind, _ value: Expression, _ pattern: Expression, _ isNegated: Bool, _ scope: Scope,
    at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    let symbol: String
    switch kind {
    case .like: symbol = isNegated ? "!~~" : "~~"
    case .ilike: symbol = isNegated ? "!~~*" : "~~*"
    case .similar: symbol = isNegated ? "!~" : "~"
    }
    let (left, right) = (try analyze(value, scope), try analyze(pattern, scope))
    return try userOperators.comparison(
      [symbol], left, right, at: location,
      places: [self.location(value), self.location(pattern)])
  }

  private func between(
    _ value: Expression, _ low: Expression, _ high: Expression, _ isNegated: Bool, _ isSymmetric: Bool, _ scope: Scope,
    at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    let (written, first, second) = try (unrounded(value, scope), unrounded(low, scope), unrounded(high, scope))
    let operand = try MixedComparisons(analyzer: analyzer).operand(written, between: first, second)
    let lowPlaces = [self.location(value), self.location(low)]
    let highPlaces = [self.location(value), self.location(high)]
    func range(
      _ low: TypedExpression, _ lowPlaces: [SourceLocation], _ high: TypedExpression, _ highPlaces: [SourceLocation]
    ) throws(SQLError) -> TypedExpression {
      let above = try userOperators.comparison([isNegated ? "<" : ">="], operand, low, at: location, places: lowPlaces)
      // PostgreSQL computes the operand for each bound, MySQL once.
      let again = if mysql == nil, operand.isVolatile { try analyze(value, scope) } else { operand }
      let below = try userOperators.comparison([isNegated ? ">" : "<="], again, high, at: location, places: highPlaces)
      return isNegated ? .or([above, below]) : .and([above, below])
    }
    guard isSymmetric else { return try range(first, lowPlaces, second, highPlaces) }
    let both = [
      try range(first, lowPlaces, second, highPlaces), try range(second, highPlaces, first, lowPlaces),
    ]
    return isNegated ? .and(both) : .or(both)
  }

  private func booleans(
    _ items: [Expression], _ keyword: String, _ scope: Scope
  ) throws(SQLError) -> [TypedExpression] {
    var typed: [TypedExpression] = []
    for item in items {
      typed.append(try typing.coerceToBoolean(try analyze(item, scope), clause: keyword, at: location(item)))
    }
    return typed
  }

  private func isNull(_ value: Expression, _ isNegated: Bool, _ scope: Scope) throws(SQLError) -> TypedExpression {
    let operand = try analyze(value, scope)
    guard let items = typing.fields(of: operand) else {
      return .isNull(try typing.resolveUnknown(operand), isNegated: isNegated)
    }
    return typing.conjunction(
      try items.map { item throws(SQLError) in .isNull(try typing.resolveUnknown(item), isNegated: isNegated) })
  }

  // MARK: - Constructs with several branches

  func common(
    _ items: [Expression], _ context: String, _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> ([TypedExpression], SQLType) {
    let typed = try all(items, scope)
    var place = location
    if let type = typed.first?.type {
      place = zip(typed, items).first { $0.0.type.oid != type.oid }.map { self.location($0.1, location) } ?? location
    }
    let type = try typing.commonType(typed, context: context, at: place)
    var coerced: [TypedExpression] = []
    for (item, source) in zip(typed, items) {
      coerced.append(try typing.coerceToCommon(item, type, context: context, at: self.location(source, location)))
    }
    return (coerced, type)
  }

  private func caseWhen(
    _ operand: Expression?, _ branches: [CaseBranch], _ otherwise: Expression?, _ scope: Scope,
    at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    var subject: TypedExpression?
    if let operand { subject = try typing.resolveUnknown(unrounded(operand, scope)) }
    var conditions: [TypedExpression] = []
    for branch in branches {
      let condition = try unrounded(branch.condition, scope)
      if let subject {
        conditions.append(
          try userOperators.comparison(["="], subject, condition, at: self.location(branch.condition, location)))
      } else {
        conditions.append(
          try typing.coerceToBoolean(condition, clause: "CASE/WHEN", at: self.location(branch.condition, location)))
      }
    }
    // PostgreSQL checks ELSE first.
    let sources = (otherwise.map { [$0] } ?? []) + branches.map(\.result)
    var (results, type) = try common(sources, "CASE", scope, at: location)
    if otherwise == nil, type.isPadded {
      type = blanks.keeping(type.base)
      results = try results.map { value throws(SQLError) in try typing.coerce(value, to: type, .implicit) }
    }
    let values = otherwise == nil ? results[...] : results.dropFirst()
    let typed = zip(conditions, values).map { TypedExpression.TypedBranch(condition: $0.0, result: $0.1) }
    let keepsModifier =
      otherwise != nil || type.keepsBlanks || mysql != nil && (results[0].kind.isNumber || dates.hasFraction(type))
      || type == .hexadecimalLiteral && analyzer.hasRareCalls
    return .caseWhen(typed, otherwise: otherwise == nil ? nil : results[0], keepsModifier ? type : type.base)
  }

  private func collate(
    _ value: Expression, _ collation: QualifiedName, _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    let operand = try typing.resolveUnknown(analyze(value, scope))
    do {
      let order =
        try operand.type.collated(by: self.collation(collation, at: location), ordersParts: typing.ordersParts)
        .collation ?? .standard
      let isInCast = mysql != nil && order == .binary && operand.type.folding?.isFoldedWithCase == true
      return .collate(
        operand, isInCast ? operand.type.folding ?? order : mysql == nil ? order : analyzer.available(order.revised))
    } catch {
      throw error.at(position(location))
    }
  }

  // MARK: - SQL value functions

  private func sqlValue(
    _ keyword: String, _ precision: Int?, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    guard let signature = catalog.functions(named: keyword).first(where: { $0.argumentTypes.isEmpty }) else {
      throw unsupported(keyword.uppercased(), at: location)
    }
    let call = TypedExpression.call(
      TypedExpression.Call(signature: signature, arguments: [], type: signature.resultType))
    guard let precision else { return call }
    return try typing.coerce(
      call, to: signature.resultType.with(modifier: Int32(min(precision, 6))), .explicit, at: location)
  }
}

extension BooleanTest {
  /// The name in PostgreSQL's messages.
  package var keyword: String {
    switch self {
    case .isTrue: "IS TRUE"
    case .isNotTrue: "IS NOT TRUE"
    case .isFalse: "IS FALSE"
    case .isNotFalse: "IS NOT FALSE"
    case .isUnknown: "IS UNKNOWN"
    case .isNotUnknown: "IS NOT UNKNOWN"
    }
  }
}
