import SQLTypes

/// Who may do what on one side of an import, in words that both sides share.
struct Privileges {
  struct Entry: Hashable {
    /// By kind and name: `table public.t`, `role clerk`.
    var object: String
    /// A column, or a function's arguments.
    var part = ""
    var privilege: String
    var role: String

    var isOnRole: Bool { object.hasPrefix("role ") }
    var isRoleAttribute: Bool { object == "role " + role }
    var text: String { "\(role) has \(privilege)" + (isRoleAttribute ? "" : " on \(object)\(part)") }
  }

  static let ownership = "OWNER"
  static let membership = "MEMBER"
  /// Only a source can have it.
  static let ownersRevoke = "revoked its own privileges"

  var objects: Set<String> = []
  var entries: Set<Entry> = []

  /// Without the roles, which an import copies again by itself.
  var checksum: UInt64 { entries.filter { !$0.isOnRole }.map(\.text).sorted().joined(separator: "\0").utf8.fnvHash }

  mutating func add(_ privilege: String, on object: String, part: String = "", to role: String) {
    objects.insert(object)
    entries.insert(Entry(object: object, part: part, privilege: privilege, role: role))
  }
}
