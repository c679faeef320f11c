import Metadata
import SQLTree
import SQLTypes

/// Decides types, as in chapter 10 of PostgreSQL's manual: casts, overloads, collations and the types of parameters.
/// It works on typed expressions, and knows no scope or clause.
package struct TypeResolver: AnalyzerPart {
  package let analyzer: Analyzer

  /// Whether a value of one type can be converted to another in a context.
  package func canCoerce(_ source: SQLType, _ target: SQLType, _ context: CastContext) -> Bool {
    let target = target.withoutDomain
    if source.oid == target.oid || isAnyType(target) { return true }
    if source.oid == SQLType.unknown.oid { return true }
    if isArrayPolymorphic(target) { return source.isArray }
    if target.isPolymorphicRange { return target.concreteRange(beside: source)?.oid == source.withoutDomain.oid }
    if target.oid == SQLType.anyenum.oid { return source.category == .enumeration }
    if isElementPolymorphic(target) { return target.oid != SQLType.anynonarray.oid || !source.isArray }
    if source.oid == SQLType.record.oid, target.composite != nil { return true }
    if target.oid == SQLType.record.oid { return source.composite != nil }
    if let cast = userCast(from: source, to: target) { return cast.castContext <= context }
    guard let cast = catalog.cast(from: source.ofBaseElements, to: target.ofBaseElements) else { return false }
    return cast.context <= context
  }

  func isAnyType(_ type: SQLType) -> Bool { type.oid == SQLType.any.oid }

  func isArrayPolymorphic(_ type: SQLType) -> Bool {
    type.oid == SQLType.anyarray.oid || type.oid == SQLType.anycompatiblearray.oid
  }

  func isElementPolymorphic(_ type: SQLType) -> Bool {
    [SQLType.anyelement.oid, SQLType.anynonarray.oid, SQLType.anycompatible.oid, SQLType.anyenum.oid]
      .contains(type.oid)
  }

  /// The expression converted to the type, including its modifier; the caller has checked that there is a cast.
  ///
  /// It calls itself for the fields of a composite type. The optimizer would put ten such calls into each other in every
  /// caller, which doubled the time that this target takes.
  @inline(never)
  package func coerce(
    _ expression: TypedExpression, to target: SQLType, _ context: CastContext, at location: SourceLocation = -1
  ) throws(SQLError) -> TypedExpression {
    if let domain = target.definition?.domain, target.withoutDomain != target {
      return try domainValue(expression, target, domain, context, at: location)
    }
    var expression = expression.type == .unsignedBigint ? unsigned(expression, for: target, context) : expression
    if context != .implicit, target.category == .string { expression = domains.withLengths(expression) }
    let source = expression.type
    if source.isPadded || target.keepsBlanks,
      let value = try blanks.coerce(expression, to: target, context, at: location)
    {
      return value
    }
    if source.composite != nil, source.oid == SQLType.record.oid || target.oid == SQLType.record.oid {
      // PL/pgSQL assigns rows by position.
      if context != .assignment, let row = analyzer.row(expression, asAncestor: target) { return row }
      if target.oid == SQLType.record.oid, target.definition == nil || target.takesRows(of: source) {
        guard context == .explicit, target.composite?.relationOID != nil else { return expression }
        return call(Self.rowFunction, [expression], target, .inline("$1"))
      }
      if let form = target.composite { return try compositeValue(expression, target, form, context, at: location) }
    }
    // The lowest bits of an integer, where a longer bit string would keep its first ones.
    if target.oid == SQLType.bit.oid, target.modifier > 0, context == .explicit, source == .int4 || source == .int8 {
      let signature = FunctionSignature(
        kind: .function, name: "bit", argumentTypes: [source], resultType: target,
        implementation: .inline("pg_bits_of($1, \(target.modifier))"))
      return .call(TypedExpression.Call(signature: signature, arguments: [expression], type: target))
    }
    if source.oid == SQLType.recordArray.oid, target.oid == source.oid, !target.hasFields(of: source) {
      if let rows = domains.rows(expression, as: target) { return rows }
      throw failure(.datatypeMismatch, "arrays of records with different fields cannot be matched", at: location)
    }
    if target.modifier < 0, target.ofBaseElements.modifier >= 0, source.oid != target.oid {
      return try checkingParts(
        of: retyped(coerce(expression, to: target.ofBaseElements, context, at: location), target))
    }
    let converted = try collated(coerceBase(expression, to: target, context, at: location))
    let value = try collated(coerceModifier(converted, to: target, context, at: location))
    return target.hasConstraints && (source.oid != target.oid || context != .implicit)
      ? try checkingParts(of: value) : value
  }

  /// The expression as boolean, or 42804: `argument of WHERE must be type boolean, not type …`.
  package func coerceToBoolean(
    _ expression: TypedExpression, clause: String, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    if mysql != nil {
      guard ["WHERE", "HAVING", "JOIN/ON"].contains(clause) else { return try truth(expression) }
      return MatchRanks(analyzer: analyzer).condition(try truth(findingZeroDates(expression)))
    }
    guard canCoerce(expression.type, .bool, .assignment), expression.type.category != .string else {
      throw failure(
        .datatypeMismatch, "argument of \(clause) must be type boolean, not type \(expression.type.displayName)",
        at: location)
    }
    return try coerce(expression, to: .bool, .assignment, at: location)
  }

  private func coerceBase(
    _ expression: TypedExpression, to target: SQLType, _ context: CastContext, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    let source = expression.type
    if source.oid == target.oid || isAnyType(target) || isElementPolymorphic(target) { return expression }
    if isArrayPolymorphic(target), source.isArray { return expression }
    switch expression {
    case .constant(.null, _): return .constant(.null, target.base)
    case .constant(.text(let literal), .unknown):
      return try foldLiteral(literal, to: target, at: location)
    case .parameter(let number, let type) where type.oid == SQLType.unknown.oid:
      return .parameter(number, try resolveParameter(number, to: target.base, at: location))
    case .collate(let inner, let collation):
      let value = try coerceBase(inner, to: target, context, at: location)
      return target.category == .string ? .collate(value, collation) : value
    case .array(let elements, _) where target.elementType != nil && elements.isEmpty: return .array([], target.base)
    case .array(let elements, _) where target.elementType != nil && context == .explicit:
      let element = target.elementType ?? .text
      return .array(
        try elements.map { item throws(SQLError) in
          try cast(item, to: item.type.isArray ? target.base : element.base, at: location)
        }, target.base)
    default: break
    }
    if let cast = userCast(from: source, to: target), cast.castContext <= context {
      return try converted(expression, by: cast, to: target.base, at: location)
    }
    return try builtInCast(expression, to: target, context, at: location)
  }

  func builtInCast(
    _ expression: TypedExpression, to target: SQLType, _ context: CastContext, at location: SourceLocation
  )
    throws(SQLError) -> TypedExpression
  {
    let source = expression.type
    guard let cast = catalog.cast(from: source.ofBaseElements, to: target.ofBaseElements), cast.context <= context
    else {
      throw failure(
        .cannotCoerce, "cannot cast type \(source.displayName) to \(target.base.displayName)", at: location)
    }
    if let wrapped = oidCast(expression, to: target.base) { return wrapped }
    if case .constant(let value, _) = expression,
      let folded = try ConstantFolder.cast(value, from: source, to: target)
    {
      return .constant(folded, target.base)
    }
    // An array of `regclass` or a similar type holds names, so it cannot just be relabeled.
    if cast.implementation == .inline("$1"), let from = source.elementType, from.isRegistered,
      let to = target.elementType, to == .oid || to == .int4
    {
      let conversion = "pg_cast_array(\(from.argument), \(to.argument), $1)"
      return call(target.entry?.name ?? "cast", [expression], target.base, .inline(conversion))
    }
    if cast.implementation == .inline("$1") { return retyped(expression, target.base) }
    let lookup =
      target.base == .regconfig && source.category == .string
      ? SearchConfigurations(analyzer: analyzer).input : nil
    let signature = FunctionSignature(
      kind: .function, name: target.entry?.name ?? "cast", argumentTypes: [source.base], resultType: target.base,
      volatility: lookup == nil ? castVolatility(source, target) : .stable,
      implementation: lookup ?? cast.implementation)
    return .call(TypedExpression.Call(signature: signature, arguments: [expression], type: target.base))
  }

  /// Casts that depend on the session's time zone, its styles or the catalog are stable, all others immutable.
  func castVolatility(_ source: SQLType, _ target: SQLType) -> Volatility {
    let zoned = [SQLType.timestamptz.oid]
    if [source, target].contains(where: { $0.hasPart { zoned.contains($0.oid) } }) { return .stable }
    if source.oid == SQLType.time.oid, target.oid == SQLType.timetz.oid { return .stable }
    // Casts from and to text. A time of day is printed alike in all styles.
    if source.isTemporal != target.isTemporal, ![SQLType.time.oid, SQLType.timetz.oid].contains(source.oid) {
      return .stable
    }
    // The names of an enum's values can change.
    if source.category == .enumeration || target.category == .enumeration { return .stable }
    return source.isRegistered || target.isRegistered ? .stable : .immutable
  }

  /// The same stored value with another type.
  package func retyped(_ expression: TypedExpression, _ type: SQLType) -> TypedExpression {
    if case .constant(let value, _) = expression { return .constant(value, type) }
    let signature = FunctionSignature(
      kind: .function, name: type.entry?.name ?? "cast", argumentTypes: [expression.type.base], resultType: type,
      implementation: .inline("$1"))
    return .call(TypedExpression.Call(signature: signature, arguments: [expression], type: type))
  }

  private func coerceModifier(
    _ expression: TypedExpression, to target: SQLType, _ context: CastContext, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    guard target.modifier >= 0, expression.type.modifier != target.modifier || expression.type.oid != target.oid else {
      return expression
    }
    let implementation: FunctionImplementation
    if let function = catalog.modifierCoercion(of: target) {
      implementation = .sqlite(function)
    } else if let element = target.elementType, catalog.modifierCoercion(of: element) != nil {
      implementation = .inline("pg_modify_array(\(element.argument), $1, $2, $3)")
    } else {
      return retyped(expression, target)
    }
    if case .constant(let value, _) = expression {
      do throws(SQLError) {
        if let folded = try ConstantFolder.modify(value, to: target, isExplicit: context == .explicit) {
          return .constant(folded, target)
        }
      } catch { throw error.at(nil) }
    }
    let signature = FunctionSignature(
      kind: .function, name: target.entry?.name ?? "", argumentTypes: [target.base, .int4, .int4], resultType: target,
      implementation: implementation)
    let arguments: [TypedExpression] = [
      expression, .constant(.integer(Int64(target.modifier)), .int4),
      .constant(.integer(context == .explicit ? 1 : 0), .int4),
    ]
    return .call(TypedExpression.Call(signature: signature, arguments: arguments, type: target))
  }

  /// An explicit cast, `x::type`.
  package func cast(
    _ expression: TypedExpression, to target: SQLType, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    // Drivers that cannot read `void` cast it, as in `pg_advisory_lock(1)::text`. Its value is the empty text.
    if expression.type == .void, target.category == .string {
      return try cast(call("text", [expression], .text, .inline("$1")), to: target, at: location)
    }
    guard canCoerce(expression.type, target, .explicit) else {
      throw failure(
        .cannotCoerce, "cannot cast type \(expression.type.displayName) to \(target.base.displayName)", at: location)
    }
    return try coerce(expression, to: target, .explicit, at: location)
  }

  /// A quoted literal parsed as a value of the type.
  func foldLiteral(
    _ literal: String, to target: SQLType, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    let location = analyzer.notes.literalLocations[literal] ?? location
    // The fields of an interval determine the meaning of a number without a unit.
    let read = target.oid == SQLType.interval.oid ? target : target.base
    if analyzer.isInOwnText, mysql == nil {
      analyzer.resolvedNames?.literals.append(Analyzer.Literal(text: literal, type: read, location: location))
      if let clock = ClockLiteral(literal, as: read) { analyzer.dependencies.clockLiteral = clock }
    }
    if analyzer.resolvedNames != nil { noteObjects(in: literal, of: target) }
    if target.namesObjects, let name = try registeredConstant(literal, target, at: location) {
      if case .constant(.integer(let number), _) = name, let oid = UInt32(exactly: number), oid >= SQLType.firstUserOID
      {
        if analyzer.context.depth == 0 { analyzer.notes.registeredTypes[oid] = target.base }
      }
      if target.oid == SQLType.regclass.oid, case .constant(.integer(let oid), _) = name,
        let sequence = UInt32(exactly: oid).flatMap({ planner.image.sequences[ObjectID(rawValue: $0)] })
      {
        analyzer.dependencies.sequences.insert(sequence.id)
      }
      return name
    }
    let literal =
      target.elementType == .regconfig ? SearchConfigurations(analyzer: analyzer).numbered(literal) : literal
    do throws(SQLError) {
      if !analyzer.modes.isEmpty { try ModeEffects(analyzer: analyzer).check(literal, as: read) }
      let first = planner.session.variables?.literalSettings
      if let value = try ConstantFolder.input(
        literal, read, session: first?.conversion(in: planner.session) ?? analyzer.conversion)
      {
        return .constant(value, read)
      }
    } catch { throw error.at(position(location)) }
    let signature = FunctionSignature(
      kind: .function, name: target.entry?.name ?? "cast", argumentTypes: [.text], resultType: target.base,
      volatility: target.sqliteColumnType == "REAL" ? .immutable : .stable,
      implementation: .inline("pg_in(\(target.argument), $1, -1)"))
    return .call(
      TypedExpression.Call(signature: signature, arguments: [.constant(.text(literal), .text)], type: target.base))
  }

  /// Sets a parameter's type from its context; 42P08 if another context requires a different type.
  func resolveParameter(
    _ number: Int, to type: SQLType, at location: SourceLocation
  ) throws(SQLError) -> SQLType {
    guard number <= analyzer.parameterTypes.count else { return type }
    let known = analyzer.parameterTypes[number - 1]
    if known.oid == SQLType.unknown.oid {
      analyzer.parameterTypes[number - 1] = type
    } else if known.withoutDomain.oid != type.oid {
      throw failure(
        .ambiguousParameter, "inconsistent types deduced for parameter $\(number)", at: location,
        detail: "\(known.displayName) versus \(type.displayName)")
    }
    return type
  }

  // MARK: - Common types

  /// The common type for branches of CASE, UNION and so on (manual, 10.5).
  func commonType(
    _ expressions: [TypedExpression], context: String, at location: SourceLocation
  ) throws(SQLError) -> SQLType {
    if mysql != nil { return try mysqlCommonType(expressions) }
    let types = transactionIDs.branchTypes(expressions.map(\.type))
    guard let first = types.first else { return .text }
    let collation = try collations(of: expressions).first
    if types.contains(.unsignedBigint), types.allSatisfy({ [.int2, .int4, .int8, .unknown].contains($0.base) }) {
      return .unsignedBigint
    }
    if types.allSatisfy({ $0.oid == first.oid }), first.oid != SQLType.unknown.oid {
      return (types.allSatisfy { $0 == first } ? first : blanks.keeping(first.base)).with(collation: collation)
    }
    var chosen = SQLType.unknown
    for type in types where type.oid != SQLType.unknown.oid && type.oid != chosen.oid {
      if chosen.oid == SQLType.unknown.oid {
        chosen = type.base
      } else if type.category != chosen.category {
        throw failure(
          .datatypeMismatch,
          "\(context) types \(chosen.displayName) and \(type.base.displayName) cannot be matched", at: location)
      } else if !chosen.isPreferred, canCoerce(chosen, type, .implicit), !canCoerce(type, chosen, .implicit) {
        chosen = type.base
      }
    }
    return chosen.oid == SQLType.unknown.oid ? .text : blanks.keeping(chosen).with(collation: collation)
  }

  /// A branch converted to the common type; 42846 if there is no implicit cast.
  func coerceToCommon(
    _ expression: TypedExpression, _ type: SQLType, context: String, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    if mysql != nil {
      let value = try convertedBranch(expression, to: type)
      if expression.isVariableText { return mixed.implicit(value, type.collation, from: [expression]) }
      let differs = expression.type.isFolded && type.category == .string && type.folding != expression.type.folding
      return differs ? analyzer.literals.collating(value, by: type.folding ?? .binary) : value
    }
    guard canCoerce(expression.type, type, .implicit) else {
      throw failure(
        .cannotCoerce,
        "\(context) could not convert type \(expression.type.displayName) to \(type.displayName)", at: location)
    }
    return try coerce(expression, to: type, .implicit, at: location)
  }

  /// A select-list item of unknown type becomes text.
  package func resolveUnknown(_ expression: TypedExpression) throws(SQLError) -> TypedExpression {
    guard expression.type.oid == SQLType.unknown.oid else { return expression }
    let text = try coerce(expression, to: .text, .implicit)
    guard mysql != nil else { return text }
    if expression.isVariableText { return mixed.implicit(text, expression.type.collation) }
    return retyped(text, .text.with(collation: analyzer.literals.collation(of: expression)))
  }

  // MARK: - Assignment

  /// A value for a column: 42804 if there is no assignment cast.
  func coerceForAssignment(
    _ expression: TypedExpression, to type: SQLType, column: String, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    guard canCoerce(expression.type, type, .assignment) else {
      throw failure(
        .datatypeMismatch,
        "column \"\(column)\" is of type \(type.displayName) but expression is of type \(expression.type.displayName)",
        at: location, hint: "You will need to rewrite or cast the expression.")
    }
    return try coerce(expression, to: type, .assignment, at: location)
  }
}
