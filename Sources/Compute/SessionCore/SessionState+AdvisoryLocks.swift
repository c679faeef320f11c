import AdvisoryLocking
import Cancellation
import SQLTypes

extension SessionState: AdvisoryLockUser {
  package var savepointNumber: UInt32 { transaction?.savepoints.last?.number ?? 0 }

  package func currentTransactionName() -> [UInt8] { transaction?.id ?? services.names.next() }

  package func cancellably<Result>(_ body: (CancellationScope) async throws(SQLError) -> Result) async throws(SQLError)
    -> Result
  {
    try await inScope { (scope) throws(SQLError) in try await body(scope.cancellation) }
  }
}
