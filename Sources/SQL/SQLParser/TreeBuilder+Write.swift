import SQLTree
import SQLTypes

extension TreeBuilder {
  func insert(_ body: JSONValue) throws(SQLError) -> Statement {
    guard let relation = body["relation"] else { throw SQLError(.internalError, "INSERT without a table") }
    let source: InsertStatement.Source =
      body["selectStmt"] == nil ? .defaultValues : .query(try selectNode(body["selectStmt"]))
    var statement = InsertStatement(
      table: relationName(relation), alias: alias(relation["alias"])?.name,
      columns: try all(body.list("cols")) { (value) throws(SQLError) in try self.assignmentTarget(value) },
      source: source)
    statement.with = try withClause(body["withClause"])
    statement.overriding = overriding(body)
    statement.onConflict = try onConflict(body["onConflictClause"])
    (statement.returning, statement.rowAliases) = try returning(body)
    return .insert(statement)
  }

  func update(_ body: JSONValue) throws(SQLError) -> Statement {
    guard let relation = body["relation"] else { throw SQLError(.internalError, "UPDATE without a table") }
    var statement = UpdateStatement(
      table: relationName(relation), alias: alias(relation["alias"])?.name,
      assignments: try assignments(body.list("targetList")))
    statement.with = try withClause(body["withClause"])
    statement.from = try fromItems(body.list("fromClause"))
    statement.condition = try optionalExpression(body["whereClause"])
    (statement.returning, statement.rowAliases) = try returning(body)
    return .update(statement)
  }

  func delete(_ body: JSONValue) throws(SQLError) -> Statement {
    guard let relation = body["relation"] else { throw SQLError(.internalError, "DELETE without a table") }
    var statement = DeleteStatement(table: relationName(relation), alias: alias(relation["alias"])?.name)
    statement.with = try withClause(body["withClause"])
    statement.using = try fromItems(body.list("usingClause"))
    statement.condition = try optionalExpression(body["whereClause"])
    (statement.returning, statement.rowAliases) = try returning(body)
    return .delete(statement)
  }

  func merge(_ body: JSONValue) throws(SQLError) -> Statement {
    guard let relation = body["relation"], let source = body["sourceRelation"] else {
      throw SQLError(.internalError, "MERGE without a table")
    }
    var statement = MergeStatement(
      table: relationName(relation), source: try fromItems([source])[0], condition: try required(body["joinCondition"]))
    (statement.with, statement.alias) = (try withClause(body["withClause"]), alias(relation["alias"])?.name)
    for clause in body.list("mergeWhenClauses").compactMap({ $0["MergeWhenClause"] }) {
      let action: MergeStatement.Action =
        switch clause.string("commandType") {
        case "CMD_INSERT":
          .insert(
            try all(clause.list("targetList"), assignmentTarget), try expressions(clause.list("values")),
            overriding(clause))
        case "CMD_UPDATE": .update(try assignments(clause.list("targetList")))
        case "CMD_DELETE": .delete
        default: .nothing
        }
      let match: MergeStatement.Match =
        switch clause.string("matchKind") {
        case "MERGE_WHEN_MATCHED": .both
        case "MERGE_WHEN_NOT_MATCHED_BY_SOURCE": .targetOnly
        default: .sourceOnly
        }
      statement.clauses.append(
        .init(match: match, condition: try optionalExpression(clause["condition"]), action: action))
    }
    (statement.returning, statement.rowAliases) = try returning(body)
    return .merge(statement)
  }

  private func returning(_ body: JSONValue) throws(SQLError) -> ([SelectTarget], RowAliases) {
    var aliases = RowAliases()
    for option in body["returningClause"]?.list("options").compactMap({ $0["ReturningOption"] }) ?? [] {
      let isOld = option.string("option") == "RETURNING_OPTION_OLD"
      guard (isOld ? aliases.old : aliases.new) == nil else {
        throw SQLError(
          .syntaxError, "\(isOld ? "OLD" : "NEW") cannot be specified multiple times", position: option.location + 1)
      }
      if isOld { aliases.old = option.string("value") } else { aliases.new = option.string("value") }
    }
    return (try targets(body["returningClause"]?.list("exprs") ?? []), aliases)
  }

  private func overriding(_ body: JSONValue) -> InsertStatement.Overriding {
    ["OVERRIDING_USER_VALUE": .userValue, "OVERRIDING_SYSTEM_VALUE": .systemValue][body.string("override")] ?? .none
  }

  private func assignmentTarget(_ value: JSONValue) throws(SQLError) -> AssignmentTarget {
    let body = value["ResTarget"] ?? value
    return AssignmentTarget(
      column: body.string("name"), indirection: try indirections(body.list("indirection")), location: body.location)
  }

  /// `a = 1, (b, c) = (…)`: for a row assignment the grammar repeats the source at each column.
  private func assignments(_ values: [JSONValue]) throws(SQLError) -> [Assignment] {
    var result: [Assignment] = []
    for value in values {
      let target = try assignmentTarget(value)
      guard let assigned = (value["ResTarget"] ?? value)["val"] else { continue }
      guard let multiple = assigned["MultiAssignRef"] else {
        result.append(Assignment(targets: [target], value: try expression(assigned)))
        continue
      }
      if multiple.integer("colno") <= 1 {
        var source = try required(multiple["source"])
        // `(a) = ROW(1)` assigns 1, but `a = ROW(1)` assigns the row.
        if multiple.integer("ncolumns") == 1, case .row(let items, _) = source, items.count == 1 { source = items[0] }
        result.append(Assignment(targets: [target], value: source))
      } else if !result.isEmpty {
        result[result.count - 1].targets.append(target)
      }
    }
    return result
  }

  private func onConflict(_ body: JSONValue?) throws(SQLError) -> OnConflict? {
    guard let body else { return nil }
    var target = OnConflict.Target.none
    if let infer = body["infer"] {
      if let constraint = infer.optionalString("conname") {
        target = .constraint(constraint)
      } else {
        let columns = try all(infer.list("indexElems")) { (value) throws(SQLError) -> Expression in
          let element = value["IndexElem"] ?? value
          if let name = element.optionalString("name") {
            return .column([name], isStar: false, location: infer.location)
          }
          return try self.required(element["expr"])
        }
        target = .columns(columns, condition: try optionalExpression(infer["whereClause"]))
      }
    }
    let action: OnConflict.Action =
      body.string("action") == "ONCONFLICT_UPDATE"
      ? .update(
        try assignments(body.list("targetList")), condition: try optionalExpression(body["whereClause"]))
      : .nothing
    return OnConflict(target: target, action: action, location: body.location)
  }

  func copy(_ body: JSONValue) throws(SQLError) -> Statement {
    let source: CopyStatement.Source
    if let relation = body["relation"] {
      source = .table(relationName(relation), columns: body.names("attlist"))
    } else if let query = body["query"] {
      source = .query(try statement(query))
    } else {
      throw SQLError(.internalError, "COPY without a source")
    }
    var endpoint = CopyStatement.Endpoint.client
    if let file = body.optionalString("filename") {
      endpoint = body.flag("is_program") ? .program(file) : .file(file)
    }
    return .copy(
      CopyStatement(
        source: source, isFrom: body.flag("is_from"), endpoint: endpoint, options: options(body.list("options")),
        condition: try optionalExpression(body["whereClause"])))
  }
}
