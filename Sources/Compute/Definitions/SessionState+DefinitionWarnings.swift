import Metadata
import SQLPlan
import SQLTree
import SQLTypes
import SessionCore

extension SessionState {
  /// Reports each `Approximation` in a new check, index expression or generated column.
  func warn(about expression: String, table: String, columns: [ColumnDefinition]) {
    for found in planner().approximations(in: expression, table: table, columns: columns) {
      warn(of: found)
    }
  }

  /// The type of a new column, attribute or domain.
  func declaredType(_ name: TypeName, text: String) throws(SQLError) -> SQLType {
    if name.isXid8 { warn(of: .xid8) }
    return try planner().resolve(name, text: text)
  }
}
