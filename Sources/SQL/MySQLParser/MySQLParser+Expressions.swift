import MySQLValues
import SQLTree
import SQLTypes

// Operators from the weakest to the strongest, then their operands.
extension MySQLParser {
  mutating func expression() throws(SQLError) -> Expression {
    // Most of a dump.
    if peek().key == "," || peek().key == ")" { return try operand() }
    let (outer, start) = (depth, location)
    defer { depth = outer }
    try descend()
    var items: [Expression] = []
    repeat {
      var value = try conjunction()
      while take("xor") {
        try descend()
        value = .call("_xor", value, try conjunction())
      }
      items.append(value)
    } while take(any: "or", "||") != nil
    return items.count == 1 ? items[0] : .or(items, location: start)
  }

  mutating func expressions() throws(SQLError) -> [Expression] { try list { try $0.expression() } }

  private mutating func conjunction() throws(SQLError) -> Expression {
    var items: [Expression] = []
    repeat { items.append(try comparison()) } while take(any: "and", "&&") != nil
    return items.count == 1 ? items[0] : .and(items, location: -1)
  }

  private mutating func comparison() throws(SQLError) -> Expression {
    let outer = depth
    defer { depth = outer }
    try descend()
    if key == "not", !mode.contains(.highNotPrecedence), take("not") { return .not(try comparison(), location: -1) }
    var value = try predicate()
    while let symbol = take(any: "=", "<>", "!=", "<", "<=", ">", ">=", "<=>", "is") {
      try descend()
      if symbol == "is" {
        let isNegated = take("not")
        switch take(any: "null", "unknown", "true", "false") {
        case nil: throw unexpected("NULL, TRUE or FALSE")
        case "true": value = .booleanTest(value, isNegated ? .isNotTrue : .isTrue, location: -1)
        case "false": value = .booleanTest(value, isNegated ? .isNotFalse : .isFalse, location: -1)
        default: value = .isNull(value, isNegated: isNegated, location: -1)
        }
      } else if symbol == "<=>" {
        value = .distinct(value, try predicate(), isNegated: true, location: -1)
      } else if peek().key == "(", let word = take(any: "any", "some", "all") {
        value = try subquery(
          word == "all" ? .all(test: value, operatorName: [symbol]) : .any(test: value, operatorName: [symbol]))
      } else {
        value = .binary([symbol], left: value, right: try predicate(), location: -1)
      }
    }
    return value
  }

  private mutating func predicate() throws(SQLError) -> Expression {
    var value = try arithmetic()
    while let test = try predicate(on: value) { value = test }
    return value
  }

  /// nil if none follows.
  private mutating func predicate(on value: Expression) throws(SQLError) -> Expression? {
    if take("sounds", "like") {
      try descend()
      return .binary(["="], left: .call("soundex", value), right: .call("soundex", try arithmetic()), location: -1)
    }
    let isNegated = peek().key != "null" && take("not")
    let test: Expression
    let word = take(any: "in", "between", "like", "regexp", "rlike")
    if word != nil { try descend() }
    switch word {
    case "in" where isAtSubquery: test = try subquery(.any(test: value, operatorName: ["="]))
    case "in": return .inList(value, try enclosed { try $0.expression() }, isNegated: isNegated, location: -1)
    case "between":
      let low = try predicate()
      try expect("and")
      return .between(value, low: low, high: try predicate(), isNegated: isNegated, isSymmetric: false, location: -1)
    case "like":
      let pattern = try arithmetic()
      test = take("escape") ? .call("like", value, pattern, try arithmetic()) : .call("like", value, pattern)
    case nil where isNegated: throw unexpected()
    case nil: return nil
    default: test = .call("regexp", value, try arithmetic())
    }
    return isNegated ? .not(test, location: -1) : test
  }

  private static let strengths = [
    "|": 1, "&": 2, "<<": 3, ">>": 3, "+": 4, "-": 4, "*": 5, "/": 5, "%": 5, "div": 5, "mod": 5, "^": 6, "||": 7,
  ]

  mutating func arithmetic(above weaker: Int = 0) throws(SQLError) -> Expression {
    let outer = depth
    defer { depth = outer }
    var value = try unary()
    while let strength = Self.strengths[key], strength > weaker, key != "||" || mode.contains(.pipesAsConcat) {
      try descend()
      let symbol = key == "mod" ? "%" : key
      place += 1
      let right = try arithmetic(above: strength)
      switch symbol {
      case "+" where right.isInterval, "-" where right.isInterval:
        value = .call(symbol == "+" ? "date_add" : "date_sub", value, right)
      case "+" where value.isInterval: value = .call("date_add", right, value)
      case "+", "-", "*", "/", "%": value = .binary([symbol], left: value, right: right, location: -1)
      default: value = .call(symbol == "||" ? "concat" : "_" + symbol, value, right)
      }
    }
    return value
  }

  mutating func unary() throws(SQLError) -> Expression {
    let outer = depth
    defer { depth = outer }
    try descend()
    if mode.contains(.highNotPrecedence), take("not") {
      // Stored texts are read without that mode.
      guard session != nil, programScope == nil else {
        throw unsupported("NOT in a definition under HIGH_NOT_PRECEDENCE")
      }
      return .not(try unary(), location: -1)
    }
    switch take(any: "-", "+", "~", "!", "binary", "_binary") {
    case "-" where token.kind == .number && peek().key != "collate": return try number(sign: "-")
    case "-": return .binary(["-"], left: nil, right: try unary(), location: -1)
    case "+": return try unary()
    case "~": return .call("_~", try unary())
    case "!": return .not(try unary(), location: -1)
    case nil: break
    case "_binary" where isString(token): return .call("_binary", .bytes(try stringBytes()))
    default: return try unary().cast(to: MySQLType(.longblob))
    }
    var value = try operand()
    if let arrow = take(any: "->", "->>") {
      value = .call("json_extract", value, .string(try string()))
      if arrow == "->>" { value = .call("json_unquote", value) }
    }
    guard take("collate") else { return value }
    let collation = try MySQLCollation.named(word())
    var (type, order) = (MySQLType(.longtext), collation.order)
    // The catalog may store this tree for nodes that lack the collation. So only the cast names it.
    if order.isFoldedWithCase || order == .binary { (type.collation, order) = (collation, .binary) }
    return .collate(value.cast(to: type), [order.former.name], location: -1)
  }

  mutating func number(sign: String = "") throws(SQLError) -> Expression {
    let number = try take(.number, "a number")
    let text = sign + lexer.text(number.start..<number.end)
    return .constant(Int64(text).map { .integer($0) } ?? .decimal(text), location: number.start)
  }

  mutating func operand() throws(SQLError) -> Expression {
    switch token.kind {
    case .number: return try number()
    case .string: return literal(try string())
    case .hexadecimal:
      let isString = lexer.bytes[token.start] | 0x20 == UInt8(ascii: "x")
      return .bytes(try take(.hexadecimal, "").content, isString: isString)
    case .variable: return try variable()
    case .symbol where key == "?": return try placeholder()
    case .symbol where key == "{": return try odbcEscape()
    case .symbol where isAtSubquery: return try subquery(.scalar)
    case .symbol where key == "(":
      let items = try enclosed { try $0.expression() }
      return items.count == 1 ? items[0] : .row(items, location: -1)
    case .word where peek().key != ".":
      if let value = try keywordOperand() { return value }
      if peek().key == "(" { return try call() }
    default: break
    }
    guard isAtName || token.kind == .word && peek().key == "." else { throw unexpected("an expression") }
    let start = location
    var parts = [try name()]
    while take(".") {
      if take("*") { return .column(parts, isStar: true, location: start) }
      parts.append(try name())
    }
    if key == "(", parts.count <= 2 {
      let arguments = try enclosed(mayBeEmpty: true) { try $0.expression() }
      return .function(
        FunctionCall(
          name: parts.dropLast() + [parts[parts.count - 1].lowercased()], arguments: arguments, location: start))
    }
    if !locals.isEmpty, session != nil, let (value, declared) = locals[parts.joined(separator: ".").lowercased()] {
      if let declared, isInTableQuery {
        return .call("_declared", Expression(value), .string(declared.encoded))
      }
      return .call("_value", Expression(value))
    }
    if parts.count == 2, ["new", "old"].contains(parts[0].lowercased()), programScope?.definition?.trigger != nil {
      guard programScope?.variable(parts[0]) != nil else {
        throw SQLError(mysql: 1363, "There is no \(parts[0].uppercased()) row in this trigger")
      }
      programScope?.program.rowColumns.append(parts[1])
    }
    if parts.count == 2, parts[0] == rowAlias { parts[0] = "excluded" }
    return .column(parts, isStar: false, location: start)
  }

  /// A string in `character_set_connection`. Definitions keep their texts in UTF-8.
  private func literal(_ text: String) -> Expression {
    converted(text) ?? (mode.contains(.latin1Client) && session != nil ? Expression(.latin1(text)) : .string(text))
  }

  /// nil if a client's text is the same in `character_set_connection`.
  private func converted(_ text: String) -> Expression? {
    guard let session, text.utf8.contains(where: { $0 >= 0x80 }),
      case let names = ["connection", "client"].map({ session("@@character_set_" + $0)?.text() }),
      !names.contains("binary"),
      case let repertoire = Repertoire(characterSet: names[0]), repertoire != Repertoire(characterSet: names[1])
    else { return nil }
    let text = repertoire.replacingMissing(in: text) ?? text
    return repertoire == .latin1 ? Expression(.latin1(text)) : .string(text)
  }

  /// A string that names its character set, as in `_utf8mb4'a'`, has the default collation of that.
  private func introduced(_ text: Expression, in collation: MySQLCollation) -> Expression {
    session == nil && programScope == nil && !isInView
      ? text : .call("_introduced", text, .string(collation.name))
  }

  /// `{d '2020-01-02'}`, `{t …}` and `{ts …}` are literals. Any other word, as in `{fn ucase(s)}`, is ignored.
  private mutating func odbcEscape() throws(SQLError) -> Expression {
    try expect("{")
    let (type, value) = (["d": "date", "t": "time", "ts": "timestamp"][try word().lowercased()], try expression())
    try expect("}")
    if let type, case .constant(.string(let text), _) = value, !MySQLValue.text(text).isLiteral(after: type) {
      return value
    }
    return type.map { .call($0, value) } ?? value
  }

  private mutating func keywordOperand() throws(SQLError) -> Expression? {
    let (word, next) = (key, peek())
    place += 1
    switch word {
    case "null": return .null
    case "true", "false": return .constant(.boolean(word == "true"), location: -1)
    case "default" where next.key != "(": return .defaultValue(location: -1)
    case "next", "previous": if take("value", "for") { return try sequenceCall(word == "next" ? "nextval" : "lastval") }
    case "exists": return try subquery(.exists)
    case "case": return try caseExpression()
    case "interval":
      let amount = try expression()
      if case .row(let items, _) = amount { return .function(FunctionCall(name: [word], arguments: items)) }
      return .call("_interval", amount, try unit())
    case "date", "time", "timestamp":
      guard next.kind == .string else { break }
      return try .temporalLiteral(word, string(), isChecked: session != nil)
    case "current_timestamp", "current_date", "current_time", "localtime", "localtimestamp", "utc_timestamp",
      "utc_date", "utc_time", "current_user":
      guard next.key != "(" else { break }
      return sessionValue(word + "()") ?? .call(word)
    case "n":
      guard isString(next) else { break }
      let text = try string()
      let sent = mode.contains(.latin1Client) ? String(validating: MySQLLatin1.bytes(text), as: UTF8.self) : nil
      return introduced(.string(sent ?? text), in: try .of(characterSet: "utf8mb3"))
    case "_utf8", "_utf8mb3", "_utf8mb4", "_latin1", "_ascii":
      guard isString(next) else { break }
      place -= 1
      let text = try string()
      let value = word == "_latin1" && session != nil ? Expression(.latin1(text)) : .string(text)
      return introduced(value, in: try .of(characterSet: String(word.dropFirst())))
    default: break
    }
    place -= 1
    return nil
  }

  mutating func unit() throws(SQLError) -> Expression {
    let unit = String(key.trimmingPrefix("sql_tsi_"))
    guard !MySQLInterval.fields(unit).isEmpty else { throw unexpected("a unit such as DAY") }
    place += 1
    return .string(unit)
  }

  private mutating func caseExpression() throws(SQLError) -> Expression {
    let operand = key == "when" ? nil : try expression()
    var branches: [CaseBranch] = []
    repeat {
      try expect("when")
      let condition = try expression()
      try expect("then")
      branches.append(CaseBranch(condition: condition, result: try expression()))
    } while key == "when"
    let otherwise = take("else") ? try expression() : nil
    try expect("end")
    return .caseWhen(operand: operand, branches: branches, otherwise: otherwise, location: -1)
  }

  mutating func placeholder() throws(SQLError) -> Expression {
    guard parsed.parameterCount < arguments?.count ?? 65_535 else { throw unexpected() }
    try expect("?")
    parsed.parameterCount += 1
    if let value = arguments?[parsed.parameterCount - 1], value.type == .unknown || value.type == .latin1Literal,
      let text = value.value.textValue, let converted = converted(text)
    {
      return converted
    }
    return arguments.map { Expression(keepingSign: $0[parsed.parameterCount - 1]) }
      ?? .parameter(parsed.parameterCount, location: -1)
  }

  mutating func sessionValue(_ name: String) -> Expression? {
    if programScope != nil { return programScope?.sessionValue(name) }
    guard let value = session?(name) else { return nil }
    parsed.readsSession = true
    // Without a point, a whole decimal would be read as an integer.
    if value.type == .numeric, let digits = value.value.textValue, Int64(digits) != nil {
      return .call("_value", .constant(.decimal(digits + "."), location: -1))
    }
    // A new column for one of these is NOT NULL, like that for a literal.
    if isInTableQuery,
      ["connection_id()", "last_insert_id()", "found_rows()", "row_count()", "version()"].contains(name)
    {
      return .call("coalesce", Expression(keepingSign: value))
    }
    // Not a bare literal, which ORDER BY would take for a position.
    return .call("_value", Expression(keepingSign: value))
  }

  mutating func variableName() throws(SQLError) -> String {
    let name = try take(.variable, "a variable").text.lowercased()
    return name.replacing("@@session.", with: "@@").replacing("@@local.", with: "@@")
  }

  private mutating func variable() throws(SQLError) -> Expression {
    let name = try variableName()
    if fieldVariables.contains(name) { return .column([name], isStar: false, location: -1) }
    guard session != nil || programScope != nil else {
      throw SQLError(mysql: 1351, "A view, default or check cannot contain a variable")
    }
    if name == "@@timestamp" { return .call("unix_timestamp", .call("now", .integer(6))) }
    guard var value = sessionValue(name) else {
      throw SQLError(mysql: 1193, "Unknown system variable '\(name.dropFirst(2))'")
    }
    guard !name.hasPrefix("@@") else { return value }
    if programScope == nil, let type = session?(name)?.type, let order = type.collation {
      value = .call(
        "_with_collation", value, .integer(Int(order.oid)), .integer(Int(type.modifier)), .integer(Int(order.width)))
    }
    guard assignedVariables.contains(name) else {
      // An unset variable stays NULL for the whole statement.
      if programScope == nil, session?("unset " + name)?.value == .integer(1) { return .call("_unset", .string(name)) }
      // The planner finds out whether a trigger or function assigns it.
      if programScope != nil, let isUnset = sessionValue("unset " + name) {
        return .call("_value", value, .string(name), isUnset)
      }
      return .call("_value", value, .string(name))
    }
    guard take(":=") else { return .call("_variable", .string(name), value) }
    return .call(reassignedVariables.contains(name) ? "_reassign" : "_assign", .string(name), try expression())
  }

  /// Whether the parenthesis here encloses a query, and not an expression or a join that begins with one.
  var isAtSubquery: Bool {
    let count = tokens[place...].prefix(100).prefix { $0.key == "(" }.count
    guard count > 0, ["select", "with"].contains(peek(count).key) || peek(count).key == "values" && !isInUpsert else {
      return false
    }
    var (open, lowest) = (count, count)
    for next in (place + count)..<(tokens.count - 1) {
      if lowest == 1 { break }
      open += tokens[next].key == "(" ? 1 : tokens[next].key == ")" ? -1 : 0
      guard open < lowest else { continue }
      lowest = open
      guard [")", "union", "intersect", "except", "order", "limit"].contains(tokens[next + 1].key) else { return false }
    }
    return true
  }

  private mutating func subquery(_ kind: Subquery.Kind) throws(SQLError) -> Expression {
    .subquery(Subquery(kind: kind, query: try enclosedQuery()))
  }
}

extension Expression {
  /// - Parameter isChecked: false for stored definitions, which must stay readable.
  fileprivate static func temporalLiteral(_ keyword: String, _ text: String, isChecked: Bool) throws(SQLError)
    -> Expression
  {
    // Unlike MariaDB, a date with a time can stand for a date, and the other way round.
    let keywords = keyword == "time" ? [keyword] : ["date", "timestamp"]
    guard !isChecked || keywords.contains(where: MySQLValue.text(text).isLiteral) else {
      throw SQLError(mysql: 1525, "Incorrect \(keyword.uppercased()) value: '\(text.prefix(128))'")
    }
    return .call(keyword, .string(text))
  }

  fileprivate var isInterval: Bool { if case .function(let call) = self { call.name == ["_interval"] } else { false } }
}
