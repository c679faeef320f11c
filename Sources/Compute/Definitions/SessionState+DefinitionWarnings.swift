import Metadata
import SQLPlanner
import SQLTypes
import SessionCore
import SessionModel

extension SessionState {
  /// `Planner.checkDomains` for a new check, index expression or generated column.
  func checkDomains(in expression: String, table: String, columns: [ColumnDefinition]) throws(SQLError) {
    guard let warning = try planner().checkDomains(in: expression, table: table, columns: columns) else { return }
    report(SQLNotice(severity: .warning, fields: warning))
  }
}
