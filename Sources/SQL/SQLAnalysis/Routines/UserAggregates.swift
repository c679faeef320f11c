import Metadata
import SQLTree
import SQLTypes

// Aggregates that users define. `array_agg` collects the arguments, with DISTINCT, ORDER BY, FILTER and OVER as the call has
// them. A body in PL/pgSQL, made by CREATE AGGREGATE, then folds that array.

extension FunctionDefinition {
  /// Whether the elements of the array are records of the arguments, not the only argument itself.
  package var collectsRecords: Bool { traits["elements"] == "records" }

  /// Whether it is an aggregate whose state or final function is a user's polymorphic one.
  func hasPolymorphicHelper(in image: Image) -> Bool {
    ["sfunc", "finalfunc"].compactMap { traits[$0].flatMap { UInt32($0) } }.contains {
      image.functions[ObjectID(rawValue: $0)]?.inputs.contains(where: \.type.isPolymorphic) == true
    }
  }

  /// The function that the interpreter runs.
  package var runnable: FunctionDefinition {
    guard isAggregate else { return self }
    var fold = self
    fold.arguments = [.init(name: "state", type: .anyelement), .init(name: "items", type: .anyarray)]
    if !collectsRecords { fold.arguments.append(.init(name: "item", type: .anyelement)) }
    return fold
  }
}

extension SQLType {
  /// This array of records, where the fields have the domains among these types.
  package func withFieldDomains(_ types: ArraySlice<SQLType>) -> SQLType {
    guard let fields = elementType?.composite?.attributes else { return self }
    return SQLType.record(
      of: zip(fields, types).map {
        .init(name: $0.name, type: $1.hasDomain && $1.plain.oid == $0.type.plain.oid ? $1 : $0.type)
      }
    ).arrayType ?? self
  }
}

extension Planner {
  /// Options that only make PostgreSQL faster.
  package static let hints: Set<String> = [
    "sspace", "combinefunc", "serialfunc", "deserialfunc", "msfunc", "minvfunc", "mstype", "msspace", "mfinalfunc",
    "mfinalfunc_extra", "mfinalfunc_modify", "minitcond", "finalfunc_modify", "sortop", "parallel", "basetype",
  ]

  /// The state or final function for arguments of these types.
  package func helper(_ option: DefinitionOption.Value, _ types: [SQLType]) throws(SQLError) -> (
    name: String, reference: String, result: SQLType, isStrict: Bool
  ) {
    let name: QualifiedName = if case .name(let words) = option { words } else { [option.text] }
    let analyzer = Analyzer(planner: self, text: nil)
    let own = analyzer.expressions.routines(named: name).filter {
      $0.traits["kind"] ?? "function" == "function" && !$0.returnsSet
    }.map { function in
      SystemFunction(
        oid: function.id.rawValue,
        name: qualifiedName(.init(id: function.id, location: -1, hasAlias: true)) ?? function.name,
        arguments: function.inputs.map(\.type.oid), result: (function.result ?? .void).oid, isStrict: function.isStrict)
    }
    let builtIn = SystemFunctions.functions(named: name.last ?? "").filter {
      $0.kind == .function && analyzer.typing.isBuiltIn(name)
    }
    let fitting = (own + builtIn).filter { function in
      function.arguments.elementsEqual(types) {
        let declared = SQLType(oid: $0)
        return declared.isPolymorphic && !declared.isPolymorphicRange
          || analyzer.typing.canCoerce($1, declared, .implicit) || $0 == $1.oid
      }
    }
    guard let found = fitting.first(where: { $0.arguments == types.map(\.oid) }) ?? fitting.first else {
      throw SQLError(
        .undefinedFunction,
        "function \(name.joined(separator: "."))(\(types.map { image.described($0).displayName }.joined(separator: ", "))) does not exist"
      )
    }
    var result = SQLType(oid: found.result)
    // With a state of a known type, a polymorphic result is that or its element.
    if result.isPolymorphic, !types[0].isPolymorphic {
      let state = image.described(types[0])
      let declared = SQLType(oid: found.arguments[0])
      let part =
        declared.isPolymorphicRange
        ? state.rangeElement : analyzer.typing.isArrayPolymorphic(declared) ? state.elementType : nil
      let element = part ?? state
      let whole =
        result.isPolymorphicRange
        ? result.concreteRange(beside: state) : analyzer.typing.isArrayPolymorphic(result) ? element.arrayType : nil
      result = SQLType(oid: (whole ?? element).oid)
    }
    // The oids of built-in functions change with the program's version.
    guard found.oid < SQLType.firstUserOID else { return (found.name, "\(found.oid)", result, found.isStrict) }
    return ("pg_catalog." + Quoting.name(found.name), found.name, result, found.isStrict)
  }
}

extension ExpressionAnalyzer {
  /// nil if the call means no aggregate of users.
  func userAggregate(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    guard routines(named: call.name).contains(where: \.isAggregate) else { return nil }
    let plain = FunctionCall(name: call.name, arguments: call.arguments, location: call.location)
    let outer = exchange(&analyzer.clause, with: call.over == nil ? .aggregateArgument : .windowArgument)
    let found = Result { () throws(SQLError) in try routine(plain, scope) }
    analyzer.clause = outer
    guard var fold = try found.get(), fold.function.isAggregate else { return nil }
    var collected = call
    (collected.name, collected.isStar) = (["pg_catalog", "array_agg"], false)
    if fold.function.collectsRecords {
      let row = Expression.row(
        call.arguments.isEmpty ? [.constant(.integer(1), location: -1)] : call.arguments, location: -1)
      collected.arguments = [row]
      if call.isDistinct, call.arguments.count == 1, call.orderBy.count == 1 {
        collected.orderBy[0].expression = .row([call.orderBy[0].expression], location: -1)
      }
    } else if case .constant = call.arguments[0] {
      // `array_agg` would not know the type of a literal.
      collected.arguments = [.coalesce(call.arguments, location: -1)]
    }
    let initial = fold.function.traits["initcond"].map(StoredValue.text) ?? .null
    // NULLs after the state and the items carry the arguments' types.
    let inputs = fold.domains
    let element =
      fold.function.collectsRecords && inputs.isEmpty
      ? [] : fold.arguments.map { TypedExpression.constant(.null, $0.type) }
    fold.domains = Dictionary(uniqueKeysWithValues: inputs.map { ($0.key + 2, $0.value) })
    fold.domains[0] = fold.stateDomain
    fold.arguments =
      [try typing.coerce(.constant(initial, .unknown), to: fold.state, .explicit), try function(collected, scope)]
      + element
    return try value(of: fold, at: call.location)
  }
}
