import MySQLValues
import SQLTree
import SQLTypes

// CREATE, ALTER, DROP, RENAME and TRUNCATE, behind their first word.
extension MySQLParser {
  typealias Change = MySQLDefinition.Change

  mutating func definition(_ verb: String) throws(SQLError) -> MySQLDefinition {
    if verb == "truncate" {
      take("table")
      return .truncate(try relation())
    }
    let orReplace = take("or", "replace")
    let isTemptable = take("algorithm", "=") ? try word().lowercased() == "temptable" : nil
    let hasDefiner = take("definer", "=")
    let definer = hasDefiner ? try userName() : nil
    let isInvoker = take("sql", "security") ? try word().lowercased() == "invoker" : nil
    if verb == "create", peek().key == "function" { take("aggregate") }
    if let kind = MySQLProgram.Kind(rawValue: key) {
      place += 1
      return try programDefinition(verb, kind, definer: definer, orReplace: orReplace)
    }
    let modifier = take(any: "temporary", "unique", "fulltext", "online", "ignore")
    guard let noun = take(any: "table", "tables", "index", "view", "database", "schema", "user", "sequence") else {
      let known = ["package", "role", "server", "spatial", "tablespace"]
      throw known.contains(key) ? unsupported("\(verb) \(key)".uppercased()) : unexpected()
    }
    let isOptional = takeCondition()
    switch (verb, ["tables": "table", "schema": "database"][noun] ?? noun) {
    case ("create", "table"):
      return try createTable(
        .init(
          name: try relation(isNew: true), ifNotExists: isOptional, orReplace: orReplace,
          isTemporary: modifier == "temporary")
      )
    case ("alter", "table"):
      let name = try relation()
      var changes = try list { try $0.alteration() }.flatMap { $0 }
      if key == "partition" || key == "remove" { changes += try alteration() }
      return .alterTable(name, ifExists: isOptional, changes)
    case ("rename", "table"):
      let pairs = try list { parser in
        let old = try parser.relation()
        try parser.expect("to")
        return (old, try parser.relation(isNew: true))
      }
      return .renameTables(from: pairs.map(\.0), to: pairs.map(\.1))
    case ("drop", "table"), ("drop", "view"):
      let names = try list { try $0.relation() }
      take(any: "cascade", "restrict")
      guard noun == "view" else {
        return .dropTables(names, ifExists: isOptional, isTemporary: modifier == "temporary")
      }
      return .dropViews(names, ifExists: isOptional)
    case ("create", "index"), ("drop", "index"):
      let name = try word()
      try skipIndexOptions()
      try expect("on")
      let table = try relation()
      let change: Change? =
        verb == "drop"
        ? .dropKey(name)
        : try index(modifier == "unique" ? .unique : modifier == "fulltext" ? .fulltext : .plain, name: name)
      try skipIndexOptions()
      return .alterTable(
        table, ifExists: false,
        (orReplace ? [.ifPossible(.dropKey(name))] : []) + (change.map { [isOptional ? .ifPossible($0) : $0] } ?? []))
    case ("create", "view"), ("alter", "view"):
      return .createView(
        try view(orReplace: orReplace || verb == "alter", isNew: verb == "create"), ifNotExists: isOptional,
        definer: hasDefiner ? definer ?? "" : nil, isInvoker: isInvoker, isTemptable: isTemptable,
        isAlter: verb == "alter")
    case ("create", "database"):
      return .createDatabase(try name(of: .database, isNew: true), ifNotExists: isOptional, try .init(&self))
    case ("alter", "database"):
      let isOption = key == "character" || key == "charset" || peek().kind == .string || peek().key == "="
      return .alterDatabase(
        isAtName && !isOption ? try name(of: .database) : nil, try .init(&self))
    case ("drop", "database"): return .dropDatabase(try name(of: .database), ifExists: isOptional)
    case ("create", "user"):
      return .createUser(
        try changedUser() ?? "", password: key == "identified" ? try password() : nil, ifNotExists: isOptional)
    case (_, "sequence") where verb != "rename": return .common(try sequence(verb, isOptional: isOptional))
    case ("alter", "user"): return .setPassword(user: try changedUser(), try password())
    case ("drop", "user"):
      return .common(.dropRole(names: try list { try $0.changedUser() ?? "" }, ifExists: isOptional))
    default: throw unsupported("\(verb) \(noun)".uppercased())
    }
  }

  /// IF EXISTS or IF NOT EXISTS.
  mutating func takeCondition() -> Bool { take("if", "exists") || take("if", "not", "exists") }

  /// `'name'@'host'`; a role is the same from every host. nil for CURRENT_USER.
  mutating func userName() throws(SQLError) -> String? {
    if take("current_user", "(", ")") || take("current_user") { return nil }
    let name = try word()
    if token.kind == .variable { place += 1 }
    return name
  }

  /// The same in a statement that changes the account, which warns that the host does not limit the change.
  mutating func changedUser() throws(SQLError) -> String? {
    let (host, name) = (peek(), try userName())
    if let name, host.kind == .variable, host.text != "@%" { parsed.accountsWithHosts.append(name + host.text) }
    return name
  }

  /// GRANT and REVOKE.
  mutating func grant(isGrant: Bool) throws(SQLError) -> MySQLDefinition {
    let privileges = try list { parser in
      var words: [String] = []
      repeat {
        words.append(try parser.word().lowercased())
      } while parser.token.kind == .word && !["on", "to", "from"].contains(parser.key)
      return GrantStatement.Privilege(
        name: words.joined(separator: " "), columns: parser.key == "(" ? try parser.names() : [])
    }
    try expect("on")
    let kind = take(any: "table", "function", "procedure") ?? "table"
    var objects = GrantStatement.Objects.contents(ofSchema: nil)
    if kind != "table" {
      let name = try relation()
      objects = .routines([.init([name.schema, name.name.lowercased()].compactMap { $0 }, types: nil, kind: kind)])
    } else if !take("*", ".", "*") {
      let name = try relation()
      objects = take(".", "*") ? .contents(ofSchema: name.name.replacing("\\_", with: "_")) : .named([name])
    }
    try expect(isGrant ? "to" : "from")
    var passwords: [ExactText: String] = [:]
    let users = try list { parser in
      let user = parser.take("public") ? "public" : try parser.changedUser() ?? ""
      if parser.key == "identified" { passwords[user] = try parser.password() }
      return user
    }
    return .grant(
      GrantStatement(
        isGrant: isGrant, privileges, on: kind == "table" ? .table : .function, objects, grantees: users,
        hasOption: take("with", "grant", "option")),
      passwords: passwords)
  }

  private mutating func password() throws(SQLError) -> String {
    try expect("identified")
    if take(any: "with", "via") != nil { _ = try word() }
    try expect("by")
    return try string()
  }

  private mutating func view(orReplace: Bool, isNew: Bool) throws(SQLError) -> CreateViewStatement {
    let (name, columns) = (try relation(isNew: isNew), key == "(" ? try enclosed { try $0.newName() } : [])
    try expect("as")
    (session, isInView) = (nil, true)
    let (start, query) = (place, try query())
    let keys = Set(tokens[start..<place].map(\.key))
    let listsJoin = keys.contains("*") && !keys.isDisjoint(with: ["using", "natural"])
    let text =
      (mode.contains(.pipesAsConcat) ? Self.pipesMark : Self.viewMark) + (listsJoin ? Self.joinsMark : "")
      + lexer.requoted(tokens[start..<place], quote: "\"")
    var view = CreateViewStatement(
      name: name, columnNames: columns, query: query, queryText: text, orReplace: orReplace)
    if take("with") {
      view.options = [
        DefinitionOption(name: "check_option", value: .string(take(any: "local", "cascaded") ?? "cascaded"))
      ]
      try expect("check", "option")
    }
    return view
  }

  // MARK: Tables

  private mutating func createTable(_ head: MySQLDefinition.Table) throws(SQLError) -> MySQLDefinition {
    var table = head
    if take("like") || take("(", "like") {
      table.like = try relation()
      take(")")
      return .createTable(table)
    }
    if key == "(", !isAtSubquery { table.changes = try enclosed { try $0.element() }.flatMap { $0 } }
    while let changes = try tableOption() {
      table.changes += changes
      take(",")
    }
    if take("partition", "by") { table.partitioning = try PartitionParser.partitioning(&self) }
    (table.ignores, table.replaces) = (take("ignore"), take("replace"))
    isInTableQuery = true
    defer { isInTableQuery = false }
    if take("as") || isAtQuery { table.query = try query() }
    return .createTable(table)
  }

  /// nil if none follows; empty for one that concerns only MySQL's storage.
  mutating func tableOption() throws(SQLError) -> [Change]? {
    if peek().key == "engine" { take("storage") }
    if let collation = try collation() { return [.collation(collation, converts: false)] }
    guard
      let name = take(
        any: "auto_increment", "comment", "shard", "tablegroup", "shard_class", "cold_after", "engine", "row_format",
        "max_rows", "min_rows", "avg_row_length", "pack_keys", "checksum", "page_checksum", "delay_key_write",
        "key_block_size", "stats_persistent", "stats_auto_recalc", "stats_sample_pages", "transactional", "algorithm",
        "lock", "tablespace", "nodegroup")
    else { return nil }
    take("=")
    if name == "auto_increment" { return [.autoIncrement(Int64(try integer()))] }
    if name == "comment" { return [.comment(try string())] }
    let value: DefinitionOption.Value =
      token.kind == .number ? .integer(Int64(try integer())) : .string(take(any: "all") != nil ? "all" : try word())
    if name == "algorithm", case .string(let word) = value, word.lowercased() == "copy" { return [.copyAlgorithm] }
    return ["shard", "tablegroup", "shard_class", "cold_after"].contains(name)
      ? [.option(DefinitionOption(name: name, value: value))] : []
  }

  private mutating func alteration() throws(SQLError) -> [Change] {
    if var changes = try tableOption() {
      while let more = try tableOption() { changes += more }
      return changes
    }
    if take("disable", "keys") || take("enable", "keys") || take("force") { return [] }
    if take("convert", "to"), let collation = try collation() { return [.collation(collation, converts: true)] }
    if take("partition", "by") { return [.repartition(try PartitionParser.partitioning(&self))] }
    if take("remove", "partitioning") { return [.repartition(nil)] }
    if take("coalesce", "partition") { return [.addHashPartitions(try -integer())] }
    if take("add", "partition", "partitions") { return [.addHashPartitions(try integer())] }
    if take("reorganize", "partition") {
      let names = try list { try $0.name(of: .partition) }
      try expect("into")
      return [.replacePartitions(names, try PartitionParser.partitions(&self))]
    }
    guard let verb = take(any: "add", "drop", "change", "modify", "alter", "rename", "truncate") else {
      throw unexpected()
    }
    if take("partition") {
      return [
        verb == "add"
          ? .addPartitions(try PartitionParser.partitions(&self))
          : .dropPartitions(try list { try $0.name(of: .partition) }, onlyRows: verb == "truncate")
      ]
    }
    if verb == "drop", take("primary", "key") { return [.dropKey("PRIMARY")] }
    let noun =
      verb == "add"
      ? take(any: "column")
      : take("foreign", "key") ? "constraint" : take(any: "column", "index", "key", "constraint", "check")
    let isOptional = takeCondition()
    let changes = try alteration(verb, noun)
    return isOptional ? changes.map { .ifPossible($0) } : changes
  }

  private mutating func alteration(_ verb: String, _ noun: String?) throws(SQLError) -> [Change] {
    switch (verb, noun) {
    case ("add", _): return key == "(" ? try enclosed { try $0.element() }.flatMap { $0 } : try element()
    case ("drop", "index"), ("drop", "key"): return [.dropKey(try word())]
    case ("drop", "constraint"), ("drop", "check"): return [.dropConstraint(try uncutName())]
    case ("drop", _):
      defer { take(any: "cascade", "restrict") }
      return [.dropColumn(try name())]
    case ("change", _), ("modify", _):
      let old = try name()
      let (column, others) = try column(named: verb == "change" ? newName() : old)
      return [.changeColumn(old, column)] + others
    case ("alter", _):
      let name = try name()
      if take("drop", "default") { return [.setDefault(name, nil)] }
      try expect("set", "default")
      return [.setDefault(name, try written())]
    case ("rename", nil):
      take(any: "to", "as")
      return [.rename(try relation(isNew: true))]
    case ("rename", _):
      let old = try word()
      try expect("to")
      return [
        noun == "column" ? .renameColumn(CharacterLength.name(old), to: try newName()) : .renameKey(old, to: try word())
      ]
    default: throw unexpected()
    }
  }

}
