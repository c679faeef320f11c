import Metadata
import SQLTypes

extension SystemRelations {
  /// The relations that PostgreSQL does not grant to PUBLIC: they show verifiers, values of rows, or the server's files.
  private static let restricted = Set(
    [
      "pg_authid", "pg_shadow", "pg_statistic", "pg_statistic_ext_data", "pg_largeobject", "pg_user_mapping",
      "pg_hba_file_rules", "pg_ident_file_mappings", "pg_file_settings", "pg_config",
    ].compactMap { of(.v15).relation(schema: "pg_catalog", name: $0)?.oid })

  /// Whether the relation is a system relation that not everybody may read.
  package static func isRestricted(_ id: ObjectID) -> Bool { id < .firstUser && restricted.contains(id.rawValue) }

  /// Whether a role may read the restricted relations.
  package static func opensRestricted(to role: ObjectID, _ image: Image) -> Bool {
    image.acts(role, as: PredefinedRole.readAllData.id)
  }
}

extension Image {
  /// Whether the schema `kunlog` shows a role the rows about a table: it has a privilege on it, or monitors the cluster.
  package func showsActivity(of table: ObjectID?, to role: ObjectID) -> Bool {
    acts(role, as: PredefinedRole.readAllStatistics.id)
      || table.map { relation($0) != nil && !privileges(of: role, onAnyColumnOf: $0).isEmpty } == true
  }

  /// A statement or an error about a table as a role may see it. Both can quote rows.
  package func remark(_ text: String, about table: ObjectID?, for role: ObjectID) -> String {
    acts(role, as: PredefinedRole.readAllData.id) || table.flatMap(owner(of:)).map { acts(role, as: $0) } == true
      ? text : "<insufficient privilege>"
  }
}
