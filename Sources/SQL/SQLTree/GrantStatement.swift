/// GRANT, REVOKE and ALTER DEFAULT PRIVILEGES.
package struct GrantStatement: Sendable, Hashable {
  package enum Kind: String, Sendable, Hashable { case table, sequence, schema, database, function, type, role }

  package enum Objects: Sendable, Hashable {
    case named([RelationName])
    case routines([RoutineStatement.Reference])
    /// Those that are there now.
    case all(inSchemas: [String])
    /// Those that these roles make later; without schemas, anywhere in the database.
    case future(of: [String], inSchemas: [String])
    /// MySQL's `db.*`; nil is `*.*`.
    case contents(ofSchema: String?)
  }

  package struct Privilege: Sendable, Hashable {
    /// In lower case; empty: ALL.
    package var name: String
    package var columns: [String]
    package init(name: String, columns: [String] = []) { (self.name, self.columns) = (name, columns) }
  }

  package var isGrant: Bool
  /// Empty: ALL.
  package var privileges: [Privilege]
  package var kind: Kind
  package var objects: Objects
  /// `public` is everybody, the empty name is CURRENT_USER.
  package var grantees: [String]
  /// WITH GRANT OPTION or GRANT OPTION FOR; for roles, the admin option.
  package var hasOption: Bool
  /// WITH INHERIT TRUE or FALSE, of a membership.
  package var inherits: Bool?
  /// REVOKE also takes what the grantees have passed on.
  package var isCascade = false

  package init(
    isGrant: Bool, _ privileges: [Privilege], on kind: Kind, _ objects: Objects, grantees: [String],
    hasOption: Bool = false
  ) {
    (self.isGrant, self.privileges, self.kind, self.objects) = (isGrant, privileges, kind, objects)
    (self.grantees, self.hasOption) = (grantees, hasOption)
  }

  package var commandName: String {
    if case .future = objects { return "ALTER DEFAULT PRIVILEGES" }
    return (isGrant ? "GRANT" : "REVOKE") + (kind == .role ? " ROLE" : "")
  }
}
