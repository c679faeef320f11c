import EventLoop
import Execution
import Metadata
import Passwords
import SQLPlanner
import SQLTree
import SQLTypes
import SessionModel

/// CREATE, ALTER and DROP ROLE. Only the verifier of a password is recorded, never the password.
@LoopActor
struct RoleCommands {
  let session: ComputeSession

  func create(_ name: String, isUser: Bool, _ options: [DefinitionOption]) async throws(SQLError) {
    try checkMayChangeRoles()
    try checkRoleName(name)
    let memberships = options.filter { Self.membershipOptions.contains($0.name) }
    let change = try roleChange(options.filter { !memberships.contains($0) })
    if change.isSuperuser == true { try checkSuperuser("must be superuser to create superusers") }
    var draft = RoleDraft(name: name)
    draft.canLogin = change.canLogin ?? isUser
    draft.isSuperuser = change.isSuperuser ?? false
    draft.canCreateDatabase = change.canCreateDatabase ?? false
    draft.canCreateRole = change.canCreateRole ?? false
    draft.connectionLimit = change.connectionLimit ?? -1
    if case .verifier(let verifier)? = change.password { draft.verifier = verifier }
    for option in memberships {
      guard case .names(let names) = option.value else { continue }
      for name in names { _ = try option.name == "addroleto" ? administered(name) : grantee(name) }
    }
    try await session.append([.createRole(draft)] + attachments(options, of: nil))
    for option in memberships {
      guard case .names(let names) = option.value else { continue }
      let (roles, members) = option.name == "addroleto" ? (names, [name]) : ([name], names)
      do {
        try await setMembership(of: members, in: roles, isGrant: true, hasOption: option.name == "adminmembers")
      } catch {
        guard let role = session.image.role(named: name) else { throw error }
        throw await session.catalogWriter.undo(with: [.dropRole(role.id)], after: error)
      }
    }
  }

  /// IN ROLE, ROLE and ADMIN.
  private static let membershipOptions = ["addroleto", "rolemembers", "adminmembers"]

  /// GRANT and REVOKE of roles.
  func setMembership(of members: [String], in roles: [String], isGrant: Bool, hasOption: Bool) async throws(SQLError) {
    let (roles, members) = (try roles.map(administered).map(\.id), try members.map(grantee).map(\.id))
    try await session.append([
      .privilege(
        isGrant
          ? .grantRoles(roles, to: members, withAdminOption: hasOption)
          : .revokeRoles(roles, from: members, adminOptionOnly: hasOption))
    ])
  }

  /// A role whose members the session may choose.
  private func administered(_ name: String) throws(SQLError) -> RoleDefinition {
    let (role, image) = (try grantee(name), session.image)
    if image.roles(of: role.id).contains(where: { image.roles[$0]?.isSuperuser == true }) {
      try checkSuperuser("must be superuser to alter superusers")
    }
    guard image.administers(session.roleID, role.id) || image.roles[session.roleID]?.canCreateRole == true else {
      throw SQLError(.insufficientPrivilege, "must have admin option on role \"\(name)\"")
    }
    return role
  }

  func alter(_ name: String, _ options: [DefinitionOption]) async throws(SQLError) {
    let role = try session.state.dialect.emptyRoleNameIsCurrentUser ? grantee(name) : role(name)
    let change = try roleChange(options)
    var onlyPassword = change
    onlyPassword.password = nil
    // Everybody may change their own password.
    if role.id != session.roleID || onlyPassword != RoleChange() { try checkMayChangeRoles() }
    if role.isSuperuser || change.isSuperuser != nil {
      try checkSuperuser("must be superuser to alter superuser roles or change superuser attribute")
    }
    // Whoever can log in as such a role reads all published changes. SET ROLE does not make its password one's own.
    if session.image.properties(of: role.id).contains(.role(.replicates)),
      role.id != session.state.login.id || options.contains(where: { $0.name != "password" })
    {
      try checkSuperuser("must be superuser to alter replication roles or change replication attribute")
    }
    try await session.append([.alterRole(role.id, change)] + attachments(options, of: role.id))
  }

  /// A role whose stored settings the session may change.
  func configurable(_ name: String) throws(SQLError) -> ObjectID {
    let role = try grantee(name)
    if role.id != session.roleID { try checkMayChangeRoles() }
    if role.isSuperuser { try checkSuperuser("must be superuser to alter superusers") }
    return role.id
  }

  /// VALID UNTIL, BYPASSRLS, REPLICATION and NOINHERIT.
  private func attachments(_ options: [DefinitionOption], of role: ObjectID?) throws(SQLError) -> [Command] {
    var commands: [Command] = []
    let properties = session.image.properties(of: role)
    for (word, name, attribute) in [
      ("bypassrls", "bypassrls", RoleAttribute.bypassesRowSecurity),
      ("isreplication", "replication", .replicates),
    ] where session.image.featureLevel >= FeatureLevel.routines {
      guard let flag = options.first(where: { $0.name == word }) else { continue }
      let change = properties.setting(.role(attribute), flag.text == "true")
      if !change.isEmpty { try checkSuperuser("must be superuser to change \(name) attribute") }
      commands += change
    }
    if let flag = options.first(where: { $0.name == "inherit" }) {
      try checkMayChangeRoles()
      if flag.text != "true" { try session.requireLevel(FeatureLevel.privileges, for: "NOINHERIT") }
      commands += properties.setting(.role(.noInherit), flag.text != "true")
    }
    guard let limit = options.first(where: { $0.name == "validUntil" }) else { return commands }
    try checkMayChangeRoles()
    let time = try TypeInput.parse(limit.text, as: .timestamptz, context: session.conversionContext)
    return commands + properties.setting(.role(.validUntil(time.integerValue ?? .max)))
  }

  func drop(_ names: [String], ifExists: Bool) async throws(SQLError) {
    try checkMayChangeRoles()
    var commands: [Command] = []
    for name in names {
      guard let role = session.image.role(named: name) else {
        let error = SQLError.missingRole(name)
        guard ifExists else { throw error }
        session.report(.skipped(error))
        continue
      }
      guard role.id != session.roleID, role.id != session.state.login.id else {
        throw SQLError(.objectInUse, "current user cannot be dropped")
      }
      if role.isSuperuser { try checkSuperuser("must be superuser to drop superusers") }
      guard PredefinedRole(role.id) == nil else {
        throw SQLError(
          .dependentObjectsStillExist, "cannot drop role \(name) because it is required by the database system")
      }
      if session.state.dialect.dropsPrivilegesWithRole {
        commands += GrantCommands(session: session).revocations(from: role.id)
      }
      commands.append(.dropRole(role.id))
    }
    guard !commands.isEmpty else { return }
    // A role goes at once. So what a query of several statements has dropped before it must be gone too.
    if session.state.hasOwnCatalog, session.state.routines.depth == 0, session.transaction?.isBlock == false {
      try await session.commitImplicitTransaction()
      session.transactions.beginImplicitly()
      session.transaction?.followsEarlyCommit = true
      session.report(.warning(.activeSQLTransaction, "DROP ROLE has committed the earlier statements of this query"))
    }
    try await session.append(commands)
  }

  /// A role by its name; the empty name is CURRENT_USER.
  func grantee(_ name: String) throws(SQLError) -> RoleDefinition { try role(name.isEmpty ? session.user : name) }

  private func role(_ name: String) throws(SQLError) -> RoleDefinition {
    guard let role = session.image.role(named: name) else {
      throw SQLError.missingRole(name)
    }
    return role
  }

  private func checkRoleName(_ name: String) throws(SQLError) {
    guard !name.hasPrefix("pg_"), name != "public", name != "none" else {
      throw SQLError(.reservedName, "role name \"\(name)\" is reserved")
    }
  }

  private func checkMayChangeRoles() throws(SQLError) {
    guard session.isSuperuser || session.image.roles[session.roleID]?.canCreateRole == true else {
      throw SQLError(.insufficientPrivilege, "permission denied to create, alter or drop roles")
    }
  }

  private func checkSuperuser(_ message: String) throws(SQLError) {
    guard session.isSuperuser else { throw SQLError(.insufficientPrivilege, message) }
  }

  private func roleChange(_ options: [DefinitionOption]) throws(SQLError) -> RoleChange {
    var change = RoleChange()
    var seen: Set<String> = []
    for option in options {
      guard seen.insert(option.name).inserted else {
        throw SQLError(.syntaxError, "conflicting or redundant options")
      }
      switch (option.name, option.value) {
      case ("superuser", .boolean(let flag)): change.isSuperuser = flag
      case ("createdb", .boolean(let flag)): change.canCreateDatabase = flag
      case ("createrole", .boolean(let flag)): change.canCreateRole = flag
      case ("canlogin", .boolean(let flag)): change.canLogin = flag
      case ("connectionlimit", .integer(let limit)):
        guard limit >= -1, let limit = Int32(exactly: limit) else {
          throw SQLError(.invalidParameterValue, "invalid connection limit: \(limit)")
        }
        change.connectionLimit = limit
      case ("password", .none): change.password = RoleChange.Password.none
      case ("password", .string(let password)): change.password = try .verifier(verifier(password))
      case ("inherit", _), ("isreplication", _), ("bypassrls", _), ("validUntil", _): break
      default: throw SQLError(.featureNotSupported, "role option \"\(option.name)\" is not supported")
      }
    }
    return change
  }

  private func verifier(_ password: String) throws(SQLError) -> String {
    guard !password.isEmpty else {
      throw SQLError(.invalidParameterValue, "the empty string is not a valid password")
    }
    guard password.wholeMatch(of: /md5[0-9a-f]{32}/) == nil else {
      throw SQLError(
        .featureNotSupported, "MD5 hashes of passwords are not supported",
        hint: "Give the password itself, or its SCRAM-SHA-256 verifier.")
    }
    try RoleVerifier.check(rounds: ImportedHash(password)?.rounds)
    return RoleVerifier.make(password: password, for: session.image)
  }
}
