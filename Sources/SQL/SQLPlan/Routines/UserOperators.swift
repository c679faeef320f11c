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
    guard let (function, chosen) = best(name, operands.map(\.type)) else {
      if operands.count == 2, case (.row, .row) = (operands[0], operands[1]) {
        try refuse(name, operands[0], [operands[1]], at: location)
      }
      return nil
    }
    expressions.noteCall(of: function, at: name.count > 1 ? -1 : location)
    return try expressions.value(
      of: expressions.bind(function, operands, to: Array(operands.indices), chosen, at: location), at: location)
  }

  /// For IN, BETWEEN and the like, which can use only built-in operators. Throws 0A000 if PostgreSQL would choose another one.
  func refuse(_ name: QualifiedName, _ left: TypedExpression, _ others: [TypedExpression], at location: SourceLocation)
    throws(SQLError)
  {
    guard !defined(name).isEmpty else { return }
    for right in others {
      if case .row(let lefts) = left, case .row(let rights) = right {
        for (one, other) in zip(lefts, rights) { try refuse(name, one, [other], at: location) }
      } else if let (function, _) = best(name, Self.typingLiterals([left.type, right.type])) {
        throw unsupported(
          "the user-defined operator \(function.name) in this kind of expression", at: location,
          hint: "Write each comparison as a \(function.name) b.")
      }
    }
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

  private func best(_ name: QualifiedName, _ types: [SQLType]) -> (FunctionDefinition, TypeResolver.Candidate)? {
    let known = defined(name).filter { $0.arguments.count == types.count }
    guard let symbol = known.first?.name else { return nil }
    let own = known.map { function in
      FunctionSignature(
        kind: .function, name: symbol,
        argumentTypes: function.arguments.map { expressions.resolved($0.type).withoutDomain.base },
        resultType: .void, implementation: .inline(""))
    }
    let builtIn =
      !isBuiltIn(name)
      ? [] : types.count == 2 ? catalog.infixOperators(named: symbol) : catalog.prefixOperators(named: symbol)
    let all = typing.candidates(builtIn + own, count: types.count)
    let assumed = Self.typingLiterals(types)
    var chosen = all.first { $0.types.map(\.oid) == assumed.map(\.oid) }
    if chosen == nil, case .one(let best) = typing.choose(all, types) { chosen = best }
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
