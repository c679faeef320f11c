import SQLTypes

/// How rows of the system catalog can be found without listing all.
package enum CatalogKey: Sendable {
  /// By the oid of the relation or function that they describe.
  case relation
  /// By the oid of the table to which they belong, or its index.
  case table
  /// By the name of the relation that they describe, or of its table.
  case name
  /// By comparisons that a meta node answers from its index.
  case history

  /// The keys of relations that grow with the number of tables, by column.
  static let all: [String: [String: CatalogKey]] = [
    "pg_class": ["oid": .relation, "relname": .name], "pg_attribute": ["attrelid": .relation],
    "pg_attrdef": ["adrelid": .relation], "pg_index": ["indrelid": .table, "indexrelid": .relation],
    "pg_constraint": ["conrelid": .table], "pg_type": ["oid": .relation], "pg_sequence": ["seqrelid": .relation],
    "pg_partitioned_table": ["partrelid": .relation], "pg_rewrite": ["ev_class": .relation],
    "pg_inherits": ["inhrelid": .relation], "tables": ["table_name": .name], "columns": ["table_name": .name],
    "key_column_usage": ["table_name": .name], "table_constraints": ["table_name": .name],
    "pg_proc": ["oid": .relation],
  ]
}

/// Which rows of a relation of the system catalog a query needs: those with these values in a column.
package struct VirtualKey: Sendable {
  package enum Source: Sendable {
    case values([PlanParameter])
    /// A regular expression. It is a key if it matches one name only: `^(name)$`.
    case pattern(PlanParameter)
    /// A pattern of LIKE for names, as JDBC and ODBC ask.
    case like(PlanParameter)
    /// The values of a column of another input, by their indexes; that input is loaded before.
    case input(Int, column: Int)
    case comparisons([Comparison])
  }

  /// A column on the left, and a value of the same type; with `=`, any of several.
  package struct Comparison: Sendable {
    package var column: String
    package var symbol: String
    package var values: [PlanParameter]
  }

  package var key: CatalogKey
  package var source: Source
}

extension VirtualKey {
  func bound(_ parameters: [StoredValue]) -> VirtualKey {
    var copy = self
    switch source {
    case .values(let values): copy.source = .values(values.map { $0.bound(parameters) })
    case .pattern(let pattern): copy.source = .pattern(pattern.bound(parameters))
    case .like(let pattern): copy.source = .like(pattern.bound(parameters))
    case .input: break
    case .comparisons(let all):
      copy.source = .comparisons(
        all.map { Comparison(column: $0.column, symbol: $0.symbol, values: $0.values.map { $0.bound(parameters) }) })
    }
    return copy
  }
}

extension VirtualRelation {
  package var isHistory: Bool { schema == "kunlog" && name == "history" }
}
