import Metadata
import SQLTypes

/// The NOT VALID checks of a table and its partitions. Existing rows may violate them, and SQLite tests a check only if an
/// UPDATE assigns one of its columns.
struct UnvalidatedChecks {
  private let table: TableDefinition
  /// The columns that the checks read, from 0.
  private(set) var columns: Set<Int> = []
  /// The checks that read no column, such as `CHECK (false)`.
  private var constants: [CheckDefinition] = []

  init(of table: TableDefinition, in image: Image) {
    self.table = table
    for owner in table.partitioning == nil ? [table] : [table] + image.leaves(of: table.id) {
      for check in owner.checks where !image.isValidated(check, of: owner) {
        let read = table.columns(readBy: check.storageExpression)
        columns.formUnion(read)
        if read.isEmpty, owner.id == table.id { constants.append(check) }
      }
    }
  }

  /// The items of an UPDATE's SET, extended so that each changed row must pass all checks.
  static func sets(_ values: [(column: Int, value: SQLText)], of table: TableDefinition, _ planner: Planner)
    -> [SQLText]
  {
    let all =
      planner.session.isFillingColumn || values.isEmpty
      ? values : UnvalidatedChecks(of: table, in: planner.image).enforced(by: values)
    return all.map { "\(name: table.columns[$0.column].name) = \($0.value)" }
  }

  private func enforced(by values: [(column: Int, value: SQLText)]) -> [(column: Int, value: SQLText)] {
    var all = values
    for column in columns.subtracting(values.map(\.column)).sorted() {
      all.append((column, SQLText(name: table.columns[column].name)))
    }
    for check in constants {
      let message = SQLText(
        value: .text("new row for relation \"\(table.name)\" violates check constraint \"\(check.name)\""))
      all[0].value =
        "(CASE WHEN NOT (\(trusted: check.storageExpression)) THEN pg_raise('23514', \(message)) ELSE \(all[0].value) END)"
    }
    return all
  }
}

extension SessionInfo {
  /// A definition that fills a column leaves the rest of the row alone.
  var isFillingColumn: Bool { ignoresPolicies && !ignoresUserOperators && variables == nil }
}

extension Image {
  /// Whether all rows of the table are known to pass the check.
  package func isValidated(_ check: CheckDefinition, of table: TableDefinition) -> Bool {
    guard !properties(of: table.id).contains(.unvalidatedCheck(check.name)) else { return false }
    return table.partition.flatMap { tables[$0.parentID] }.map { isValidated(check, of: $0) } ?? true
  }
}
