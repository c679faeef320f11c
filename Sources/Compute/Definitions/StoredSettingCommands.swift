import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTree
import SQLTypes

/// SET and RESET in ALTER ROLE, ALTER DATABASE and ALTER SYSTEM.
@LoopActor
struct StoredSettingCommands {
  let session: ComputeSession

  func run(_ statement: Statement, role: String?, database: String?) async throws(SQLError) {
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
    let ordinary = properties.settings.map(\.name).filter { !$0.hasPrefix(RoleAccess.settingPrefix) }
    let changes = try session.settingCommands.stored(statement, among: ordinary)
    for (name, value) in changes where name.hasPrefix(RoleAccess.settingPrefix) {
      guard session.isSuperuser else {
        throw SQLError(.insufficientPrivilege, "permission denied to set parameter \"\(name)\"")
      }
      guard role != nil, [nil, "on", "off"].contains(value) else {
        throw SQLError(.invalidParameterValue, "parameter \"\(name)\" can only be set to on or off for a role")
      }
    }
    let commands = changes.flatMap {
      properties.setting(.setting(name: $0, value: $1 ?? ""), $1 != nil)
    }
    if !commands.isEmpty { try await session.append(commands) }
  }
}
