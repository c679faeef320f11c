import ClientConnections
import EventLoop
import Execution
import Metadata
import MySQLParser
import MySQLSessions
import MySQLValues
import MySQLWire
import SQLParser
import SQLPlanner
import SQLTree
import SQLTypes
import SystemCatalog
import SystemViews

/// SHOW and DESCRIBE. Most are queries of `information_schema`.
@LoopActor
struct MySQLShow {
  let backend: MySQLBackend
  let show: MySQLStatement.Show
  var session: ComputeSession { backend.session }

  func run() async throws(SQLError) {
    let title = show.pattern.map { " (\($0))" } ?? ""
    switch show.subject {
    case "databases": try await list("schemata", "schema_name \(MySQLQuoting.name("Database" + title))", order: "1")
    case "tables": try await tables(title)
    case "table status": try await list("tables", Self.statusColumns, where: ofDatabase(), order: "1")
    case "columns":
      if let view = try systemView() { return try await columns(of: view) }
      let (collation, more) =
        show.isFull ? ("collation_name Collation,", ", Privileges, column_comment Comment") : ("", "")
      try await list(
        "columns",
        "column_name Field, column_type Type, \(collation) is_nullable `Null`, column_key `Key`, default_value `Default`, Extra \(more)",
        where: ofRelation())
    case "index": try await list("statistics", Self.indexColumns, where: ofRelation())
    case "engines": try await list("engines", "Engine, Support, Comment, Transactions, XA, Savepoints")
    case "collation":
      try await list(
        "collations",
        "collation_name Collation, character_set_name Charset, Id, is_default `Default`, is_compiled Compiled, Sortlen")
    case "character set":
      try await list(
        "character_sets", "character_set_name Charset, Description, default_collate_name `Default collation`, Maxlen")
    case "triggers", "events", "function status", "procedure status", "package status", "package body status":
      try await programs()
    case "create function", "create procedure", "create trigger", "create event": try await programDefinition()
    case "slave status", "replica status", "all slaves status", "all replicas status":
      try await backend.send(["Master_Host", "Slave_IO_Running", "Slave_SQL_Running", "Seconds_Behind_Master"], [])
    case "slave hosts", "replica hosts": try await backend.send(["Server_id", "Host", "Port", "Master_id"], [])
    case "master status", "binlog status":
      try await backend.send(["File", "Position", "Binlog_Do_DB", "Binlog_Ignore_DB"], [])
    case "binary logs", "master logs": throw SQLError(mysql: 1381, "You are not using binary logging")
    case "plugins": try await backend.send(["Name", "Status", "Type", "Library", "License"], [])
    case "profiles": try await backend.send(["Query_ID", "Duration", "Query"], [])
    case "profile": try await backend.send(["Status", "Duration"], [])
    case "privileges": try await list(Self.privileges, ["Privilege", "Context", "Comment"])
    case "user_variables": try await list("user_variables", "Variable_name, variable_value Value")
    case "variables": try await list(backend.variables.shown(isGlobal: show.isGlobal))
    case "status": try await list(MySQLTables(session).status(isGlobal: show.isGlobal))
    case "warnings", "errors", "count warnings", "count errors": try await warnings()
    case "processlist": try await processes()
    case "create table", "create view", "create sequence": try await definition()
    case "create database":
      try backend.checkAccess(toDatabase: show.name)
      let id = try session.catalog.schema(show.name).id
      let (collation, comment) = (session.image.mysqlCollation(ofSchema: id), session.image.mysqlComment(ofSchema: id))
      let text =
        "CREATE DATABASE \(show.isFull ? "/*!32312 IF NOT EXISTS*/ " : "")\(MySQLQuoting.name(show.name)) /*!40100 DEFAULT CHARACTER SET \(collation.characterSet) COLLATE \(collation.name) */"
        + (comment.isEmpty ? "" : " COMMENT " + MySQLQuoting.text(comment))
      try await backend.send(["Database", "Create Database"], [[.text(show.name), .text(text)]])
    case "grants" where show.name.lowercased() == "public" && session.image.role(named: show.name) == nil:
      try await backend.send(["Grants for PUBLIC"], session.image.mysqlGrants(of: nil).map { [.text($0)] })
    case "grants":
      let isOwn = session.image.role(named: show.name).map { session.image.isMember(session.roleID, of: $0.id) }
      guard show.name.isEmpty || isOwn == true || session.image.readsMySQLUsers(session.roleID) else {
        throw SQLError(mysql: 1044, "Access denied for user '\(session.user)'@'%' to database 'mysql'")
      }
      guard let role = session.image.role(named: show.name.isEmpty ? session.user : show.name) else {
        throw SQLError(mysql: 1141, "There is no user '\(show.name)'")
      }
      try await backend.send(["Grants for \(role.name)@%"], session.image.mysqlGrants(of: role).map { [.text($0)] })
    default: throw SQLError(.featureNotSupported, "SHOW \(show.subject.uppercased()) is not supported")
    }
  }

  private func tables(_ title: String) async throws(SQLError) {
    let name = show.database ?? backend.variables.database ?? ""
    let system = MySQLSchema.names(in: name.lowercased())
    guard system.isEmpty || isStored(name) else {
      try backend.checkAccess(toDatabase: name)
      return try await list(
        system.map { show.isFull ? [$0, "SYSTEM VIEW"] : [$0] },
        ["Tables_in_" + name + title] + (show.isFull ? ["Table_type"] : []))
    }
    try await list(
      "tables",
      "table_name \(MySQLQuoting.name("Tables_in_\(database())" + title))" + (show.isFull ? ", Table_type" : ""),
      where: ofDatabase(), order: "1")
  }

  /// Whether somebody has created a database with the name of a system database.
  private func isStored(_ name: String) -> Bool {
    name != "information_schema" && session.image.schema(named: name) != nil
  }

  private func systemView() throws(SQLError) -> VirtualRelation? {
    guard let view = MySQLSchema.relation(schema: show.database ?? backend.variables.database ?? "", name: show.name),
      !isStored(view.schema)
    else { return nil }
    try backend.checkAccess(toDatabase: view.schema)
    return view
  }

  private func columns(of view: VirtualRelation) async throws(SQLError) {
    let types: [SQLType: String] = [.int8: "bigint(20)", .float8: "double", .timestamptz: "timestamp"]
    let names =
      show.isFull
      ? ["Field", "Type", "Collation", "Null", "Key", "Default", "Extra", "Privileges", "Comment"]
      : ["Field", "Type", "Null", "Key", "Default", "Extra"]
    let rows = view.columns.map { column in
      let cells = [
        "Field": column.name, "Type": types[column.type.base] ?? "longtext", "Null": "YES", "Key": "", "Extra": "",
        "Privileges": "select", "Comment": "",
      ]
      return names.map { cells[$0] }
    }
    try await list(rows, names)
  }

  /// The privileges that GRANT gives an effect.
  private static let privileges = [
    ["Alter", "Databases", "With Drop, to act as the owner of all tables"],
    ["Create", "Databases", "To create objects"],
    ["Create routine", "Databases", "To create functions and procedures"],
    ["Create temporary tables", "Databases", "To create temporary tables"],
    ["Create view", "Databases", "To create views"],
    ["Delete", "Tables", "To delete rows"], ["Drop", "Databases", "With Alter, to act as the owner of all tables"],
    ["Event", "Databases", "To create events"], ["Execute", "Functions,Procedures", "To call routines"],
    ["Grant option", "Databases,Tables,Functions,Procedures", "To pass privileges on"],
    ["Insert", "Tables", "To insert rows"],
    ["References", "Databases,Tables", "To reference a table in a foreign key"], ["Select", "Tables", "To read rows"],
    ["Trigger", "Tables", "To create triggers"], ["Update", "Tables", "To update rows"],
    ["Usage", "Server Admin", "To log in"],
  ]
  private static let statusColumns = """
    table_name Name, Engine, Version, Row_format, table_rows `Rows`, Avg_row_length, Data_length, Max_data_length, Index_length,
    Data_free, Auto_increment, Create_time, Update_time, Check_time, table_collation Collation, Checksum, Create_options,
    table_comment Comment, Max_index_length, Temporary
    """
  private static let indexColumns = """
    table_name `Table`, Non_unique, index_name Key_name, Seq_in_index, Column_name, Collation, Cardinality, Sub_part, Packed,
    nullable `Null`, Index_type, Comment, Index_comment, Ignored
    """

  func database() throws(SQLError) -> String {
    if let name = show.database {
      try backend.checkAccess(toDatabase: name)
      return name.lowercased() == "information_schema" ? name : try session.catalog.schema(name).name
    }
    guard let name = backend.variables.database else { throw SQLError(mysql: 1046, "No database selected") }
    return name
  }

  private func relation(_ need: MySQLBackend.Need, command: String) throws(SQLError) -> Relation {
    try backend.describable(RelationName(schema: show.database, name: show.name), need, command: command)
  }
  private func ofDatabase() throws(SQLError) -> String { "table_schema = " + MySQLQuoting.text(try database()) }

  private func ofRelation() throws(SQLError) -> String {
    let schema = session.image.schemas[try relation(.anyOnColumn, command: "SELECT").schemaID]?.name ?? ""
    return "table_schema = \(MySQLQuoting.text(schema)) AND table_name = \(MySQLQuoting.text(show.name))"
  }

  /// - Parameter matched: the column that LIKE concerns.
  func list(
    _ relation: String, _ columns: String, where condition: String = "1", order: String = "NULL", matched: Int = 0
  )
    async throws(SQLError)
  {
    let sql = "SELECT \(columns) FROM information_schema.\(relation) WHERE \(condition) ORDER BY \(order)"
    guard case .planned(.select(let query)) = try MySQLParser.parse(sql, mode: []).statement,
      case .select(let core) = query.body
    else { return }
    try await filter(query, core.targets.map { $0.alias ?? "" }, matched: matched)
  }

  private func list(_ rows: [[String?]], _ names: [String] = ["Variable_name", "Value"]) async throws(SQLError) {
    var query = SelectStatement(body: .values(rows.map { $0.map { $0.map(Expression.string) ?? .null } }))
    query.mysql = []
    try await filter(query, names)
  }

  private func filter(_ query: SelectStatement, _ names: [String], matched: Int = 0) async throws(SQLError) {
    let condition =
      show.pattern.map { Expression.call("like", .column([names[matched]], isStar: false, location: -1), .string($0)) }
      ?? show.condition
    let rows = FromItem.subquery(
      query, isLateral: false, alias: TableAlias(name: "shown", columnNames: names), location: -1)
    try await backend.run(
      backend.plan(
        .select(SelectStatement([.column([], isStar: true, location: -1)], from: [rows], where: condition, mode: []))))
  }

  private func warnings() async throws(SQLError) {
    let noun = show.subject.hasSuffix("errors") ? "error" : "warning"
    let all = backend.warnings.filter { noun == "warning" || $0.level == "Error" }
    if show.subject.hasPrefix("count") {
      return try await backend.send(["@@session.\(noun)_count"], [[.integer(Int64(all.count))]])
    }
    try await backend.send(
      ["Level", "Code", "Message"],
      all.map { [.text($0.level), .integer(Int64($0.error.number)), .text($0.error.message)] })
  }

  private func processes() async throws(SQLError) {
    let names = ["Id", "User", "Host", "db", "Command", "Time", "State", "Info"]
    try await backend.send(names, MySQLTables(session).processes(columns: names))
  }

  private func definition() async throws(SQLError) {
    if let view = backend.postponedView(RelationName(schema: show.database, name: show.name)) {
      backend.warn(view.failure(session.image), level: "Warning")
      return try await definition(of: view.definition, security: view.security, check: view.checkOption)
    }
    switch try relation(.anyOnRelation, command: "SHOW") {
    case .table(let table) where show.subject == "create table":
      try await backend.send(
        ["Table", "Create Table"],
        [
          [
            .text(table.name),
            .text(
              MySQLDefinitionText(session.state.catalogView).createTable(of: table, context: session.conversionContext)),
          ]
        ])
    case .sequence(let sequence):
      let text =
        "CREATE SEQUENCE \(MySQLQuoting.name(sequence.name)) start with \(sequence.start) minvalue \(sequence.minimum) maxvalue \(sequence.maximum)"
        + " increment by \(sequence.increment) cache \(sequence.cache) \(sequence.isCycle ? "" : "no")cycle ENGINE=InnoDB"
      try await backend.send(["Table", "Create Table"], [[.text(sequence.name), .text(text)]])
    case .view(let view):
      try session.catalog.check(.select, on: view.id)
      try await definition(
        of: view, security: session.image.mysqlSecurity(of: view.id),
        check: session.image.properties(of: view.id).option("check_option"))
    default: throw SQLError(.wrongObjectType, "'\(show.name)' is not a \(show.subject.dropFirst(7))")
    }
  }

  private func definition(of view: ViewDefinition, security: String, check: String?) async throws(SQLError) {
    let schema = session.image.schemas[view.schemaID]?.name
    let owner = session.image.roles[view.ownerID]?.name ?? ""
    let isRenamed =
      session.state.alterationPlanner(session.image).columns(ofQuery: view.query)?.map(\.name)
      != view.columns.map(\.name)
    let columns =
      isRenamed ? " (" + view.columns.map { MySQLQuoting.name($0.name) }.joined(separator: ", ") + ")" : ""
    let query = MySQLScript.shown(view: view.query, in: schema == backend.variables.database ? schema : nil)
    let text =
      "CREATE ALGORITHM=\(view.mysqlAlgorithm) DEFINER=\(MySQLQuoting.name(owner))@`%` SQL SECURITY \(security) "
      + "VIEW \(MySQLQuoting.name(view.name))\(columns) AS \(query)"
      + (check.map { " WITH \($0.uppercased()) CHECK OPTION" } ?? "")
    try await backend.send(
      ["View", "Create View", "character_set_client", "collation_connection"],
      [[view.name, text, "utf8mb4", view.mysqlCollation.name].map(StoredValue.text)])
  }
}
