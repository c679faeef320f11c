import SQLTypes
import Synchronization

/// What a statement has made to fit, for MySQL's SHOW WARNINGS. Threads of the local engine add to it too.
package final class ValueWarnings: Sendable {
  /// As `max_error_count`.
  package static let maximumKept = 64
  private let state = Mutex((kept: [SQLError](), count: 0))
  private let last = Mutex<SQLError?>(nil)

  package init() {}

  @Sendable package func add(_ warning: SQLError) {
    exchangeLast(warning)
    state.withLock {
      if $0.kept.count < Self.maximumKept { $0.kept.append(warning) }
      $0.count += 1
    }
  }

  /// The latest warning, for the handlers of stored programs. It outlives `take`.
  @discardableResult
  package func exchangeLast(_ warning: SQLError?) -> SQLError? { last.withLock { exchange(&$0, with: warning) } }

  /// How many there are.
  package var mark: Int { state.withLock { $0.count } }

  /// Forgets those after a mark, of an attempt that is repeated.
  package func forget(after mark: Int) {
    state.withLock {
      guard mark < $0.count else { return }
      $0 = (Array($0.kept.prefix(mark)), mark)
      exchangeLast(nil)
    }
  }

  /// The first ones and the number of all, which are forgotten then.
  package func take() -> (kept: [SQLError], count: Int) { state.withLock { exchange(&$0, with: ([], 0)) } }
}
