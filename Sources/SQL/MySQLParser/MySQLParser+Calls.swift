import MySQLValues
import SQLTree
import SQLTypes

// Calls of functions, also those with a syntax of their own.
extension MySQLParser {
  mutating func call() throws(SQLError) -> Expression {
    // Such names are the planner's.
    guard key.first != "_" else { throw SQLError(.undefinedFunction, "function \(key) does not exist") }
    var call = FunctionCall(name: [key], arguments: [], location: location)
    place += 2
    if let special = try key == ")" ? sessionValue(call.name[0] + "()") : specialCall(call.name[0]) {
      try expect(")")
      return special
    }
    call.isDistinct = take(any: "distinct", "all") == "distinct"
    call.isStar = take("*")
    if key != ")" { call.arguments = try list { [name = call.name[0]] in try $0.argument(of: name) } }
    if call.name == ["extractvalue"] || call.name == ["updatexml"], call.arguments.count > 1 {
      call.arguments[1] = try withVariables(inXPath: call.arguments[1])
    }
    if call.name == ["substring"] || call.name == ["substr"] {
      for word in ["from", "for"] where take(word) { call.arguments.append(try expression()) }
    }
    call.orderBy = try order()
    if call.name == ["group_concat"] {
      let separator = Expression.string(take("separator") ? try string() : ",")
      call.arguments.append(
        try limit().map { .row([separator, $0.offset ?? .integer(0), $0.count], location: -1) } ?? separator)
    }
    if call.name == ["json_arrayagg"], let (offset, count) = try limit() {
      call.arguments.append(.row([.string(","), offset ?? .integer(0), count], location: -1))
    }
    if call.name == ["char"], ["utf16", "utf32", "ucs2"].contains(where: { take("using", $0) }) {
      (call.name, call.arguments) = (["chr"], call.arguments + [.integer(-1)])
    }
    let type = call.name == ["char"] && take("using") ? try characterSetType() : nil
    // CHAR skips NULL. This one tells the planner that the bytes must be valid.
    if let type, type.collation?.bytesPerCharacter ?? 1 > 1 { call.arguments.append(Expression.null.cast(to: type)) }
    try expect(")")
    if take("within", "group", "(") {
      (call.isWithinGroup, call.orderBy) = (true, try order())
      try expect(")")
      guard key == "over" else { throw unexpected("OVER") }
    }
    if take("over") { call.over = try window() }
    return type.map(Expression.function(call).cast) ?? .function(call)
  }

  /// Reads up to the closing parenthesis.
  private mutating func specialCall(_ function: String) throws(SQLError) -> Expression? {
    switch function {
    case "cast", "convert":
      let value = try expression()
      if take("using") { return value.cast(to: try characterSetType()) }
      try expect(function == "cast" ? "as" : ",")
      if take("interval", "day_second", "(") {
        let digits = try integer()
        try expect(")")
        return .call("_day_second", value, .integer(digits))
      }
      return value.cast(to: try castType())
    case "extract", "timestampadd", "timestampdiff":
      let unit = try unit()
      try expect(function == "extract" ? "from" : ",")
      return .function(FunctionCall(name: [function], arguments: [unit] + (try expressions())))
    case "get_format":
      guard let kind = take(any: "date", "time", "datetime", "timestamp"), take(",") else { throw unexpected() }
      return .call(function, .string(kind), try expression())
    case "charset", "collation": return .call(function, try withOwnCharacterSet())
    case "position":
      let part = try arithmetic()
      try expect("in")
      return .call("locate", part, try expression())
    case "trim":
      let side = Expression.string(take(any: "both", "leading", "trailing") ?? "both")
      let first = key == "from" ? .string(" ") : try expression()
      return take("from") ? .call("trim", try expression(), first, side) : .call("trim", first, .string(" "), side)
    case "values", "value":
      var column = try name()
      while take(".") { column = try name() }
      return isInUpsert ? .column(["excluded", column], isStar: false, location: -1) : .call("coalesce", .null)
    case "nextval", "lastval", "setval": return try sequenceCall(function)
    case "row": return .row(try expressions(), location: -1)
    case "match":
      let columns = try expressions()
      try expect(")", "against", "(")
      let query = try arithmetic()
      let isBoolean = take("in", "boolean", "mode")
      take("in", "natural", "language", "mode")
      return .function(FunctionCall(name: [function], arguments: [query, .integer(isBoolean ? 1 : 0)] + columns))
    default: return nil
    }
  }

  private mutating func characterSetType() throws(SQLError) -> MySQLType {
    var type = MySQLType(.longtext).completed(try .of(characterSet: word()))
    if type.isText { type.cast = .toNamed }
    return type
  }

  mutating func castType() throws(SQLError) -> MySQLType {
    if let sign = take(any: "signed", "unsigned", "int", "integer") {
      take(any: "int", "integer")
      return MySQLType(.bigint, isUnsigned: sign == "unsigned")
    }
    var type = try valueType()
    if type.isText { type.name = type.length == nil ? .longtext : .varchar }
    if type.name == .binary, type.length == nil { type.name = .longblob }
    if type.isText { type.cast = type.collation == nil ? .toConnection : .toNamed }
    return type.completed(.standard)
  }

  mutating func window() throws(SQLError) -> WindowDefinition {
    var window = WindowDefinition(location: location)
    let isEnclosed = take("(")
    if !isEnclosed || isAtName && key != "rows" && key != "range" { window.baseName = try name() }
    guard isEnclosed else { return window }
    if take("partition", "by") { window.partitionBy = try expressions() }
    window.orderBy = try order()
    if let unit = take(any: "rows", "range") {
      let hasEnd = take("between")
      let start = try frameBound()
      if hasEnd { try expect("and") }
      window.frame = try WindowFrame(
        unit: unit == "rows" ? .rows : .range, start: start, end: hasEnd ? frameBound() : .currentRow
      ).inOrder()
      take("exclude", "no", "others")
    }
    try expect(")")
    return window
  }

  private mutating func frameBound() throws(SQLError) -> WindowFrame.Bound {
    if take("current", "row") { return .currentRow }
    let offset = take("unbounded") ? nil : try operand()
    if take("preceding") { return offset.map { .preceding($0) } ?? .unboundedPreceding }
    try expect("following")
    return offset.map { .following($0) } ?? .unboundedFollowing
  }
}

extension WindowFrame {
  /// The same rows, with bounds that SQLite accepts. A frame from FOLLOWING to PRECEDING is empty unless both offsets are 0.
  fileprivate func inOrder() throws(SQLError) -> WindowFrame {
    switch (start, end) {
    case (.following(.constant(.integer(0), _)), .preceding):
      WindowFrame(unit: unit, start: .preceding(.integer(0)), end: end)
    case (.following(.constant(.integer, _)), .preceding):
      WindowFrame(unit: unit, start: start, end: .following(.integer(0)))
    case (.unboundedFollowing, _), (_, .unboundedPreceding), (.following, .currentRow), (.following, .preceding),
      (.currentRow, .preceding):
      throw SQLError(mysql: 4014, "Unacceptable combination of window frame bound specifications")
    default: self
    }
  }
}
