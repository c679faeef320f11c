import MySQLValues
import SQLTree
import SQLTypes

// The first word of a statement, and the statements about the session.
extension MySQLParser {
  mutating func statement() throws(SQLError) -> MySQLStatement {
    try descend()
    if token.kind == .end { return .nothing }
    if isAtQuery {
      let query = try query()
      return intoVariables.isEmpty ? .planned(.select(query)) : .into(intoVariables, query)
    }
    if ["call", "signal", "resignal", "get"].contains(key) || BodyParser.beginsCompound(token, before: peek()) {
      parsed.keepsRowCount = key == "get"
      _ = try body(of: nil)
      return .program(arguments: arguments ?? [])
    }
    let word = try take(.word, "a statement").key
    switch word {
    case "insert", "replace": return .planned(try insert(replaces: word == "replace"))
    case "update": return .planned(try update())
    case "delete": return .planned(try delete())
    case "do": return .into([], SelectStatement(try expressions(), mode: mode))
    case "load": return try load()
    case "begin", "start", "commit", "rollback", "savepoint", "release": return try transaction(word)
    case "set": return try set()
    case "use": return .use(try name(of: .database))
    case "show": return .show(try show())
    case "describe", "desc", "explain": return try explain()
    case "prepare":
      let name = try uncutName().lowercased()
      try expect("from")
      return .prepare(name: name, try expression())
    case "execute" where take("immediate"):
      return .executeImmediate(try expression(), try executeArguments())
    case "execute": return .execute(name: try uncutName().lowercased(), try executeArguments())
    case "deallocate" where take("prepare"), "drop" where take("prepare"):
      return .deallocate(name: try uncutName().lowercased())
    case "lock", "unlock": return try lockTables(word)
    case "kill":
      let onlyQuery = take(any: "query", "connection") == "query"
      return .kill(try expression(), onlyQuery: onlyQuery)
    case "analyze" where isAtQuery || ["format", "insert", "replace", "update", "delete"].contains(key):
      place -= 1
      return try explain()
    case "analyze", "optimize", "check", "repair":
      take(any: "local", "no_write_to_binlog")
      guard take(any: "table", "tables") != nil else { throw unexpected("TABLE") }
      let tables = try list { try $0.relation() }
      while take(any: "quick", "fast", "medium", "extended", "changed") != nil || take("for", "upgrade") {}
      take("persistent", "for", "all")
      return .maintenance(word, tables)
    case "flush":
      let words = tokens[place...].prefix { $0.kind != .end && $0.key != ";" }
      guard !words.contains(where: { $0.key == "lock" || $0.key == "export" }) else {
        throw unsupported("FLUSH TABLES with a lock")
      }
      place = words.endIndex
      return .nothing
    case "create", "alter", "drop", "rename", "truncate": return .definition(try definition(word))
    case "grant", "revoke": return .definition(try grant(isGrant: word == "grant"))
    case "handler", "xa", "checksum", "change", "reset", "purge", "install", "help":
      throw unsupported(word.uppercased())
    default:
      place -= 1
      throw unexpected("a statement")
    }
  }

  private mutating func executeArguments() throws(SQLError) -> [MySQLStatement.Argument] {
    guard take("using") else { return [] }
    return try list { parser in
      let (first, start, value) = (parser.token, parser.place, try parser.expression())
      let isVariable = first.kind == .variable && !first.text.hasPrefix("@@") && parser.place == start + 1
      return MySQLStatement.Argument(value: value, variable: isVariable ? first.text.lowercased() : nil)
    }
  }

  /// The option of EXPLAIN for MySQL's columns: `extended`, `partitions` or empty. No name of PostgreSQL's dialect has a zero.
  package static let tabularOption = "\0tabular"

  private mutating func explain() throws(SQLError) -> MySQLStatement {
    var options: [DefinitionOption] = []
    let variant = take(any: "extended", "partitions") ?? ""
    if take("analyze") { options.append(DefinitionOption(name: "analyze", value: .none)) }
    let format = take("format", "=") ? try word().lowercased() : "traditional"
    if format == "json" { options.append(DefinitionOption(name: "format", value: .string("json"))) }
    if format == "traditional", options.isEmpty {
      options = [DefinitionOption(name: Self.tabularOption, value: .string(variant))]
    }
    if isAtName, key != "replace" {
      var show = MySQLStatement.Show("columns")
      let table = try relation()
      (show.database, show.name, show.pattern) = (table.schema, table.name, isAtEnd ? nil : try word())
      return .show(show)
    }
    guard case .planned(let inner) = try statement() else { throw unsupported("EXPLAIN of this statement") }
    return .explain(inner, options: options)
  }

  private mutating func lockTables(_ word: String) throws(SQLError) -> MySQLStatement {
    guard take(any: "table", "tables") != nil else { throw unexpected("TABLES") }
    let locks: [(table: RelationName, writes: Bool)] =
      word == "unlock"
      ? []
      : try list { parser in
        let table = try parser.relation()
        if parser.take("as") || !["read", "write", "low_priority"].contains(parser.key) { _ = try parser.name() }
        parser.take("low_priority")
        guard let kind = parser.take(any: "read", "write") else { throw parser.unexpected("READ or WRITE") }
        parser.take("local")
        return (table: table, writes: kind == "write")
      }
    return .lockTables(read: locks.filter { !$0.writes }.map(\.table), write: locks.filter(\.writes).map(\.table))
  }

  // MARK: Transactions

  private mutating func transaction(_ word: String) throws(SQLError) -> MySQLStatement {
    take("work")
    var statement = TransactionStatement(kind: .begin)
    switch word {
    case "begin": break
    case "start":
      try expect("transaction")
      let options =
        isAtEnd
        ? [] : try list { $0.take("with", "consistent", "snapshot") ? nil : try $0.transactionOption() }
      statement.options = options.compactMap { $0 }
      return .transaction(statement, takesSnapshot: options.contains(nil))
    case "savepoint": statement.kind = .savepoint(try uncutName().lowercased())
    case "release":
      try expect("savepoint")
      statement.kind = .release(try uncutName().lowercased())
    case "rollback" where take("to"):
      take("savepoint")
      statement.kind = .rollbackTo(try uncutName().lowercased())
    default:
      statement.kind = word == "commit" ? .commit : .rollback
      statement.isChained = take("and", "chain")
      take("and", "no", "chain")
      take("no", "release")
    }
    return .transaction(statement)
  }

  private mutating func transactionOption() throws(SQLError) -> DefinitionOption {
    if take("read", "only") || take("read", "write") {
      return DefinitionOption(name: "transaction_read_only", value: .integer(peek(-1).key == "only" ? 1 : 0))
    }
    try expect("isolation", "level")
    let start = place
    guard take("serializable") || take("repeatable", "read") || take("read", "committed") || take("read", "uncommitted")
    else { throw unexpected("an isolation level") }
    return DefinitionOption(
      name: "transaction_isolation", value: .string(tokens[start..<place].map(\.key).joined(separator: " ")))
  }

  // MARK: SET

  private mutating func set() throws(SQLError) -> MySQLStatement {
    if take("transaction") { return .setTransaction(try list { try $0.transactionOption() }) }
    if take("session", "transaction") {
      return .set(
        try list { parser in
          let option = try parser.transactionOption()
          if case .string(let level) = option.value {
            return .init(name: "@@tx_isolation", value: .string(level.replacing(" ", with: "-")))
          }
          return .init(name: "@@tx_read_only", value: .integer(option.value == .integer(1) ? 1 : 0))
        })
    }
    if take("password") {
      let user = take("for") ? try changedUser() : nil
      try expect("=")
      return .definition(
        .setPassword(user: user, take("password") ? try enclosed { try $0.string() }[0] : try string()))
    }
    let isForOne = take("statement")
    let settings = try list { try $0.settings() }.flatMap { $0 }
    guard isForOne else { return .set(settings) }
    try expect("for")
    return .with(settings, try statement())
  }

  mutating func settings() throws(SQLError) -> [MySQLStatement.Setting] {
    let isForAll = take("names")
    if isForAll || take("character", "set") || take("charset") {
      var collation = take("default") ? .standard : try MySQLCollation.of(characterSet: word())
      if take("collate"), !take("default") { collation = try .named(word()) }
      let connection = isForAll ? nil : session?("@@collation_database")?.text()
      return ["client", "connection", "results"].map {
        .init(name: "@@character_set_" + $0, value: .string(collation.characterSet))
      } + [.init(name: "@@collation_connection", value: .string(connection ?? collation.name))]
    }
    let scope = take(any: "session", "local", "global")
    var name = token.kind == .variable ? try variableName() : "@@" + (try word()).lowercased()
    if name == "@@kunlog", take(".") { name += "." + (try word()).lowercased() }
    if scope == "global" || name.hasPrefix("@@global.") {
      // They can be set to what they always are.
      name = name.replacing("@@global.", with: "@@")
      if name == "@@gtid_purged" {
        try expect("=")
        _ = try string()
        parsed.omissions.append("GTID_PURGED is ignored: Kunlog is no replica of the dump's server")
        return []
      }
      guard ["@@event_scheduler", "@@log_bin_trust_function_creators"].contains(name) else {
        throw unsupported("SET GLOBAL")
      }
    }
    if !take(":=") { try expect("=") }
    if take("default") { return [.init(name: name, value: nil)] }
    let isBareWord =
      name.hasPrefix("@@") && [.word, .quotedName].contains(token.kind) && key != "null"
      && locals[token.kind == .word ? key : token.text.lowercased()] == nil
      && (peek().kind == .end || [",", ";"].contains(peek().key))
    return [.init(name: name, value: isBareWord ? .string(try word()) : try expression())]
  }

  // MARK: SHOW

  private mutating func show() throws(SQLError) -> MySQLStatement.Show {
    var show = MySQLStatement.Show("")
    show.isFull = take("full")
    show.isGlobal = take(any: "global", "session", "local", "storage") == "global"
    var words: [String] = []
    if take("count", "(", "*", ")") { words = ["count"] }
    while token.kind == .word, !["from", "in", "like", "where", "limit", "for"].contains(key),
      words.first != "create" || words.count < 2
    {
      words.append(try word().lowercased())
    }
    let synonyms = [
      "schemas": "databases", "fields": "columns", "indexes": "index", "keys": "index", "charset": "character set",
      "create schema": "create database",
    ]
    show.subject = synonyms[words.joined(separator: " ")] ?? words.joined(separator: " ")
    if take("if", "not", "exists") { show.isFull = true }
    if words.first == "create" || ["columns", "index"].contains(show.subject) && take(any: "from", "in") != nil {
      let table = try relation()
      (show.database, show.name) = (table.schema, table.name)
    }
    if take(any: "from", "in") != nil { show.database = try name() }
    if take("for") { show.name = try userName() ?? "" }
    if take("like") { show.pattern = try string() } else if take("where") { show.condition = try expression() }
    return show
  }
}
