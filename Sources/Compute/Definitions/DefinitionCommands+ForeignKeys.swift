import EventLoop
import Execution
import Metadata
import SQLTree
import SQLTypes
import SessionModel

/// Foreign keys in definitions, and what TRUNCATE … CASCADE empties because of them.
extension DefinitionCommands {
  /// A primary key or unique constraint. Tells if DEFERRABLE has no effect.
  func key(_ constraint: ConstraintDeclaration, columns: [String]) -> KeyDraft {
    var key = KeyDraft(name: constraint.name, kind: .unique, columns: columns)
    if case .primaryKey = constraint.kind { key.kind = .primaryKey }
    key.nullsAreEqual = constraint.nullsAreEqual
    if constraint.isDeferrable {
      key.deferral = constraint.isInitiallyDeferred ? .initiallyDeferred : .initiallyImmediate
    }
    if constraint.isDeferrable, session.image.featureLevel < key.featureLevel {
      session.report(
        .notice(
          "DEFERRABLE of this constraint has no effect before kunlog cluster upgrade",
          detail: "It is checked at the end of each statement."))
      key.deferral = nil
    }
    key.includedColumns = constraint.includedColumns
    return key
  }

  /// Resolves the referenced table of a new foreign key.
  ///
  /// - Parameters:
  ///   - columns: the referencing columns.
  ///   - created: the table that is being created, to which the key may refer; nil for ALTER TABLE.
  func foreignKey(
    _ declaration: ForeignKeyDeclaration, name: String?, columns: [String], in created: TableDraft?
  ) throws(SQLError) -> ForeignKeyDraft {
    var options = ForeignKeyOptions()
    options.onUpdate = declaration.onUpdate.definition
    options.onDelete = declaration.onDelete.definition
    options.isMatchFull = declaration.isMatchFull
    options.isDeferrable = declaration.isDeferrable || declaration.isInitiallyDeferred
    options.isInitiallyDeferred = declaration.isInitiallyDeferred
    var draft = ForeignKeyDraft(
      name: name, columns: columns, referencedTableID: nil, referencedColumns: declaration.referencedColumns,
      options: options, setColumns: declaration.setColumns)
    if let created, try isCreated(declaration.table, created) { return draft }
    guard case .table(let table) = try session.catalog.relation(declaration.table) else {
      throw SQLError(.wrongObjectType, "referenced relation \"\(declaration.table.name)\" is not a table")
    }
    try session.catalog.check(.references, on: table.id)
    draft.referencedTableID = table.id
    return draft
  }

  /// Whether the name will mean the table that is being created.
  private func isCreated(_ name: RelationName, _ created: TableDraft) throws(SQLError) -> Bool {
    guard name.name == created.name else { return false }
    if try session.catalog.creationSchema(name).id == created.schemaID { return true }
    guard name.schema == nil else { return false }
    return try session.catalog.optionalRelation(name) == nil
  }

  /// The tables to empty, with those that refer to them, which are reported.
  func referencingTables(_ ids: [ObjectID]) throws(SQLError) -> [ObjectID] {
    var all = ids
    var next = 0
    while next < all.count {
      defer { next += 1 }
      for (table, _) in session.image.references(to: all[next]) + session.image.references(below: all[next])
      where !all.contains(table.id) {
        try session.catalog.check(.truncate, on: table.id)
        session.report(
          SQLNotice(
            severity: .notice,
            fields: SQLError(.successfulCompletion, "truncate cascades to table \"\(table.name)\"")))
        all.append(table.id)
      }
    }
    return all
  }
}

extension ForeignKeyDeclaration.Action {
  package var definition: ForeignKeyDefinition.Action {
    switch self {
    case .noAction: .noAction
    case .restrict: .restrict
    case .cascade: .cascade
    case .setNull: .setNull
    case .setDefault: .setDefault
    }
  }
}
