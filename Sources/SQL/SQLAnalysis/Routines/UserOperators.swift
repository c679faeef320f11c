import Metadata
import SQLTree
import SQLTypes

// Operators and casts that users define. The catalog keeps each as a function in SQL that calls the given one, so schemas,
// owners, comments, CASCADE and inlining need nothing of their own.
extension Planner {
  /// Options that only tell PostgreSQL's planner about an operator.
  private static let operatorHints: Set<String> = ["commutator", "negator", "restrict", "join", "hashes", "merges"]

  /// Gives an operator its operands, result and body.
  package func define(operator function: inout FunctionDefinition, _ definition: RoutineStatement.Definition)
    throws(SQLError)
  {
    let options = Dictionary(definition.options.map { ($0.name, $0.value) }) { $1 }
    if let name = options.keys.filter({ !Self.operatorHints.contains($0) && $0 != "function" && $0 != "procedure" })
      .min()
    {
      throw SQLError(.syntaxError, "operator attribute \"\(name)\" not recognized")
    }
    guard let name = options["function"] ?? options["procedure"] else {
      throw SQLError(.invalidFunctionDefinition, "operator function must be specified")
    }
    guard definition.parameters.last?.name == "rightarg" else {
      throw SQLError(.invalidFunctionDefinition, "operator right argument type must be specified")
    }
    let types = try types(definition)
    function.arguments = types.map { .init(name: "", type: $0) }
    try call(name, with: types, from: &function)
  }

  /// Gives a cast its types and body. Without a function it has no body: the value goes through its text.
  package func define(cast: inout FunctionDefinition, _ definition: RoutineStatement.Definition) throws(SQLError) {
    let options = Dictionary(definition.options.map { ($0.name, $0.value) }) { $1 }
    let types = try types(definition)
    let (source, target) = (image.resolved(types[0]), image.resolved(types[1]))
    guard source.category != .pseudo, target.category != .pseudo else {
      throw SQLError(.wrongObjectType, "a cast from or to a pseudo-type is not possible")
    }
    guard source != target else {
      throw SQLError(.invalidObjectDefinition, "source data type and target data type are the same")
    }
    guard source.withoutDomain == source, target.withoutDomain == target, types.count <= 3 else {
      throw SQLError(
        .featureNotSupported, "casts of domains, and cast functions with several arguments, are not supported")
    }
    let isKnown = { (types: [UInt32]) in types == [source.oid, target.oid] }
    guard !functions.casts.contains(where: { isKnown([$0.source.oid, $0.target.oid]) }),
      !Analyzer(planner: self, text: nil).casts.contains(where: { isKnown($0.key.argumentTypes) })
    else {
      throw SQLError(
        .duplicateObject, "cast from type \(source.displayName) to type \(target.displayName) already exists")
    }
    cast.arguments = types.prefix(2).map { .init(name: "", type: $0) }
    (cast.result, cast.traits["context"], cast.volatility) = (types[1], options["context"]?.text, .stable)
    guard let name = options["function"] else { return }
    try call(name, with: [types[2]], from: &cast)
    guard cast.result?.oid == target.oid else {
      throw SQLError(.invalidObjectDefinition, "return data type of cast function must match the target data type")
    }
  }

  private func types(_ definition: RoutineStatement.Definition) throws(SQLError) -> [SQLType] {
    try definition.parameters.map { (parameter) throws(SQLError) in SQLType(oid: try routineType(parameter.type).oid) }
  }

  private func call(_ name: DefinitionOption.Value, with types: [SQLType], from function: inout FunctionDefinition)
    throws(SQLError)
  {
    let called = try helper(name, types)
    function.body = "SELECT \(called.name)(\(types.indices.map { "$\($0 + 1)" }.joined(separator: ", ")))"
    (function.result, function.traits["function"], function.traits["language"]) = (
      called.result, called.reference, "sql"
    )
    function.volatility =
      UInt32(called.reference).flatMap { image.functions[ObjectID(rawValue: $0)]?.volatility } ?? .stable
  }
}

extension FunctionDefinition {
  /// Whether its name, as an operator, binds otherwise than `OPERATOR(schema.name)`.
  var hasOwnPrecedence: Bool { ["+", "-", "*", "/", "%", "^", "<", ">", "=", "<=", ">=", "<>"].contains(name) }

  package var castContext: CastContext {
    ["implicit": .implicit, "assignment": .assignment][traits["context"]] ?? .explicit
  }
}

extension ExpressionAnalyzer {
  var userOperators: UserOperators { UserOperators(analyzer: analyzer) }
}

/// Chooses between built-in operators and those of users.
struct UserOperators: AnalyzerPart {
  let analyzer: Analyzer

  /// nil unless the best operator for these operands is one of users.
  func call(_ name: QualifiedName, _ operands: [TypedExpression], at location: SourceLocation) throws(SQLError)
    -> TypedExpression?
  {
    guard let (function, chosen) = best(name, operands) else {
      guard operands.count == 2, case (.row, .row) = (operands[0], operands[1]) else { return nil }
      return try implied(name, operands[0], operands[1], at: location)
    }
    try analyzer.lookUp(schema: name.dropLast().last, at: location)
    expressions.noteCall(of: function, at: name.count > 1 ? -1 : location)
    return try expressions.value(
      of: expressions.bind(function, operands, to: Array(operands.indices), chosen, at: location), at: location)
  }

  /// Whether PostgreSQL would choose an operator of users for one of these comparisons, which IN, BETWEEN or the like implies.
  ///
  /// - Throws: 0A000 in a definition, whose text has no place for the operator's schema, and for rows.
  func apply(_ name: QualifiedName, _ left: TypedExpression, _ others: [TypedExpression], at location: SourceLocation)
    throws(SQLError) -> Bool
  {
    guard !defined(name).isEmpty else { return false }
    func function(_ left: TypedExpression, _ right: TypedExpression) -> FunctionDefinition? {
      guard case .row(let lefts) = left, case .row(let rights) = right else {
        return best(name, [left, right], typesLiterals: true)?.0
      }
      return zip(lefts, rights).compactMap(function).first
    }
    guard let found = others.compactMap({ function(left, $0) }).first else { return false }
    guard analyzer.purpose == .transient, !left.isRowConstructor else {
      throw unsupported(
        "the user-defined operator \(found.name) in this kind of expression", at: location,
        hint: "Write each comparison as a \(found.name) b.")
    }
    return true
  }

  /// Such a comparison; nil if its operator is built in.
  func implied(_ name: QualifiedName, _ left: TypedExpression, _ right: TypedExpression, at location: SourceLocation)
    throws(SQLError) -> TypedExpression?
  {
    guard try apply(name, left, [right], at: location), let test = try call(name, [left, right], at: location) else {
      return nil
    }
    return try typing.coerceToBoolean(test, clause: "a comparison", at: location)
  }

  /// The same with any operator.
  func comparison(
    _ name: QualifiedName, _ left: TypedExpression, _ right: TypedExpression, at location: SourceLocation,
    places: [SourceLocation] = []
  ) throws(SQLError) -> TypedExpression {
    if let test = try implied(name, left, right, at: location) { return test }
    return try typing.operatorCall(name, left, right, at: location, places: places)
  }

  /// IS DISTINCT FROM; nil if its operator is built in.
  func distinct(_ left: TypedExpression, _ right: TypedExpression, isNegated: Bool, at location: SourceLocation)
    throws(SQLError) -> TypedExpression?
  {
    guard let equal = try implied(["="], left, right, at: location) else { return nil }
    let nulls = [left, right].map { TypedExpression.isNull($0, isNegated: false) }
    let same = TypedExpression.caseWhen([.init(condition: .or(nulls), result: .and(nulls))], otherwise: equal, .bool)
    return isNegated ? same : .not(same)
  }

  /// ANY or ALL over the rows of a query, as `true = ANY (SELECT value operator item FROM query)`.
  func quantified(
    _ name: QualifiedName, isAll: Bool, _ value: TypedExpression, _ query: Query, at location: SourceLocation
  )
    throws(SQLError) -> TypedExpression
  {
    try quantified(
      name, isAll: isAll, value, over: analyzer.rangeTable.add(query, name: "items"),
      of: domains.type(at: 0, of: query), at: location)
  }

  /// The same over the elements of an array.
  func quantified(
    _ name: QualifiedName, isAll: Bool, _ value: TypedExpression, array given: TypedExpression,
    at location: SourceLocation
  )
    throws(SQLError) -> TypedExpression
  {
    let array =
      try given.type.isArray
      ? given : typing.coerce(given, to: value.type.base.arrayType ?? .textArray, .implicit, at: location)
    let element = given.type.elementType ?? domains.type(of: value)
    if let items = try expressions.constantItems(array), !items.isEmpty {
      let tests = try items.map { item throws(SQLError) in
        try comparison(name, value, domains.declaring(item, as: element), at: location)
      }
      return isAll ? typing.conjunction(tests) : typing.disjunction(tests)
    }
    let function = analyzer.setFunction(.elements(array), of: array.type.elementType?.withoutDomain ?? .text)
    let items = analyzer.rangeTable.add(
      RangeTable.Entry(
        name: "items", columns: [.init(name: "item", type: function.type)], source: .setFunction(function)))
    return try typing.unless(
      .isNull(array, isNegated: false), quantified(name, isAll: isAll, value, over: items, of: element, at: location))
  }

  private func quantified(
    _ name: QualifiedName, isAll: Bool, _ value: TypedExpression, over items: Int, of type: SQLType,
    at location: SourceLocation
  )
    throws(SQLError) -> TypedExpression
  {
    guard !value.isVolatile,
      !value.contains({
        switch $0 {
        case .aggregate, .window: true
        default: false
        }
      })
    else {
      throw unsupported("ANY or ALL with a user-defined operator and an aggregate or a volatile operand", at: location)
    }
    let test = try comparison(
      name, value, domains.declaring(analyzer.writes.column(0, of: items), as: type), at: location)
    let equality = try typing.operatorCandidate("=", .bool, .bool, at: location).signature
    return .subquery(
      TypedSubquery(
        kind: .compare([.constant(.boolean(true), .bool)], [equality], isAll: isAll),
        query: Query(Select(targets: [test], from: [.relation(items)]))))
  }

  /// A literal is first taken to have the other operand's type.
  private static func typingLiterals(_ types: [SQLType]) -> [SQLType] {
    types.map { $0 == .unknown ? types.first { $0 != .unknown } ?? $0 : $0 }
  }

  private func defined(_ name: QualifiedName) -> [FunctionDefinition] {
    // The catalog's texts name them with their schemas.
    let isSearched = !analyzer.readsStoredText && !planner.session.ignoresUserOperators
    guard mysql == nil, name.count > 1 || isSearched else { return [] }
    return expressions.routines(named: name.last == "!=" ? name.dropLast() + ["<>"] : name).filter {
      $0.kind == "operator"
    }
  }

  private func best(_ name: QualifiedName, _ operands: [TypedExpression], typesLiterals: Bool = false) -> (
    FunctionDefinition, TypeResolver.Candidate
  )? {
    let known = defined(name).filter { $0.arguments.count == operands.count }
    guard let symbol = known.first?.name else { return nil }
    let types = operands.map(\.type.withoutDomain)
    let own = known.map { function in
      FunctionSignature(
        kind: .function, name: symbol,
        argumentTypes: function.arguments.map { expressions.resolved($0.type).base },
        resultType: .void, implementation: .inline(""))
    }
    let builtIn =
      !isBuiltIn(name)
      ? [] : types.count == 2 ? catalog.infixOperators(named: symbol) : catalog.prefixOperators(named: symbol)
    let all = typing.candidates(builtIn + own, count: types.count)
    let assumed = Self.typingLiterals(types)
    // An exact match on domains comes first. The other steps see only base types (PostgreSQL 15 manual, 10.2).
    var chosen = [Self.typingLiterals(operands.map(domains.type(of:))), assumed].compactMap { wanted in
      all.first { $0.types.map(\.oid) == wanted.map(\.oid) }
    }.first
    if chosen == nil, case .one(let best) = typing.choose(all, typesLiterals ? assumed : types) { chosen = best }
    guard let chosen, let place = own.firstIndex(where: { $0 === chosen.signature }) else { return nil }
    return (known[place], chosen)
  }
}

extension TypeResolver {
  func userCast(from source: SQLType, to target: SQLType) -> FunctionDefinition? {
    analyzer.casts.first { $0.key.argumentTypes == [source.oid, target.oid] }
  }

  func converted(_ value: TypedExpression, by cast: FunctionDefinition, to target: SQLType, at location: SourceLocation)
    throws(SQLError) -> TypedExpression
  {
    expressions.noteCall(of: cast, at: -1)
    guard cast.body.isEmpty else {
      let call = RoutineCall(function: cast, arguments: [value, .constant(.null, target)], places: [], result: target)
      return try expressions.value(of: call, at: location)
    }
    let text =
      value.type.category == .string
      ? retyped(value, .text) : try builtInCast(value, to: .text, .explicit, at: location)
    return target.category == .string
      ? retyped(text, target) : try builtInCast(text, to: target, .explicit, at: location)
  }
}
