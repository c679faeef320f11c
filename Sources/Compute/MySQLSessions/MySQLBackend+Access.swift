import Execution
import Metadata
import MySQLValues
import PreparedStatements
import SQLPlanner
import SQLTree
import SQLTypes

// The privileges that statements need to show a definition. They are MariaDB's.
extension MySQLBackend {
  package func catalogName(_ name: RelationName) -> RelationName {
    session.image.catalogName(name, in: variables.database)
  }

  /// What a statement needs on the relation that it describes.
  package enum Need {
    /// Any privilege on the relation itself.
    case anyOnRelation
    /// Any privilege on the relation or on one of its columns.
    case anyOnColumn
    /// SELECT on the relation or on one of its columns.
    case select
  }

  /// The relation, if the user may see its definition. A user without privileges on the whole database does not learn
  /// whether it exists.
  package func describable(_ name: RelationName, _ need: Need, command: String) throws(SQLError) -> Relation {
    let (image, role) = (session.image, session.roleID)
    let database = name.schema ?? variables.database
    let denial = SQLError(
      mysql: 1142,
      "\(command) command denied to user '\(session.user)'@'%' for table `\(database ?? "")`.`\(name.name)`")
    guard let relation = try? session.catalog.relation(catalogName(name)) else {
      if !session.isSuperuser, let schema = database.flatMap({ image.schema(named: $0) }),
        image.privileges(of: role, on: schema.id, scope: .contents).isEmpty,
        !image.privileges(of: role, on: schema.id).contains(.create)
      {
        throw denial
      }
      return try session.catalog.relation(name)
    }
    let held =
      need == .anyOnRelation
      ? image.privileges(of: role, on: relation.id) : image.privileges(of: role, onAnyColumnOf: relation.id)
    let isAllowed = need == .select ? held.contains(.select) : !held.isEmpty
    guard session.isSuperuser || isAllowed && mayUse(relation.schemaID) else { throw denial }
    return relation
  }

  /// The view with this name if its table is missing, and if the user may see it.
  package func postponedView(_ name: RelationName) -> PostponedView? {
    guard let schema = (name.schema ?? variables.database).flatMap({ session.image.schema(named: $0) }),
      let view = PostponedView(named: name.name, in: schema.id, session.image),
      (try? session.catalog.relation(name)) == nil,
      session.isSuperuser || view.isShown(to: session.roleID, session.image)
    else { return nil }
    return view
  }

  private func mayUse(_ schema: ObjectID) -> Bool { session.image.mayUse(schema: schema, as: session.roleID) }

  /// Throws 1044 if the database exists and the user has no privilege in it.
  package func checkAccess(toDatabase name: String) throws(SQLError) {
    let isAllowed =
      if let schema = session.image.schema(named: name) { mayUse(schema.id) } else {
        name.lowercased() != "mysql" || session.image.readsMySQLUsers(session.roleID)
      }
    guard isAllowed else {
      throw SQLError(mysql: 1044, "Access denied for user '\(session.user)'@'%' to database '\(name)'")
    }
  }

  /// Throws if the statement reads a system table of the database `mysql` and the user may not.
  func checkSystemTables(_ command: PreparedCommand) throws(SQLError) {
    guard command.analyzed?.dependencies.readsMySQLUsers == true, !session.image.readsMySQLUsers(session.roleID) else {
      return
    }
    throw SQLError(
      mysql: 1142,
      "SELECT command denied to user '\(session.user)'@'%' for table `mysql`.`user` and the other system tables")
  }
}
