import SQLTree
import SQLTypes

/// ALTER of relations and schemas. nil: a statement that is not supported.
extension TreeBuilder {
  func alterTable(_ body: JSONValue) throws(SQLError) -> Statement? {
    guard let relation = body["relation"] else { return nil }
    let name = relationName(relation)
    let commands = body.list("cmds").map { $0["AlterTableCmd"] ?? $0 }
    if body.string("objtype") == "OBJECT_TYPE" { return try alterAttributes(name, commands) }
    let setsIndexOptions =
      body.string("objtype") == "OBJECT_INDEX"
      && commands.allSatisfy {
        ["AT_SetRelOptions", "AT_ResetRelOptions", "AT_SetStatistics"].contains($0.string("subtype"))
      }
    guard
      body.string("objtype") == "OBJECT_TABLE" || setsIndexOptions
        || commands.first?.string("subtype") == "AT_AttachPartition"
    else {
      // ALTER VIEW, ALTER SEQUENCE and their like arrive here with OWNER TO.
      guard let kind = Self.kind(body.string("objtype")), commands.count == 1,
        commands[0].string("subtype") == "AT_ChangeOwner"
      else { return nil }
      return .alterObject(
        AlterObjectStatement(
          kind: kind, name: name, ifExists: body.flag("missing_ok"),
          change: .owner(try roleName(commands[0]["newowner"]))))
    }
    if commands.count == 1, commands[0].string("subtype") == "AT_ChangeOwner" {
      return .alterObject(
        AlterObjectStatement(
          kind: .table, name: name, ifExists: body.flag("missing_ok"),
          change: .owner(try roleName(commands[0]["newowner"]))))
    }
    var statement = AlterTableStatement(name: name, ifExists: body.flag("missing_ok"))
    statement.setsIndexOptions = setsIndexOptions
    for command in commands {
      let list = command["def"]?["List"]?.list("items") ?? []
      switch command.string("subtype") {
      case "AT_SetRelOptions": statement.set += options(list)
      case "AT_ResetRelOptions": statement.reset += options(list)
      case "AT_SetStatistics" where setsIndexOptions: command.skip()
      default: statement.actions.append(try tableAction(command))
      }
    }
    return .alterTable(statement)
  }

  private func tableAction(_ command: JSONValue) throws(SQLError) -> AlterTableAction {
    let name = command.string("name")
    let isLenient = command.flag("missing_ok")
    let isCascade = command.string("behavior") == "DROP_CASCADE"
    let definition = command["def"]
    switch command.string("subtype") {
    case "AT_AddColumn":
      return .addColumn(try column(definition?["ColumnDef"] ?? command), ifNotExists: isLenient)
    case "AT_DropColumn": return .dropColumn(name, ifExists: isLenient, isCascade: isCascade)
    case "AT_ColumnDefault": return .setDefault(name, try optionalExpression(definition))
    case "AT_DropNotNull": return .setNotNull(name, false)
    case "AT_SetNotNull": return .setNotNull(name, true)
    case "AT_DropExpression": return .dropExpression(name, ifExists: isLenient)
    case "AT_AlterColumnType":
      guard let column = definition?["ColumnDef"], let type = column["typeName"] else { break }
      return .setType(
        name, try typeName(type), collation: column["collClause"].map { $0.names("collname") },
        using: try optionalExpression(column["raw_default"]))
    case "AT_AddConstraint":
      guard let constraint = definition?["Constraint"] else { break }
      return .addConstraint(try self.constraint(constraint))
    case "AT_DropConstraint": return .dropConstraint(name, ifExists: isLenient, isCascade: isCascade)
    case "AT_ValidateConstraint": return .validateConstraint(name)
    default: return try rareAction(command, name, isLenient: isLenient)
    }
    throw SQLError(.internalError, "ALTER TABLE without a definition")
  }

  private func rareAction(
    _ command: JSONValue, _ name: String, isLenient: Bool
  ) throws(SQLError) -> AlterTableAction {
    let definition = command["def"]
    switch command.string("subtype") {
    case "AT_AddIdentity":
      let identity = definition?["Constraint"] ?? command
      return .addIdentity(
        name, isAlways: identity.string("generated_when") == "a", options: options(identity.list("options")))
    case "AT_SetIdentity":
      var isAlways: Bool?
      var rest: [JSONValue] = []
      for item in definition?["List"]?.list("items") ?? [] {
        let option = item["DefElem"] ?? item
        if option.string("defname") == "generated" {
          // The grammar gives the letter's code: a, or d.
          isAlways = option["arg"]?["Integer"]?["ival"]?.integer == 97
        } else {
          rest.append(item)
        }
      }
      return .setIdentity(name, isAlways: isAlways, options: options(rest))
    case "AT_DropIdentity": return .dropIdentity(name, ifExists: isLenient)
    case "AT_AttachPartition", "AT_DetachPartition":
      guard let partition = definition?["PartitionCmd"], let relation = partition["name"] else { break }
      guard command.string("subtype") == "AT_AttachPartition" else {
        return .detachPartition(relationName(relation))
      }
      guard let bound = partition["bound"] else { return .attachIndex(relationName(relation)) }
      return .attachPartition(relationName(relation), try partitionBound(bound))
    case "AT_AddInherit", "AT_DropInherit":
      guard let definition else { break }
      return .inherit(relationNode(definition), command.string("subtype") == "AT_AddInherit")
    case "AT_AlterConstraint":
      guard let constraint = definition?["ATAlterConstraint"] else { break }
      if constraint.flag("alterEnforceability") { throw unsupported("ALTER CONSTRAINT … ENFORCED") }
      return .alterConstraint(
        constraint.string("conname"), isDeferrable: constraint.flag("deferrable"),
        isInitiallyDeferred: constraint.flag("initdeferred"))
    case "AT_ClusterOn": return .clusterOn
    case "AT_SetLogged": return .setLogged(true)
    case "AT_SetUnLogged": return .setLogged(false)
    case "AT_DropOids", "AT_SetStatistics", "AT_SetStorage", "AT_SetCompression",
      "AT_SetOptions", "AT_ResetOptions", "AT_DropCluster":
      command.skip()
      return .withoutEffect
    case "AT_ReplicaIdentity":
      guard let identity = definition?["ReplicaIdentityStmt"] else { break }
      return .replicaIdentity(identity.string("identity_type"), index: identity.string("name"))
    case let other:
      command.skip()
      return .unsupported("ALTER TABLE … \(Self.words(String(other.dropFirst(3))))")
    }
    throw SQLError(.internalError, "ALTER TABLE without a definition")
  }

  private static func kind(_ type: String) -> AlterObjectStatement.Kind? {
    switch type {
    case "OBJECT_TABLE": .table
    case "OBJECT_INDEX": .index
    case "OBJECT_SEQUENCE": .sequence
    case "OBJECT_VIEW": .view
    case "OBJECT_MATVIEW": .materializedView
    case "OBJECT_SCHEMA": .schema
    case "OBJECT_DATABASE": .database
    default: nil
    }
  }

  func rename(_ body: JSONValue) throws(SQLError) -> Statement? {
    let newName = body.string("newname")
    if body.string("renameType") == "OBJECT_ATTRIBUTE", let relation = body["relation"] {
      return .type(.alterAttributes(relationName(relation), [.rename(body.string("subname"), to: newName)]))
    }
    if let statement = alterType(body.string("renameType"), body["object"], .name(newName)) { return statement }
    if body.string("renameType") == "OBJECT_DOMCONSTRAINT" {
      return alterType(
        "OBJECT_DOMAIN", body["object"], .constraintName(body.string("subname"), to: newName))
    }
    let change: AlterObjectStatement.Change
    var type = body.string("renameType")
    switch type {
    case "OBJECT_COLUMN":
      change = .columnName(body.string("subname"), to: newName)
      type = body.string("relationType")
    case "OBJECT_TABCONSTRAINT":
      change = .constraintName(body.string("subname"), to: newName)
      type = "OBJECT_TABLE"
    default: change = .name(newName)
    }
    guard let kind = Self.kind(type) else { return nil }
    let name =
      kind == .schema || kind == .database
      ? RelationName(name: body.string("subname")) : body["relation"].map(relationName)
    guard let name else { return nil }
    return .alterObject(
      AlterObjectStatement(kind: kind, name: name, ifExists: body.flag("missing_ok"), change: change))
  }

  func alterSchema(_ body: JSONValue) throws(SQLError) -> Statement? {
    let change = AlterObjectStatement.Change.schema(body.string("newschema"))
    if let statement = alterType(body.string("objectType"), body["object"], change) { return statement }
    guard let kind = Self.kind(body.string("objectType")), let relation = body["relation"] else { return nil }
    return .alterObject(
      AlterObjectStatement(
        kind: kind, name: relationName(relation), ifExists: body.flag("missing_ok"), change: change))
  }

  func alterOwner(_ body: JSONValue) throws(SQLError) -> Statement? {
    guard let kind = Self.kind(body.string("objectType")) else {
      return alterType(body.string("objectType"), body["object"], .owner(try roleName(body["newowner"])))
    }
    guard let object = body["object"] else { return nil }
    return .alterObject(
      AlterObjectStatement(
        kind: kind, name: RelationName(name: object.name), ifExists: false,
        change: .owner(try roleName(body["newowner"]))))
  }
}
