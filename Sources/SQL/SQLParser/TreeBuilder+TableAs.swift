import SQLTree
import SQLTypes

/// Tables from queries, and comments.
extension TreeBuilder {
  /// There is only the default tablespace.
  func checkTablespace(_ name: String?) throws(SQLError) {
    guard let name, name != "pg_default" else { return }
    throw SQLError(.undefinedObject, "tablespace \"\(name)\" does not exist")
  }

  /// SELECT, or SELECT … INTO, which creates a table.
  func selectStatement(_ body: JSONValue) throws(SQLError) -> Statement {
    var query = try select(body)
    guard case .select(var core) = query.body, let name = core.into, let into = body["intoClause"] else {
      return .select(query)
    }
    core.into = nil
    query.body = .select(core)
    var statement = CreateTableAsStatement(name: name, source: .query(query))
    statement.isTemporary = into["rel"]?.string("relpersistence") == "t"
    statement.isUnlogged = into["rel"]?.string("relpersistence") == "u"
    return .createTableAs(statement)
  }

  func createTableAs(_ body: JSONValue) throws(SQLError) -> Statement {
    guard let into = body["into"], let relation = into["rel"] else {
      throw SQLError(.internalError, "CREATE TABLE AS without a name")
    }
    let source: CreateTableAsStatement.Source
    if let execute = body["query"]?["ExecuteStmt"] {
      source = .execute(name: execute.string("name"), parameters: try expressions(execute.list("params")))
    } else {
      source = .query(try selectNode(body["query"]))
    }
    if into["accessMethod"] != nil { throw unsupported("USING in CREATE TABLE") }
    try checkTablespace(into.optionalString("tableSpaceName"))
    var statement = CreateTableAsStatement(name: relationName(relation), source: source)
    statement.columnNames = into.names("colNames")
    statement.ifNotExists = body.flag("if_not_exists")
    statement.isFilled = !into.flag("skipData")
    statement.isTemporary = relation.string("relpersistence") == "t"
    statement.isUnlogged = relation.string("relpersistence") == "u"
    statement.onCommit = onCommit(into.string("onCommit"))
    statement.options = options(into.list("options"))
    if body.string("objtype") == "OBJECT_MATVIEW" { statement.viewQuery = Self.withoutData(textBehindAs()) }
    return .createTableAs(statement)
  }

  /// The query without WITH DATA or WITH NO DATA at its end.
  private static func withoutData(_ text: String) -> String {
    var rest = text[...]
    for word in ["data", "no", "with"] {
      let trimmed = rest.trimmingSuffix { $0.isWhitespace }
      guard trimmed.suffix(word.count).lowercased() == word else {
        if word == "no" { continue }
        return text
      }
      rest = trimmed.dropLast(word.count)
    }
    return String(rest.trimmingSuffix { $0.isWhitespace })
  }

  func onCommit(_ word: String) -> OnCommitAction {
    switch word {
    case "ONCOMMIT_DELETE_ROWS": .deleteRows
    case "ONCOMMIT_DROP": .drop
    default: .preserveRows
    }
  }

  func like(_ body: JSONValue, place: Int) throws(SQLError) -> LikeClause {
    guard let relation = body["relation"] else { throw SQLError(.internalError, "LIKE without a table") }
    return LikeClause(
      table: relationName(relation), inclusions: LikeClause.Inclusions(rawValue: Int(body.integer("options"))),
      place: place)
  }

  func comment(_ body: JSONValue) -> Statement {
    let object = body["object"]
    let kind = body.string("objtype").dropFirst("OBJECT_".count).lowercased()
    var names = object?["List"]?.names("items") ?? object.map { [$0.name] } ?? []
    if let type = object?["TypeName"] { names = type.names("names") }
    if let function = object?["ObjectWithArgs"] { names = function.names("objname") }
    let last = names.last ?? ""
    func relation(_ words: some BidirectionalCollection<String>) -> RelationName {
      let words = Array(words)
      return RelationName(
        catalog: words.count > 2 ? words[words.count - 3] : nil, schema: words.count > 1 ? words[words.count - 2] : nil,
        name: words.last ?? "")
    }
    let target: CommentStatement.Target =
      switch kind {
      case "table", "view", "index", "sequence": .relation(relation(names), kind: kind)
      case "matview": .relation(relation(names), kind: "materialized view")
      case "column": .column(relation(names.dropLast()), name: last)
      case "tabconstraint": .constraint(relation(names.dropLast()), name: last)
      case "schema": .schema(last)
      case "type", "domain": .type(relation(names))
      case "extension": .installedExtension(last)
      case "database": .database(last)
      case "role": .role(last)
      default: .other(kind.split(separator: "_").joined(separator: " "), name: names.joined(separator: "."))
      }
    return .comment(CommentStatement(target: target, text: body.optionalString("comment")))
  }
}

extension Substring {
  fileprivate func trimmingSuffix(_ isBlank: (Character) -> Bool) -> Substring {
    var end = endIndex
    while end > startIndex, isBlank(self[index(before: end)]) { end = index(before: end) }
    return self[..<end]
  }
}
