/// A fact about a table, view, role, database or scheduled event that shards need not know.
///
/// Each is attached to its object by itself, so statements that change different properties do not overwrite each other.
package enum Property: Sendable, Hashable {
  case rowSecurity(RowSecurity)
  case role(RoleAttribute)
  case inheritance(Inheritance.Fact)
  case statistics(TableStatistics)
  case replicaIdentity(ReplicaIdentity)
  /// The name of a check that was added as NOT VALID, and has not been validated since.
  case unvalidatedCheck(String)
  /// DISABLE TRIGGER ALL: writes to the table check no foreign keys.
  case uncheckedReferences
  /// No publication includes the table. Its rows are as durable as any others.
  case unlogged
  /// The `Trigger.firing` of an inherited trigger, if the partition has another one than its parent.
  case triggerFiring(ObjectID, String)
  case viewDefault(column: String, expression: String)
  /// Of a role or a database. Settings of the whole cluster belong to `pg_catalog`.
  case setting(name: String, value: String)
  case locale(DatabaseLocale)
  /// The scheduled times of an event that nodes have claimed, in microseconds.
  case claimedRuns([ClosedRange<Int64>])
  case globalIndex(GlobalIndexState)
  /// See `Image.notNullName`.
  case notNullName(attribute: Int, String)
  /// A generated column that is declared VIRTUAL. Tablets store it all the same.
  case virtualColumn(attribute: Int)

  /// An object has at most one property of each name. Logs store these names, so they never change.
  package var name: String {
    switch self {
    case .rowSecurity(.enabled): "row security"
    case .rowSecurity(.forced): "forced row security"
    case .role(.bypassesRowSecurity): "bypass row security"
    case .role(.noInherit): "no inherit"
    case .role(.replicates): "replication"
    case .role(.validUntil): "valid until"
    case .inheritance(.parent(let id, _)): "parent \(id)"
    case .inheritance(.child(let id, _)): "child \(id)"
    case .inheritance(.inheritedColumns): "inherited columns"
    case .inheritance(.ownCheck(let name)): "own check \(name)"
    case .statistics: "statistics"
    case .replicaIdentity: "replica identity"
    case .unvalidatedCheck(let name): "not valid \(name)"
    case .uncheckedReferences: "unchecked references"
    case .unlogged: "unlogged"
    case .triggerFiring(let id, _): "trigger \(id)"
    case .viewDefault(let column, _): "default \(column)"
    case .setting(let name, _): "set \(name)"
    case .locale(.collate): "lc_collate"
    case .locale(.collation): "language"
    case .locale(.characterClasses): "lc_ctype"
    case .claimedRuns: "claimed run"
    case .globalIndex(let state): "global index \(state.indexID)"
    case .notNullName(let attribute, _): "not null \(attribute)"
    case .virtualColumn(let attribute): "virtual \(attribute)"
    }
  }

  /// The other table of an inheritance, with which the property is dropped too.
  package var relative: ObjectID? {
    switch self {
    case .inheritance(.parent(let id, _)), .inheritance(.child(let id, _)): id
    default: nil
    }
  }
}

/// ENABLE and FORCE ROW LEVEL SECURITY.
package enum RowSecurity: Sendable, Hashable { case enabled, forced }

/// The attributes of a role besides those of `RoleDefinition`.
package enum RoleAttribute: Sendable, Hashable {
  case bypassesRowSecurity, noInherit, replicates
  /// Microseconds since 2000-01-01.
  case validUntil(Int64)
}

/// A part of a database's locale that differs from the default.
package enum DatabaseLocale: Sendable, Hashable {
  /// LC_COLLATE as it was given, if it orders texts as a language does.
  case collate(String)
  /// The oid of that language's collation.
  case collation(UInt16)
  /// LC_CTYPE, if it is `C` or `POSIX`.
  case characterClasses(String)
}
