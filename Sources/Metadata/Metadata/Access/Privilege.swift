/// The privileges of a role on an object (PostgreSQL's `GRANT`), as a set.
package struct Privileges: OptionSet, Sendable, Hashable {
  package var rawValue: UInt32
  package init(rawValue: UInt32) { self.rawValue = rawValue }

  package static let select = Privileges(rawValue: 1)
  package static let insert = Privileges(rawValue: 2)
  package static let update = Privileges(rawValue: 4)
  package static let delete = Privileges(rawValue: 8)
  package static let truncate = Privileges(rawValue: 16)
  package static let references = Privileges(rawValue: 32)
  package static let trigger = Privileges(rawValue: 64)
  package static let usage = Privileges(rawValue: 128)
  package static let create = Privileges(rawValue: 256)
  package static let connect = Privileges(rawValue: 512)
  package static let temporary = Privileges(rawValue: 1_024)
  package static let execute = Privileges(rawValue: 2_048)

  private static let names: [(Privileges, String)] = [
    (.select, "SELECT"), (.insert, "INSERT"), (.update, "UPDATE"), (.delete, "DELETE"), (.truncate, "TRUNCATE"),
    (.references, "REFERENCES"), (.trigger, "TRIGGER"), (.usage, "USAGE"), (.create, "CREATE"),
    (.connect, "CONNECT"), (.temporary, "TEMPORARY"), (.execute, "EXECUTE"),
  ]

  /// One of them by its name in any letter case.
  package init?(word: String) {
    let name = word.lowercased() == "temp" ? "TEMPORARY" : word.uppercased()
    guard let found = Self.names.first(where: { $0.1 == name }) else { return nil }
    self = found.0
  }

  /// Their names in GRANT, in PostgreSQL's order.
  package var words: [String] { Privileges.names.filter { contains($0.0) }.map(\.1) }
}

/// A kind of object with privileges.
package enum PrivilegeTarget: String, Sendable, Hashable {
  case table, sequence, schema, database, function

  /// Its possible privileges: the meaning of ALL PRIVILEGES.
  package var all: Privileges {
    switch self {
    case .table: [.select, .insert, .update, .delete, .truncate, .references, .trigger]
    case .sequence: [.select, .update, .usage]
    case .schema: [.usage, .create]
    case .database: [.create, .connect, .temporary]
    case .function: .execute
    }
  }
}

/// What a grant on an object concerns.
package enum PrivilegeScope: Sendable, Hashable, Comparable {
  case object
  case column(attribute: Int)
  /// All relations in the schema or database, whenever they are made: MySQL's `db.*`. With CREATE, the grantee acts as their owner.
  case contents
  /// Tables and views that the role makes there later get the privileges: ALTER DEFAULT PRIVILEGES.
  case newTables(of: ObjectID)
  case newSequences(of: ObjectID)
  /// Marks a schema or database on which something was granted or revoked; see `Image.isOpen`.
  case closed

  /// The privileges that can be granted with it.
  package func all(on target: PrivilegeTarget) -> Privileges {
    switch self {
    case .object: target.all
    case .column: target == .table ? [.select, .insert, .update, .references] : []
    case _ where target != .schema && target != .database, .closed: []
    case .contents: PrivilegeTarget.table.all.union([.usage, .create])
    case .newTables: PrivilegeTarget.table.all
    case .newSequences: PrivilegeTarget.sequence.all
    }
  }

  /// The role whose new objects it concerns.
  package var creator: ObjectID? {
    switch self {
    case .newTables(let role), .newSequences(let role): role
    default: nil
    }
  }

  /// The text that follows the grantee's name in audits and messages.
  package var suffix: String {
    switch self {
    case .object: ""
    case .column(let attribute): " (column \(attribute))"
    case .contents: " (all relations)"
    case .newTables(let role): " (new tables of role \(role))"
    case .newSequences(let role): " (new sequences of role \(role))"
    case .closed: " (no longer by default)"
    }
  }
}

/// The privileges of a grantee on an object.
package struct PrivilegeGrant: Sendable, Hashable {
  package var objectID: ObjectID
  /// nil: PUBLIC, that is, every role.
  package var grantee: ObjectID?
  package var privileges: Privileges
  /// Those that the grantee may grant to others.
  package var grantOptions: Privileges
  package var scope: PrivilegeScope
  package init(
    objectID: ObjectID, grantee: ObjectID?, privileges: Privileges, grantOptions: Privileges = [],
    scope: PrivilegeScope = .object
  ) {
    self.scope = scope
    self.objectID = objectID
    self.grantee = grantee
    self.privileges = privileges
    self.grantOptions = grantOptions
  }
}

/// Makes a role a member of another one, with its privileges.
package struct RoleMembership: Sendable, Hashable {
  package var roleID: ObjectID
  package var memberID: ObjectID
  /// It may grant the membership to others.
  package var isAdmin: Bool
  package init(roleID: ObjectID, memberID: ObjectID, isAdmin: Bool = false) {
    self.roleID = roleID
    self.memberID = memberID
    self.isAdmin = isAdmin
  }
}

/// Events about privileges (privilege.proto). Since feature level 3.
package enum PrivilegeEvent: Sendable, Hashable {
  /// All privileges of the grantee on the object from now on; empty: the entry is removed.
  case changed(PrivilegeGrant)
  case roleGranted(RoleMembership)
  case roleRevoked(role: ObjectID, member: ObjectID)

  /// See `Event.kind`.
  package var kind: String {
    switch self {
    case .changed: "PrivilegesChanged"
    case .roleGranted: "RoleGranted"
    case .roleRevoked: "RoleRevoked"
    }
  }

  /// All kinds.
  package static let kinds = ["PrivilegesChanged", "RoleGranted", "RoleRevoked"]
}

/// Commands about privileges (privilege.proto).
package enum PrivilegeCommand: Sendable, Hashable {
  /// `privileges` nil: all that the object's kind has. Grantees: nil is PUBLIC.
  case grant(Privileges?, on: [ObjectID], to: [ObjectID?], withGrantOption: Bool, scope: PrivilegeScope = .object)
  /// `grantOptionOnly`: the privileges remain, but can no longer be granted to others.
  case revoke(Privileges?, on: [ObjectID], from: [ObjectID?], grantOptionOnly: Bool, scope: PrivilegeScope = .object)
  case grantRoles([ObjectID], to: [ObjectID], withAdminOption: Bool)
  case revokeRoles([ObjectID], from: [ObjectID], adminOptionOnly: Bool)
}
