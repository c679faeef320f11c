import SQLTypes

/// How rows of the system catalog can be found without listing all.
package enum CatalogKey: Sendable {
  /// By the oid of the relation or function that they describe.
  case relation
  /// By the oid of the table to which they belong, or its index.
  case table
  /// By the oid of the table that their foreign key refers to.
  case referenced
  /// By the name of the relation that they describe, or of its table.
  case name
  /// By the name of the schema of that relation.
  case schema
  /// By comparisons that a meta node answers from its index.
  case history

  /// The keys of relations that grow with the number of tables, by column.
  static let all: [String: [String: CatalogKey]] = [
    "pg_class": ["oid": .relation, "relname": .name], "pg_attribute": ["attrelid": .relation],
    "pg_attrdef": ["adrelid": .relation], "pg_index": ["indrelid": .table, "indexrelid": .relation],
    "pg_constraint": ["conrelid": .table, "confrelid": .referenced], "pg_type": ["oid": .relation, "typname": .name],
    "pg_sequence": ["seqrelid": .relation],
    "pg_partitioned_table": ["partrelid": .relation], "pg_rewrite": ["ev_class": .relation],
    "pg_inherits": ["inhrelid": .relation], "tables": ["table_name": .name, "table_schema": .schema],
    "columns": ["table_name": .name, "table_schema": .schema],
    "key_column_usage": ["table_name": .name], "table_constraints": ["table_name": .name],
    "pg_proc": ["oid": .relation],
  ]
}

extension VirtualRelation {
  package var isHistory: Bool { schema == "kunlog" && name == "history" }
}
