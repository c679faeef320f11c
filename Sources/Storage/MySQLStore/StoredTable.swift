import Glibc
import Metadata
import MySQLTables
import SQLTypes
import StorageEngine
import Synchronization

/// The database and name of an InnoDB table.
package struct TablePlace: Sendable, Hashable {
  package let database: String
  package let name: String

  var sql: String { "\(MySQLTable.quoted(database)).\(MySQLTable.quoted(name))" }
}

/// A tablet's InnoDB table, and the commits that versions of it have to undo.
///
/// A commit is noted here before MySQL shows it. So a reader that looks here after its query knows of all that the query has seen.
final class StoredTable: Sendable {
  /// What the table is at present.
  struct Description: Sendable {
    var tablet: StoredTablet
    var shape: TableShape
    /// nil: MySQL lacks the table.
    var place: TablePlace?
    /// The entry that the table's comment names.
    var definedAt: UInt64
  }

  struct Commit: Sendable {
    let index: UInt64
    /// With all old values.
    let changes: [LargeBytes]

    var memoryBytes: Int { changes.reduce(128) { $0 + $1.memoryBytes } }
  }

  private struct State {
    var description: Description
    var name: String
    /// Odd while the table is being renamed.
    var renames = 0
    /// Rises before rows change in a way that cannot be undone.
    var epoch = 0
    /// By ascending index, from `first` on.
    var commits: [Commit] = []
    var first = 0
    var commitBytes = 0
    /// The last commit that was dropped.
    var forgottenIndex: UInt64 = 0
    /// The indexes of the versions, ascending, each with their number.
    var versions: [(index: UInt64, count: Int)] = []

    /// Drops the commits that no version needs, and the oldest ones beyond the limit.
    mutating func tidy() {
      versions.removeFirst(versions.prefix { $0.count == 0 }.count)
      guard let oldest = versions.first?.index, let newest = versions.last?.index else { return }
      while first < commits.count,
        commits[first].index <= (commitBytes > StoredTable.maximumUndoBytes ? newest : oldest)
      {
        (commitBytes, forgottenIndex) = (commitBytes - commits[first].memoryBytes, commits[first].index)
        commits[first] = Commit(index: forgottenIndex, changes: [])
        first += 1
      }
      guard first * 2 >= commits.count else { return }
      commits.removeFirst(first)
      first = 0
    }
  }

  /// Most bytes of changes that a version can undo.
  static let maximumUndoBytes = 256 << 20

  /// Held while its definition or name changes, and while arriving rows are written.
  let changing = Mutex(())
  private let state: Mutex<State>

  init(_ description: Description) {
    state = Mutex(State(description: description, name: description.place?.sql ?? ""))
  }

  var description: Description {
    get { state.withLock { $0.description } }
    set { state.withLock { ($0.description, $0.name) = (newValue, newValue.place?.sql ?? "") } }
  }

  // MARK: Versions

  func version(at index: UInt64, _ connections: StoreConnections, replica: ReplicaReader?) -> StoredVersion {
    let (shape, epoch) = state.withLock { state in
      if state.versions.last?.index != index { state.versions.append((index, 0)) }
      state.versions[state.versions.count - 1].count += 1
      return (state.description.shape, state.epoch)
    }
    return StoredVersion(of: self, shape, index: index, epoch: epoch, connections, replica: replica)
  }

  func releaseVersion(at index: UInt64) {
    state.withLock { state in
      guard let place = state.versions.lastIndex(where: { $0.index == index }) else { return }
      state.versions[place].count -= 1
      if state.versions[place].count == 0 { state.versions.remove(at: place) }
      state.tidy()
    }
  }

  /// Call it before MySQL commits the changes, in the order of the log.
  func note(_ commit: Commit) {
    state.withLock { state in
      state.commits.append(commit)
      state.commitBytes += commit.memoryBytes
      state.tidy()
    }
  }

  /// Call it before the table is replaced or dropped, or gets rows whose changes cannot be undone.
  func loseVersions() { state.withLock { $0.epoch += 1 } }

  /// The commits after an entry. Throws if a version of this epoch cannot know them.
  func commits(after index: UInt64, epoch: Int) throws(SQLError) -> [Commit] {
    try state.withLock { (state) throws(SQLError) in
      guard state.epoch == epoch else {
        throw SQLError(
          .serializationFailure, "could not serialize access due to concurrent update",
          detail:
            "Table \"\(state.description.shape.definition.table.name)\" was rewritten, truncated or moved since the snapshot.",
          hint: "Retry the transaction.")
      }
      guard state.forgottenIndex <= index else { throw Self.tooOld }
      var start = state.commits.count
      while start > state.first, state.commits[start - 1].index > index { start -= 1 }
      return Array(state.commits[start...])
    }
  }

  static let tooOld = SQLError(
    .snapshotTooOld, "snapshot too old",
    detail: "A MySQL shard can undo \(maximumUndoBytes >> 20) MiB of a table's changes for a snapshot.",
    hint: "Retry the transaction.")

  // MARK: Names

  var renames: Int { state.withLock { $0.renames } }

  /// Runs a query, and runs it again if the table was renamed meanwhile: the name may have meant another table.
  func withName<Value>(_ query: (String) -> Value) -> Value {
    while true {
      let (name, renames) = state.withLock { ($0.name, $0.renames) }
      guard renames % 2 == 0 else {
        usleep(1000)
        continue
      }
      let value = query(name)
      if state.withLock({ $0.renames == renames }) { return value }
    }
  }

  /// Runs a body that renames the table. No transaction may be writing it.
  func renaming(_ body: () throws(RowStoreFailure) -> Void) throws(RowStoreFailure) {
    state.withLock { $0.renames += 1 }
    defer { state.withLock { $0.renames += 1 } }
    try body()
  }
}
