import Metadata
import SQLTypes

extension UnvalidatedChecks {
  /// The items of an UPDATE's SET, extended so that each changed row must pass all checks.
  package static func sets(_ values: [(column: Int, value: SQLText)], of table: TableDefinition, _ planner: Planner)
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
