import Metadata
import SQLTypes

/// ALTER TABLE: foreign keys, and what they mean for other changes.
extension ForeignKeyDecider {
  func addForeignKey(_ draft: ForeignKeyDraft, to table: TableDefinition) throws(Rejection) {
    var key = try foreignKey(draft, of: table, id: decision.nextID, ownKeys: uniqueColumns(of: table.id), taken: [])
    key.options.isValidated = false
    try decision.alter(table.id, changesTablets: true) { $0.foreignKeys.append(key) }
    for partition in decision.family(of: table.id).dropFirst() {
      try decision.alter(partition, changesTablets: true) { _ in }
    }
    if let table = decision.image.tables[table.id] { try announceReferences(from: table, only: key.id) }
  }

  func validateForeignKey(_ name: String, of table: TableDefinition) throws(Rejection) {
    guard let place = table.foreignKeys.firstIndex(where: { $0.name == name }) else {
      throw Rejection(.undefinedObject, "constraint \"\(name)\" of relation \"\(table.name)\" does not exist")
    }
    guard !table.foreignKeys[place].options.isValidated else { return }
    try decision.alter(table.id, changesTablets: false) { $0.foreignKeys[place].options.isValidated = true }
  }

  /// ALTER CONSTRAINT.
  func alterForeignKey(
    _ name: String, of table: TableDefinition, isDeferrable: Bool, isInitiallyDeferred: Bool
  ) throws(Rejection) {
    guard let place = table.foreignKeys.firstIndex(where: { $0.name == name }) else {
      let isOther =
        table.checks.contains { $0.name == name }
        || decision.image.indexes(of: table.id).contains { $0.isConstraint && $0.name == name }
      throw isOther
        ? Rejection(
          .wrongObjectType, "constraint \"\(name)\" of relation \"\(table.name)\" is not a foreign key constraint")
        : Rejection(.undefinedObject, "constraint \"\(name)\" of relation \"\(table.name)\" does not exist")
    }
    try decision.alter(table.id, changesTablets: false) {
      $0.foreignKeys[place].options.isDeferrable = isDeferrable || isInitiallyDeferred
      $0.foreignKeys[place].options.isInitiallyDeferred = isInitiallyDeferred
    }
  }

  /// Refuses to attach a table with foreign keys, or references to it, that a partition cannot have.
  func checkForeignKeys(of table: TableDefinition, attachedTo parent: TableDefinition) throws(Rejection) {
    let inherited = decision.image.foreignKeys(of: parent.id).map(\.key)
    for key in table.foreignKeys where !inherited.contains(where: key.hasColumns) {
      try checkOfPartition(isMatchFull: key.options.isMatchFull && key.columns.count > 1)
    }
    if decision.image.referencingTables[table.id] != nil {
      try decision.require(FeatureLevel.applications, "foreign keys that refer to a partition")
    }
  }

  /// Gives a detached partition the foreign keys that held for it.
  func keepForeignKeys(
    _ inherited: [ForeignKeyDefinition], on id: ObjectID
  ) throws(Rejection) {
    guard !inherited.isEmpty else { return }
    let first = decision.nextID.rawValue
    try decision.alter(id, changesTablets: true) { table in
      for (place, key) in inherited.enumerated() {
        var copy = key
        copy.id = ObjectID(rawValue: first &+ UInt32(place))
        table.foreignKeys.append(copy)
      }
    }
    if let table = decision.image.tables[id] { try announceReferences(from: table) }
  }

  /// Rows that belong to a new partition may be on their way to the default one. Whoever has planned that is refused.
  func announcePartition(_ id: ObjectID, of parent: ObjectID) throws(Rejection) {
    guard
      let other = decision.image.partitions(of: parent).first(where: { $0.id != id && $0.partition?.bound == .standard }
      )
    else { return }
    for member in decision.family(of: other.id) { try decision.alter(member, changesTablets: true) { _ in } }
  }

  /// The tables to which a new foreign key refers get a new definition. Whoever writes them without looking for
  /// references has planned with the old one, and is refused.
  func announceReferences(from table: TableDefinition, only id: ObjectID? = nil) throws(Rejection) {
    let keys = table.foreignKeys.filter { id == nil || $0.id == id }
    for target in Set(keys.map(\.referencedTableID)).subtracting([table.id]).sorted() {
      for member in decision.family(of: target) { try decision.alter(member, changesTablets: true) { _ in } }
    }
  }

  // MARK: Other changes

  /// The references to the table and its partitions.
  private func references(to table: TableDefinition) -> [(table: TableDefinition, key: ForeignKeyDefinition)] {
    decision.image.references(to: table.id).filter { $0.key.referencedTableID == table.id }
      + decision.image.references(below: table.id)
  }

  /// Refuses to drop a column to which foreign keys refer.
  func checkReferences(toColumn position: Int, of table: TableDefinition) throws(Rejection) {
    let used = references(to: table).filter { reference in
      reference.key.referencedColumns.contains(position)
        // A reference from the column to itself, or to another of its table, goes with it.
        && !(reference.table.id == table.id && reference.key.columns.contains(position))
    }
    guard !used.isEmpty else { return }
    let column =
      "column \(quotedIdentifier(table.columns[position - 1].name)) of \(decision.description(.table(table)))"
    throw Rejection(
      .dependentObjectsStillExist, "cannot drop \(column) because other objects depend on it",
      detail: used.map { "\(decision.description($0.key, of: $0.table)) depends on \(column)" }.joined(separator: "\n"),
      hint: "Use DROP ... CASCADE to drop the dependent objects too.")
  }

  /// Refuses to drop a unique index that foreign keys need.
  func checkReferences(toIndex index: IndexDefinition, of table: TableDefinition) throws(Rejection) {
    guard let columns = index.keyColumns.map({ Set($0) }) else { return }
    let hasOther = decision.image.indexes(of: table.id).contains {
      $0.id != index.id && $0.keyColumns.map { Set($0) } == columns
    }
    let used = references(to: table).filter { reference in
      Set(reference.key.referencedColumns) == columns
        && (reference.key.referencedTableID == table.id || decision.image.index(for: reference.key)?.parentID != nil)
    }
    guard !hasOther, !used.isEmpty else { return }
    let name = quotedIdentifier(index.name)
    let object =
      index.constraint == nil ? "index \(name)" : "constraint \(name) on \(decision.description(.table(table)))"
    throw Rejection(
      .dependentObjectsStillExist, "cannot drop \(object) because other objects depend on it",
      detail: used.map { "\(decision.description($0.key, of: $0.table)) depends on index \(name)" }.joined(
        separator: "\n"),
      hint: "Use DROP ... CASCADE to drop the dependent objects too.")
  }

  /// Both sides of a foreign key must keep comparable types, and their values.
  func checkForeignKeys(
    ofColumn position: Int, in table: TableDefinition, getting type: SQLType, isConverted: Bool
  ) throws(Rejection) {
    var column = table.columns[position - 1]
    column.type = type
    for key in decision.family(of: table.id).flatMap({ decision.image.tables[$0]?.foreignKeys ?? [] }) {
      guard let place = key.columns.firstIndex(of: position), let other = decision.image.tables[key.referencedTableID]
      else {
        continue
      }
      try checkTypes(column, other.columns[key.referencedColumns[place] - 1], constraint: key.name)
      try refuseConversion(isConverted, column, key)
    }
    for (other, key) in references(to: table) {
      guard let place = key.referencedColumns.firstIndex(of: position) else { continue }
      try checkTypes(other.columns[key.columns[place] - 1], column, constraint: key.name)
      try refuseConversion(isConverted, column, key)
    }
  }

  private func refuseConversion(
    _ isConverted: Bool, _ column: ColumnDefinition, _ key: ForeignKeyDefinition
  ) throws(Rejection) {
    // Older compute nodes do not look whether the converted values still match.
    guard isConverted, decision.image.featureLevel < FeatureLevel.conversionSessions else { return }
    throw Rejection(
      .featureNotSupported,
      "converting column \"\(column.name)\" of foreign key constraint \"\(key.name)\" is not supported",
      hint: "Drop the constraint, and add it again afterwards.")
  }
}

extension ForeignKeyDefinition {
  func hasColumns(of other: ForeignKeyDefinition) -> Bool {
    columns == other.columns && referencedTableID == other.referencedTableID
      && referencedColumns == other.referencedColumns
  }
}
