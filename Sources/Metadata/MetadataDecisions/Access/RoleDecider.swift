import Metadata
import SQLTypes

/// CREATE, ALTER and DROP ROLE.
struct RoleDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  func createRole(_ draft: RoleDraft) throws(Rejection) {
    try checkRoleName(draft.name)
    guard decision.image.roleNames[draft.name] == nil else {
      throw Rejection(.duplicateObject, "role \"\(draft.name)\" already exists", cause: .roleName)
    }
    try checkConnectionLimit(draft.connectionLimit)
    try checkVerifier(draft.verifier, of: draft.name)
    decision.emit(
      .roleCreated(
        RoleDefinition(
          id: decision.nextID, name: draft.name, isSuperuser: draft.isSuperuser, canLogin: draft.canLogin,
          canCreateDatabase: draft.canCreateDatabase, canCreateRole: draft.canCreateRole,
          connectionLimit: draft.connectionLimit, verifier: draft.verifier)))
  }

  func alterRole(_ id: ObjectID, _ change: RoleChange) throws(Rejection) {
    try decision.checkRole(id)
    guard var role = decision.image.roles[id] else { return }
    let old = role
    if let value = change.isSuperuser { role.isSuperuser = value }
    if let value = change.canLogin { role.canLogin = value }
    if let value = change.canCreateDatabase { role.canCreateDatabase = value }
    if let value = change.canCreateRole { role.canCreateRole = value }
    if let value = change.connectionLimit {
      try checkConnectionLimit(value)
      role.connectionLimit = value
    }
    switch change.password {
    case .verifier(let verifier):
      try checkVerifier(verifier, of: role.name)
      if role.verifier.flatMap(SealedText.opened) != verifier { role.verifier = verifier }
    case .none?: role.verifier = nil
    case nil: break
    }
    if id == WellKnown.firstRole, !role.isSuperuser {
      throw Rejection(.featureNotSupported, "the bootstrap user must have the SUPERUSER attribute")
    }
    if role != old { decision.emit(.roleAltered(role)) }
  }

  func dropRole(_ id: ObjectID) throws(Rejection) {
    try decision.checkRole(id)
    guard let role = decision.image.roles[id] else { return }
    guard id != WellKnown.firstRole else {
      throw Rejection(
        .dependentObjectsStillExist,
        "cannot drop role \(quotedIdentifier(role.name)) because it is required by the database system")
    }
    // A temporary schema lasts as long as its session, which may have another role by now.
    for var schema in decision.image.schemas.values.sorted(by: { $0.id < $1.id })
    where schema.ownerID == id && schema.session != nil {
      schema.ownerID = WellKnown.firstRole
      decision.emit(.schemaAltered(schema))
    }
    let owned =
      ownedObjects(id).map { "owner of \($0)" } + PrivilegeDecider(decision).grantedObjects(id)
      + decision.image.attachments { $0.dependencies.contains(id) }.map {
        "\($0.statisticsObject == nil ? "target" : "owner") of \(decision.description($0))"
      }
    guard owned.isEmpty else {
      throw Rejection(
        .dependentObjectsStillExist, "role \"\(role.name)\" cannot be dropped because some objects depend on it",
        detail: owned.joined(separator: "\n"))
    }
    PrivilegeDecider(decision).revokeMemberships(of: id)
    decision.emit(.roleDropped(id))
  }

  /// Descriptions of the objects that a role owns, by kind and id. Owned sequences belong to their tables.
  private func ownedObjects(_ id: ObjectID) -> [String] {
    var relations: [Relation] = decision.image.tables.values.filter { $0.ownerID == id }.map { .table($0) }
    relations += decision.image.views.values.filter { $0.ownerID == id }.map { .view($0) }
    relations += decision.image.sequences.values.filter { $0.ownerID == id && $0.ownerTableID == nil }.map {
      .sequence($0)
    }
    let schemas = decision.image.schemas.values.filter { $0.ownerID == id }.sorted { $0.id < $1.id }
    let databases = decision.image.databases.values.filter { $0.ownerID == id }.sorted { $0.id < $1.id }
    return databases.map { "database \(quotedIdentifier($0.name))" }
      + schemas.map { "schema \(quotedIdentifier($0.name))" }
      + relations.sorted { $0.id < $1.id }.map(decision.description)
      + decision.image.functions.values.filter { $0.ownerID == id }.sorted { $0.id < $1.id }.map(decision.description)
      + decision.image.types.values.filter { $0.ownerID == id }.sorted { $0.id < $1.id }.map(decision.description)
  }

  func checkRoleName(_ name: String) throws(Rejection) {
    try decision.checkName(name)
    guard !name.hasPrefix("pg_"), name != "public", name != "none" else {
      throw Rejection(
        .reservedName, "role name \"\(name)\" is reserved",
        detail: name.hasPrefix("pg_") ? "Role names starting with \"pg_\" are reserved." : nil)
    }
  }

  /// The rejected value may be a password, so the message does not repeat it.
  func checkVerifier(_ verifier: String?, of role: String) throws(Rejection) {
    if let verifier, RoleVerifier.isImported(verifier) {
      try decision.require(FeatureLevel.importProofs, "password hashes of MySQL")
    }
    guard let verifier, !RoleVerifier.isWellFormed(verifier) else { return }
    throw Rejection(
      .invalidParameterValue, "what was sent as the password of role \"\(role)\" is no SCRAM-SHA-256 verifier",
      detail: "The metadata log keeps verifiers only: many read it, and it forgets nothing.",
      hint: "A compute node makes the verifier: CREATE ROLE … PASSWORD or ALTER ROLE … PASSWORD.")
  }

  private func checkConnectionLimit(_ limit: Int32) throws(Rejection) {
    guard limit >= -1 else { throw Rejection(.invalidParameterValue, "invalid connection limit: \(limit)") }
  }
}
