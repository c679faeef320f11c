import Metadata
import MySQLValues
import SQLTree
import SQLTypes

/// The variables that a statement within a routine can name. Each is a parameter of its plan, and so is each field of a row.
package struct RoutineVariables: Sendable, Hashable {
  package var names: [Program.Name]
  /// By slot.
  package var types: [SQLType]
  package var conflict: Program.Conflict
  /// A trigger's transition tables, with the relation whose columns they have.
  package var tables: [String: ObjectID]
  /// In a rule: the owner of its relation, whose privileges count as in a view.
  package var ruleOwner: ObjectID?
  /// Whether NEW and OLD are columns of `RuleRows` instead of variables.
  package var joinsRuleRows: Bool { ruleOwner != nil && names.isEmpty && !types.isEmpty }
  /// Whether the statement is part of a `StoredBody`.
  package var isBound = false
  /// See `Image.formerGeneration(of:)`.
  package var formerGeneration: FunctionGeneration?
  /// nil: date and time literals follow the session's present settings.
  package var literalSettings: LiteralSettings?
  /// The variables' collations by slot, and the one that the others take from the call's arguments.
  package var declaredCollations: [Int: TextCollation] = [:]
  package var callCollation: TextCollation?
  /// In MySQL's dialect: the declared types by slot, and the table of a trigger's NEW and OLD.
  package var declaredTypes: [MySQLType?] = []
  package var rowTable: ObjectID?
  /// The program's `MySQLSettings.collation`.
  package var collation: Int?
  /// False in a stored program without `MySQLProgram.databaseCollation`.
  package var hasDatabaseCollation = false
  /// The declared types of the fields of its row variables, by slot.
  package var fieldTypes: [Int: [MySQLType?]] = [:]

  package init(
    _ names: [Program.Name], _ types: [SQLType], conflict: Program.Conflict = .column, tables: [String: ObjectID] = [:]
  ) {
    (self.names, self.types, self.conflict, self.tables) = (names, types, conflict, tables)
  }

  package static func == (left: Self, right: Self) -> Bool {
    (left.names, left.conflict, left.tables, left.ruleOwner, left.isBound) == (
      right.names, right.conflict, right.tables, right.ruleOwner, right.isBound
    )
      && left.declaredTypes == right.declaredTypes && left.rowTable == right.rowTable
      && left.fieldTypes == right.fieldTypes
      && left.formerGeneration == right.formerGeneration && left.collation == right.collation
      && left.literalSettings == right.literalSettings && left.declaredCollations == right.declaredCollations
      && left.callCollation == right.callCollation
      && left.types.elementsEqual(right.types) { $0.isSame(as: $1) && $0.collation == $1.collation }
  }

  package func hash(into hasher: inout Hasher) { hasher.combine(types) }

  /// What $1, $2 … stand for.
  package var places: [(slot: Int, field: Int?)] {
    types.enumerated().flatMap { slot, type in
      [(slot, nil)] + (type.withoutDomain.composite?.attributes.indices.map { (slot, $0) } ?? [])
    }
  }
}
