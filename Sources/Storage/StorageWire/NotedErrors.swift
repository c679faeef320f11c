import SQLTypes
import Synchronization

/// The errors that `mysql_note` has turned into warnings: the first of each SQLSTATE. Any thread can add one.
package final class NotedErrors: Sendable {
  private let errors = Mutex<[SQLError]>([])

  package init() {}

  @Sendable package func add(_ error: SQLError) {
    errors.withLock { if !$0.contains(where: { $0.sqlState == error.sqlState }) { $0.append(error) } }
  }

  /// Returns the errors and forgets them.
  package func take() -> [SQLError] { errors.withLock { exchange(&$0, with: []) } }
}
