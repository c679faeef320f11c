import MySQLParser
import MySQLValues
import SQLTypes
import SessionCore
import Settings

/// What MySQL's dialect tells the access audit.
extension MySQLBackend {
  /// The errors that say "access denied" or "command denied".
  private static let refusals: Set = [1044, 1045, 1095, 1142, 1143, 1227, 1370, 1410]

  /// A client's statement begins.
  func audit(_ text: MySQLText) {
    session.state.currentAudit?.begin(text.text, template: text.template) {
      text.text == text.template ? text.values.map { $0.value == .null ? "NULL" : $0.text() } : []
    }
  }

  /// That statement, or one that it runs.
  func audit(_ statement: MySQLStatement, _ text: String) {
    guard let audit = session.state.audit else { return }
    let kind: AuditRules.Class? =
      switch statement {
      case .planned, .into, .load, .with, .definition(.truncate): nil
      case .definition(.createUser), .definition(.setPassword), .definition(.grant): .role
      case .definition(.common(let tree)): tree.auditClass
      case .definition: .ddl
      case .program: .function
      case .set, .setTransaction: .set
      default: .misc
      }
    if let kind { audit.runs(kind, text) }
  }

  func audit(_ error: MySQLError) {
    if Self.refusals.contains(error.number) { session.state.audit?.refused(error.message) }
  }
}
