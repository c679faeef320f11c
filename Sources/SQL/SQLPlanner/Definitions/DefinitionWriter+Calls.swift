import SQLTypes

// Constants, casts, functions, aggregates and windows.
extension DefinitionWriter {
  /// A type's name where it is complete: `character` alone would mean one character.
  static func name(of type: SQLType) -> String {
    type.oid == SQLType.bpchar.oid && type.modifier < 0 ? "bpchar" : type.displayName
  }

  /// A literal with its type, unless it is read as that type anyway.
  func constant(_ value: StoredValue, _ type: SQLType) -> String {
    let label = "::" + Self.name(of: type)
    guard !value.isNull else { return "NULL" + label }
    // An object has another oid after a dump and reload, so a name stays one even if its cast to a number was folded.
    if type == .regconfig || type == .regdictionary, let oid = value.integerValue.flatMap({ UInt32(exactly: $0) }),
      let name = names.registeredName(oid, as: type)
    {
      return Quoting.literal(name) + label
    }
    if type.isRegistered || [.oid, .int4, .int8].contains(type),
      let oid = value.integerValue.flatMap({ UInt32(exactly: $0) }),
      let written = type.isRegistered ? type : analyzer.notes.registeredTypes[oid],
      let name = names.registeredName(oid, as: written)
    {
      return Quoting.literal(name) + (type.isRegistered ? "" : "::" + written.displayName) + label
    }
    var text = names.text(of: value, type)
    if type.elementType == .regconfig, let elements = try? ArrayText.parse(text),
      let named = try? elements.mapped({ UInt32($0).flatMap { names.registeredName($0, as: .regconfig) } ?? $0 })
    {
      text = ArrayText.text(named)
    }
    switch type.oid {
    case SQLType.bool.oid: return text == "t" ? "true" : "false"
    case SQLType.int4.oid: return text.hasPrefix("-") ? "'\(text)'" + label : text
    case _ where quotesNumbers: return Quoting.literal(text) + label
    case SQLType.int2.oid, SQLType.int8.oid:
      guard let number = value.integerValue, Int32(exactly: number) != nil else { return "'\(text)'" + label }
      return text.hasPrefix("-") ? "'\(text)'::integer" : text
    case SQLType.numeric.oid:
      if text.hasPrefix("-") || !text.utf8.contains(where: { $0 >= 0x30 && $0 <= 0x39 }) { return "'\(text)'" + label }
      return text.contains(".") && type.modifier < 0 ? text : enclosed(text) + label
    case SQLType.float4.oid, SQLType.float8.oid:
      return text.first.map { $0.isNumber } == true ? enclosed(text) + label : "'\(text)'" + label
    default: return Quoting.literal(text) + label
    }
  }

  private func enclosed(_ text: String) -> String { isPretty ? text : "(\(text))" }

  mutating func call(_ call: TypedExpression.Call) throws(SQLError) {
    switch call.signature.kind {
    case .infixOperator where call.arguments.count == 2:
      return try binary(call.arguments[0], call.signature.name, call.arguments[1])
    case .prefixOperator where call.arguments.count == 1:
      open()
      text += call.signature.name + " "
      try operand(withoutDomain(call.arguments[0]), .other)
      return close()
    default: break
    }
    if call.signature.name == TypedExpression.Call.shownName, case .inline(let name) = call.signature.implementation {
      return try self.call(name, call.arguments.map(withoutDomain))
    }
    guard !call.isRoutine, !Self.ofThePlanner.contains(call.signature.name) else { throw Self.unwritable }
    if call.checksDomain { return try cast(call.arguments[0], toTypeNamed: Quoting.name(call.signature.name)) }
    if let source = castSource(call) { return try cast(source, to: call.type) }
    if call.arguments.isEmpty, Self.keywords.contains(call.signature.name) {
      text += call.signature.name.uppercased()
      return
    }
    switch call.signature.name {
    case "timezone" where call.arguments.count == 2:
      open()
      try operand(call.arguments[1], .other)
      text += " AT TIME ZONE "
      try operand(call.arguments[0], .other)
      close()
    case "extract" where call.arguments.count == 2:
      guard case .constant(.text(let field), _) = call.arguments[0].unwrapped else { throw Self.unwritable }
      text += "EXTRACT(\(field) FROM "
      try write(call.arguments[1])
      text += ")"
    default:
      let takesAnyType = call.signature.argumentTypes.contains { $0.category == .pseudo }
      let isConstructor =
        call.type.definition != nil && call.type.category == .range && call.type.entry?.name == call.signature.name
      try self.call(
        isConstructor ? names.userTypeName(call.type.oid) ?? call.type.displayName : Quoting.name(call.signature.name),
        takesAnyType ? call.arguments : call.arguments.map(withoutDomain))
    }
  }

  /// Functions that the planner makes of other syntax.
  private static let ofThePlanner: Set<String> = [
    "array_subscript", "name_subscript", TypeResolver.rowFunction, "ctid", "xmin",
  ]
  private static let keywords: Set<String> = [
    "current_date", "current_time", "current_timestamp", "localtime", "localtimestamp", "current_user", "session_user",
    "user", "current_role", "current_catalog", "current_schema",
  ]

  /// The operand of a cast; nil for other functions.
  func castSource(_ call: TypedExpression.Call) -> TypedExpression? {
    if call.isCast || call.checksDomain { return call.arguments[0] }
    guard call.signature.kind == .function, call.signature.name == call.type.entry?.name else { return nil }
    // A change of length or precision, perhaps of a value that was cast before.
    guard call.arguments.count == 3, call.type.modifier >= 0 else { return nil }
    if case .call(let inner) = call.arguments[0], let source = castSource(inner), inner.type.oid == call.type.oid {
      return source
    }
    return call.arguments[0]
  }

  private mutating func cast(_ value: TypedExpression, to type: SQLType) throws(SQLError) {
    if case .constant(.text(let literal), let written) = value,
      written.oid == SQLType.text.oid || written.oid == type.oid
    {
      text += Quoting.literal(literal) + "::" + Self.name(of: type)
      return
    }
    try cast(value, toTypeNamed: Self.name(of: type))
  }

  private mutating func cast(_ value: TypedExpression, toTypeNamed name: String) throws(SQLError) {
    open()
    try operand(value, .other)
    close()
    text += "::" + name
  }

  /// Operators between types of one family exist, so that PostgreSQL needs no cast there.
  func withoutPromotion(_ value: TypedExpression) -> TypedExpression {
    guard !showsAllCasts, case .call(let call) = value, call.arguments.count == 1, let source = castSource(call) else {
      return value
    }
    let families: [[UInt32]] = [
      [SQLType.int2.oid, SQLType.int4.oid, SQLType.int8.oid], [SQLType.float4.oid, SQLType.float8.oid],
      [SQLType.date.oid, SQLType.timestamp.oid, SQLType.timestamptz.oid],
    ]
    return families.contains { $0.contains(call.type.oid) && $0.contains(source.type.oid) } ? source : value
  }

  /// A column of a domain with the cast to its base type, which stays when the column gets another type.
  func withoutDomain(_ value: TypedExpression) -> TypedExpression {
    guard case .column(let relation, let index, let type) = value,
      case .table(let table) = analyzer.rangeTable[relation].source, table.columns.indices.contains(index),
      table.columns[index].type.oid != type.oid
    else { return value }
    return analyzer.typing.retyped(value, type.base)
  }

  mutating func aggregate(_ call: TypedExpression.AggregateCall) throws(SQLError) {
    text += Quoting.name(call.signature.name) + "(" + (call.isDistinct ? "DISTINCT " : "")
    if call.isStar { text += "*" } else { try list(call.arguments) }
    if !call.orderBy.isEmpty {
      text += " ORDER BY "
      try order(call.orderBy)
    }
    text += ")"
    try filter(call.filter)
  }

  private mutating func filter(_ condition: TypedExpression?) throws(SQLError) {
    guard let condition else { return }
    text += " FILTER (WHERE "
    try write(condition)
    text += ")"
  }

  mutating func window(_ call: TypedExpression.WindowCall) throws(SQLError) {
    text += Quoting.name(call.signature.name) + "("
    if call.isStar { text += "*" } else { try list(call.arguments) }
    text += ")"
    try filter(call.filter)
    text += " OVER ("
    var separator = ""
    if !call.partitionBy.isEmpty {
      text += "PARTITION BY "
      try list(call.partitionBy)
      separator = " "
    }
    if !call.orderBy.isEmpty {
      text += separator + "ORDER BY "
      try order(call.orderBy)
      separator = " "
    }
    if let frame = call.frame {
      guard frame.exclusion == .none else { throw Self.unwritable }
      text += separator + "\(frame.unit)".uppercased() + " BETWEEN "
      try bound(frame.start)
      text += " AND "
      try bound(frame.end)
    }
    text += ")"
  }

  private mutating func bound(_ bound: TypedFrame.Bound) throws(SQLError) {
    switch bound {
    case .unboundedPreceding: text += "UNBOUNDED PRECEDING"
    case .currentRow: text += "CURRENT ROW"
    case .unboundedFollowing: text += "UNBOUNDED FOLLOWING"
    case .preceding(let offset):
      try write(offset)
      text += " PRECEDING"
    case .following(let offset):
      try write(offset)
      text += " FOLLOWING"
    }
  }

  /// The keys of ORDER BY. `positions` are written instead of expressions, where given.
  mutating func order(_ keys: [SortKey], positions: [Int]? = nil) throws(SQLError) {
    for (place, key) in keys.enumerated() {
      if place > 0 { text += ", " }
      if let positions { text += String(positions[place]) } else { try groupingKey(key.expression) }
      if key.isDescending { text += " DESC" }
      if key.nullsFirst != key.isDescending { text += key.nullsFirst ? " NULLS FIRST" : " NULLS LAST" }
    }
  }

  /// An expression of GROUP BY or ORDER BY: a constant must not be read as a position, nor a call as a grouping set.
  mutating func groupingKey(_ expression: TypedExpression) throws(SQLError) {
    switch expression {
    case .column: return try write(expression)
    case .constant(let value, let type):
      let text = constant(value, type)
      self.text += text.contains("::") ? text : text + "::" + Self.name(of: type)
      return
    case .call(let call) where call.signature.kind == .function && castSource(call) == nil: text += "("
    case .aggregate, .window: text += "("
    default:
      if isPretty { text += "(" }
      try write(expression)
      if isPretty { text += ")" }
      return
    }
    try write(expression)
    text += ")"
  }
}

extension TypedExpression.Call {
  /// Whether it is a cast to a domain with constraints. The call has the domain's name, but its base type.
  var checksDomain: Bool { signature.implementation == .sqlite("pg_domain") }
}
