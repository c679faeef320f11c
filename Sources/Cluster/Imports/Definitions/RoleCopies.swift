import Metadata

/// Creates the source's roles in the cluster, and never alters a role that the cluster had before.
///
/// The import's own role is a member of the roles that it has created. That mark outlasts a manager, and ends with the import.
struct RoleCopies {
  private static let flags = ["LOGIN", "CREATEDB", "INHERIT", "SUPERUSER", "CREATEROLE", "REPLICATION", "BYPASSRLS"]

  private let destination: Destination
  private let cluster: any Database
  private let versions: CopiedVersions
  /// The groups of each role, before this copy.
  private let groups: [String: [String]]
  /// The roles that this import has not created, and whether each bypasses privileges or policies.
  private var existing: [String: Bool] = [:]

  private var plan: ImportPlan { destination.plan }
  private var created: [String] { groups[plan.ownName] ?? [] }
  /// False for an import that an older program began.
  var wereCopied: Bool { versions["roles"] != nil }

  init(_ destination: Destination) throws {
    (self.destination, cluster) = (destination, try destination.connect())
    (versions, groups) = (try CopiedVersions(destination.plan, in: cluster), try Self.groups(in: cluster))
    for row in try cluster.texts("SELECT rolname, rolsuper OR rolbypassrls FROM pg_roles")
    where !created.contains(row[0]) {
      existing[row[0]] = row[1] == "t"
    }
  }

  private static func groups(in cluster: any Database) throws -> [String: [String]] {
    try cluster.texts("SELECT pg_get_userbyid(member), pg_get_userbyid(roleid) FROM pg_auth_members ORDER BY 1, 2")
      .reduce(into: [:]) { $0[$1[0], default: []].append($1[1]) }
  }

  /// For an import that is aborted. All roles stay if something else depends on one of them by now.
  static func drop(_ plan: ImportPlan, in cluster: any Database) throws {
    guard let names = try groups(in: cluster)[plan.ownName] else { return }
    do { try cluster.run("DROP ROLE " + names.map(cluster.quoted).joined(separator: ", ")) } catch let failure
      as ImportFailure
    {
      guard failure.cause == .dependentObjects else { throw failure }
    }
  }

  /// A later call copies only the roles that have changed at the source, so an operator's changes to the others stay.
  func copy(_ roles: [ImportedRole]) throws {
    for role in roles { try destination.require("role \(role.name)") { try check(role, among: roles) } }
    // A role that the source has dropped loses its login and its memberships.
    let names = Set(roles.map(\.name))
    let all = roles + created.filter { !destination.isRehearsal && !names.contains($0) }.map { ImportedRole(name: $0) }
    let due = all.filter {
      let name = destination.name(ofRole: $0.name)
      return existing[name] == nil && (!created.contains(name) || versions["role " + $0.name] != $0.version)
    }
    for role in due { try destination.require("role \(role.name)") { try define(role) } }
    for role in due {
      try destination.require("role \(role.name)") { try grantGroups(of: role) }
      try versions.set("role " + role.name, to: role.version)
    }
    try versions.set("roles", to: "copied")
    if destination.login.featureLevel < FeatureLevel.importProofs {
      destination.note(
        "Older compute nodes let new roles create objects in open databases, and run the source's functions as a superuser. Finish the upgrade first."
      )
    }
  }

  func isNew(_ role: String) -> Bool { existing[role] == nil }

  /// A new member of an existing role would get all that this role has in the cluster.
  private func mayJoin(_ role: ImportedRole, _ group: String) -> Bool {
    existing[role.name] == nil && (group.hasPrefix("pg_") ? plan.keepsRoleAttributes : existing[group] == nil)
  }

  /// Throws if an existing role would let somebody do more than at the source.
  private func check(_ role: ImportedRole, among roles: [ImportedRole]) throws {
    if existing[role.name] != nil {
      destination.note(
        "The cluster has a role \(role.name) already. It is not altered, and gets that role's privileges on the copy.")
    }
    if plan.keepsOwners, let bypasses = existing[role.name], bypasses || role.isMissingDefiner,
      let object = role.definedObject
    {
      throw ImportFailure(
        "\(object) would run with the higher privileges that this role has in the cluster; choose an owner with --owner"
      )
    }
    for (group, _) in role.groups
    where !mayJoin(role, group) && groups[role.name]?.contains(group) != true && !group.hasPrefix("pg_") {
      let grant = "GRANT \(cluster.quoted(group)) TO \(cluster.quoted(role.name))"
      guard existing[role.name] == true || !roles.contains(where: { $0.name == group && $0.restrictsMembers }) else {
        throw ImportFailure("it would escape a restrictive policy; create both roles in the cluster, and run \(grant)")
      }
      destination.note("The import leaves out \(grant), because the cluster has one of these roles already.")
    }
  }

  private func define(_ role: ImportedRole) throws {
    let (name, isNew) = (destination.quoted(role: role.name), !created.contains(destination.name(ofRole: role.name)))
    var (options, verifier) = (role.options + (plan.keepsRoleAttributes ? role.privilegedOptions : []), role.verifier)
    // An older node would take the hash for the password itself.
    if verifier.map(RoleVerifier.isImported) == true, destination.login.featureLevel < FeatureLevel.importProofs {
      verifier = nil
      destination.note("MySQL's passwords are imported only after kunlog cluster upgrade.")
    }
    // The metadata log forgets no hash.
    if destination.isRehearsal { (options, verifier) = (role.options.filter { $0 != "LOGIN" }, nil) }
    options += Self.flags.filter { !options.contains($0) }.map { "NO" + $0 }
    options.append("PASSWORD " + (verifier.map { cluster.literal($0) } ?? "NULL"))
    try cluster.run(isNew ? "CREATE ROLE \(name) ROLE \(plan.ownName)" : "ALTER ROLE \(name) RESET ALL")
    // It must be strict before it can log in.
    try cluster.run("ALTER ROLE \(name) SET \(ImportedRole.accessPrefix)strict = \(role.isStrict ? "on" : "DEFAULT")")
    try cluster.run("ALTER ROLE \(name) \(options.joined(separator: " "))")
    for setting in role.settings where !setting.lowercased().hasPrefix(ImportedRole.accessPrefix) {
      try destination.store(setting: setting, for: "ROLE " + name, called: "role " + role.name, in: cluster)
    }
  }

  private func grantGroups(of role: ImportedRole) throws {
    let name = destination.quoted(role: role.name)
    for group in groups[destination.name(ofRole: role.name)] ?? [] where mayJoin(role, group) {
      let kept = role.groups.first { $0.name == group }
      if kept?.isAdmin == true { continue }
      try cluster.run("REVOKE \(kept == nil ? "" : "ADMIN OPTION FOR ")\(cluster.quoted(group)) FROM \(name)")
    }
    for (group, isAdmin) in role.groups where mayJoin(role, group) {
      guard !group.hasPrefix("pg_") || existing[group] != nil else {
        destination.note("Kunlog lacks the role \(group), of which \(role.name) is a member.")
        continue
      }
      try cluster.run("GRANT \(destination.quoted(role: group)) TO \(name)" + (isAdmin ? " WITH ADMIN OPTION" : ""))
    }
  }
}
