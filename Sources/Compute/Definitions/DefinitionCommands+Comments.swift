import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTree
import SQLTypes

/// COMMENT ON.
extension DefinitionCommands {
  func comment(_ statement: CommentStatement, text: String) async throws(SQLError) {
    guard let subject = try subject(of: statement.target, text: text) else { return }
    try await session.append([
      .setComment(Comment(objectID: subject.id, subject: subject.part, text: statement.text))
    ])
  }

  private func subject(
    of target: CommentStatement.Target, text: String
  ) throws(SQLError) -> (id: ObjectID, part: Comment.Subject)? {
    switch target {
    case .relation(let name, let kind):
      let relation = try session.catalog.relation(name, text: text)
      let isMaterialized = session.image.materializedViews[relation.id] != nil
      guard (isMaterialized ? "materialized view" : relation.kindWords) == kind else {
        throw SQLError(.wrongObjectType, "\"\(name.name)\" is not \(kind == "index" ? "an" : "a") \(kind)")
      }
      try session.catalog.checkOwner(of: relation)
      return (relation.id, .object)
    case .column(let name, let column):
      let relation = try session.catalog.relation(name, text: text)
      try session.catalog.checkOwner(of: relation)
      return (relation.id, .column(try attributeNumber(column, of: relation)))
    case .constraint(let name, let constraint):
      let table = try session.catalog.table(name, text: text)
      try session.catalog.checkOwner(of: .table(table))
      let constraints = ColumnConstraints(table: table, image: session.image)
      if constraints.column(constrainedBy: constraint, session.state.settings.version) != nil {
        throw SQLError(
          .featureNotSupported, "a comment on a NOT NULL constraint is not supported", hint: "Comment on its column.")
      }
      guard constraints.hasOtherConstraint(constraint) else {
        throw SQLError(
          .undefinedObject, "constraint \"\(constraint)\" for table \"\(table.name)\" does not exist")
      }
      return (table.id, .constraint(constraint))
    case .schema(let name):
      let schema = try session.catalog.schema(name)
      try session.catalog.checkOwner(schema.ownerID, "schema", name)
      return (schema.id, .object)
    case .database(let name):
      guard let database = session.image.database(named: name) else {
        // A dump that is restored under another name must not fail, as in PostgreSQL.
        session.report(.warning(.invalidCatalogName, "database \"\(name)\" does not exist"))
        return nil
      }
      try session.catalog.checkOwner(database.ownerID, "database", name)
      return (database.id, .object)
    case .role(let name):
      guard let role = session.image.role(named: name) else {
        throw SQLError.missingRole(name)
      }
      return (role.id, .object)
    case .type(let name): return (try TypeCommands(session: session).owned(name).id, .object)
    case .installedExtension(let name):
      guard
        let installed = session.image.extensions.values.first(where: {
          $0.name == name
        })
      else {
        throw SQLError(.undefinedObject, "extension \"\(name)\" does not exist")
      }
      try session.catalog.checkOwner(installed.ownerID, "extension", name)
      return (installed.id, .object)
    case .other(let kind, let name):
      throw SQLError(.undefinedObject, "\(kind) \"\(name)\" does not exist")
    }
  }

  private func attributeNumber(_ column: String, of relation: Relation) throws(SQLError) -> Int {
    switch relation {
    case .table(let table):
      if let number = table.columnNumber(column) { return table.attributeNumber(ofColumn: number) }
    case .view(let view):
      if let place = view.columns.firstIndex(where: { $0.name == column }) { return place + 1 }
    case .index, .sequence:
      throw SQLError(
        .wrongObjectType, "cannot set comment on relation \"\(relation.name)\"",
        detail: "This operation is not supported for \(relation.kindWords == "index" ? "indexes" : "sequences").")
    }
    throw SQLError.missingColumn(column, of: relation.name)
  }
}
