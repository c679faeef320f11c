import MySQLValues
import SQLTree
import SQLTypes

/// What a statement that MariaDB or MySQL has run can have changed.
///
/// Only the clauses that name changed objects are parsed, so this also works for statements that Kunlog cannot run.
package enum MySQLFootprint: Sendable {
  /// Statistics, caches, accounts, privileges, or the server's configuration.
  case nothing
  case savepoint(String)
  /// Without a savepoint, of the whole transaction.
  case rollback(to: String?)
  /// XA END, with the transaction's identifier.
  case endBranch(String)
  /// XA COMMIT or XA ROLLBACK.
  case decideBranch(String, commits: Bool)
  case truncate(RelationName)
  /// With the names that its query mentions.
  case createTable(RelationName, isTemporary: Bool, ifNotExists: Bool, mentions: [RelationName])
  /// Also their indexes and new triggers. A renamed table has both names here.
  case alterTables([RelationName])
  case dropTables([RelationName])
  /// Views, routines, events, sequences and dropped triggers.
  case defineObjects([RelationName])
  /// nil: the current database.
  case alterDatabase(String?)
  case dropDatabase(String)
  /// A write or a call, with everything in it that could be the name of a table or routine.
  case write(mentions: [RelationName])

  /// - Throws: if the kind of statement is unknown.
  package init(logged text: String, mode: MySQLMode) throws(SQLError) {
    var reader = FootprintReader(parser: try MySQLParser(text, mode: mode, readsAllVersions: true))
    self = try reader.footprint()
  }
}

private struct FootprintReader {
  var parser: MySQLParser

  mutating func footprint() throws(SQLError) -> MySQLFootprint {
    while parser.take("set", "statement") { try skip(past: "for") }
    // MariaDB replaces events that a reader does not need with comments.
    if parser.token.kind == .end { return .nothing }
    let verb = try parser.take(.word, "a statement").key
    switch verb {
    case "grant", "revoke", "flush": return .nothing
    case "set" where parser.take("password") || parser.take("default", "role"): return .nothing
    case "savepoint": return .savepoint(try parser.word())
    case "release" where parser.take("savepoint"): return .nothing
    case "rollback":
      parser.take("work")
      return .rollback(to: parser.take("to", "savepoint") || parser.take("to") ? try parser.word() : nil)
    case "xa":
      guard let step = parser.take(any: "end", "commit", "rollback") else { throw parser.unexpected() }
      let id = parser.lexer.text(parser.location..<parser.lexer.bytes.count)
      return step == "end" ? .endBranch(id) : .decideBranch(id, commits: step == "commit")
    case "analyze", "optimize", "repair":
      // MariaDB's ANALYZE UPDATE runs the update.
      return parser.take(any: "table", "tables", "view") != nil ? .nothing : .write(mentions: try mentions())
    case "truncate":
      parser.take("table")
      let table = try wholeName()
      if parser.take(any: "wait", "nowait") == "wait" { _ = try parser.take(.number, "a number") }
      try parser.expectEnd()
      return .truncate(table)
    case "insert", "replace", "update", "delete", "load", "select", "with", "do", "call":
      return .write(mentions: try mentions())
    case "create", "alter", "drop", "rename": return try footprint(ofDefinition: verb)
    default: throw parser.unexpected()
    }
  }

  private mutating func footprint(ofDefinition verb: String) throws(SQLError) -> MySQLFootprint {
    let replaces = parser.take("or", "replace")
    if parser.take("algorithm", "=") { _ = try parser.word() }
    if parser.take("definer", "=") { _ = try parser.userName() }
    if parser.take("sql", "security") { _ = try parser.word() }
    let isTemporary = parser.take("temporary")
    while parser.take(any: "online", "ignore", "unique", "fulltext", "spatial", "vector", "aggregate", "undo") != nil {}
    let noun = parser.take("package", "body") ? "package" : try parser.take(.word, "a kind of object").key
    let isOptional = parser.takeCondition()
    switch noun {
    case "user", "role", "server", "tablespace", "logfile", "instance", "resource", "reference": return .nothing
    case _ where isTemporary && verb == "drop": return .nothing
    case "database", "schema":
      guard verb == "alter" else { return verb == "create" && !replaces ? .nothing : .dropDatabase(try parser.word()) }
      let options = ["default", "character", "char", "charset", "collate", "comment", "encryption", "read"]
      return .alterDatabase(options.contains(parser.key) ? nil : try parser.word())
    case "index", "trigger":
      let name = try wholeName()
      if noun == "trigger", verb == "drop" { return .defineObjects([name]) }
      try skip(past: "on")
      var table = try wholeName()
      table.schema = table.schema ?? name.schema
      return .alterTables([table])
    case "view", "sequence", "procedure", "function", "package", "event":
      return .defineObjects(try wholeNames() + (verb == "alter" ? otherTargets() : []))
    case "table", "tables":
      if verb == "drop" { return .dropTables(try wholeNames()) }
      if verb == "rename" { return .alterTables(try renamings()) }
      let table = try wholeName()
      if verb == "alter" { return .alterTables(try [table] + otherTargets()) }
      let hasQuery = parser.tokens[parser.place...].contains { $0.key == "select" }
      return .createTable(
        table, isTemporary: isTemporary, ifNotExists: isOptional, mentions: hasQuery ? try mentions() : [])
    default: throw parser.unexpected()
    }
  }

  /// Unlike `relation`, it does not shorten names.
  private mutating func wholeName() throws(SQLError) -> RelationName {
    parser.take(".")
    let first = try parser.word()
    return parser.take(".")
      ? RelationName(schema: first, name: try parser.word(), location: -1) : RelationName(name: first, location: -1)
  }

  private mutating func wholeNames() throws(SQLError) -> [RelationName] {
    var names: [RelationName] = []
    repeat { names.append(try wholeName()) } while parser.take(",")
    return names
  }

  private mutating func renamings() throws(SQLError) -> [RelationName] {
    var names: [RelationName] = []
    repeat {
      names.append(try wholeName())
      try skip(past: "to")
      names.append(try wholeName())
    } while parser.take(",")
    return names
  }

  /// In the rest of an ALTER: a new name, and tables that exchange rows with a partition. Both keywords are reserved.
  private mutating func otherTargets() throws(SQLError) -> [RelationName] {
    var names: [RelationName] = []
    while parser.token.kind != .end {
      if parser.peek(-1).key == "." || parser.take(any: "table", "rename") == nil {
        parser.place += 1
      } else if !["column", "index", "key"].contains(parser.key) {
        parser.take(any: "to", "as", "=")
        names.append(try wholeName())
      }
    }
    return names
  }

  private mutating func mentions() throws(SQLError) -> [RelationName] {
    var names: [RelationName] = []
    func isName(_ token: Token) -> Bool { token.kind == .word || token.kind == .quotedName }
    while parser.token.kind != .end {
      if isName(parser.token), parser.peek().key != "." || isName(parser.peek(2)) {
        names.append(try wholeName())
      } else {
        parser.place += 1
      }
    }
    return names
  }

  /// Skips to behind a keyword that stands outside of parentheses.
  private mutating func skip(past keyword: String) throws(SQLError) {
    var open = 0
    while open > 0 || !parser.take(keyword) {
      guard parser.token.kind != .end else { throw parser.unexpected(keyword.uppercased()) }
      open += parser.key == "(" ? 1 : parser.key == ")" ? -1 : 0
      parser.place += 1
    }
  }
}
