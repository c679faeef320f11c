import SQLTypes

/// A function of the catalog that returns rows of several columns: `aclexplode(acl)`.
///
/// In SQLite, `pg_catalog_records(function, argument)` returns an array of its records.
package struct RecordFunction: Sendable {
  package var schema: String
  package var name: String
  package var arguments: [SQLType]
  package var columns: [VirtualRelation.Column]
  /// Its place in `all`.
  package var number: Int

  package var rowType: SQLType { .record(of: columns.map { .init(name: $0.name, type: $0.type) }) }

  package static let all: [RecordFunction] = table.split(separator: "\n").enumerated().map { number, line in
    let words = line.split(separator: " ")
    let arrow = words.firstIndex(of: "=>") ?? 2
    return RecordFunction(
      schema: String(words[0]), name: String(words[1]),
      arguments: words[2..<arrow].map { SQLType.named(String($0)) ?? .anyarray },
      columns: words[(arrow + 1)...].map { word in
        let parts = word.split(separator: ":")
        return VirtualRelation.Column(String(parts[0]), SQLType.named(String(parts[1])) ?? .text)
      }, number: number)
  }

  private static let table = """
    pg_catalog aclexplode aclitem[] => grantor:oid grantee:oid privilege_type:text is_grantable:bool
    pg_catalog pg_options_to_table text[] => option_name:text option_value:text
    information_schema _pg_expandarray int4[] => x:int4 n:int4
    pg_catalog pg_get_publication_tables text => relid:oid attrs:int2vector qual:pg_node_tree
    pg_catalog pg_create_logical_replication_slot name name => slot_name:name lsn:pg_lsn
    pg_catalog pg_create_logical_replication_slot name name bool => slot_name:name lsn:pg_lsn
    pg_catalog pg_create_logical_replication_slot name name bool bool => slot_name:name lsn:pg_lsn
    pg_catalog pg_replication_slot_advance name pg_lsn => slot_name:name end_lsn:pg_lsn
    pg_catalog pg_logical_slot_peek_changes name pg_lsn int4 => lsn:pg_lsn xid:xid data:text
    pg_catalog pg_logical_slot_peek_binary_changes name pg_lsn int4 => lsn:pg_lsn xid:xid data:bytea
    pg_catalog pg_logical_slot_get_changes name pg_lsn int4 => lsn:pg_lsn xid:xid data:text
    pg_catalog pg_logical_slot_get_binary_changes name pg_lsn int4 => lsn:pg_lsn xid:xid data:bytea
    pg_catalog pg_partition_tree regclass => relid:regclass parentrelid:regclass isleaf:bool level:int4
    pg_catalog pg_get_sequence_data regclass => last_value:int8 is_called:bool
    """

  /// The session computes its records, under its own name.
  package var changesState: Bool {
    name == "pg_create_logical_replication_slot" || name == "pg_replication_slot_advance" || hasOptions
  }

  /// Whether `VARIADIC text[]` follows its arguments.
  package var hasOptions: Bool { name.hasPrefix("pg_logical_slot_") }

  /// The names of those that `changesState`.
  package static let ofSlots = Set(all.filter(\.changesState).map(\.name)).sorted()

  /// Functions without arguments that return a relation of the catalog, by name.
  package static let relations: [String: String] = [
    "pg_show_all_settings": "pg_settings", "pg_available_extensions": "pg_available_extensions",
    "pg_available_extension_versions": "pg_available_extension_versions", "pg_lock_status": "pg_locks",
    "pg_cursor": "pg_cursors", "pg_prepared_statement": "pg_prepared_statements",
    "pg_prepared_xact": "pg_prepared_xacts",
    "pg_timezone_names": "pg_timezone_names", "pg_get_keywords": "pg_get_keywords",
  ]

}
