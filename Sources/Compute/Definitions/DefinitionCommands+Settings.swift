import Execution
import Metadata
import SQLTree
import SQLTypes

extension DefinitionCommands {
  /// ALTER ROLE, ALTER DATABASE and ALTER SYSTEM.
  func storeSetting(_ statement: Statement, role: String?, database: String?) async throws(SQLError) {
    var id = WellKnown.catalogSchema
    if case .set(let name, _, _) = statement, role != nil || database != nil {
      try session.settingCommands.checkIsOfSessions(name)
    }
    if let role {
      id = try RoleCommands(session: session).configurable(role)
    } else if let database {
      guard let found = session.image.database(named: database) else {
        throw SQLError(.invalidCatalogName, "database \"\(database)\" does not exist")
      }
      try session.catalog.checkOwner(found.ownerID, "database", database)
      id = found.id
    } else if !session.isSuperuser {
      throw SQLError(.insufficientPrivilege, "must be superuser to change settings for everybody")
    }
    let properties = session.image.properties(of: id)
    let commands = try session.settingCommands.stored(statement, among: properties.settings.map(\.name)).flatMap {
      properties.setting(.setting(name: $0, value: $1 ?? ""), $1 != nil)
    }
    if !commands.isEmpty { try await session.append(commands) }
  }
}
