import SQLTree
import SQLTypes

// Statistics objects.
extension TreeBuilder {
  /// nil for other statements.
  func statisticsStatement(_ type: String, _ body: JSONValue) throws(SQLError) -> StatisticsStatement? {
    let isOwn = type == "CreateStatsStmt" || type == "AlterStatsStmt"
    guard
      isOwn
        || ["removeType", "renameType", "objectType", "objtype"].contains(where: {
          body.string($0) == "OBJECT_STATISTIC_EXT"
        })
    else { return nil }
    let action: StatisticsStatement.Action
    switch type {
    case "CreateStatsStmt": action = try statisticsDefinition(body)
    case "AlterStatsStmt": action = .setTarget(body["stxstattarget"]?["Integer"]?.integer("ival") ?? -1)
    case "RenameStmt": action = .rename(body.string("newname"))
    case "AlterObjectSchemaStmt": action = .setSchema(body.string("newschema"))
    case "AlterOwnerStmt": action = .setOwner(try roleName(body["newowner"]))
    case "CommentStmt": action = .comment(body.optionalString("comment"))
    case "DropStmt": action = .drop
    default: return nil
    }
    let objects = body["object"].map { [$0] } ?? body.list("objects")
    return StatisticsStatement(
      isOwn ? [body.names("defnames")] : objects.compactMap { $0["List"]?.names("items") }, action,
      maySkip: body.flag("missing_ok") || body.flag("if_not_exists"))
  }

  private func statisticsDefinition(_ body: JSONValue) throws(SQLError) -> StatisticsStatement.Action {
    guard body.list("relations").count == 1, let table = body.list("relations")[0]["RangeVar"] else {
      throw unsupported("CREATE STATISTICS on anything but a single table")
    }
    let items = ownTokens.drop { $0.keyword != "on" }.dropFirst().prefix { $0.depth > 0 || $0.keyword != "from" }
      .split { $0.depth == 0 && $0.keyword == "," }
    var (columns, expressions) = ([String](), [String]())
    for (element, tokens) in zip(body.list("exprs").compactMap { $0["StatsElem"] }, items) {
      if let name = element.optionalString("name") {
        columns.append(name)
      } else if case .column(let name, isStar: false, _)? = try optionalExpression(element["expr"]), name.count == 1 {
        columns += name
      } else if case let inner = tokens.first?.keyword == "(" ? tokens.dropFirst().dropLast() : tokens,
        let first = inner.first, let last = inner.last
      {
        expressions.append(text(first.start, last.end))
      }
    }
    return .create(on: relationName(table), kinds: body.names("stat_types"), columns: columns, expressions: expressions)
  }
}
