import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

/// Keeps a statement from missing a row that changes its partition.
///
/// A statement that writes or locks the newest rows reaches its partitions one after another. A row can leave one before the
/// statement comes, and arrive in another after it has gone. So if rows have left since the statement began, its fragment
/// runs again as of that moment, and must find none of them.
@LoopActor
struct MovedRowCheck {
  private let engine: SQLiteEngine
  private let transaction: EngineTransaction
  private let fragment: ShardFragment
  private let began: Moment
  /// The transaction's own changes before the fragment.
  private let marks: [TabletID: Int]

  /// Make it before the fragment runs. nil: it needs no check.
  init?(_ fragment: ShardFragment, _ transaction: EngineTransaction, _ engine: SQLiteEngine) {
    guard let timestamp = fragment.beganAt else { return nil }
    (self.engine, self.transaction, self.fragment) = (engine, transaction, fragment)
    began = Moment(timestamp: timestamp, sequence: .max)
    marks = transaction.views.mapValues(\.own.mark)
  }

  /// Throws 40001 if the fragment may have missed a row of these tablets.
  func run(on histories: [TabletHistory], _ session: ShardSession) async throws(EngineFailure) {
    var moved: [TabletID: [[Int: RowMove]]] = [:]
    for history in histories where !began.covers(history.lastMove) {
      guard let commits = history.commits(after: began) else { throw EngineFailure(error: RowMove.toPiece.error) }
      moved[history.tablet] = commits.map(\.movedRows).filter { !$0.isEmpty }
    }
    guard !moved.isEmpty else { return }
    func check(_ rows: [TabletLocks.Row], of tablet: TabletID) throws(EngineFailure) {
      for moves in moved[tablet] ?? [] {
        guard let move = rows.compactMap({ moves[$0.name] }).max() else { continue }
        throw EngineFailure(error: move.error, tabletID: tablet)
      }
    }
    let past = EngineTransaction(id: TransactionName([]), options: TransactionOptions(isRepeatableRead: true))
    past.snapshot = began
    for (tablet, mark) in marks {
      past.views[tablet] = transaction.views[tablet].map { TabletView($0.own) }
      past.views[tablet]?.limit = mark
    }
    guard fragment.isWrite else {
      let found = try await engine.gather(engine.read(fragment, past, session))
      for (tablet, rows) in try await engine.locks(for: found, fragment) { try check(rows, of: tablet) }
      return
    }
    let tablet = fragment.tablets[0].id
    guard case .success(let written) = try await engine.run(fragment, past, session) else {
      throw EngineFailure(error: .concurrentChange(), tabletID: tablet)
    }
    try check(written.locks, of: tablet)
    for (piece, _) in written.pieces { try check(try await engine.locks(of: piece, in: tablet).rows, of: tablet) }
  }
}
