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
  /// Since `FeatureLevel.postgreSQL18`.
  package static let maintain = Privileges(rawValue: 4_096)

  private static let names: [(Privileges, String)] = [
    (.select, "SELECT"), (.insert, "INSERT"), (.update, "UPDATE"), (.delete, "DELETE"), (.truncate, "TRUNCATE"),
    (.references, "REFERENCES"), (.trigger, "TRIGGER"), (.usage, "USAGE"), (.create, "CREATE"),
    (.connect, "CONNECT"), (.temporary, "TEMPORARY"), (.execute, "EXECUTE"), (.maintain, "MAINTAIN"),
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
package enum PrivilegeTarget: Sendable, Hashable, Comparable {
  case table, sequence, schema, database, function, type

  package var name: String {
    switch self {
    case .table: "table"
    case .sequence: "sequence"
    case .schema: "schema"
    case .database: "database"
    case .function: "function"
    case .type: "type"
    }
  }

  /// Whether everybody may use a new one, unless its creator withholds that.
  package var isPublicByDefault: Bool { self == .function || self == .type }

  /// Its possible privileges: the meaning of ALL PRIVILEGES.
  package var all: Privileges {
    switch self {
    case .table: [.select, .insert, .update, .delete, .truncate, .references, .trigger]
    case .sequence: [.select, .update, .usage]
    case .schema: [.usage, .create]
    case .database: [.create, .connect, .temporary]
    case .function: .execute
    case .type: .usage
    }
  }
}

/// What a grant on an object concerns.
package enum PrivilegeScope: Sendable, Hashable, Comparable {
  case object
  case column(attribute: Int)
  /// All relations in the schema or database, whenever they are made: MySQL's `db.*`. With CREATE, the grantee acts as their owner.
  case contents
  /// Objects that the role makes there later get the privileges: ALTER DEFAULT PRIVILEGES. Views count as tables.
  case new(PrivilegeTarget, of: ObjectID)
  /// Marks a schema, database or type on which something was granted or revoked; see `Image.isOpen`.
  case closed
  /// Marks a database in which PUBLIC does not get its default privilege on the role's new functions or types.
  case withheld(PrivilegeTarget, by: ObjectID)

  /// The privileges that can be granted with it.
  package func all(on target: PrivilegeTarget) -> Privileges {
    switch self {
    case .object: target.all
    case .column: target == .table ? [.select, .insert, .update, .references] : []
    case _ where target != .schema && target != .database, .closed: []
    case .contents: PrivilegeTarget.table.all.union([.usage, .create, .execute])
    case .new(let kind, _): kind == .database || kind == target ? [] : kind.all
    case .withheld(let kind, _): kind.isPublicByDefault && target == .database ? kind.all : []
    }
  }

  /// The same with MAINTAIN, which ALL includes only since PostgreSQL 17.
  package func all(on target: PrivilegeTarget, withMaintain: Bool) -> Privileges {
    let all = all(on: target)
    return withMaintain && all == PrivilegeTarget.table.all ? all.union(.maintain) : all
  }

  /// The feature level from which it may be in the log.
  package var featureLevel: UInt32 {
    if case .object = self { FeatureLevel.coordination } else { FeatureLevel.privileges }
  }

  /// The role whose new objects it concerns.
  package var creator: ObjectID? {
    switch self {
    case .new(_, let role), .withheld(_, let role): role
    default: nil
    }
  }

  /// The text that follows the grantee's name in audits and messages.
  package func suffix(roleName: (ObjectID) -> String = { "\($0)" }, columnName: (Int) -> String = { "\($0)" }) -> String
  {
    switch self {
    case .object: ""
    case .column(let attribute): " (column \(columnName(attribute)))"
    case .contents: " (all relations)"
    case .new(let kind, let role): " (new \(kind.name)s of role \(roleName(role)))"
    case .withheld(let kind, let role): " (withheld on new \(kind.name)s of role \(roleName(role)))"
    case .closed: " (no longer by default)"
    }
  }
}

/// The privileges that a grantee has on an object from one grantor.
package struct PrivilegeGrant: Sendable, Hashable {
  package var objectID: ObjectID
  /// nil: PUBLIC, that is, every role.
  package var grantee: ObjectID?
  package var privileges: Privileges
  /// Those that the grantee may grant to others.
  package var grantOptions: Privileges
  package var scope: PrivilegeScope
  /// The role whose grant option they come from; nil: whoever owns the object.
  package var grantor: ObjectID?
  package init(
    objectID: ObjectID, grantee: ObjectID?, privileges: Privileges, grantOptions: Privileges = [],
    scope: PrivilegeScope = .object, grantor: ObjectID? = nil
  ) {
    self.scope = scope
    self.grantor = grantor
    self.objectID = objectID
    self.grantee = grantee
    self.privileges = privileges
    self.grantOptions = grantOptions
  }

  /// Whether one takes the other's place among the grants of an object.
  package func isSameEntry(as other: PrivilegeGrant) -> Bool {
    grantee == other.grantee && scope == other.scope && grantor == other.grantor
  }

  /// Whether it needs the role to exist.
  package func names(_ role: ObjectID) -> Bool { grantee == role || grantor == role || scope.creator == role }

  /// The entry's name in audits.
  package func title(_ roleName: (ObjectID) -> String, columnName: (Int) -> String) -> String {
    (grantee.map(roleName) ?? "PUBLIC") + scope.suffix(roleName: roleName, columnName: columnName)
      + (grantor.map { " from \(roleName($0))" } ?? "")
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
