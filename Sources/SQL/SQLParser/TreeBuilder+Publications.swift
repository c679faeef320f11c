import SQLTree
import SQLTypes

// Publications.
extension TreeBuilder {
  /// nil for other statements.
  func publicationStatement(_ type: String, _ body: JSONValue) throws(SQLError) -> PublicationStatement? {
    let (name, given) = (
      [body.string("pubname")], type.hasSuffix("PublicationStmt") ? options(body.list("options")) : []
    )
    if type == "CreatePublicationStmt" {
      return PublicationStatement(name, .create(hasAllTables: body.flag("for_all_tables"), try members(body), given))
    }
    if type == "AlterPublicationStmt" {
      guard given.isEmpty else { return PublicationStatement(name, .setOptions(given)) }
      let (members, action) = (try members(body), body.string("action"))
      return PublicationStatement(
        name, action == "AP_SetObjects" ? .set(members) : action == "AP_DropObjects" ? .remove(members) : .add(members))
    }
    guard
      ["removeType", "renameType", "objectType", "objtype"].contains(where: { body.string($0) == "OBJECT_PUBLICATION" })
    else { return nil }
    let names = (body["object"].map { [$0] } ?? body.list("objects")).compactMap(\.name)
    switch type {
    case "DropStmt": return PublicationStatement(names, .drop(ifExists: body.flag("missing_ok")))
    case "RenameStmt": return PublicationStatement(names, .rename(body.string("newname")))
    case "AlterOwnerStmt": return PublicationStatement(names, .setOwner(try roleName(body["newowner"])))
    case "CommentStmt": return PublicationStatement(names, .comment(body.optionalString("comment")))
    default: return nil
    }
  }

  private func members(_ body: JSONValue) throws(SQLError) -> [PublicationStatement.Member] {
    let tokens = ownTokens
    var filters = tokens.indices.filter { tokens[$0].depth == 0 && tokens[$0].keyword == "where" }[...]
    return try all(body.list("pubobjects").compactMap { $0["PublicationObjSpec"] }) { (object) throws(SQLError) in
      guard let table = object["pubtable"], let relation = table["relation"] else {
        return .schema(object.optionalString("name"))
      }
      let filter = try optionalExpression(table["whereClause"])
      let inner =
        (filter == nil ? nil : filters.popFirst()).map { tokens[$0...].dropFirst(2).prefix { $0.depth > 0 } } ?? []
      return .table(
        relationName(relation), columns: table.names("columns"), filter: filter,
        filterText: inner.first.map { text($0.start, inner.last!.end) } ?? "")
    }
  }
}
