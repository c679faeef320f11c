import MySQLValues
import SQLTree
import SQLTypes

// Columns, types, keys and constraints.
extension MySQLParser {
  /// An entry in the list of CREATE TABLE, or what ALTER TABLE adds.
  mutating func element() throws(SQLError) -> [Change] {
    var name = take("constraint") && isAtName ? try word() : nil
    guard let word = take(any: "primary", "unique", "key", "index", "fulltext", "spatial", "foreign", "check") else {
      let (column, others) = try column(named: newName())
      return [.addColumn(column)] + others
    }
    if word == "check" { return try check(name).map { [.addCheck(name: name, $0)] } ?? [] }
    guard word != "spatial" else { throw unsupported("a spatial index") }
    take(any: "key", "index")
    let isOptional = takeCondition()
    if isAtName {
      let own = try self.word()
      name = word == "foreign" ? name ?? own : own
    }
    let kinds: [String: MySQLDefinition.Key.Kind] = ["primary": .primary, "unique": .unique, "fulltext": .fulltext]
    let change: Change? =
      word == "foreign"
      ? .addForeignKey(name: name, try references(try names())) : try index(kinds[word] ?? .plain, name: name)
    return change.map { [isOptional ? .ifPossible($0) : $0] } ?? []
  }

  /// The condition after CHECK; nil if it is NOT ENFORCED.
  private mutating func check(_ name: String?) throws(SQLError) -> MySQLDefinition.Written? {
    let condition = try written()
    guard take("not", "enforced") else {
      take("enforced")
      return condition
    }
    parsed.omissions.append("The check \(name.map { "'\($0)'" } ?? condition.text) is NOT ENFORCED, so it is not kept")
    return nil
  }

  /// nil for an index with an expression, which only makes queries faster.
  mutating func index(_ kind: MySQLDefinition.Key.Kind, name: String?) throws(SQLError) -> Change? {
    var (index, hasExpression) = (MySQLDefinition.Key(kind, name: name), false)
    try skipIndexOptions()
    index.parts = try enclosed { parser in
      let isExpression = parser.key == "("
      if isExpression { try parser.skipParentheses() }
      hasExpression = hasExpression || isExpression
      let column = isExpression ? "" : try parser.name()
      index.lengths.append(parser.key == "(" ? try parser.enclosed { try $0.integer() }[0] : nil)
      return .init(key: .column(column), isDescending: parser.take(any: "asc", "desc") == "desc")
    }
    try skipIndexOptions()
    guard hasExpression else { return .addKey(index) }
    guard kind == .plain else { throw unsupported("a unique or full-text key with an expression") }
    parsed.omissions.append(
      "The index \(name.map { "'\($0)' " } ?? "")has an expression, so it is not made. Index a generated column instead"
    )
    return nil
  }

  private mutating func skipParentheses() throws(SQLError) {
    var open = 0
    repeat {
      guard token.kind != .end else { throw unexpected() }
      if token.kind == .symbol { open += key == "(" ? 1 : key == ")" ? -1 : 0 }
      place += 1
    } while open > 0
  }

  mutating func skipIndexOptions() throws(SQLError) {
    while true {
      if take("with", "parser") {
        parsed.omissions.append("The parser '\(try word())' is ignored: words end at blanks and punctuation")
      } else if take("invisible") {
        parsed.omissions.append("INVISIBLE is ignored: queries may use the index")
      } else if take(any: "using", "comment", "key_block_size", "algorithm", "lock") != nil {
        take("=")
        if token.kind == .number { place += 1 } else { _ = try word() }
      } else if !take("visible") {
        return
      }
    }
  }

  private mutating func references(_ columns: [String]) throws(SQLError) -> ForeignKeyDeclaration {
    try expect("references")
    var key = ForeignKeyDeclaration(
      columns: columns, table: try relation(), referencedColumns: self.key == "(" ? try names() : [])
    if take("match") { _ = try word() }
    while take("on", "delete") || take("on", "update") {
      let isDelete = peek(-1).key == "delete"
      let action: ForeignKeyDeclaration.Action = take("cascade") ? .cascade : take("set", "null") ? .setNull : .noAction
      // InnoDB treats all three alike.
      if action == .noAction, !take("restrict"), !take("set", "default") { try expect("no", "action") }
      if isDelete { key.onDelete = action } else { key.onUpdate = action }
    }
    return key
  }

  /// A literal, a call, or an expression in parentheses.
  mutating func written() throws(SQLError) -> MySQLDefinition.Written {
    let (start, outer) = (place, session)
    session = nil
    defer { session = outer }
    let value = token.kind == .symbol && key != "(" || key == "_binary" ? try unary() : try operand()
    if case .function(let call) = value,
      ["now", "current_timestamp", "localtime", "localtimestamp"].contains(call.name[0])
    {
      return .init(
        expression: .call("now", .integer(6)),
        text:
          "current_timestamp(\(call.arguments.isEmpty ? "" : lexer.requoted(tokens[start..<place].filter { $0.kind == .number }[...], quote: "`")))"
      )
    }
    return .init(expression: value, text: lexer.requoted(tokens[start..<place], quote: "`"))
  }

  /// A column, and the keys and constraints that stand at it.
  mutating func column(named name: String) throws(SQLError) -> (MySQLDefinition.Column, [Change]) {
    let isSerial = take("serial")
    var column = MySQLDefinition.Column(name: name, type: MySQLType(.bigint, isUnsigned: true))
    if !isSerial { column.type = try type(isOfColumn: true, &column.collation) }
    var others: [Change] = isSerial ? [.addKey(.init(.unique, columns: [name]))] : []
    column.isAutoIncrement = isSerial
    while true {
      if key == "references" { others.append(.addForeignKey(name: nil, try references([name]))) }
      let constraint = take("constraint") && isAtName ? try uncutName() : nil

      take("generated", "always")
      switch take(
        any: "not", "null", "default", "on", "auto_increment", "primary", "unique", "key", "comment", "collate",
        "check", "as", "virtual", "stored", "persistent", "first", "after", "bytewise", "unrevised", "invisible",
        "visible")
      {
      case nil: return (column, others)
      case "not":
        try expect("null")
        column.isNotNull = true
      case "null": column.isNotNull = false
      case "default": column.defaultValue = try written()
      case "on":
        try expect("update")
        guard try written().text.hasPrefix("current_timestamp"), MySQLValue.Kind(column.type.stored) == .moment else {
          throw SQLError(mysql: 1294, "Invalid ON UPDATE clause for '\(name)' column")
        }
        column.type.followsUpdates = true
      case "auto_increment": column.isAutoIncrement = true
      case "primary", "unique", "key":
        others.append(.addKey(.init(peek(-1).key == "unique" ? .unique : .primary, columns: [name])))
        take("key")
      case "comment": column.comment = try string()
      case "collate": column.collation.choices.append(take("default") ? .standard : .named(try .named(word())))
      case "invisible", "visible": column.isInvisible = peek(-1).key == "invisible"
      case "check":
        guard let check = try check(constraint) else { continue }
        others.append(constraint == nil ? .addColumnCheck(name, check) : .addCheck(name: constraint, check))
      case "as": (column.generation, column.type.isVirtual) = (try written(), true)
      case "stored", "persistent": column.type.isVirtual = false
      case "bytewise": column.olderOrder = .bytewise
      case "unrevised": column.olderOrder = .unrevised
      case "first": column.position = .first
      case "after": column.position = .after(try self.name())
      default: break
      }
    }
  }

  /// CHARACTER SET and COLLATE, if one of them follows.
  mutating func collation() throws(SQLError) -> CollationClause? {
    var clause = CollationClause()
    try clause.read(&self)
    return clause.isEmpty ? nil : clause
  }

  private static let typeSynonyms: [String: MySQLType.Name] = [
    "integer": .int, "int1": .tinyint, "int2": .smallint, "int3": .mediumint, "int4": .int, "int8": .bigint,
    "middleint": .mediumint,
    "bool": .tinyint, "boolean": .tinyint,
    "numeric": .decimal, "dec": .decimal, "fixed": .decimal, "real": .double, "float4": .float, "float8": .double,
    "character": .char, "nchar": .char, "nvarchar": .varchar, "long": .mediumtext,
  ]

  /// The type in a cast or JSON_TABLE.
  mutating func valueType() throws(SQLError) -> MySQLType {
    var clause = CollationClause()
    var type = try type(isOfColumn: false, &clause)
    type.collation = clause.lastNamed(in: .standard)
    return type
  }

  mutating func type(isOfColumn: Bool, _ collation: inout CollationClause) throws(SQLError) -> MySQLType {
    take("national")
    let word = try take(.word, "a type").key
    let isFloat = word == "real" && mode.contains(.realAsFloat)
    guard let name = isFloat ? .float : MySQLType.Name(rawValue: word) ?? Self.typeSynonyms[word] else {
      throw SQLError(mysql: 4161, "Unknown data type: '\(word)'")
    }
    var type = MySQLType(
      take(any: "varying", "precision") == "varying" ? .varchar : name, length: word.hasPrefix("bool") ? 1 : nil)
    if name == .enumeration || name == .set {
      type.labels = try enclosed { CharacterLength.trimmingTrailingBlanks(try $0.string()) }
    } else if key == "(" || type.name == .varchar || name == .varbinary {
      let numbers = try enclosed { try $0.integer() }
      (type.length, type.scale) = (numbers[0], numbers.dropFirst().first)
    }
    while let flag = take(any: "unsigned", "zerofill", "signed") {
      (type.isUnsigned, type.isZeroFilled) = (flag != "signed", type.isZeroFilled || flag == "zerofill")
    }
    if type.maximumLength != nil, take("compressed") { take("=", "zlib") }
    let isBinary = take("binary")
    try collation.read(&self)
    if isBinary || take("binary") { collation.choices.append(.binary) }
    return try Self.checked(type, isOfColumn: isOfColumn)
  }

  private static func checked(_ written: MySQLType, isOfColumn: Bool) throws(SQLError) -> MySQLType {
    var type = written
    guard let length = type.length else { return type }
    func limit(_ maximum: Int, _ number: Int) throws(SQLError) {
      guard length > maximum else { return }
      throw SQLError(
        mysql: number,
        "The length or precision \(length) is too big for \(written.name.rawValue); the maximum is \(maximum)")
    }
    switch type.name {
    case .text, .blob:
      let names: [MySQLType.Name] =
        type.name == .text ? [.tinytext, .text, .mediumtext, .longtext] : [.tinyblob, .blob, .mediumblob, .longblob]
      type.name = names.first { MySQLType($0).maximumLength! / (written.isText ? 4 : 1) >= length } ?? names[3]
      type.length = nil
    case .float where type.scale == nil: (type.name, type.length) = (length > 24 ? .double : .float, nil)
    case .char, .binary: try limit(isOfColumn ? 255 : 1 << 24, 1074)
    case .varchar, .varbinary: try limit(65_535, 1074)
    case .time, .datetime, .timestamp: try limit(6, 1426)
    case .decimal: try limit(65, 1426)
    default: try limit(type.name == .bit ? 64 : 255, 1439)
    }
    guard type.scale ?? 0 <= min(length, 38) else {
      throw SQLError(mysql: 1427, "The scale of a number is at most 38, and at most its precision")
    }
    return type
  }
}
