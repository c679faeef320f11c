import SQLTypes

/// FOREIGN KEY: the values of some columns, unless null, are a key of a row in the referenced table.
package struct ForeignKeyDefinition: Sendable, Hashable {
  /// What happens to referencing rows when their key is deleted or changed.
  package enum Action: Sendable, Hashable { case noAction, restrict, cascade, setNull, setDefault }

  /// The constraint's `pg_constraint.oid`.
  package var id: ObjectID
  package var name: String
  /// Column numbers from 1.
  package var columns: [Int]
  package var referencedTableID: ObjectID
  /// In the order of `columns`. They have a unique index.
  package var referencedColumns: [Int]
  package var options: ForeignKeyOptions
  /// The columns that ON DELETE SET NULL or SET DEFAULT sets; empty: all.
  package var setColumns: [Int]
  package init(
    id: ObjectID, name: String, columns: [Int], referencedTableID: ObjectID, referencedColumns: [Int],
    options: ForeignKeyOptions = ForeignKeyOptions(), setColumns: [Int] = []
  ) {
    self.id = id
    self.name = name
    self.columns = columns
    self.referencedTableID = referencedTableID
    self.referencedColumns = referencedColumns
    self.options = options
    self.setColumns = setColumns
  }
}

extension ForeignKeyDefinition.Action {
  /// As SQL writes it.
  package var words: String {
    switch self {
    case .noAction: "NO ACTION"
    case .restrict: "RESTRICT"
    case .cascade: "CASCADE"
    case .setNull: "SET NULL"
    case .setDefault: "SET DEFAULT"
    }
  }
}

/// The options of a foreign key that are the same in statements and in the catalog.
package struct ForeignKeyOptions: Sendable, Hashable {
  package var onUpdate = ForeignKeyDefinition.Action.noAction
  package var onDelete = ForeignKeyDefinition.Action.noAction
  /// MATCH FULL: all columns are null or none. Else MATCH SIMPLE: one null is enough.
  package var isMatchFull = false
  package var isDeferrable = false
  package var isInitiallyDeferred = false
  /// False after NOT VALID: existing rows were not checked.
  package var isValidated = true
  package init() {}
}

/// A new foreign key.
package struct ForeignKeyDraft: Sendable, Hashable {
  /// nil: `table_columns_fkey`.
  package var name: String?
  package var columns: [String]
  /// nil: the table that is being created.
  package var referencedTableID: ObjectID?
  /// Empty: the primary key.
  package var referencedColumns: [String]
  package var options: ForeignKeyOptions
  package var setColumns: [String]
  package init(
    name: String? = nil, columns: [String], referencedTableID: ObjectID?, referencedColumns: [String] = [],
    options: ForeignKeyOptions = ForeignKeyOptions(), setColumns: [String] = []
  ) {
    self.name = name
    self.columns = columns
    self.referencedTableID = referencedTableID
    self.referencedColumns = referencedColumns
    self.options = options
    self.setColumns = setColumns
  }
}

extension IndexDefinition {
  /// Columns that identify a row, so that foreign keys can refer to them; nil if the index is none over columns, or not
  /// over all rows.
  package var keyColumns: [Int]? {
    guard isAlwaysUnique, options.condition == nil, parts.allSatisfy({ $0.column > 0 }) else { return nil }
    return parts.map(\.column)
  }
}

extension TableDefinition {
  /// The names of columns by their numbers.
  package func names(of numbers: [Int]) -> [String] {
    numbers.map { columns.indices.contains($0 - 1) ? columns[$0 - 1].name : "column \($0)" }
  }
}

extension Image {
  /// The unique index over a foreign key's referenced columns.
  package func index(for key: ForeignKeyDefinition) -> IndexDefinition? {
    indexes(of: key.referencedTableID).first { index in
      guard let columns = index.keyColumns else { return false }
      return columns.count == key.referencedColumns.count && Set(columns) == Set(key.referencedColumns)
    }
  }

  /// The foreign keys that rows of a table must satisfy: its own, and those of the partitioned tables above it. Each
  /// with the table that declares it; partitions have their columns at the same positions.
  package func foreignKeys(of tableID: ObjectID) -> [(table: TableDefinition, key: ForeignKeyDefinition)] {
    var found: [(TableDefinition, ForeignKeyDefinition)] = []
    var next = tables[tableID]
    while let table = next {
      found += table.foreignKeys.map { (table, $0) }
      next = table.partition.flatMap { tables[$0.parentID] }
    }
    return found
  }

  /// The foreign keys that refer to rows of a table, or of the partitioned tables above it. Each with the table that
  /// declares it.
  package func references(to tableID: ObjectID) -> [(table: TableDefinition, key: ForeignKeyDefinition)] {
    var found: [(TableDefinition, ForeignKeyDefinition)] = []
    var next = tables[tableID]
    while let table = next {
      for id in referencingTables[table.id] ?? [] {
        guard let other = tables[id] else { continue }
        found += other.foreignKeys.filter { $0.referencedTableID == table.id }.map { (other, $0) }
      }
      next = table.partition.flatMap { tables[$0.parentID] }
    }
    return found
  }

  /// The foreign keys that refer to single partitions of a table, on any level.
  package func references(below tableID: ObjectID) -> [(table: TableDefinition, key: ForeignKeyDefinition)] {
    (partitionsOfTable[tableID] ?? []).flatMap { id in
      (referencingTables[id] ?? []).compactMap { tables[$0] }.flatMap { other in
        other.foreignKeys.filter { $0.referencedTableID == id }.map { (table: other, key: $0) }
      } + references(below: id)
    }
  }

}
