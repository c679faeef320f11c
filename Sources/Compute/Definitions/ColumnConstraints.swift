import Metadata
import SQLTree
import SQLTypes

/// Named NOT NULL constraints and virtual generated columns, which are properties of their table.
struct ColumnConstraints {
  let table: TableDefinition
  let image: Image

  /// The commands that record what these constraints of a column add to its definition.
  func recording(_ constraints: [ConstraintDeclaration], of column: String) -> [Command] {
    guard image.featureLevel >= FeatureLevel.postgreSQL18, let number = table.columnNumber(column) else { return [] }
    let (attribute, properties) = (table.attributeNumber(ofColumn: number), image.properties(of: table.id))
    var commands: [Command] = []
    for constraint in constraints where constraint.hasColumnProperty {
      if constraint.isVirtual {
        commands += properties.setting(.virtualColumn(attribute: attribute))
      } else if let name = constraint.name, image.notNullName(column, of: table) != (name, true) {
        commands += properties.setting(.notNullName(attribute: attribute, name))
      }
    }
    return commands
  }

  /// A check often has the name that SET NOT NULL would choose, and is dropped next. The constraint must not take its name then.
  func keepingName(of column: String) -> [Command] {
    guard image.featureLevel >= FeatureLevel.postgreSQL18, let number = table.columnNumber(column),
      case (let name, false) = image.notNullName(column, of: table), !name.hasSuffix("_not_null")
    else { return [] }
    return image.properties(of: table.id).setting(
      .notNullName(attribute: table.attributeNumber(ofColumn: number), name))
  }

  /// Whether a check, a foreign key or an index's constraint has this name.
  func hasOtherConstraint(_ name: String) -> Bool {
    table.checks.contains { $0.name == name } || table.foreignKeys.contains { $0.name == name }
      || image.indexes(of: table.id).contains { $0.isConstraint && $0.name == name }
  }

  /// The column whose NOT NULL constraint has this name. Before version 18, clients know only the names that they have given.
  func column(constrainedBy name: String, _ version: PostgreSQLVersion) -> String? {
    guard !hasOtherConstraint(name) else { return nil }
    return table.columns.first {
      guard $0.isNotNull, case (name, let isGiven) = image.notNullName($0.name, of: table) else { return false }
      return isGiven || version >= .v18
    }?.name
  }

  /// The actions with SET and DROP NOT NULL in place of those that name such a constraint. An added one stays, for its name.
  func translating(_ actions: [AlterTableAction], _ version: PostgreSQLVersion) throws(SQLError) -> [AlterTableAction] {
    var translated: [AlterTableAction] = []
    for action in actions {
      switch action {
      case .addConstraint(let constraint):
        // A generated name gives way: see `Image.notNullName`.
        if let name = constraint.name, let owner = column(constrainedBy: name, .v15),
          constraint.kind != .notNullColumn(owner),
          !actions.contains(where: { if case .dropConstraint(name, _, _) = $0 { true } else { false } })
        {
          throw SQLError(.duplicateObject, "constraint \"\(name)\" for relation \"\(table.name)\" already exists")
        }
        guard case .notNullColumn(let column) = constraint.kind else { break }
        try constraint.checkIsInherited()
        translated.append(.setNotNull(column, true))
        if constraint.name == nil { continue }
      // Before version 18, IF EXISTS found no such constraint.
      case .dropConstraint(let name, let ifExists, _) where !ifExists || version >= .v18:
        guard let column = column(constrainedBy: name, version) else { break }
        translated.append(.setNotNull(column, false))
        continue
      case .validateConstraint(let name) where column(constrainedBy: name, version) != nil:
        translated.append(.withoutEffect)
        continue
      default: break
      }
      translated.append(action)
    }
    return translated
  }
}

extension AlterTableStatement {
  /// See `ColumnConstraints.translating`.
  func withPlainNotNull(for relation: Relation?, _ image: Image, _ version: PostgreSQLVersion) throws(SQLError) -> Self
  {
    guard case .table(let table)? = relation else { return self }
    var statement = self
    statement.actions = try ColumnConstraints(table: table, image: image).translating(actions, version)
    return statement
  }
}

extension ConstraintDeclaration {
  var hasColumnProperty: Bool {
    switch kind {
    case .notNull, .notNullColumn: name != nil
    default: isVirtual
    }
  }

  func checkIsInherited() throws(SQLError) {
    if isNoInherit { throw SQLError(.featureNotSupported, "NOT NULL with NO INHERIT is not supported") }
  }
}

extension CreateTableStatement {
  /// By column: its own constraints, and the table's NOT NULL for it.
  var columnConstraints: [(column: String, constraints: [ConstraintDeclaration])] {
    columns.map { ($0.name, $0.constraints) }
      + constraints.compactMap { if case .notNullColumn(let column) = $0.kind { (column, [$0]) } else { nil } }
  }
}
