import MySQLValues
import SQLTree
import SQLTypes

/// Parses one statement of MySQL's dialect, by recursive descent. Queries and writes become the trees of PostgreSQL's
/// dialect, marked with their `MySQLMode`.
package struct MySQLParser {
  /// The value of `@name`, `@@name` or a function such as `last_insert_id()`; nil if there is no such thing.
  package typealias Session = @Sendable (String) -> MySQLValue?

  package typealias Locals = [ExactText: (value: MySQLValue, declared: MySQLType?)]

  private static let maximumDepth = 400

  let lexer: MySQLLexer
  var tokens: [Token]
  var place = 0
  var mode: MySQLMode
  var session: Session?
  var isInView = false
  var arguments: [MySQLValue]?
  /// For each `?`, the variable that receives it as an OUT parameter: `@name`, or `clientReceiver`.
  var receivers: [String?] = []
  package static let clientReceiver = "?"
  var parsed = ParsedMySQL()
  var depth = 0
  /// Variables that change while the statement runs.
  var assignedVariables: Set<ExactText> = []
  /// Those of them with more than one `:=`.
  var reassignedVariables: Set<ExactText> = []
  /// Variables that are fields of LOAD DATA.
  var fieldVariables: Set<ExactText> = []
  /// Those of SELECT … INTO.
  var intoVariables: [String] = []
  /// The name that an INSERT gives to its new row.
  var rowAlias: String?
  /// The names that WITH has defined here, the innermost last. FROM finds them in any letter case.
  var commonTables: [String] = []
  /// Set within ON DUPLICATE KEY UPDATE, where `VALUES (a)` is a function and not a query.
  var isInUpsert = false
  /// Set for a stored query without `joinsMark`.
  let isOlderView: Bool

  /// Set within the body of a stored program.
  var programScope: ProgramScope?
  /// See `MySQLProgram.databaseCollation`.
  var databaseCollation: MySQLCollation?
  /// The values of a running program's variables, by their names in lower case.
  var locals: Locals = [:]
  /// Set for the query of CREATE TABLE … SELECT, whose columns take over the types of `locals`.
  var isInTableQuery = false

  init(
    _ text: String, mode: MySQLMode, arguments: [MySQLValue]? = nil, session: Session? = nil,
    readsAllVersions: Bool = false
  ) throws(SQLError) {
    var lexer = MySQLLexer(Array(text.utf8), mode: mode)
    lexer.readsAllVersions = readsAllVersions
    tokens = try lexer.all()
    if mode.contains(.latin1Client), ["create", "alter"].contains(tokens[0].key) {
      lexer = MySQLLexer(lexer.withIntroducedStringsAsSent(tokens), mode: mode)
      lexer.readsAllVersions = readsAllVersions
      tokens = try lexer.all()
    }
    isOlderView = Self.isView(text) && !Self.hasJoinsMark(text)
    (self.lexer, self.mode, self.session, self.arguments) = (lexer, mode, session, arguments)
    noteAssignedVariables(in: tokens[...])
  }

  /// - Parameter arguments: the values of `?`; nil makes parameters of them.
  /// - Parameter locals: the variables of the stored program that runs the statement.
  /// - Throws: 1064 with the place; 1235 for what Kunlog does not support.
  package static func parse(
    _ text: String, mode: MySQLMode, arguments: [MySQLValue]? = nil, locals: Locals = [:],
    session: Session? = nil
  ) throws(SQLError) -> ParsedMySQL {
    var parser = try MySQLParser(text, mode: mode, arguments: arguments, session: session)
    (parser.locals, parser.isInView) = (locals, isView(text))
    parser.parsed.statement = try parser.statement()
    try parser.expectEnd()
    for clause in parser.lexer.skippedClauses where !clause.uppercased().hasSuffix("ENCRYPTION='N'") {
      parser.parsed.omissions.append("The clause '\(clause)' for a later version is ignored")
    }
    return parser.parsed
  }

  mutating func noteAssignedVariables(in tokens: ArraySlice<Token>) {
    (assignedVariables, reassignedVariables) = ([], [])
    for (token, next) in zip(tokens, tokens.dropFirst()) where token.kind == .variable && next.key == ":=" {
      let name = token.text.lowercased()
      if assignedVariables.contains(name) { reassignedVariables.insert(name) }
      assignedVariables.insert(name)
    }
  }

  mutating func expectEnd() throws(SQLError) {
    take(";")
    guard token.kind == .end else { throw unexpected() }
  }

  /// Whether the statement ends here.
  var isAtEnd: Bool { token.kind == .end || key == ";" }

  // MARK: Views

  /// The catalog keeps a view's query behind this mark, with names in double quotes as in PostgreSQL's dialect.
  static let viewMark = "/*mysql*/ "
  /// The same for a query in which `||` joins texts.
  static let pipesMark = viewMark + "/*pipes*/ "
  /// Follows either mark if `*` lists a join's columns in MySQL's order. Older views have named them in PostgreSQL's order.
  package static let joinsMark = "/*joins*/ "

  /// Whether a view's stored query is in MySQL's dialect.
  package static func isView(_ text: String) -> Bool { text.hasPrefix(viewMark) }

  package static func hasJoinsMark(_ text: String) -> Bool {
    [viewMark, pipesMark].contains { text.hasPrefix($0 + joinsMark) }
  }

  /// Follows the other marks, with the name of `collation_connection`.
  package static let collationMark = "/*collation "

  private static func endOfMarks(_ text: String) -> Int {
    (text.hasPrefix(pipesMark) ? pipesMark : viewMark).count + (hasJoinsMark(text) ? joinsMark.count : 0)
  }

  /// Follows the collation's mark in a view with ALGORITHM=TEMPTABLE.
  private static let temptableMark = "/*temptable*/ "

  package static func marking(view text: String, with collation: MySQLCollation, isTemptable: Bool) -> String {
    let marks = "\(collationMark)\(collation.name)*/ \(isTemptable ? temptableMark : "")"
    return "\(text.prefix(endOfMarks(text)))\(marks)\(text.dropFirst(endOfMarks(text)))"
  }

  package static func isTemptable(view text: String) -> Bool {
    guard let name = collation(ofView: text)?.name else { return false }
    return text.dropFirst(endOfMarks(text)).hasPrefix("\(collationMark)\(name)*/ \(temptableMark)")
  }

  /// nil for a view from before `FeatureLevel.mysqlPrograms`, or of PostgreSQL's dialect.
  package static func collation(ofView text: String) -> MySQLCollation? {
    guard isView(text), case let rest = text.dropFirst(endOfMarks(text)), rest.hasPrefix(collationMark) else {
      return nil
    }
    return try? .named(String(rest.dropFirst(collationMark.count).prefix { $0 != "*" }))
  }

  /// The query of a view; nil if it is in PostgreSQL's dialect.
  package static func parse(view text: String) throws(SQLError) -> [ParsedStatementText]? {
    guard isView(text),
      case .planned(.select(var query)) = try parse(
        text, mode: text.hasPrefix(pipesMark) ? [.ansiQuotes, .pipesAsConcat] : .ansiQuotes
      ).statement
    else { return nil }
    query.viewCollation = UInt16(collation(ofView: text)?.number ?? 0)
    return [ParsedStatementText(statement: .select(query), startByte: 0, lengthBytes: text.utf8.count)]
  }

  // MARK: Tokens

  var token: Token { tokens[place] }
  var key: String { tokens[place].key }
  var location: SourceLocation { tokens[place].start }
  func peek(_ distance: Int = 1) -> Token { tokens[min(place + distance, tokens.count - 1)] }

  func unexpected(_ wanted: String? = nil) -> SQLError {
    lexer.syntaxError(at: location, wanted.map { "\($0) is expected" })
  }
  func unsupported(_ what: String) -> SQLError { SQLError(.featureNotSupported, "\(what) is not supported") }

  /// Takes these keywords or symbols if all of them follow.
  @discardableResult
  mutating func take(_ keys: String...) -> Bool {
    for (distance, key) in keys.enumerated() where tokens[place + distance].key != key { return false }
    place += keys.count
    return true
  }

  /// Takes one of them.
  @discardableResult
  mutating func take(any keys: String...) -> String? {
    guard keys.contains(key) else { return nil }
    place += 1
    return tokens[place - 1].key
  }

  mutating func expect(_ keys: String...) throws(SQLError) {
    for key in keys where !take(key) { throw unexpected(key.uppercased()) }
  }

  mutating func take(_ kind: Token.Kind, _ wanted: String) throws(SQLError) -> Token {
    guard token.kind == kind else { throw unexpected(wanted) }
    place += 1
    return tokens[place - 1]
  }

  mutating func descend() throws(SQLError) {
    depth += 1
    guard depth <= Self.maximumDepth else {
      throw SQLError(.statementTooComplex, "the statement is nested deeper than \(Self.maximumDepth) levels")
    }
  }

  /// Items with commas between them.
  mutating func list<Item>(_ item: (inout MySQLParser) throws -> Item) throws(SQLError) -> [Item] {
    var items: [Item] = []
    do {
      repeat { items.append(try item(&self)) } while take(",")
    } catch {
      throw error as? SQLError ?? unexpected()
    }
    return items
  }

  /// The same in parentheses.
  mutating func enclosed<Item>(mayBeEmpty: Bool = false, _ item: (inout MySQLParser) throws -> Item) throws(SQLError)
    -> [Item]
  {
    try expect("(")
    let items = mayBeEmpty && key == ")" ? [] : try list(item)
    try expect(")")
    return items
  }

  // MARK: Names and values

  var isAtName: Bool { token.kind == .quotedName || token.kind == .word && !Self.reserved.contains(key) }

  /// Any word, quoted name or string.
  mutating func word() throws(SQLError) -> String {
    guard [.word, .quotedName, .string].contains(token.kind) else { throw unexpected("a name") }
    defer { place += 1 }
    return token.kind == .word ? lexer.text(token.start..<token.end) : token.text
  }

  /// A name that the catalog need not store.
  mutating func uncutName() throws(SQLError) -> String {
    guard isAtName || token.kind == .word && (peek().key == "." || place > 0 && peek(-1).key == ".") else {
      throw unexpected("a name")
    }
    return try word()
  }

  /// Cut to 63 bytes, as the catalog stores it.
  mutating func name(of kind: LongName.Kind = .other, isNew: Bool = false) throws(SQLError) -> String {
    let whole = try uncutName()
    let stored = CharacterLength.name(whole)
    if stored.utf8.count < whole.utf8.count {
      parsed.longNames.append(LongName(whole: whole, kind: kind, isNew: isNew))
    }
    return stored
  }

  /// The name of a new object.
  mutating func newName() throws(SQLError) -> String { try name(isNew: true) }

  mutating func names() throws(SQLError) -> [String] { try enclosed { try $0.name() } }

  mutating func relation(isNew: Bool = false) throws(SQLError) -> RelationName {
    let start = location
    let schema = peek().key == "." && peek(2).key != "*" ? try name(of: .database) : nil
    if schema != nil { place += 1 }
    let relation = RelationName(
      schema: schema, name: try name(of: .relation(schema: schema), isNew: isNew), location: start)
    parsed.relations.append(relation)
    return relation
  }

  mutating func string() throws(SQLError) -> String {
    let introducer = key.hasPrefix("_") && isString(peek()) ? try take(.word, "").key : ""
    if introducer == "_latin1" { return MySQLLatin1.text(try stringBytes()) }
    let bytes = try stringBytes(areAsSent: !introducer.isEmpty)
    guard let text = String(validating: bytes, as: UTF8.self) else { throw SQLError(invalidUTF8: bytes) }
    return text
  }

  func isString(_ token: Token) -> Bool { token.kind == .string || token.kind == .hexadecimal }

  /// The bytes of a hexadecimal literal, or of strings that follow each other.
  ///
  /// - Parameter areAsSent: undoes the conversion from the client's character set.
  mutating func stringBytes(areAsSent: Bool = true) throws(SQLError) -> [UInt8] {
    var bytes: [UInt8] = []
    repeat {
      let part = try take(token.kind == .hexadecimal ? .hexadecimal : .string, "a string")
      let isConverted = areAsSent && part.kind == .string && mode.contains(.latin1Client)
      bytes += isConverted ? MySQLLatin1.bytes(part.text) : part.content
    } while token.kind == .string
    return bytes
  }

  mutating func integer() throws(SQLError) -> Int {
    guard token.kind == .number, let value = UInt64(lexer.text(token.start..<token.end)) else {
      throw unexpected("a whole number")
    }
    place += 1
    return Int(clamping: value)
  }

  private static let reserved = Set(
    """
    add all alter and as asc between binary by case change check collate column constraint create cross default delete desc \
    distinct div drop else except exists false fetch for force foreign from fulltext group having if ignore in index inner insert \
    intersect interval into is join key keys left like limit lock match mod natural not null offset on or order outer over \
    partition primary references regexp returning right rlike select set spatial straight_join table then to true union unique \
    update use using values when where with xor
    """.split(separator: " ").map(String.init))
}

extension Expression {
  package static func string(_ text: String) -> Expression { .constant(.string(text), location: -1) }
  package static func integer(_ value: Int) -> Expression { .constant(.integer(Int64(value)), location: -1) }
  package static let null = Expression.constant(.null, location: -1)
  package static func call(_ name: String, _ arguments: Expression...) -> Expression {
    .function(FunctionCall(name: [name], arguments: arguments))
  }
  static func bytes(_ bytes: [UInt8], isString: Bool = false) -> Expression {
    .constant(.bitString((isString ? "X" : "x") + ByteaText.hexadecimal(bytes)), location: -1)
  }
  func cast(to type: MySQLType) -> Expression { .call("_cast", self, .string(type.encoded)) }

  /// `'a'` for `_utf8mb4'a'`.
  package var withoutIntroducer: Expression {
    if case .function(let call) = self, call.name == ["_introduced"] { call.arguments[0] } else { self }
  }

  /// The value of a parameter or user variable, which can be unsigned.
  init(keepingSign value: MySQLValue) {
    self = value.type == .unsignedBigint ? .call("_without_sign", Expression(value)) : Expression(value)
  }

  /// The literal of a value.
  package init(_ value: MySQLValue) {
    switch (MySQLValue.Kind(value.type), value.value) {
    case (_, .null): self = .null
    case (.integer, .integer(let integer)): self = .integer(Int(integer))
    case (.decimal, .text(let text)): self = .constant(.decimal(text), location: -1)
    case (.double, .real(let real)):
      self = .constant(.decimal("\(real)".contains("e") ? "\(real)" : "\(real)e0"), location: -1)
    case (.bytes, .blob(let bytes)) where value.type == .binaryLiteral: self = .call("_binary", .bytes(bytes))
    case (.text, .text(let text)) where value.type == .latin1Literal: self = .call("_latin1", .string(text))
    case (.bytes, .blob(let bytes)): self = Expression.bytes(bytes).cast(to: MySQLType(.longblob))
    case (let kind, _) where kind.isTemporal:
      self = Expression.string(value.text()).cast(to: MySQLType(showing: value.type))
    default: self = .string(value.text())
    }
  }
}

extension SelectStatement {
  /// A query of these expressions.
  package init(_ values: [Expression], from: [FromItem] = [], where condition: Expression? = nil, mode: MySQLMode) {
    var core = SelectCore(targets: values.map { SelectTarget(expression: $0) })
    (core.from, core.condition) = (from, condition)
    self.init(body: .select(core))
    mysql = mode
  }
}
