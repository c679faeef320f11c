import EventLoop
import Metadata
import MySQLClient
import Replica
import SQLTypes
import StorageEngine
import StorageNode

/// Writes entries of the shard's log together with the rows of their transactions. All methods block.
///
/// A commit's rows are in the MySQL transaction that inserts its entry. A prepared transaction is an XA branch, which is prepared
/// before its entry and ended after the entry that finishes it. Each branch inserts a mark, which shows later that it was committed.
///
/// Unchecked: one thread uses it.
package final class LogWriter: @unchecked Sendable {
  package struct Entry: Sendable {
    package let logged: CommittedEntry
    package let rows: EntryRows

    package init(_ logged: CommittedEntry, rows: EntryRows) { (self.logged, self.rows) = (logged, rows) }
  }

  /// A changeset that the log has to write.
  private typealias TableChanges = (table: StoredTable, description: StoredTable.Description, changes: [LargeBytes])

  /// Distinguishes Kunlog's XIDs from those of other programs.
  private static let qualifier = "kunlog"
  /// A reader of the binlog has to skip the writes of at most this time.
  private static let bookmarkNanoseconds: UInt64 = 10_000_000_000

  private let session: AcknowledgedSession
  private let store: MySQLRowStore
  private var connections: StoreConnections { store.connections }
  /// The prepared branches, by the text of their transactions' ids.
  private var branches: Set<String>
  private var nextBookmark: UInt64 = 0

  init(_ session: AcknowledgedSession, _ store: MySQLRowStore) throws(MySQLFailure) {
    (self.session, self.store) = (session, store)
    // A commit fails rather than holding up all others behind the locks of another program.
    try session.connection.run("SET SESSION innodb_lock_wait_timeout = 5")
    let ours = try session.connection.rows("XA RECOVER").filter {
      $0[2] == "\(Self.qualifier.utf8.count)" && $0[3]?.hasSuffix(Self.qualifier) == true
    }
    branches = Set(ours.compactMap { $0[3].map { String($0.dropLast(Self.qualifier.utf8.count)) } })
  }

  /// Returns once replicas have the entries. Those that MySQL has refused are left out, and returned with the reasons.
  package func write(_ entries: [Entry]) throws(RowStoreFailure) -> [UInt64: SQLError] {
    var refusals: [UInt64: SQLError] = [:]
    for entry in entries {
      guard case .prepare(let id, let changesets) = entry.rows else { continue }
      refusals[entry.logged.index] = try prepare(id, changesets, at: entry.logged.index)
    }
    let taken = try stage(entries.filter { refusals[$0.logged.index] == nil }, &refusals)
    guard !taken.isEmpty else {
      try run("ROLLBACK")
      return refusals
    }
    if Loop.now >= nextBookmark {
      try run(BinlogHistory.bookmark(after: entries[0].logged.index - 1))
      nextBookmark = Loop.now + Self.bookmarkNanoseconds
    }
    var finished: Set<GlobalTransactionID> = []
    for entry in taken {
      switch entry.rows {
      case .commit(let changesets): try note(changesets, at: entry.logged.index)
      case .finish(let id, .commit, let changesets, let index):
        if finished.insert(id).inserted, try !isCommitted(id, preparedAt: index) {
          try note(changesets, at: entry.logged.index)
        }
      default: break
      }
    }
    try session.commit()
    for entry in taken { try finish(entry.rows) }
    return refusals
  }

  /// Writes the entries in an open transaction, and returns those that MySQL has taken.
  private func stage(_ entries: [Entry], _ refusals: inout [UInt64: SQLError]) throws(RowStoreFailure) -> [Entry] {
    guard try refusal(of: entries, after: "BEGIN") != nil else { return entries }
    try run("ROLLBACK; BEGIN")
    for entry in entries {
      guard let error = try refusal(of: [entry], after: "SAVEPOINT entry") else { continue }
      guard case .commit = entry.rows else { throw connections.giveUp(error.message) }
      try run("ROLLBACK TO entry")
      refusals[entry.logged.index] = error
    }
    return entries.filter { refusals[$0.logged.index] == nil }
  }

  private func refusal(of entries: [Entry], after statement: String) throws(RowStoreFailure) -> SQLError? {
    try refusal(after: statement) { (writer) throws(RowStoreFailure) in
      for entry in entries {
        if case .commit(let changesets) = entry.rows { try add(changesets, to: &writer) }
        try writer.add(LogTables.row(of: entry.logged), to: LogTables.insertion)
      }
    }
  }

  /// Sends the statement and what the body writes. Returns why MySQL has refused a part of it.
  private func refusal(after statement: String, _ body: (inout RowWriter) throws(RowStoreFailure) -> Void)
    throws(RowStoreFailure)
    -> SQLError?
  {
    var writer = RowWriter(session.connection, connections)
    do throws(RowStoreFailure) {
      writer.add(statement)
      try body(&writer)
      try writer.flush()
      return nil
    } catch {
      guard case .refused(let reason) = error else { throw error }
      return reason
    }
  }

  private func run(_ sql: String) throws(RowStoreFailure) {
    try connections.requiring { () throws(MySQLFailure) in _ = try session.connection.run(sql) }
  }

  // MARK: Rows

  /// The engine writes the rows of a table that it has to copy, and skips tablets that are gone.
  private func tables(of changesets: [TabletChangeset]) throws(RowStoreFailure) -> [TableChanges] {
    try changesets.map { (changeset) throws(RowStoreFailure) -> TableChanges? in
      guard let table = store.table(changeset.tabletID), case let description = table.description,
        changeset.definitions.allSatisfy(description.shape.keepsRows)
      else { return nil }
      do throws(SQLError) {
        return (
          table, description, try changeset.steps().compactMap { if case .rows(let rows) = $0 { rows } else { nil } }
        )
      } catch {
        throw .refused(error)
      }
    }.compactMap(\.self)
  }

  private func add(_ changesets: [TabletChangeset], to writer: inout RowWriter) throws(RowStoreFailure) {
    for (_, description, changes) in try tables(of: changesets) {
      for rows in changes { try writer.add(rows, to: description.place?.sql ?? "", description.shape) }
    }
  }

  private func note(_ changesets: [TabletChangeset], at index: UInt64) throws(RowStoreFailure) {
    for (table, _, changes) in try tables(of: changesets) {
      table.note(StoredTable.Commit(index: index, changes: changes))
    }
  }

  // MARK: Branches

  private static func xid(_ id: some CustomStringConvertible) -> String { "'\(id)', '\(qualifier)'" }

  /// Returns why MySQL has refused the rows.
  private func stageBranch(_ changesets: [TabletChangeset], at index: UInt64, after statement: String)
    throws(RowStoreFailure) -> SQLError?
  {
    try refusal(after: statement) { (writer) throws(RowStoreFailure) in
      try add(changesets, to: &writer)
      writer.add("INSERT INTO _kunlog.branches VALUES (\(index))", rows: 1)
    }
  }

  private func prepare(_ id: GlobalTransactionID, _ changesets: [TabletChangeset], at index: UInt64)
    throws(RowStoreFailure) -> SQLError?
  {
    let xid = Self.xid(id)
    try run("XA START \(xid)")
    if let error = try stageBranch(changesets, at: index, after: "DO 0") {
      // After a deadlock, XA END fails and leaves a branch that can only be rolled back.
      _ = try? session.connection.run("XA END \(xid)")
      try run("XA ROLLBACK \(xid)")
      return error
    }
    try run("XA END \(xid); XA PREPARE \(xid)")
    branches.insert("\(id)")
    return nil
  }

  private func isCommitted(_ id: GlobalTransactionID, preparedAt index: UInt64) throws(RowStoreFailure) -> Bool {
    guard !branches.contains("\(id)") else { return false }
    return try connections.requiring { () throws(MySQLFailure) in
      try !session.connection.rows("SELECT 1 FROM _kunlog.branches WHERE position = \(index)").isEmpty
    }
  }

  /// Ends the branch of an entry that finishes a transaction, unless it has ended. Call it before the entry is applied.
  package func finish(_ rows: EntryRows) throws(RowStoreFailure) {
    guard case .finish(let id, let outcome, let changesets, let index) = rows else { return }
    if branches.remove("\(id)") != nil {
      return try run("XA \(outcome == .commit ? "COMMIT" : "ROLLBACK") \(Self.xid(id))")
    }
    guard outcome == .commit, try !isCommitted(id, preparedAt: index) else { return }
    // Another program has rolled the branch back. The log still has its rows.
    if let error = try stageBranch(changesets, at: index, after: "BEGIN") { throw connections.giveUp(error.message) }
    try run("COMMIT")
  }

  /// Rolls back the branches whose entries never reached the log. No coordinator was told that they are prepared.
  package func rollBackBranches(except prepared: Set<GlobalTransactionID>) throws(RowStoreFailure) {
    for id in branches.subtracting(prepared.map(\.description)).sorted()
    where id.utf8.allSatisfy("0123456789-".utf8.contains) {
      try run("XA ROLLBACK \(Self.xid(id))")
      branches.remove(id)
    }
  }
}
