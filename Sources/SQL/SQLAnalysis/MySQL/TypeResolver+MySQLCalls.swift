import Metadata
import MySQLValues
import RareMySQL
import SQLTree
import SQLTypes

// Calls in MySQL's dialect. Most functions are a `MySQLFunction`; here are those whose result's type depends on the
// arguments. Names that MySQL does not have are PostgreSQL's functions.
extension TypeResolver {
  /// Functions that are other words for an expression.
  func rewritten(_ call: FunctionCall) throws(SQLError) -> Expression? {
    let a = call.arguments
    func other(_ name: String, _ arguments: Expression...) -> Expression {
      .function(FunctionCall(name: [name], arguments: arguments))
    }
    func number(_ value: Int) -> Expression { .constant(.integer(Int64(value)), location: -1) }
    switch (call.name[0], a.count) {
    case ("_value", 1): return a[0]
    case ("_unset", 1): return .constant(.null, location: -1)
    case ("_value", 2...3):
      guard case .constant(.string(let name), _) = a[1] else { return nil }
      analyzer.noteVariable(name, isAssigned: false)
      let changes = analyzer.changing.variables.contains(name) && analyzer.seesChangingValues
      return changes ? Expression.presentValue(a) : a[0]
    case ("_reassign", 2):
      if case .constant(.string(let name), _) = a[0] { analyzer.variableUses.reassigned.insert(name) }
      return other("_assign", a[0], a[1])
    case ("if", 3):
      return .caseWhen(
        operand: nil, branches: [CaseBranch(condition: a[0], result: a[1])], otherwise: a[2], location: -1)
    case ("ifnull", 2), ("nvl", 2), ("coalesce", 1...): return .coalesce(a, location: -1)
    case ("nvl2", 3) where analyzer.hasRevisedCalls: return other("if", other("isnull", a[0]), a[2], a[1])
    case ("isnull", 1): return .isNull(a[0], isNegated: false, location: -1)
    case ("_xor", 2):
      return .binary(["<>"], left: .not(a[0], location: -1), right: .not(a[1], location: -1), location: -1)
    case ("mod", 2): return .binary(["%"], left: a[0], right: a[1], location: -1)
    case ("field", 2...):
      return .caseWhen(
        operand: a[0], branches: (1..<a.count).map { CaseBranch(condition: a[$0], result: number($0)) },
        otherwise: number(0), location: -1)
    case ("timestampadd", 3): return other("_date_add", a[2], a[1], a[0], number(1))
    case ("date_add", 2), ("date_sub", 2), ("adddate", 2), ("subdate", 2):
      var interval = [a[1], .constant(.string("day"), location: -1)]
      if case .function(let inner) = a[1], inner.name == ["_interval"], inner.arguments.count == 2 {
        interval = inner.arguments
      }
      return other("_date_add", a[0], interval[0], interval[1], number(call.name[0].contains("sub") ? -1 : 1))
    case ("_interval", _): throw failure(.syntaxError, "an INTERVAL can only be added to a date or subtracted from it")
    case ("from_unixtime", 2): return other("date_format", other("from_unixtime", a[0]), a[1])
    case ("unix_timestamp", 0): return other("unix_timestamp", other("now"))
    case ("rand", 0): return other("random")
    case ("database", 0), ("schema", 0): return other("current_schema")
    default: return nil
    }
  }

  /// - Parameter resultType: if the signature does not tell it.
  func mysqlFunction(_ name: String, _ arguments: [TypedExpression], as resultType: SQLType? = nil) throws(SQLError)
    -> TypedExpression
  {
    let rare = analyzer.hasRareCalls ? RareMySQLFunctions.named(name) : nil
    let forms = rare ?? MySQLFunction.named(name, isRevised: analyzer.hasRevisedCalls)
    guard let function = forms.first(where: { $0.letters(count: arguments.count) != nil }),
      let letters = function.letters(count: arguments.count)
    else {
      throw SQLError(mysql: 1582, "Incorrect parameter count in the call to native function '\(name)'")
    }
    let changesCase = ["lower", "lcase", "upper", "ucase"].contains(name)
    let arguments = try zip(letters, arguments).map { letter, value throws(SQLError) in
      guard letter != "b", isBit(value) else { return value }
      // As in MySQL. MariaDB writes the bytes, which is not valid JSON.
      if letter == "j", characterSets.areRevised {
        return try mysqlFunction("concat", [.text("base64:type16:"), mysqlFunction("to_base64", [value])])
      }
      return try letter == "s" || changesCase && !analyzer.isInOlderExpression
        ? converted(value, to: .bytea) : retyped(value, value.type)
    }
    // Bytes have no letter case.
    if changesCase, areBinary(arguments) {
      return try converted(arguments[0], to: .bytea)
    }
    let isBinary = areBinary(zip(letters, arguments).filter { $0.0 == "s" }.map(\.1))
    let collation = isBinary ? nil : try mysqlCollation(mixed.deciding(arguments, letters: letters))
    // The functions in SQL ask only whether to ignore letter case.
    var order = try isBinary || !function.needsCollation ? nil : mysqlCollation(arguments, isCompared: true)
    if function.sql != nil, order?.isFoldedWithCase == true { order = nil }
    var values: [TypedExpression] = function.needsCollation ? [.integer(order?.argument ?? 0)] : []
    for (letter, argument) in zip(letters, arguments) {
      switch letter {
      case "s" where isBinary: values.append(try apply("_characters", [converted(argument, to: .bytea)], .text))
      case "s" where argument.kind == .bytes:
        let text = try latin1.text(argument, as: .text.with(collation: collation))
        if let text { values.append(text) } else { values.append(try apply("_text", [argument, .integer(1)], .text)) }
      case "v", "w":
        let isText = argument.type == .unknown || argument.kind == .other
        let value = try isText ? converted(argument, to: .text) : argument
        values += [try letter == "w" ? refusingInvalidDates(value, for: .timestamp) : value] + value.type.literals
      case "j": values.append(try json(argument))
      default:
        values.append(
          try converted(letter == "n" ? unrounded(argument) : argument, to: Self.types[letter] ?? .text)
        )
      }
    }
    values += dateConversions.rulesArgument(of: function, letters, arguments)
    if function.takesDateRules, rare == nil { values = dateConversions.noted(values, of: function.name) }
    if name == "concat" { values = values.skippingEffectsAfterNull(self) }
    let type = resultType ?? Self.types[function.result] ?? .text.with(collation: collation)
    let result =
      if let sql = function.sql { call(name, values, type, .inline(sql)) } else if rare != nil {
        call(name, [.text(name)] + values, type, .sqlite("mysql_rare"))
      } else {
        try apply(function.name, values, type)
      }
    if isBinary, function.result == "s" { return try apply("_bytes", [result], .bytea) }
    return resultType != nil
      ? result : mixed.result(result, of: zip(letters, arguments).lazy.filter { "st".contains($0.0) }.map(\.1))
  }

  private static let types: [Character: SQLType] = [
    "i": .int8, "u": .unsignedInteger, "n": .numeric, "f": .float8, "b": .bytea, "j": .json, "d": .date, "h": .time,
    "m": .timestamp,
  ]

  /// A value as the text of a JSON document.
  private func json(_ value: TypedExpression) throws(SQLError) -> TypedExpression {
    if value.type == .bool {
      return call("json", [value], .text, .inline("(CASE $1 WHEN 1 THEN 'true' WHEN 0 THEN 'false' END)"))
    }
    // JSON has no leading zeros.
    let isFilled = value.kind.isNumber && declaredType(of: value)?.filledWidth != nil
    let text = try converted(isFilled ? retyped(value, value.type) : value, to: .text)
    return value.kind.isNumber || value.type == .json || value.type == .jsonb
      ? text : try apply("json_quote", [text], .text)
  }

  func numberCall(_ name: String, _ a: [TypedExpression]) throws(SQLError) -> TypedExpression? {
    switch (name, a.count) {
    case ("_number", 1): return try a[0].type == .int4 ? a[0] : number(a[0])
    case ("_without_sign", 1): return declaring(a[0], as: .unsigned)
    case ("_bit_number", 1): return isBit(a[0]) ? retyped(a[0], a[0].type) : a[0]
    case ("abs", 1):
      let value = try number(a[0])
      return try computing(value.type, from: [value]) { full throws(SQLError) in try builtIn(name, full[0]) }
    case ("_double", 1): return try convertedBranch(number(a[0]), to: .float8)
    case ("_div", 2): return try integerResult(ExpressionConditions(analyzer: analyzer).div(a), of: "div", a)
    case ("pi", 0): return declaring(.constant(.real(.pi), .float8), as: .double(scales: [6]))
    case ("ord", 1) where isBit(a[0]) || latin1.marked(a[0]).type == .latin1Literal:
      return try mysqlFunction("ascii", a)
    case ("ceil", 1), ("ceiling", 1), ("floor", 1):
      let value = try number(unrounded(a[0]))
      if value.kind == .integer || value.type == .unsignedInteger {
        return declaring(value, as: declaredType(of: value)?.computed)
      }
      if value.kind != .decimal { return declaring(try builtIn(name, value), as: .double(scales: [0])) }
      let digits = value.literal?.textValue?.count ?? value.type.numericPrecision?.precision ?? 0
      return retyped(try builtIn(name, value), (19..<65).contains(digits) ? .decimal([0]) : .wholeNumber)
    case ("round", 1...2), ("truncate", 2):
      return try rounded(number(a[0]), to: converted(a.count == 2 ? a[1] : .integer(0), to: .int8), by: name)
    case ("hex", 1) where a[0].type.isUUID: return try mysqlFunction(name, [uuids.bytes(a[0])])
    case ("hex", 1) where a[0].kind.isNumber: return try mysqlFunction("_hex", a)
    default: return nil
    }
  }

  /// ROUND or TRUNCATE.
  private func rounded(_ value: TypedExpression, to digits: TypedExpression, by name: String) throws(SQLError)
    -> TypedExpression
  {
    let digits = digits.unwrapped.literal.map { .constant($0, .int8) } ?? digits
    let isParameter = digits.literal == nil && digits.relations.isEmpty
    if isParameter { analyzer.dependencies.roundsByParameter = true }
    let fixed = digits.literal?.integerValue.map { min(38, max(0, Int($0))) }
    if value.kind == .double {
      if isParameter { analyzer.dependencies.needsUnknownScale = true }
      let result =
        if name == "round", digits.literal == .integer(0) {
          try builtIn(name, value)
        } else if hasExactFunctions {
          try mysqlFunction("_round_double", [value, digits, .integer(name == "round" ? 0 : 1)])
        } else {
          try converted(mysqlFunction("_" + name, [value, digits]), to: .float8)
        }
      return declaring(result, as: .double(scales: [isParameter ? nil : fixed ?? scale(of: value)]))
    }
    let result = try mysqlFunction("_" + name, [value, digits])
    guard value.kind == .decimal, value.type != .unsignedInteger else {
      return declaring(try converted(result, to: value.type), as: isUnsigned(value) ? .unsigned : nil)
    }
    return digits.relations.isEmpty && !digits.hasAggregate
      ? retyped(result, .decimal([fixed])) : shown(result, as: .decimal([value.scale]))
  }

  /// A decimal user variable shows its own digits, but what is computed from it has the largest scale.
  func userVariable(_ value: TypedExpression) -> TypedExpression {
    // Values from 2^63 on are kept as decimals.
    if value.type == .unsignedBigint { return declaring(retyped(value, .int8), as: .unsigned) }
    return value.type == .numeric ? retyped(value, .finestDecimal) : value
  }

  /// FIND_IN_SET of a constant in a SET column counts the labels of the column's type; nil for other arguments.
  private func labelPosition(_ a: [TypedExpression]) throws(SQLError) -> TypedExpression? {
    guard a[0].relations.isEmpty, !a[0].isVolatile, case .column(let relation, _, _) = a[1],
      analyzer.query(ofRelation: relation)?.mergedSelect == nil, let type = declaredType(of: a[1]), type.name == .set
    else { return nil }
    let labels = TypedExpression.collate(.text(type.labels.joined(separator: ",")), a[1].type.collation ?? .binary)
    let positions = [try mysqlFunction("find_in_set", a), try mysqlFunction("find_in_set", [a[0], labels])]
    return call("find_in_set", positions, .int8, .inline("(($1 > 0) * $2)"))
  }

  func otherCall(_ name: String, _ a: [TypedExpression]) throws(SQLError) -> TypedExpression? {
    switch (name, a.count) {
    case ("_cast", 2):
      return try a[1].literal?.textValue.flatMap(MySQLType.init(encoded:)).map { type throws(SQLError) in
        try mysqlCast(a[0], to: type)
      }
    case ("_binary", 1): return a[0].literal?.blobValue.map { .constant(.blob($0), .binaryLiteral) }
    case ("_latin1", 1): return a[0].literal?.textValue.map { .constant(.text($0), .latin1Literal) }
    case ("nullif", 2): return try nullIf(resolveUnknown(a[0]), a[1])
    case ("find_in_set", 2): return try labelPosition(a)
    case ("greatest", 2...), ("least", 2...):
      let (type, values) = try MixedComparisons(analyzer: analyzer).extremes(uuids.converted(a))
      let others = (2...a.count).map { ", $\($0)" }.joined()
      let sql = "\(name == "least" ? "min" : "max")($1 COLLATE \(type.sqliteOrderCollation ?? "BINARY")\(others))"
      let result = try computing(type, from: values) { call(name, $0, type, .inline(sql)) }
      return analyzer.hasRevisedCalls ? dateConversions.nonzero(result) : result
    case ("like", 3)
    where analyzer.hasRevisedCalls && mysql?.contains(.noBackslashEscapes) != true
      && (a[2].isNullLiteral || a[2].literal == .text("")):
      return try otherCall(name, a.dropLast())
    case ("like", 2...3): return .and(try prefixRange(a) + [retyped(mysqlFunction(name, a), .bool)])
    case ("match", _): return try MatchRanks(analyzer: analyzer).call(a)
    case ("rand", 1): return try random(seed: a[0])
    case ("uuid", 0): return try mixed.assignable(converted(builtIn("gen_random_uuid"), to: .text))
    case ("sleep", 1):
      return call(name, [try builtIn("pg_sleep", converted(a[0], to: .float8))], .int8, .inline("length($1)"))
    case ("_assign", 2):
      analyzer.noteVariable(a[0].literal?.textValue ?? "", isAssigned: true)
      let value =
        try a[1].kind.isNumber ? number(unrounded(a[1])) : converted(a[1], to: a[1].kind == .bytes ? .bytea : .text)
      let width = characterSets.assignedWidth(of: a[1])
      let order = try value.kind == .text && mixed.isRevised ? mysqlCollation([a[1]])?.with(width: width) : nil
      if !value.isNullLiteral { analyzer.variableUses.types[a[0]] = value.type.base.with(collation: order) }
      let type = value.type == .int8 && isUnsigned(value) ? .unsignedBigint : latin1.marked(value).type
      let arguments = [a[0], value] + type.literals + [.integer(Int(order?.oid ?? 0)), .integer(Int(width))]
      return variableDigits.scaled(sessionCall(name, arguments, value.type), like: a[1])
    case ("_variable", 2):
      analyzer.noteVariable(a[0].literal?.textValue ?? "", isAssigned: false)
      let type =
        analyzer.variableUses.types[a[0]]
        ?? (a[1].type == .unknown
          ? .text : isUnsigned(a[1]) && a[1].kind == .integer ? .unsignedBigint : a[1].type.wide)
      // The default collation would also apply beside a column of PostgreSQL's dialect.
      let order = type.collation ?? (type == .text && mixed.isRevised ? a[1].type.collation : nil)
      let arguments = [a[0]] + type.literals + [.integer(Int(order?.width ?? 0))]
      return userVariable(sessionCall(name, arguments, type.with(collation: order == .general ? nil : order)))
    case ("last_insert_id", 1): return sessionCall(name, [try converted(a[0], to: .int8)], .int8)
    case ("get_lock", 2), ("release_lock", 1), ("is_free_lock", 1), ("is_used_lock", 1), ("release_all_locks", 0):
      return sessionCall(name, try a.map { value throws(SQLError) in try converted(value, to: .text) }, .int8)
    default: return nil
    }
  }

  /// A function that the compute node's session answers.
  func sessionCall(_ name: String, _ arguments: [TypedExpression], _ type: SQLType) -> TypedExpression {
    let signature = FunctionSignature(
      kind: .function, name: name, argumentTypes: [], resultType: type, isStrict: false, volatility: .volatile,
      implementation: .sqlite("mysql_session"))
    return .call(.init(signature: signature, arguments: [.text(name)] + arguments, type: type))
  }

  /// For `column LIKE 'abc%'`, the range that an index can find.
  private func prefixRange(_ a: [TypedExpression]) throws(SQLError) -> [TypedExpression] {
    guard case .column = a[0], a[0].kind == .text || a[0].kind == .bytes,
      a[1].type == .unknown
        || a[1].type == .text && mixed.isRevised && (a[0].kind == .text || !a[1].type.hasLatin1Bytes),
      let pattern = a[1].literal?.textValue, let escape = a.count > 2 ? a[2].literal?.textValue : "\\"
    else { return [] }
    if a[1].type.collation != nil, a[0].kind == .text, try mysqlCollation(a, isCompared: true) != a[0].type.collation {
      return []
    }
    let literal = LikePattern.literalPrefix(of: try LikePattern.replacingEscape(pattern, escape))
    guard let (prefix, end) = (a[0].type.collation ?? .binary).range(beginningWith: literal) else { return [] }
    let type = a[0].kind == .bytes && a[1].type == .text ? a[1].type : .unknown
    return [
      try mysqlOperator(">=", a[0], .constant(.text(prefix), type)),
      try mysqlOperator("<", a[0], .constant(.text(end), type)),
    ]
  }

  func mysqlCast(_ value: TypedExpression, to type: MySQLType) throws(SQLError) -> TypedExpression {
    ExpressionConditions(analyzer: analyzer).noteCast(of: value, to: type)
    // A double is rounded to the even integer.
    var value = try type.name == .bigint && value.kind == .double ? builtIn("round", number(value)) : value
    if value.type.isUUID, type.stored == .bytea { value = try uuids.bytes(value) }
    value = try CharacterSetCalls(analyzer: analyzer).recoded(value, to: type.collation)
    var type = analyzer.literals.target(type, ofCasting: value)
    if let result = try RevisedCalls(analyzer)?.cast(value, to: type) { return result }
    switch type.name {
    case .bigint where type.isUnsigned:
      return try mysqlFunction(
        "_unsigned",
        [value.kind == .text ? mysqlFunction("_truncate", [numericText(value, for: .int8), .integer(0)]) : value])
    case .longblob: return retyped(try converted(value, to: .bytea), .bytea)
    case .bigint where value.type == .unsignedInteger || value.type == .unsignedBigint:
      return try apply("_signed", [number(value)], .int8)
    case .longtext:
      let text = try converted(latin1.text(value, as: type.stored) ?? value, to: .text)
      guard let order = analyzer.available(type.stored).collation else { return text }
      return text.type.folding ?? order != order ? .collate(text, order) : retyped(text, .text.with(collation: order))
    case .varchar, .binary, .json, .uuid:
      guard type.length ?? 0 <= 65_535 || analyzer.hasRareCalls else {
        throw SQLError(mysql: 1074, "A length above 65535 needs feature level \(FeatureLevel.mysqlFunctions)")
      }
      type.hasUUIDOrder = type.name == .uuid && analyzer.hasMySQLOrders
      let string = try value.kind.isNumber ? converted(value, to: type.name == .binary ? .bytea : .text) : value
      return try fitted(string, type, analyzer.available(type.stored), column: "CAST", [])
    case .decimal, .year: return try fitted(numericText(value, for: .numeric), type, type.stored, column: "CAST", [])
    default:
      let result = try converted(value, to: type.stored.modifier < 0 ? type.stored.wide : type.stored)
      return result.kind.isNumber && declaredType(of: result) != nil ? retyped(result, result.type) : result
    }
  }
}
