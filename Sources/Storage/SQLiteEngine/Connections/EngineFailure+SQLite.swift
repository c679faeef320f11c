import Metadata
import SQLTypes
import SQLite
import StorageEngine
import TabletSQL

extension EngineFailure {
  /// Converts an error of a tablet's database, and reads the names of constraints and tablets from SQLite's message.
  init(_ error: SQLiteError, tablet: TabletID?) {
    let missingTablet = "no such table: t"
    if let constraint = Self.constraint(error, tablet: tablet) {
      self.init(error: Self.violation(constraint), constraint: constraint, tabletID: tablet)
    } else if error.functionError == nil, error.message.hasPrefix(missingTablet) {
      let number = error.message.dropFirst(missingTablet.count)
      self.init(error: SQLError(.undefinedTable, "tablet \(number) does not exist on this shard"), tabletID: tablet)
    } else if error.message.hasPrefix("no such column"), error.message.hasSuffix(TabletSchema.hiddenKeyColumn) {
      let refusal = SQLError(
        .featureNotSupported, "this statement is not supported for partitions with different primary keys",
        hint: "Name the partition, or give all partitions the same key.")
      self.init(error: refusal, tabletID: tablet)
    } else {
      self.init(error: error.sqlError(in: "the tablet"), tabletID: tablet)
    }
  }

  private static func constraint(_ error: SQLiteError, tablet: TabletID?) -> Constraint? {
    guard let kind = error.violatedConstraint, let colon = error.message.firstRange(of: ": ") else { return nil }
    let subject = error.message[colon.upperBound...]
    let table = tablet.map { TabletSchema.tableName($0) + "." } ?? ""
    switch kind {
    case .check:
      return .check(name: String(subject))
    case .notNull:
      return .notNull(column: String(subject).replacing(table, with: "", maxReplacements: 1))
    case .unique where subject.hasPrefix("index '"):
      return TabletSchema.indexID(subject.dropFirst(7).dropLast()).map { .index($0) }
    case .unique:
      return .unique(columns: columns(subject, table: table))
    case .primaryKey:
      return .primaryKey(columns: columns(subject, table: table))
    case .foreignKey:
      return nil
    }
  }

  /// "t1.a, t1.b" gives a and b. A column's name may contain a comma.
  private static func columns(_ subject: Substring, table: String) -> [String] {
    (", " + subject).split(separator: ", " + table, omittingEmptySubsequences: false).dropFirst().map(String.init)
  }

  /// The error without table and constraint names, which the compute node adds.
  private static func violation(_ constraint: Constraint) -> SQLError {
    switch constraint {
    case .primaryKey, .unique, .index: SQLError(.uniqueViolation, "duplicate key value violates a unique constraint")
    case .notNull(let column):
      SQLError(.notNullViolation, "null value in column \"\(column)\" violates not-null constraint", column: column)
    case .check(let name):
      SQLError(.checkViolation, "new row violates check constraint \"\(name)\"", constraint: name)
    }
  }
}
