import SQLTree
import SQLTypes

extension TreeBuilder {
  /// A statement of any kind, inside its node.
  func statement(_ value: JSONValue) throws(SQLError) -> Statement {
    guard let (type, body) = value.node else { throw SQLError(.internalError, "a statement is missing") }
    switch type {
    case "SelectStmt": return try selectStatement(body)
    case "InsertStmt": return try insert(body)
    case "UpdateStmt": return try update(body)
    case "DeleteStmt": return try delete(body)
    case "MergeStmt": return try merge(body)
    case "CopyStmt": return try copy(body)
    case "TransactionStmt": return transaction(body)
    case "ExplainStmt":
      guard let query = body["query"] else { throw SQLError(.internalError, "EXPLAIN without a statement") }
      return .explain(
        try nested { () throws(SQLError) in try self.statement(query) }, options: options(body.list("options")))
    case "PrepareStmt":
      guard let query = body["query"] else { throw SQLError(.internalError, "PREPARE without a statement") }
      let types = try all(body.list("argtypes")) { (value) throws(SQLError) in
        try self.typeName(value["TypeName"] ?? value)
      }
      return .prepare(
        name: body.string("name"), types: types,
        statement: try nested { () throws(SQLError) in try self.statement(query) })
    case "ExecuteStmt": return .execute(name: body.string("name"), parameters: try expressions(body.list("params")))
    case "DeallocateStmt": return .deallocate(name: body.optionalString("name"))
    default:
      if let statement = try publicationStatement(type, body) { return .publication(statement) }
      if let statement = try statisticsStatement(type, body) { return .statistics(statement) }
      if let statement = try routineStatement(type, body) { return statement }
      if let statement = try definition(type, body) { return statement }
      if let statement = try session(type, body) { return statement }
      body.skip()
      return .unsupported(Self.statementName(type, body), location: statementStart)
    }
  }

  /// Statements that define objects; nil for any other.
  private func definition(_ type: String, _ body: JSONValue) throws(SQLError) -> Statement? {
    switch type {
    case "CreateStmt": return try createTable(body)
    case "AlterTableStmt": return try alterTable(body)
    case "RenameStmt": return try rename(body)
    case "AlterObjectSchemaStmt": return try alterSchema(body)
    case "AlterOwnerStmt": return try alterOwner(body)
    case "IndexStmt": return try createIndex(body)
    case "CreateSeqStmt": return try createSequence(body)
    case "ViewStmt": return try createView(body)
    case "DropStmt": return drop(body)
    case "AlterSeqStmt":
      guard let relation = body["sequence"] else { return nil }
      return .alterSequence(
        relationName(relation), ifExists: body.flag("missing_ok"), options: options(body.list("options")))
    case "CreateSchemaStmt": return .createSchema(try createSchema(body))
    case "ReindexStmt", "ClusterStmt": return .reorganize(reorganize(type, body))
    case "CreatedbStmt":
      return .createDatabase(name: body.string("dbname"), options: options(body.list("options")))
    case "CreateTableAsStmt": return try createTableAs(body)
    case "RefreshMatViewStmt":
      return body["relation"].map { .refresh(relationName($0), isFilled: !body.flag("skipData")) }
    case "CommentStmt": return comment(body)
    case "DropdbStmt":
      return .drop(
        DropStatement(
          kind: .database, names: [[body.string("dbname")]], ifExists: body.flag("missing_ok"), isCascade: false))
    case "TruncateStmt":
      return .truncate(
        body.list("relations").map(relationNode), restartIdentity: body.flag("restart_seqs"),
        isCascade: body.string("behavior") == "DROP_CASCADE")
    case "CreateRoleStmt":
      return .createRole(
        name: body.string("role"), isUser: body.string("stmt_type") == "ROLESTMT_USER",
        options: options(body.list("options")))
    case "GrantStmt", "GrantRoleStmt", "AlterDefaultPrivilegesStmt": return .grant(try grant(type, body))
    case "DropOwnedStmt":
      return .dropOwned(by: grantees(body.list("roles")), isCascade: body.string("behavior") == "DROP_CASCADE")
    case "ReassignOwnedStmt":
      return .reassignOwned(by: grantees(body.list("roles")), to: try roleName(body["newrole"]))
    case "AlterRoleStmt":
      return .alterRole(name: try roleName(body["role"]), options: options(body.list("options")))
    case "DropRoleStmt":
      return .dropRole(
        names: try all(body.list("roles")) { (value) throws(SQLError) in try self.roleName(value["RoleSpec"]) },
        ifExists: body.flag("missing_ok"))
    default: return try typeStatement(type, body)
    }
  }

  private func createSchema(_ body: JSONValue) throws(SQLError) -> CreateSchemaStatement {
    let owner = try body["authrole"].map { (role) throws(SQLError) in try self.roleName(role) }
    var statement = CreateSchemaStatement(
      name: body.optionalString("schemaname") ?? owner ?? "", ifNotExists: body.flag("if_not_exists"), owner: owner)
    statement.elements = try all(body.list("schemaElts")) { (value) throws(SQLError) in try self.statement(value) }
    return statement
  }

  private func reorganize(_ type: String, _ body: JSONValue) -> ReorganizeStatement {
    let relation = body["relation"].map(relationName)
    guard type == "ReindexStmt" else {
      return ReorganizeStatement(
        command: "CLUSTER", object: relation.map { .table($0) } ?? .everything, index: body.optionalString("indexname"))
    }
    let object: ReorganizeStatement.Object
    switch (body.string("kind"), relation) {
    case ("REINDEX_OBJECT_INDEX", let index?): object = .index(index)
    case (_, let table?): object = .table(table)
    case ("REINDEX_OBJECT_SCHEMA", _): object = .schema(body.string("name"))
    default: object = .database(body.string("name"))
    }
    var statement = ReorganizeStatement(command: "REINDEX", object: object)
    statement.isConcurrent = options(body.list("params")).contains {
      $0.name == "concurrently" && ![.boolean(false), .string("false"), .string("off"), .integer(0)].contains($0.value)
    }
    return statement
  }

  /// A role by name; the empty one for CURRENT_USER.
  func roleName(_ body: JSONValue?) throws(SQLError) -> String {
    guard let body else { throw SQLError(.internalError, "a role is missing") }
    switch body.string("roletype") {
    case "ROLESPEC_CSTRING", "ROLESPEC_CURRENT_USER", "ROLESPEC_CURRENT_ROLE": return body.string("rolename")
    case let other:
      throw unsupported(other.dropFirst("ROLESPEC_".count) + " as the name of a role", at: body.location)
    }
  }

  /// Statements that control the session; nil for others.
  private func session(_ type: String, _ body: JSONValue) throws(SQLError) -> Statement? {
    switch type {
    case "VariableShowStmt": return .show(name: body.string("name"))
    case "VariableSetStmt": return try set(body)
    case "ConstraintsSetStmt":
      return .transaction(
        TransactionStatement(
          kind: .setConstraints(body.list("constraints").map(relationNode), isDeferred: body.flag("deferred"))))
    case "DiscardStmt":
      return .discard(body.string("target").dropFirst("DISCARD_".count).lowercased())
    case "DeclareCursorStmt": return .cursor(.declare(try cursor(body)))
    case "FetchStmt":
      return .cursor(.fetch(name: body.string("portalname"), direction(body), isMove: body.flag("ismove")))
    case "ClosePortalStmt": return .cursor(.close(name: body.optionalString("portalname")))

    case "LockStmt":
      return .lockTables(
        body.list("relations").map(relationNode), mode: Int(body.integer("mode")), isNoWait: body.flag("nowait"))
    // Commits are durable in the log, and these two modules are built in.
    case "CheckPointStmt": return .maintenance("CHECKPOINT")
    case "LoadStmt" where ["auto_explain", "pg_stat_statements"].contains(body.string("filename")):
      return .maintenance("LOAD")
    case "VacuumStmt":
      let tables = body.list("rels").compactMap { $0["VacuumRelation"]?["relation"] }.map(relationName)
      guard body.flag("is_vacuumcmd") else { return .analyze(tables) }
      let off: [DefinitionOption.Value] = [.boolean(false), .integer(0), .string("false"), .string("off")]
      let chosen = options(body.list("options")).filter { !off.contains($0.value) }.map(\.name)
      return .vacuum(tables, isFull: chosen.contains("full"), analyzes: chosen.contains("analyze"))
    default: return nil
    }
  }

  /// The options are bits (parsenodes.h of PostgreSQL, CURSOR_OPT).
  private func cursor(_ body: JSONValue) throws(SQLError) -> CursorStatement.Declaration {
    let options = body.integer("options")
    return CursorStatement.Declaration(
      name: body.string("portalname"), query: try selectNode(body["query"]),
      isScroll: options & 2 != 0 ? true : options & 4 != 0 ? false : nil, isHeld: options & 32 != 0,
      isBinary: options & 1 != 0)
  }

  private func direction(_ body: JSONValue) -> CursorStatement.Direction {
    let count = body.integer("howMany")
    return switch body.string("direction") {
    case "FETCH_BACKWARD": .backward(count)
    case "FETCH_ABSOLUTE": .absolute(count)
    case "FETCH_RELATIVE": .relative(count)
    default: .forward(count)
    }
  }

  func set(_ body: JSONValue) throws(SQLError) -> Statement {
    let name = body.string("name")
    let isLocal = body.flag("is_local")
    switch body.string("kind") {
    case "VAR_RESET_ALL": return .resetAll
    case "VAR_RESET": return .reset(name: name)
    case "VAR_SET_MULTI":
      if name == "TRANSACTION SNAPSHOT" {
        guard !isLocal else { throw unsupported("SET LOCAL TRANSACTION SNAPSHOT") }
        let snapshot = body.list("args").first?["A_Const"]?["sval"]?.string("sval") ?? ""
        return .setTransaction([DefinitionOption(name: "snapshot", value: .string(snapshot))], isSession: false)
      }
      return .setTransaction(options(body.list("args")), isSession: name == "SESSION CHARACTERISTICS")
    case "VAR_SET_CURRENT":
      let current = FunctionCall(name: ["current_setting"], arguments: [.constant(.string(name), location: -1)])
      return .set(name: name, values: [.function(current)], isLocal: isLocal)
    case "VAR_SET_VALUE":
      return .set(name: name, values: try expressions(body.list("args")), isLocal: isLocal)
    default: return .set(name: name, values: [], isLocal: isLocal)
    }
  }

  private func transaction(_ body: JSONValue) -> Statement {
    let kind: TransactionStatement.Kind
    switch body.string("kind") {
    case "TRANS_STMT_COMMIT": kind = .commit
    case "TRANS_STMT_ROLLBACK": kind = .rollback
    case "TRANS_STMT_SAVEPOINT": kind = .savepoint(body.string("savepoint_name"))
    case "TRANS_STMT_RELEASE": kind = .release(body.string("savepoint_name"))
    case "TRANS_STMT_ROLLBACK_TO": kind = .rollbackTo(body.string("savepoint_name"))
    case "TRANS_STMT_PREPARE": kind = .prepare(body.string("gid"))
    case "TRANS_STMT_COMMIT_PREPARED": kind = .commitPrepared(body.string("gid"))
    case "TRANS_STMT_ROLLBACK_PREPARED": kind = .rollbackPrepared(body.string("gid"))
    default: kind = .begin
    }
    var statement = TransactionStatement(
      kind: kind, options: options(body.list("options")), isChained: body.flag("chain"))
    statement.isStart = body.string("kind") == "TRANS_STMT_START"
    return .transaction(statement)
  }

  /// The options of WITH (…), roles, sequences, COPY and transactions.
  func options(_ values: [JSONValue]) -> [DefinitionOption] {
    values.map { value in
      let body = value["DefElem"] ?? value
      let name = [body.optionalString("defnamespace"), body.string("defname")].compactMap(\.self).joined(separator: ".")
      return DefinitionOption(name: name, value: optionValue(body), location: body.location)
    }
  }

  private func optionValue(_ body: JSONValue) -> DefinitionOption.Value {
    guard let (type, value) = body["arg"]?.node else { return .none }
    switch type {
    case "String": return .string(value.string("sval"))
    case "Integer": return .integer(value.integer("ival"))
    case "Float": return .decimal(Self.decimal(value.string("fval")))
    case "Boolean": return .boolean(value.flag("boolval"))
    case "A_Star": return .star
    case "TypeName": return .name(value.names("names"))
    case "List":
      return .names(
        value.list("items").map { item in
          item["RoleSpec"]?.string("rolename") ?? item.name
        })
    case "A_Const":
      switch constant(value) {
      case .constant(.string(let text), location: _): return .string(text)
      case .constant(.integer(let number), location: _): return .integer(number)
      case .constant(.decimal(let text), location: _): return .decimal(text)
      case .constant(.boolean(let flag), location: _): return .boolean(flag)
      default: return .none
      }
    default: return .none
    }
  }
}
