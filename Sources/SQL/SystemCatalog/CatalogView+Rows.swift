import Metadata
import SQLPlanner
import SQLTypes

/// The whole relations that a query has read, for its next use of them.
///
/// Unchecked: a query loads one input after another.
package final class CatalogMemo: @unchecked Sendable {
  fileprivate var rows: [UInt32: [CatalogRow]] = [:]

  package init() {}
}

extension CatalogView {
  /// The rows of a relation, with the values of the columns that have these indexes.
  package func rows(of relation: VirtualRelation, columns: [Int], memo: CatalogMemo? = nil) -> [[StoredValue]] {
    switch relation.content {
    case .catalog: systemRows(relation, columns, only == nil ? memo : nil)
    case .mysqlCatalog: mysqlRows(relation, columns)
    case .sequence: sequenceRows(ObjectID(rawValue: relation.oid), columns)
    case .given: []
    }
  }

  private func systemRows(_ relation: VirtualRelation, _ indexes: [Int], _ memo: CatalogMemo?) -> [[StoredValue]] {
    guard let producer = Self.producers[relation.schema]?[relation.name] else { return [] }
    let columns = relation.columns
    let isStandard = relation.schema == "information_schema"
    let wanted = indexes.map { (name: columns[$0].name, neutralValue: isStandard ? .null : columns[$0].neutralValue) }
    let rows = memo?.rows[relation.oid] ?? producer(isStandard ? limited : self)
    memo?.rows[relation.oid] = rows
    assert(
      Set(rows.flatMap(\.names)).isSubset(
        of: PostgreSQLVersion.allCases.flatMap { SystemRelations.of($0).relation(oid: relation.oid)?.columns ?? [] }
          .map(\.name)),
      "unknown column in \(relation.name)")
    return rows.map { row in wanted.map { row[$0.name] ?? $0.neutralValue } }
  }

  private func mysqlRows(_ relation: VirtualRelation, _ indexes: [Int]) -> [[StoredValue]] {
    // The columns of information_schema are shown in capital letters; their cells have lower-case names.
    let wanted = indexes.map { relation.columns[$0].name }.map { relation.schema == "mysql" ? $0 : $0.lowercased() }
    return MySQLCatalog(limited).relationRows(relation.name).map { row in
      wanted.map { row[$0] ?? ($0.contains("catalog") ? .text("def") : .null) }
    }
  }

  private func sequenceRows(_ id: ObjectID, _ indexes: [Int]) -> [[StoredValue]] {
    guard let sequence = image.sequences[id] else { return [] }
    let row: [StoredValue] = [
      .integer(sequence.lastReserved ?? sequence.resumesAt), .integer(0), .boolean(sequence.lastReserved != nil),
      .integer(sequence.nextUnreserved),
    ]
    return [indexes.map { row[$0] }]
  }

  private typealias Producer = @Sendable (CatalogView) -> [CatalogRow]

  /// For a process that Kunlog does not have. Exporters fail without a time of the last reset, so it is 2000-01-01.
  private static let zeroCounters: Producer = { _ in [["stats_reset": .integer(0)]] }

  private static let producers: [String: [String: Producer]] = [
    "pg_catalog": [
      "pg_namespace": { PostgresCatalog($0).namespaces() },
      "pg_class": { PostgresCatalog($0).classes() },
      "pg_attribute": { PostgresCatalog($0).attributes() },
      "pg_attrdef": { PostgresCatalog($0).defaults() },
      "pg_type": { PostgresCatalog($0).types() },
      "pg_enum": { PostgresCatalog($0).enumLabels() },
      "pg_extension": { PostgresCatalog($0).extensions() },
      "pg_index": { PostgresCatalog($0).indexRows() },
      "pg_constraint": { PostgresCatalog($0).constraints() },
      "pg_inherits": { PostgresCatalog($0).inherits() },
      "pg_partitioned_table": { PostgresCatalog($0).partitionedTables() },
      "pg_sequence": { PostgresCatalog($0).sequenceRows() },
      "pg_rewrite": { PostgresCatalog($0).rewriteRules() + PostgresCatalog($0).ruleRows() },
      "pg_rules": { PostgresCatalog($0).rulesView() },
      "pg_depend": { CatalogDependencies($0).dependencies() },
      "pg_description": { CatalogComments($0).descriptionRows() },
      "pg_shdescription": { CatalogComments($0).sharedDescriptionRows() },
      "pg_database": { PostgresCatalog($0).databases() },
      "pg_authid": { PostgresCatalog($0).authorizationIdentifiers() },
      "pg_roles": { PostgresCatalog($0).roles() },
      "pg_auth_members": { CatalogGrants($0).members() },
      "pg_default_acl": { CatalogGrants($0).defaultPrivileges() },
      "pg_user": { PostgresCatalog($0).users(withVerifiers: false) },
      "pg_shadow": { PostgresCatalog($0).users(withVerifiers: true) },
      "pg_am": { PostgresCatalog($0).accessMethods() },
      "pg_collation": { PostgresCatalog($0).collations() + PostgresCatalog($0).userCollations() },
      "pg_range": { PostgresCatalog($0).ranges() },
      "pg_language": { PostgresCatalog($0).languages() },
      "pg_tablespace": { PostgresCatalog($0).tablespaces() },
      "pg_proc": { PostgresCatalog($0).procedures() + PostgresCatalog($0).routineRows() },
      "pg_aggregate": { PostgresCatalog($0).aggregates() },
      "pg_cast": { PostgresCatalog($0).casts() + PostgresCatalog($0).userCasts() },
      "pg_available_extensions": { PostgresCatalog($0).availableExtensions() },
      "pg_available_extension_versions": { PostgresCatalog($0).extensionVersions() },
      "pg_trigger": { PostgresCatalog($0).triggerRows() },
      "pg_statistic_ext": { view in view.attachments.compactMap { StatisticsEntry($0.id.rawValue, view)?.row } },
      "pg_policy": { PostgresCatalog($0).policyRows() },
      "pg_policies": { PostgresCatalog($0).policiesView() },
      "pg_publication": { PostgresCatalog($0).publicationRows() },
      "pg_publication_rel": { PostgresCatalog($0).publishedRelations() },
      "pg_publication_namespace": { PostgresCatalog($0).publishedSchemas() },
      "pg_publication_tables": { PostgresCatalog($0).publicationTablesView() },
      "pg_stat_replication": { PostgresCatalog($0).senderRows() },
      "pg_replication_slots": { PostgresCatalog($0).slotRows() },
      "pg_db_role_setting": { PostgresCatalog($0).storedSettings() },
      "pg_operator": { PostgresCatalog($0).operators() + PostgresCatalog($0).userOperators() },
      "pg_opclass": { PostgresCatalog($0).operatorClasses() },
      "pg_opfamily": { PostgresCatalog($0).operatorFamilies() },
      "pg_ts_parser": { PostgresCatalog($0).searchParsers() },
      "pg_ts_template": { PostgresCatalog($0).searchTemplates() },
      "pg_ts_config": { PostgresCatalog($0).searchConfigurations() },
      "pg_ts_dict": { PostgresCatalog($0).searchDictionaries() },
      "pg_ts_config_map": { PostgresCatalog($0).searchMappings() },
      "pg_get_keywords": { PostgresCatalog($0).keywords() },
      "pg_settings": { PostgresCatalog($0).settings() },
      "pg_group": { PostgresCatalog($0).groups() },
      "pg_shdepend": { CatalogGrants($0).dependenciesOnRoles() },
      "pg_stat_database_conflicts": { PostgresCatalog($0).databaseConflicts() },
      "pg_stat_archiver": zeroCounters, "pg_stat_bgwriter": zeroCounters, "pg_stat_recovery_prefetch": zeroCounters,
      "pg_stat_checkpointer": zeroCounters,
      "pg_tables": { PostgresCatalog($0).tablesView() },
      "pg_views": { PostgresCatalog($0).viewsView() },
      "pg_matviews": { PostgresCatalog($0).materializedViewsView() },
      "pg_indexes": { PostgresCatalog($0).indexesView() },
      "pg_sequences": { PostgresCatalog($0).sequencesView() },
    ],
    "information_schema": [
      "schemata": { InformationSchema($0).schemata() },
      "tables": { InformationSchema($0).tables() },
      "columns": { InformationSchema($0).columns() },
      "views": { InformationSchema($0).views() },
      "routines": { InformationSchema($0).routines() },
      "triggers": { InformationSchema($0).triggers() },
      "table_privileges": { InformationSchema($0).tablePrivileges() },
      "role_table_grants": { InformationSchema($0).ofEnabledRoles { $0.tablePrivileges() } },
      "column_privileges": { InformationSchema($0).columnPrivileges() },
      "role_column_grants": { InformationSchema($0).ofEnabledRoles { $0.columnPrivileges() } },
      "routine_privileges": { InformationSchema($0).routinePrivileges() },
      "role_routine_grants": { InformationSchema($0).ofEnabledRoles { $0.routinePrivileges() } },
      "sequences": { InformationSchema($0).sequences() },
      "table_constraints": { InformationSchema($0).tableConstraints() },
      "key_column_usage": { InformationSchema($0).keyColumns() },
      "check_constraints": { InformationSchema($0).checks() },
      "referential_constraints": { InformationSchema($0).referentialConstraints() },
      "constraint_column_usage": { InformationSchema($0).constraintColumns() },
      "parameters": { InformationSchema($0).parameters() },
      "triggered_update_columns": { InformationSchema($0).triggeredColumns() },
      "domains": { InformationSchema($0).domains() },
      "domain_constraints": { InformationSchema($0).domainConstraints() },
      "user_defined_types": { InformationSchema($0).userDefinedTypes() },
      "attributes": { InformationSchema($0).attributes() },
      "data_type_privileges": { InformationSchema($0).dataTypePrivileges() },
      "element_types": { InformationSchema($0).elementTypes() },
      "character_sets": { InformationSchema($0).characterSets() },
      "udt_privileges": { InformationSchema($0).typePrivileges() },
      "role_udt_grants": { InformationSchema($0).ofEnabledRoles { $0.typePrivileges() } },
      "usage_privileges": { InformationSchema($0).usagePrivileges() },
      "role_usage_grants": { InformationSchema($0).ofEnabledRoles { $0.usagePrivileges() } },
      "enabled_roles": { InformationSchema($0).enabledRoles() },
      "applicable_roles": { InformationSchema($0).applicableRoles() },
      "view_table_usage": { InformationSchema($0).tablesOfViews() },
      "view_routine_usage": { InformationSchema($0).routinesOfViews() },
      "view_column_usage": { InformationSchema($0).columnsOfViews() },
      "routine_table_usage": { InformationSchema($0).tablesOfRoutines() },
      "routine_routine_usage": { InformationSchema($0).routinesOfRoutines() },
      "routine_sequence_usage": { InformationSchema($0).sequencesOfRoutines() },
      "routine_column_usage": { InformationSchema($0).columnsOfRoutines() },
      "check_constraint_routine_usage": { InformationSchema($0).routinesOfChecks() },
      "constraint_table_usage": { InformationSchema($0).tablesOfConstraints() },
      "column_column_usage": { InformationSchema($0).columnsOfGeneratedColumns() },
      "column_domain_usage": { InformationSchema($0).domainsOfColumns() },
      "column_udt_usage": { InformationSchema($0).baseTypesOfColumns() },
      "domain_udt_usage": { InformationSchema($0).baseTypesOfDomains() },
      "administrable_role_authorizations": {
        InformationSchema($0).applicableRoles().filter { $0["is_grantable"] == .yes(true) }
      },
      "collations": { InformationSchema($0).collations(with: ["pad_attribute": .text("NO PAD")]) },
      "collation_character_set_applicability": {
        InformationSchema($0).collations(with: ["character_set_name": .name("UTF8")])
      },
      "information_schema_catalog_name": { [["catalog_name": InformationSchema($0).database]] },
    ],
    "kunlog": [
      "table_groups": { KunlogSchema($0).tableGroups() }, "schema_changes": { KunlogSchema($0).schemaChanges() },
      "pieces": { KunlogSchema($0).pieces() }, "global_indexes": { KunlogSchema($0).globalIndexes() },
    ],
  ]
}
