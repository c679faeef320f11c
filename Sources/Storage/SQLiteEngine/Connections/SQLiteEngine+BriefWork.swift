import Coordination
import EventLoop
import Metadata
import SQLite
import StorageEngine
import StorageModel

// Most statements take SQLite some microseconds, less than it takes to wake a worker. They are first tried on the loop's
// thread, within the limits of `SQLiteDatabase.briefly`. If that fails, for whatever reason, a worker runs them again.
extension SQLiteEngine {
  /// Steps of SQLite's virtual machine for one try.
  private static let briefSteps = 4_000
  /// Changesets up to this size are read and applied on the loop.
  static let briefChangeBytes = 2 << 10

  package func executeAtOnce(
    _ fragment: ShardFragment, in id: TransactionName?, session: ShardSession, at snapshot: Timestamp
  ) -> EngineOutcome? {
    let transaction = id.flatMap { transactions[$0] }
    guard transaction != nil || id == nil else { return nil }
    return ShortStatement(engine: self, transaction: transaction, snapshot: snapshot).run(fragment, session)
  }

  /// All rows of a query; nil: nothing was done.
  func readBriefly(_ fragment: ShardFragment, on connection: TabletConnection, _ session: ShardSession) -> EncodedRows?
  {
    briefly(fragment, on: connection) {
      connection.setSession(session)
      let cursor = FragmentCursor(fragment, on: connection)
      defer { cursor.abandon() }
      let rows = try? cursor.next(limitBytes: Self.batchBytes)
      return cursor.isDone ? rows : nil
    }
  }

  /// Whether no large write is under way. Beside one, the kernel makes even a small one wait.
  var isQuiet: Bool { lanes.isEmpty && snapshots.isEmpty && shadows.isEmpty && !spill.isBeingFilled }

  /// Tries work that runs a fragment, if that is small, prepared, and does not keep failing here.
  func briefly<Value>(_ fragment: ShardFragment, on connection: TabletConnection, _ work: () -> Value?) -> Value? {
    guard connection.looksBrief(fragment) else { return nil }
    let value = briefly(on: connection, work)
    if value == nil { connection.wasNotBrief(fragment) } else { connection.wasBrief(fragment) }
    return value
  }

  /// Tries work that changes nothing if it returns nil.
  func briefly<Value>(on connection: TabletConnection, _ work: () -> Value?) -> Value? {
    guard !connection.isOnForks || !history.store.hasSpilled else { return nil }
    return connection.briefly(steps: Self.briefSteps, work)
  }
}

extension TabletConnection {
  /// More rows seldom fit into the steps of one try.
  private static let briefRows = 16
  private static let longestPause = 63

  func looksBrief(_ fragment: ShardFragment) -> Bool {
    guard fragment.parameterRows <= Self.briefRows, fragment.parameters.count <= SQLiteDatabase.briefBytes,
      let statement = preparedStatement(fragment.sql)
    else { return false }
    guard statement.runsUntilBrief > 0 else { return true }
    statement.runsUntilBrief -= 1
    return false
  }

  /// After one failure, such as a page that was not in memory, only the same request's second try is left out. The pause doubles
  /// with each further failure in a row, so a statement that is always long wastes little.
  func wasNotBrief(_ fragment: ShardFragment) {
    guard let statement = preparedStatement(fragment.sql), statement.runsUntilBrief == 0 else { return }
    // Statements leave the cache unnoticed.
    if briefPauses.count > Self.longestPause { briefPauses = [:] }
    statement.runsUntilBrief = min(2 * briefPauses[ObjectIdentifier(statement), default: 0] + 1, Self.longestPause)
    briefPauses[ObjectIdentifier(statement)] = statement.runsUntilBrief
  }

  func wasBrief(_ fragment: ShardFragment) {
    guard !briefPauses.isEmpty, let statement = preparedStatement(fragment.sql) else { return }
    briefPauses[ObjectIdentifier(statement)] = nil
  }
}
