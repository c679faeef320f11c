import Metadata
import SQLTypes

/// The relations of `pg_catalog` and `information_schema`: views of the image, computed when a statement reads them.
/// Most relations of `kunlog` show the running cluster: the executor provides their rows, here they are empty.
package enum SystemCatalog {
  /// All system relations; names are unique within a schema.
  package static let relations: [VirtualRelation] = SystemCatalogSchema.relations.map { shape in
    let producer = producers[shape.schema]?[shape.name]
    let columns = shape.columns
    var relation = VirtualRelation(schema: shape.schema, name: shape.name, oid: shape.oid, columns: columns) {
      catalog, wanted in
      guard let producer else { return [] }
      let wanted = wanted.map { (name: columns[$0].name, neutralValue: columns[$0].neutralValue) }
      return producer(shape.schema == "information_schema" ? catalog.limited : catalog).map { row in
        assert(row.names.allSatisfy { name in columns.contains { $0.name == name } }, "unknown column in \(shape.name)")
        return wanted.map { row[$0.name] ?? $0.neutralValue }
      }
    }
    for (name, key) in CatalogKey.all[shape.name] ?? [:] {
      if let place = columns.firstIndex(where: { $0.name == name }) { relation.keys[place] = key }
    }
    return relation
  }

  /// Those that the catalog lists itself.
  static let listed = relations.filter(isListed)

  static func isListed(_ relation: VirtualRelation) -> Bool {
    relation.schema != "kunlog" && relation.name != "pg_get_keywords"
  }

  package static func relation(schema: String, name: String) -> VirtualRelation? { byName[schema]?[name] }

  /// The relation with this oid in `pg_class`.
  package static func relation(oid: UInt32) -> VirtualRelation? { byOID[oid] }

  private static let byOID = Dictionary(relations.map { ($0.oid, $0) }, uniquingKeysWith: { first, _ in first })

  private static let byName: [String: [String: VirtualRelation]] = Dictionary(grouping: relations, by: \.schema)
    .mapValues { Dictionary($0.map { ($0.name, $0) }, uniquingKeysWith: { first, _ in first }) }

  typealias Producer = @Sendable (CatalogView) -> [CatalogRow]

  private static let producers: [String: [String: Producer]] = [
    "pg_catalog": [
      "pg_namespace": { $0.namespaces() },
      "pg_class": { $0.classes() },
      "pg_attribute": { $0.attributes() },
      "pg_attrdef": { $0.defaults() },
      "pg_type": { $0.types() },
      "pg_enum": { $0.enumLabels() },
      "pg_extension": { $0.extensions() },
      "pg_index": { $0.indexRows() },
      "pg_constraint": { $0.constraints() },
      "pg_inherits": { $0.inherits() },
      "pg_partitioned_table": { $0.partitionedTables() },
      "pg_sequence": { $0.sequenceRows() },
      "pg_rewrite": { $0.rewriteRules() },
      "pg_depend": { $0.dependencies() },
      "pg_description": { $0.descriptionRows() },
      "pg_shdescription": { $0.sharedDescriptionRows() },
      "pg_database": { $0.databases() },
      "pg_authid": { $0.authorizationIdentifiers() },
      "pg_roles": { $0.roles() },
      "pg_auth_members": { $0.members() },
      "pg_default_acl": { $0.defaultPrivileges() },
      "pg_user": { $0.users(withVerifiers: false) },
      "pg_shadow": { $0.users(withVerifiers: true) },
      "pg_am": { $0.accessMethods() },
      "pg_collation": { $0.collations() },
      "pg_range": { $0.ranges() },
      "pg_language": { $0.languages() },
      "pg_tablespace": { $0.tablespaces() },
      "pg_proc": { $0.procedures() + $0.routineRows() },
      "pg_trigger": { $0.triggerRows() },
      "pg_policy": { $0.policyRows() },
      "pg_policies": { $0.policiesView() },
      "pg_db_role_setting": { $0.storedSettings() },
      "pg_operator": { $0.operators() },
      "pg_opclass": { $0.operatorClasses() },
      "pg_get_keywords": { $0.keywords() },
      "pg_settings": { $0.settings() },
      "pg_tables": { $0.tablesView() },
      "pg_views": { $0.viewsView() },
      "pg_matviews": { $0.materializedViewsView() },
      "pg_indexes": { $0.indexesView() },
      "pg_sequences": { $0.sequencesView() },
    ],
    "information_schema": [
      "schemata": { $0.informationSchemata() },
      "tables": { $0.informationTables() },
      "columns": { $0.informationColumns() },
      "views": { $0.informationViews() },
      "routines": { $0.informationRoutines() },
      "triggers": { $0.informationTriggers() },
      "table_privileges": { $0.tablePrivileges() },
      "role_table_grants": { $0.tablePrivileges().filter { $0["grantee"] != .name("PUBLIC") } },
      "column_privileges": { $0.columnPrivileges() },
      "role_column_grants": { $0.columnPrivileges().filter { $0["grantee"] != .name("PUBLIC") } },
      "routine_privileges": { $0.routinePrivileges() },
      "role_routine_grants": { $0.routinePrivileges().filter { $0["grantee"] != .name("PUBLIC") } },
      "sequences": { $0.informationSequences() },
      "table_constraints": { $0.informationTableConstraints() },
      "key_column_usage": { $0.informationKeyColumns() },
      "check_constraints": { $0.informationChecks() },
      "referential_constraints": { $0.informationReferentialConstraints() },
      "constraint_column_usage": { $0.informationConstraintColumns() },
    ],
    "kunlog": ["table_groups": { $0.tableGroups() }, "schema_changes": { $0.schemaChanges() }],
  ]
}
