import EventLoop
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
  /// More rows of parameters seldom fit into the steps of one try.
  private static let briefRows = 16

  /// Whether no large write is under way. Beside one, the kernel makes even a small one wait.
  var isQuiet: Bool {
    lanes.isEmpty && snapshots.isEmpty && shadows.isEmpty && !spill.isBusy && !HeavyFileWork.isRunning
  }

  /// Tries work that runs a fragment, if that is small and prepared.
  func briefly<Value>(_ fragment: ShardFragment, on connection: TabletConnection, _ work: () -> Value?) -> Value? {
    guard fragment.parameterRows <= Self.briefRows, fragment.parameters.count <= SQLiteDatabase.briefBytes,
      connection.overlays == nil || connection.overlays?.main.briefRows != nil,
      connection.preparedStatement(fragment.sql) != nil
    else { return nil }
    return briefly(on: connection, work)
  }

  /// Tries work that changes nothing if it returns nil.
  func briefly<Value>(on connection: TabletConnection, _ work: () -> Value?) -> Value? {
    guard !connection.isOnForks || !history.store.hasSpilled else { return nil }
    return connection.briefly(steps: Self.briefSteps, work)
  }
}
