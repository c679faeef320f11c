import Metadata
import SQLTypes

/// A role or account of the source, as the cluster is to have it.
struct ImportedRole {
  /// Begins the names of the cluster's own settings that record privileges.
  static let accessPrefix = "kunlog_access."

  var name: String
  /// Of CREATE ROLE.
  var options: [String] = []
  /// SUPERUSER and the like, which reach beyond the imported database.
  var privilegedOptions: [String] = []
  /// nil: the source has no password for it that the cluster can check.
  var verifier: String?
  var groups: [(name: String, isAdmin: Bool)] = []
  /// `name=value`
  var settings: [String] = []
  /// An object that runs with this role's privileges, and would allow more if the role were a superuser.
  var definedObject: String?
  /// Whether the source names it as a definer, but lacks that account.
  var isMissingDefiner = false
  /// Whether a restrictive policy applies to its members, who would see more without their membership.
  var restrictsMembers = false
  /// Whether it needs a grant even in the cluster's open databases and schemas.
  var isStrict = true

  var version: String {
    let parts: [[String]] = [
      options, privilegedOptions, [verifier ?? "", "\(isStrict)"], settings, groups.map { "\($0.name) \($0.isAdmin)" },
    ]
    return String(parts.joined().joined(separator: "\0").utf8.fnvHash)
  }
}

extension [ImportedRole] {
  /// Says what the roles lose without `--privileged-roles`.
  func findings(_ plan: ImportPlan) -> [ImportFinding] {
    compactMap { role in
      let lost = role.privilegedOptions + role.groups.map(\.name).filter { $0.hasPrefix("pg_") }
      guard !lost.isEmpty, !plan.keepsRoleAttributes else { return nil }
      return .note("Without --privileged-roles, a new role \(role.name) does not get \(lost.joined(separator: ", ")).")
    }
  }
}
