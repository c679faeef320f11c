import Metadata
import SQLTypes

/// How rows of the system catalog can be found without listing all.
package enum CatalogKey: Sendable {
  /// By the oid of the relation or function that they describe.
  case relation
  /// By the oid of the table to which they belong, or its index.
  case table
  /// By the name of the relation that they describe, or of its table.
  case name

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
    }
    return copy
  }
}

extension CatalogView {
  /// The catalog with the rows for these values only.
  ///
  /// - Parameter loaded: returns the values of a column of an input; nil if they were too many to keep.
  package func restricted(
    by key: VirtualKey?, loaded: (_ input: Int, _ column: Int) -> [StoredValue]?
  ) -> CatalogView {
    guard let key, let values = values(key.source, loaded) else { return self }
    var ids: Set<ObjectID> = []
    for value in values {
      switch key.key {
      case .relation, .table:
        if let oid = value.integerValue.flatMap({ UInt32(exactly: $0) }) { ids.insert(ObjectID(rawValue: oid)) }
      case .name: if let name = value.textValue { ids.formUnion(relations(named: name)) }
      }
    }
    if key.key != .relation { for id in ids { ids.formUnion(image.indexesOfTable[id] ?? []) } }
    var copy = self
    copy.only = ids
    return copy
  }

  private func values(
    _ source: VirtualKey.Source, _ loaded: (Int, Int) -> [StoredValue]?
  ) -> [StoredValue]? {
    switch source {
    case .input(let input, let column): return loaded(input, column)
    case .like(let pattern):
      guard case .constant(.text(let text)) = pattern, !text.hasPrefix("%") else { return nil }
      guard text.contains(where: { "%_\\".contains($0) }) else { return [.text(text)] }
      let like = LikePattern(text)
      let names = image.relationNames.map(\.key.name) + systemRelations.map(\.name)
      return try? names.filter { try like.matches($0) }.map { .text($0) }
    case .pattern(let pattern):
      guard case .constant(.text(let text)) = pattern, text.hasPrefix("^("), text.hasSuffix(")$") else { return nil }
      let name = text.dropFirst(2).dropLast(2)
      let isPlain = name.utf8.allSatisfy { $0 == 95 || (48...57).contains($0) || (97...122).contains($0) }
      return isPlain ? [.text(String(name))] : nil
    case .values(let parameters):
      var values: [StoredValue] = []
      for parameter in parameters {
        guard case .constant(let value) = parameter else { return nil }
        values.append(value)
      }
      return values
    }
  }

  private func relations(named name: String) -> [ObjectID] {
    schemas.flatMap { schema in
      [
        image.relationNames[RelationKey(schemaID: schema.id, name: name)],
        SystemCatalog.relation(schema: schema.name, name: name).map { ObjectID(rawValue: $0.oid) },
      ].compactMap { $0 }
    }
  }
}
