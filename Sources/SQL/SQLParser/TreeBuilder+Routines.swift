import SQLTree
import SQLTypes

// Functions, triggers, policies, notifications and stored settings.
extension TreeBuilder {
  /// nil for other statements.
  func routineStatement(_ type: String, _ body: JSONValue) throws(SQLError) -> Statement? {
    switch type {
    case "CreateFunctionStmt", "AlterFunctionStmt": return .routine(try function(body))
    case "DefineStmt" where body.string("kind") == "OBJECT_AGGREGATE": return .routine(try aggregate(body))
    case "DefineStmt" where ["OBJECT_OPERATOR", "OBJECT_COLLATION"].contains(body.string("kind")):
      return .routine(try definition(body, kind: body.string("kind").dropFirst("OBJECT_".count).lowercased()))
    case "DefineStmt" where body.string("kind") == "OBJECT_TSCONFIGURATION":
      return .routine(try definition(body, kind: Self.searchKind))
    case "AlterTSConfigurationStmt": return .routine(mappingChange(body))
    case "CreateCastStmt": return .routine(try castDefinition(body))
    case "RuleStmt":
      return attachment("CREATE RULE", body["relation"], [.createRule(body.string("rulename"), try rule(body))])
    // Old dumps install the language that is always there.
    case "CreateExtensionStmt"
    where ownTokens.contains { $0.keyword == "language" } && body.string("extname") == "plpgsql":
      return .maintenance("CREATE EXTENSION")
    case "AlterOwnerStmt" where body.string("objectType") == "OBJECT_LANGUAGE" && body["object"]?.name == "plpgsql":
      return .maintenance("ALTER LANGUAGE")
    case "DoStmt":
      let given = Dictionary(options(body.list("args")).map { ($0.name, $0.value) }) { $1 }
      guard case .string(let code)? = given["as"] else { throw SQLError(.syntaxError, "no inline code specified") }
      guard given["language"] ?? .string("plpgsql") == .string("plpgsql") else {
        throw unsupported("DO in another language than plpgsql")
      }
      return .block(code)
    case "CallStmt": return try body["funccall"].map { (value) throws(SQLError) in .call(try call(value)) }
    case "CreateTrigStmt":
      return attachment(
        "CREATE TRIGGER", body["relation"], [.createTrigger(body.string("trigname"), try trigger(body))])
    case "CreatePolicyStmt", "AlterPolicyStmt":
      let action = AttachmentStatement.Action.policy(
        body.string("policy_name"), command: body.optionalString("cmd_name"), isPermissive: body.flag("permissive"),
        roles: grantees(body.list("roles")), condition: enclosedText(after: "using"),
        check: enclosedText(after: "check"))
      return attachment(type == "AlterPolicyStmt" ? "ALTER POLICY" : "CREATE POLICY", body["table"], [action])
    case "AlterTableStmt": return try alterAttachments(body)
    case "DropStmt", "RenameStmt", "AlterOwnerStmt", "AlterObjectSchemaStmt", "CommentStmt":
      return try aboutObject(type, body)
    case "ListenStmt": return .listen(body.string("conditionname"))
    case "UnlistenStmt": return .unlisten(body.optionalString("conditionname"))
    case "NotifyStmt": return .notify(body.string("conditionname"), payload: body.string("payload"))
    case "AlterRoleSetStmt", "AlterDatabaseSetStmt", "AlterSystemStmt":
      guard let change = body["setstmt"], body["database"] == nil else {
        throw unsupported("a role's setting IN DATABASE")
      }
      return .storeSetting(
        role: body["role"]?.string("rolename"), database: body.optionalString("dbname"), try set(change))
    default: return nil
    }
  }

  private func attachment(_ name: String, _ relation: JSONValue?, _ actions: [AttachmentStatement.Action]) -> Statement?
  {
    relation.map { .attachment(AttachmentStatement(name, relationName($0), actions)) }
  }

  func routineReference(_ value: JSONValue, kind: String) throws(SQLError) -> RoutineStatement.Reference {
    let body = value["ObjectWithArgs"] ?? value
    let types = try all(body.list("objargs")) { (type) throws(SQLError) in
      try typeName(type["TypeName"], inRoutine: true)
    }
    return .init(body.names("objname"), types: body.flag("args_unspecified") ? nil : types, kind: kind)
  }

  private func function(_ body: JSONValue) throws(SQLError) -> RoutineStatement {
    var definition = RoutineStatement.Definition(
      .init(body.names("funcname"), types: nil, kind: body.flag("is_procedure") ? "procedure" : "function"))
    let given = body.list("options") + body.list("actions")
    definition.options = options(given).filter { $0.name != "set" }
    definition.settings = try all(given.compactMap { $0["DefElem"]?["arg"]?["VariableSetStmt"] }, set)
    if let function = body["func"] {
      definition.reference = try routineReference(
        function, kind: body.string("objtype").dropFirst("OBJECT_".count).lowercased())
      return .alter(definition)
    }
    definition.parameters = try parameters(body.list("parameters"))
    if let result = body["returnType"] {
      (definition.result, definition.returnsSet) = (try typeName(result, inRoutine: true), result.flag("setof"))
    }
    definition.orReplace = body.flag("replace")
    if body["sql_body"] != nil {
      let tokens = ownTokens
      definition.standardBody = tokens.first { $0.depth == 0 && ["return", "begin"].contains($0.keyword) }.map {
        text($0.start, tokens.last!.end)
      }
    }
    return .create(definition)
  }

  private func parameters(_ values: [JSONValue]) throws(SQLError) -> [RoutineStatement.Parameter] {
    let modes = ["FUNC_PARAM_OUT": "o", "FUNC_PARAM_INOUT": "b", "FUNC_PARAM_VARIADIC": "v", "FUNC_PARAM_TABLE": "t"]
    return try all(values.compactMap { $0["FunctionParameter"] }) {
      (parameter) throws(SQLError) in
      .init(
        name: parameter.string("name"), type: try typeName(parameter["argType"], inRoutine: true),
        mode: modes[parameter.string("mode")] ?? "i",
        standard: try optionalExpression(parameter["defexpr"]))
    }
  }

  /// CREATE AGGREGATE. Its `result` is the type of the state.
  private func aggregate(_ body: JSONValue) throws(SQLError) -> RoutineStatement {
    var definition = RoutineStatement.Definition(.init(body.names("defnames"), types: nil, kind: "aggregate"))
    guard !ownTokens.contains(where: { $0.keyword == "order" }) else {
      throw unsupported("an ordered-set aggregate of users")
    }
    definition.parameters = try parameters(body.list("args").first?["List"]?.list("items") ?? [])
    definition.orReplace = body.flag("replace")
    for item in body.list("definition") {
      let (name, type) = (item["DefElem"]?.string("defname").lowercased(), item["DefElem"]?["arg"]?["TypeName"])
      if name == "stype", type != nil {
        definition.result = try typeName(type, inRoutine: true)
      } else if name == "basetype", type != nil {
        definition.parameters = [.init(name: "", type: try typeName(type, inRoutine: true), mode: "i", standard: nil)]
      } else {
        definition.options += options([item])
      }
    }
    return .create(definition)
  }

  var ownTokens: [SQLToken] { SQLToken.all(bytes, in: statementStart..<statementEnd) }

  func text(_ start: Int, _ end: Int) -> String { String(decoding: bytes[start..<end], as: UTF8.self) }

  /// What is in the parentheses after a keyword; empty if there is no such keyword.
  private func enclosedText(after keyword: String) -> String {
    let inner = ownTokens.drop { $0.depth > 0 || $0.keyword != keyword }.dropFirst(2).prefix { $0.depth > 0 }
    return inner.first.map { text($0.start, inner.last!.end) } ?? ""
  }

  private func trigger(_ body: JSONValue) throws(SQLError) -> AttachmentStatement.Trigger {
    var trigger = AttachmentStatement.Trigger()
    trigger.type = UInt32(body.integer("timing") | body.integer("events")) | (body.flag("row") ? 1 : 0)
    (trigger.function, trigger.arguments, trigger.columns) = (
      body.names("funcname"), body.names("args"), body.names("columns")
    )
    (trigger.isConstraint, trigger.isDeferrable, trigger.isDeferred) = (
      body.flag("isconstraint"), body.flag("deferrable"), body.flag("initdeferred")
    )
    (trigger.orReplace, trigger.condition) = (body.flag("replace"), enclosedText(after: "when"))
    for transition in body.list("transitionRels").compactMap({ $0["TriggerTransition"] }) {
      guard transition.flag("isTable") else { throw unsupported("a name for a row in REFERENCING") }
      if transition.flag("isNew") {
        trigger.newTable = transition.string("name")
      } else {
        trigger.oldTable = transition.string("name")
      }
    }
    return trigger
  }

  private func alterAttachments(_ body: JSONValue) throws(SQLError) -> Statement? {
    let isView = body.string("objtype") == "OBJECT_VIEW"
    var actions: [AttachmentStatement.Action] = []
    for command in body.list("cmds").compactMap({ $0["AlterTableCmd"] }) {
      if command.string("subtype").hasSuffix("TrigAll") {
        actions.append(.references(areChecked: command.string("subtype").contains("Enable")))
      }
      switch command.string("subtype").dropFirst("AT_".count) {
      case "EnableTrig", "EnableTrigAll", "EnableTrigUser": actions.append(.firing(command.optionalString("name"), "O"))
      case "DisableTrig", "DisableTrigAll", "DisableTrigUser":
        actions.append(.firing(command.optionalString("name"), "D"))
      case "EnableAlwaysTrig": actions.append(.firing(command.string("name"), "A"))
      case "EnableReplicaTrig": actions.append(.firing(command.string("name"), "R"))
      case let word where word.hasSuffix("Rule"):
        let firing = ["DisableRule": "D", "EnableAlwaysRule": "A", "EnableReplicaRule": "R"][String(word)] ?? "O"
        actions.append(.ruleFiring(command.string("name"), firing))
      case let word where word.hasSuffix("RowSecurity"):
        actions.append(
          .rowSecurity(isForced: word.contains("Force"), isOn: word.hasPrefix("Enable") || word.hasPrefix("Force")))
      case let word where isView && word.hasSuffix("RelOptions"):
        actions.append(
          .viewOptions(options(command["def"]?["List"]?.list("items") ?? []), resets: word.hasPrefix("Reset")))
      case "ColumnDefault" where isView:
        actions.append(.viewDefault(column: command.string("name"), try optionalExpression(command["def"])))
      default: return nil
      }
    }
    return attachment(isView ? "ALTER VIEW" : "ALTER TABLE", body["relation"], actions)
  }

  /// DROP, COMMENT and the forms of ALTER that all kinds of objects have.
  private func aboutObject(_ type: String, _ body: JSONValue) throws(SQLError) -> Statement? {
    let kind =
      (body["removeType"] ?? body["renameType"] ?? body["objectType"] ?? body["objtype"])?.string.dropFirst(
        "OBJECT_".count
      ).lowercased().replacing("tsconfiguration", with: Self.searchKind) ?? ""
    let objects = body["object"].map { [$0] } ?? body.list("objects")
    if ["trigger", "policy", "rule"].contains(kind) {
      guard let names = objects.first?["List"]?.names("items"), names.count > 1 else {
        return attachment(
          "ALTER " + kind.uppercased(), body["relation"],
          [.rename(kind: kind, body.string("subname"), to: body.string("newname"))])
      }
      let (relation, name) = (
        RelationName(schema: names.dropLast(2).last, name: names[names.count - 2]), names[names.count - 1]
      )
      return .attachment(
        type == "DropStmt"
          ? AttachmentStatement(
            "DROP " + kind.uppercased(), relation, [.drop(kind: kind, name, ifExists: body.flag("missing_ok"))])
          : AttachmentStatement("COMMENT", relation, [.comment(kind: kind, name, body.optionalString("comment"))]))
    }
    guard
      ["function", "procedure", "aggregate", "routine", "operator", "cast", "collation", Self.searchKind].contains(
        kind),
      !objects.isEmpty
    else { return nil }
    let references = try all(objects) { (object) throws(SQLError) in try reference(object, kind: kind) }
    var definition = RoutineStatement.Definition(references[0])
    switch type {
    case "DropStmt":
      return .routine(
        .drop(references, ifExists: body.flag("missing_ok"), isCascade: body.string("behavior") == "DROP_CASCADE"))
    case "CommentStmt": return .routine(.comment(references[0], body.optionalString("comment")))
    case "RenameStmt": definition.options = [DefinitionOption(name: "name", value: .string(body.string("newname")))]
    case "AlterOwnerStmt":
      definition.options = [DefinitionOption(name: "owner", value: .string(body["newowner"]?.string("rolename") ?? ""))]
    default: definition.options = [DefinitionOption(name: "schema", value: .string(body.string("newschema")))]
    }
    return .routine(.alter(definition))
  }
}
