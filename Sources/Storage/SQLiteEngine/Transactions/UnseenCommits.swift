import EventLoop
import StorageEngine

/// The rows that commits have changed and a fork lacks. A short statement on that fork stands if it locks none of them.
@LoopActor
struct UnseenCommits {
  /// With more, a fork catches up, and the task checks a snapshot.
  private static let maximumCommits = 16

  private var changed: [ChangedRows] = []

  /// nil if they are many, large or no longer known.
  init?(after moment: Moment, _ history: TabletHistory, _ engine: SQLiteEngine) {
    guard moment.covers(history.indexedSince), let commits = history.commits(after: moment),
      Self.readRows(of: commits, history, engine)
    else { return nil }
    changed = commits.compactMap(\.rows)
  }

  /// The same for the transaction's snapshot, if it has one.
  init?(afterSnapshotOf transaction: EngineTransaction, _ history: TabletHistory, _ engine: SQLiteEngine) {
    guard let snapshot = transaction.snapshot, !snapshot.covers(history.last) else { return }
    let view = transaction.view(of: history.tablet)
    guard snapshot.covers(history.indexedSince), let commits = view.newCommits(after: snapshot, history),
      Self.readRows(of: commits, history, engine)
    else { return nil }
    changed = [view.addLater(commits.compactMap(\.rows), after: snapshot, through: history.last.sequence)]
  }

  var highestHiddenKey: Int64 { changed.reduce(0) { max($0, $1.highestHiddenKey) } }

  func conflict(with rows: [TabletLocks.Row]) -> Bool { changed.contains { rows.contains(where: $0.conflicts) } }

  private static func readRows(of commits: [TabletHistory.Commit], _ history: TabletHistory, _ engine: SQLiteEngine)
    -> Bool
  {
    guard commits.count <= maximumCommits else { return false }
    for commit in commits where commit.rows == nil {
      // Only writers are certain to have read the table's keys.
      guard commit.changes.count <= SQLiteEngine.briefChangeBytes, commit.changes.inMemory != nil,
        let connection = history.fileFork.flatMap({ engine.pool.takeIdle(.writer, [$0]) })
      else { return false }
      defer { engine.pool.give(connection) }
      commit.rows = engine.briefly(on: connection) {
        try? ChangedRows(commit.changes, moved: commit.movedRows, on: connection)
      }
      if commit.rows == nil { return false }
    }
    return true
  }
}

extension ChangedRows {
  /// Reads a commit. Blocks, unless it is small.
  init(_ changes: LargeBytes, moved: [Int: RowMove], on connection: TabletConnection) throws(EngineFailure) {
    self.init(moved: moved)
    for piece in try changes.pieces() {
      let (rows, hiddenKey) = try connection.locks(of: piece)
      add(rows, highestHiddenKey: hiddenKey)
    }
  }
}

extension TabletView {
  /// The commits after the snapshot that `later` lacks; nil if some are forgotten.
  func newCommits(after snapshot: Moment, _ history: TabletHistory) -> [TabletHistory.Commit]? {
    if later?.snapshot != snapshot { later = nil }
    let known = later.map { Moment(timestamp: .never, sequence: $0.sequence) }
    return history.commits(after: known ?? snapshot)?.filter { !snapshot.covers($0.moment) }
  }

  /// Adds the rows of `newCommits`, and returns all that have changed after the snapshot.
  func addLater(_ changed: [ChangedRows], after snapshot: Moment, through sequence: UInt64) -> ChangedRows {
    var rows = later.take()?.rows ?? ChangedRows()
    for commit in changed { rows.add(commit) }
    later = (snapshot, sequence, rows)
    return rows
  }
}
