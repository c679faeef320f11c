import SQLPlan
import SessionModel

extension SessionState {
  package func warn(of approximation: Approximation) {
    report(SQLNotice(severity: .warning, fields: approximation.warning))
  }
}
