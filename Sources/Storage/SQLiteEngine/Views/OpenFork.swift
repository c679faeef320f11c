import EventLoop
import StorageEngine

/// A SQLite transaction that stays open on a view's fork from one short write to the next. Beginning and committing one costs
/// more than the write.
///
/// Until `commit`, the fork's file lacks these writes, and only this connection may use it.
@LoopActor
final class OpenFork {
  /// A write that fails takes the earlier ones with it. No more than these are then applied again.
  private static let maximumWrites = 64

  /// nil once it has ended.
  private(set) var connection: TabletConnection?
  /// How much of the view's own changes the fork had before.
  let mark: Int
  private let pool: ConnectionPool
  private var writes = 0

  init(_ connection: TabletConnection, at mark: Int, _ pool: ConnectionPool) {
    (self.connection, self.mark, self.pool) = (connection, mark, pool)
    pool.openForks.append(self)
  }

  func countWrite() {
    writes += 1
    if writes == Self.maximumWrites { commit() }
  }

  /// Puts the writes into the fork's file, or else marks that as damaged, and returns the connection to the pool.
  func commit() {
    guard let connection = connection.take() else { return }
    if connection.isInTransaction, (try? connection.run("COMMIT")) == nil {
      connection.rollBack()
      connection.handles[0].file?.isDamaged = true
    }
    pool.openForks.removeAll { $0 === self }
    pool.give(connection)
  }
}
