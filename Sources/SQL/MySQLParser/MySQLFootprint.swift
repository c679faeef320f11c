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
    var parser = try MySQLParser(text, mode: mode, readsAllVersions: true)
    self = try parser.footprint()
  }
}

extension MySQLParser {
  fileprivate mutating func footprint() throws(SQLError) -> MySQLFootprint {
    while take("set", "statement") { try skip(past: "for") }
    // MariaDB replaces events that a reader does not need with comments.
    if token.kind == .end { return .nothing }
    let verb = try take(.word, "a statement").key
    switch verb {
    case "grant", "revoke", "flush": return .nothing
    case "set" where take("password") || take("default", "role"): return .nothing
    case "savepoint": return .savepoint(try word())
    case "release" where take("savepoint"): return .nothing
    case "rollback":
      take("work")
      return .rollback(to: take("to", "savepoint") || take("to") ? try word() : nil)
    case "xa":
      guard let step = take(any: "end", "commit", "rollback") else { throw unexpected() }
      let id = lexer.text(location..<lexer.bytes.count)
      return step == "end" ? .endBranch(id) : .decideBranch(id, commits: step == "commit")
    case "analyze", "optimize", "repair":
      // MariaDB's ANALYZE UPDATE runs the update.
      return take(any: "table", "tables", "view") != nil ? .nothing : .write(mentions: try mentions())
    case "truncate":
      take("table")
      let table = try wholeName()
      if take(any: "wait", "nowait") == "wait" { _ = try take(.number, "a number") }
      try expectEnd()
      return .truncate(table)
    case "insert", "replace", "update", "delete", "load", "select", "with", "do", "call":
      return .write(mentions: try mentions())
    case "create", "alter", "drop", "rename": return try footprint(ofDefinition: verb)
    default: throw unexpected()
    }
  }

  private mutating func footprint(ofDefinition verb: String) throws(SQLError) -> MySQLFootprint {
    let replaces = take("or", "replace")
    if take("algorithm", "=") { _ = try word() }
    if take("definer", "=") { _ = try userName() }
    if take("sql", "security") { _ = try word() }
    let isTemporary = take("temporary")
    while take(any: "online", "ignore", "unique", "fulltext", "spatial", "vector", "aggregate", "undo") != nil {}
    let noun = take("package", "body") ? "package" : try take(.word, "a kind of object").key
    let isOptional = takeCondition()
    switch noun {
    case "user", "role", "server", "tablespace", "logfile", "instance", "resource", "reference": return .nothing
    case _ where isTemporary && verb == "drop": return .nothing
    case "database", "schema":
      guard verb == "alter" else { return verb == "create" && !replaces ? .nothing : .dropDatabase(try word()) }
      let options = ["default", "character", "char", "charset", "collate", "comment", "encryption", "read"]
      return .alterDatabase(options.contains(key) ? nil : try word())
    case "index", "trigger":
      let name = try wholeName()
      if noun == "trigger", verb == "drop" { return .defineObjects([name]) }
      try skip(past: "on")
      var table = try wholeName()
      table.schema = table.schema ?? name.schema
      return .alterTables([table])
    case "view", "sequence", "procedure", "function", "package", "event":
      return .defineObjects(try list { try $0.wholeName() } + (verb == "alter" ? otherTargets() : []))
    case "table", "tables":
      if verb == "drop" { return .dropTables(try list { try $0.wholeName() }) }
      if verb == "rename" { return .alterTables(try list { try $0.renaming() }.flatMap { $0 }) }
      let table = try wholeName()
      if verb == "alter" { return .alterTables(try [table] + otherTargets()) }
      let hasQuery = tokens[place...].contains { $0.key == "select" }
      return .createTable(
        table, isTemporary: isTemporary, ifNotExists: isOptional, mentions: hasQuery ? try mentions() : [])
    default: throw unexpected()
    }
  }

  /// Unlike `relation`, it does not shorten names.
  private mutating func wholeName() throws(SQLError) -> RelationName {
    take(".")
    let first = try word()
    return take(".")
      ? RelationName(schema: first, name: try word(), location: -1) : RelationName(name: first, location: -1)
  }

  private mutating func renaming() throws(SQLError) -> [RelationName] {
    let old = try wholeName()
    try skip(past: "to")
    return [old, try wholeName()]
  }

  /// In the rest of an ALTER: a new name, and tables that exchange rows with a partition. Both keywords are reserved.
  private mutating func otherTargets() throws(SQLError) -> [RelationName] {
    var names: [RelationName] = []
    while token.kind != .end {
      if peek(-1).key == "." || take(any: "table", "rename") == nil {
        place += 1
      } else if !["column", "index", "key"].contains(key) {
        take(any: "to", "as", "=")
        names.append(try wholeName())
      }
    }
    return names
  }

  private mutating func mentions() throws(SQLError) -> [RelationName] {
    var names: [RelationName] = []
    func isName(_ token: Token) -> Bool { token.kind == .word || token.kind == .quotedName }
    while token.kind != .end {
      if isName(token), peek().key != "." || isName(peek(2)) { names.append(try wholeName()) } else { place += 1 }
    }
    return names
  }

  /// Skips to behind a keyword that stands outside of parentheses.
  private mutating func skip(past keyword: String) throws(SQLError) {
    var open = 0
    while open > 0 || !take(keyword) {
      guard token.kind != .end else { throw unexpected(keyword.uppercased()) }
      open += key == "(" ? 1 : key == ")" ? -1 : 0
      place += 1
    }
  }
}
