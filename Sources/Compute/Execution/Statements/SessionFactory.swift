import EventLoop
import Metadata
import SQLTypes
import SessionCore

/// Opens sessions for authenticated clients.
@LoopActor
package final class SessionFactory: SessionBackendFactory {
  /// The default of `max_connections`.
  package nonisolated static let standardSessions = 200

  private let host: SessionHost
  private var services: ExecutionServices { host.services }
  private let dialect: any Dialect
  /// The value of `max_connections`.
  private let maximumSessions: Int

  package init(
    _ host: SessionHost, dialect: any Dialect,
    maximumSessions: Int = SessionFactory.standardSessions
  ) {
    self.host = host
    self.dialect = dialect
    self.maximumSessions = maximumSessions
  }

  package func beginLogin() async throws(SQLError) {
    try await awaitCatalog()
    await services.loop.membership.awaitRejoining()
  }

  package func authenticationVerifier(user: String) async throws(SQLError) -> String? {
    try await awaitCatalog()
    return verifier(user: user).map { RoleVerifier.parts($0).scram }
  }

  /// Before each step of a login: waits until the catalog has every confirmed definition. Throws 57P03, after which libpq tries the
  /// next host of its list.
  package func awaitCatalog() async throws(SQLError) {
    guard image.clusterID != nil else {
      throw SQLError(.cannotConnectNow, "the compute node has not read the catalog yet", hint: "Try again in a moment.")
    }
    try await services.loop.membership.admitLogin()
  }

  package var image: Image { services.metadata.image }

  package var catalogIndex: UInt64 { services.metadata.catalogIndex }
  /// Microseconds since 2000-01-01 UTC.
  package var now: Int64 { services.now }

  /// A session in the first database that no client has logged in to.
  package func backgroundSession(of id: ObjectID, client: any SessionClient) throws(SQLError) -> ComputeSession {
    guard let role = image.roles[id], let database = image.databases[WellKnown.firstDatabase] else {
      throw SQLError(.undefinedObject, "role with OID \(id) does not exist").caused(by: .roleName)
    }
    return ComputeSession(host: host, dialect: dialect, role: role, database: database, client: client)
  }

  /// The verifiers of both protocols.
  package func verifier(user: String) -> String? {
    guard let role = image.role(named: user),
      image.properties(of: role.id).validUntil ?? .max > services.now
    else { return nil }
    return role.verifier
  }

  package func makeSession(
    user: String, database: String, parameters: [(name: String, value: String)], client: any SessionClient
  ) async throws(SQLError) -> any SessionBackend {
    try await awaitCatalog()
    try await checkLimitOfNode(user: user)
    let session = try session(user: user, database: database, parameters: parameters, client: client)
    session.state.audit?.loggedIn()
    return session
  }

  package func auditFailedLogin(of client: any SessionClient, user: String, database: String, _ error: SQLError) {
    services.auditFailedLogin(of: client, user: user, database: database, error)
  }

  /// Throws 53300 if the role has all its sessions, counted over the node's loops. `session` counts only those of this one.
  package func checkLimitOfNode(user: String) async throws(SQLError) {
    guard let role = image.role(named: user), role.connectionLimit >= 0, !role.isSuperuser,
      !services.loop.membership.current.hasEnded
    else { return }
    let others = await host.activity.ofOtherLoops().flatMap(\.sessions).count { $0.user == user }
    guard others == 0 || others + services.openSessions[role.id, default: 0] < role.connectionLimit else {
      throw Self.tooManyConnections(user)
    }
  }

  private static func tooManyConnections(_ user: String) -> SQLError {
    SQLError(.tooManyConnections, "too many connections for role \"\(user)\"")
  }

  package func session(
    user: String, database: String, parameters: [(name: String, value: String)], client: any SessionClient
  )
    throws(SQLError) -> ComputeSession
  {
    guard let role = image.role(named: user) else {
      throw SQLError(.invalidAuthorizationSpecification, "role \"\(user)\" does not exist")
    }
    guard role.canLogin else {
      throw SQLError(.invalidAuthorizationSpecification, "role \"\(user)\" is not permitted to log in")
    }
    let template = WellKnown.template
    guard let opened = image.database(named: database) ?? (database == template.name ? template : nil) else {
      throw SQLError(.invalidCatalogName, "database \"\(database)\" does not exist")
    }
    guard
      role.connectionLimit < 0 || role.isSuperuser || services.openSessions[role.id, default: 0] < role.connectionLimit
    else {
      throw Self.tooManyConnections(user)
    }
    let session = ComputeSession(host: host, dialect: dialect, role: role, database: opened, client: client)
    try session.catalog.check(.connect, on: opened.id == template.id ? WellKnown.firstDatabase : opened.id)
    session.state.hasStaleLogin = session.state.epoch.hasEnded
    // With target_session_attrs, libpq then tries the next host of its list.
    if session.state.hasStaleLogin {
      try session.state.settings.setDefault("in_hot_standby", to: "on", isTrusted: true)
    }
    try session.state.settings.setDefault("is_superuser", to: role.isSuperuser ? "on" : "off", isTrusted: true)
    try session.state.settings.setDefault("session_authorization", to: user, isTrusted: true)
    try session.state.settings.setDefault("max_connections", to: "\(maximumSessions)", isTrusted: true)
    let properties = image.properties(of: opened.id)
    for case (let name, let locale?) in [("lc_collate", properties.collate), ("lc_ctype", properties.characterClasses)]
    {
      try session.state.settings.setDefault(name, to: locale, isTrusted: true)
    }
    session.settingCommands.takeStored()
    for (name, value) in parameters {
      try session.settingCommands.checkMaySet(name, to: value)
      try session.state.settings.setDefault(name, to: value)
      session.state.auditState.ownSettings.insert(name.lowercased())
    }
    services.openSessions[role.id, default: 0] += 1
    services.databaseSessions[opened.id, default: 0] += 1
    session.state.activity.start = services.clock()
    host.activity.sessions[session.state.reference] = session
    session.onClose = { [host, services, reference = session.state.reference] in
      host.activity.sessions[reference] = nil
      host.slots?.sessionEnded(reference)
      services.openSessions[role.id, default: 1] -= 1
      services.databaseSessions[opened.id, default: 1] -= 1
    }
    session.state.reportAllSettings()
    return session
  }
}
