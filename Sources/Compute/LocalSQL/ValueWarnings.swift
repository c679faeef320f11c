import SQLTypes
import StorageWire
import Synchronization

/// What a statement has made to fit, for MySQL's SHOW WARNINGS. Threads of the local engine add to it too.
package final class ValueWarnings: Sendable {
  /// As `max_error_count`.
  package static let maximumKept = 64
  /// These depend on the plan, so only the client gets them, when its statement ends.
  package let noted = NotedErrors()
  private let state = Mutex((kept: [SQLError](), count: 0))
  private let recent = Mutex<[SQLError]>([])

  package init() {}

  @Sendable package func add(_ warning: SQLError) {
    addRecent(warning)
    state.withLock {
      if $0.kept.count < Self.maximumKept { $0.kept.append(warning) }
      $0.count += 1
    }
  }

  /// Adds a warning only for the handlers of stored programs.
  package func addRecent(_ warning: SQLError) {
    recent.withLock { if $0.count < Self.maximumKept { $0.append(warning) } }
  }

  /// The warnings for those handlers. They outlive `take`.
  @discardableResult
  package func recent(clearing: Bool) -> [SQLError] { recent.withLock { clearing ? exchange(&$0, with: []) : $0 } }

  /// How many there are.
  package var mark: Int { state.withLock { $0.count } }

  /// Forgets those after a mark, of an attempt that is repeated.
  package func forget(after mark: Int) {
    state.withLock {
      guard mark < $0.count else { return }
      $0 = (Array($0.kept.prefix(mark)), mark)
      recent(clearing: true)
    }
  }

  /// The first ones and the number of all, which are forgotten then.
  package func take() -> (kept: [SQLError], count: Int) { state.withLock { exchange(&$0, with: ([], 0)) } }
}
