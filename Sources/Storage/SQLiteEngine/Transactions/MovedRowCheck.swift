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
    var moved: [TabletID: [Set<Int>]] = [:]
    for history in histories where !began.covers(history.lastMove) {
      guard let commits = history.commits(after: began) else { throw EngineFailure(error: .rowHasMoved) }
      moved[history.tablet] = commits.map(\.movedRows).filter { !$0.isEmpty }
    }
    guard !moved.isEmpty else { return }
    func check(_ rows: [TabletLocks.Row], of tablet: TabletID) throws(EngineFailure) {
      for names in moved[tablet] ?? [] where rows.contains(where: { names.contains($0.name) }) {
        throw EngineFailure(error: .rowHasMoved, tabletID: tablet)
      }
    }
    let past = EngineTransaction(id: TransactionName([]), options: TransactionOptions(isRepeatableRead: true))
    past.snapshot = began
    for (tablet, mark) in marks {
      past.views[tablet] = transaction.views[tablet].map { TabletView($0.own) }
      past.views[tablet]?.limit = mark
    }
    guard fragment.isWrite else {
      let found = try await engine.gather(fragment, past, session).rows
      for (tablet, rows) in try await engine.locks(for: found, fragment) { try check(rows, of: tablet) }
      return
    }
    let tablet = fragment.tablets[0].id
    guard case .success(let written) = try await engine.run(fragment, past, session).0 else {
      throw EngineFailure(error: .concurrentChange(), tabletID: tablet)
    }
    try check(written.locks, of: tablet)
    for (piece, _) in written.pieces { try check(try await engine.locks(of: piece, in: tablet).rows, of: tablet) }
  }
}

extension SQLError {
  static let rowHasMoved = SQLError(
    .serializationFailure, "tuple to be locked was already moved to another partition due to concurrent update",
    hint: "Retry the transaction."
  ).caused(by: .rowMoved)
}
