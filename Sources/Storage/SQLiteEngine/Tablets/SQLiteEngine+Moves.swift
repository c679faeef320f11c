import Coordination
import EventLoop
import Metadata
import SQLTypes
import SQLite
import StorageEngine
import StorageModel
import TabletSQL

// Tablets that move from shard to shard.
extension SQLiteEngine {
  package func fence(_ tablet: TabletID, graceMilliseconds: Int) async -> Bool {
    let (owner, deadline) = (TabletLocks.Owner.fence(tablet), Loop.now + UInt64(graceMilliseconds) * 1_000_000)
    let timer = LoopTimer(afterMilliseconds: graceMilliseconds) { [tabletLocks] in
      tabletLocks.cancel(owner, error: .canceled)
    }
    defer { timer.cancel() }
    do throws(SQLError) { try await tabletLocks.acquire(tablet, for: owner, timeoutMilliseconds: 0) } catch {
      return false
    }
    defer { tabletLocks.release(tablet, by: owner) }
    // The target would not protect what a SERIALIZABLE transaction has read. Those that are checked later meet the fence.
    await serializing.enter()
    defer { serializing.leave() }
    while transactions.values.contains(where: { $0.isRival(ofOneThatRead: [], wrote: [tablet]) }) {
      guard Loop.now < deadline, (try? await loopSleep(milliseconds: 1)) != nil else { return false }
    }
    tabletLocks.setFences(tabletLocks.table.fenced.union([tablet]))
    return true
  }

  package func keepDeparting(_ tablet: TabletID, epoch: UInt64, at index: UInt64) async {
    history.forgetDeparting(tablet, epoch: epoch)
    // If this fails, older snapshots get 40001. In a replay, the file may have later entries.
    guard epoch > 0, (try? await lanes.settle([tablet])) != nil, let summary = tablets[tablet], summary.isUsable,
      summary.appliedIndex < index, let last = try? history(of: tablet)
    else { return }
    if last.newest == nil { try? await history.open(last) }
    guard last.newest != nil else { return }
    history.keepDeparting(last, epoch: epoch, definitionIndex: summary.definitionIndex)
  }

  package func noteDepartures(before timestamp: Timestamp, hasLeft: (TabletID, UInt64) -> Bool) {
    history.noteDepartures(before: timestamp, hasLeft: hasLeft)
  }

  /// The tablets of a fragment that are read as they were before they moved.
  func formerTablets(of fragment: ShardFragment) throws(EngineFailure) -> [TabletID: ShardHistory.Departure] {
    var former: [TabletID: ShardHistory.Departure] = [:]
    for tablet in fragment.tablets where tablet.isFormer {
      guard !fragment.isWrite, fragment.rowLocks.isEmpty,
        let departure = history.departure(of: tablet.id, epoch: tablet.epoch),
        departure.definitionIndex == tablet.definitionIndex
      else {
        throw EngineFailure(
          error: .concurrentChange(
            detail: "A table has moved to another shard since the transaction's first statement."),
          tabletID: tablet.id)
      }
      former[tablet.id] = departure
    }
    return former
  }

  package func setFences(_ tablets: Set<TabletID>) { tabletLocks.setFences(tablets) }

  package func readRows(of tablet: TabletID) async throws(SQLError) -> any TabletRows {
    try await lanes.settle([tablet])
    guard tablets[tablet] != nil else {
      throw SQLError(.undefinedTable, "tablet \(tablet) does not exist on this shard")
    }
    let path = directory.tabletPath(tablet)
    let opened: Result<TabletConnection, EngineFailure> = await workers.run {
      do throws(EngineFailure) {
        let connection = try TabletConnection(path: path, tablet: tablet, purpose: .reader)
        // SQLite takes its snapshot at the first read, so read now.
        try connection.beginSnapshot()
        return .success(connection)
      } catch {
        return .failure(error)
      }
    }
    do throws(EngineFailure) {
      return SQLiteRows(try opened.get(), workers)
    } catch {
      throw error.error
    }
  }
}

/// Reads a tablet's rows through a connection with an open read transaction.
@LoopActor
final class SQLiteRows: TabletRows {
  private let connection: TabletConnection
  private let workers: WorkerPool
  private let cursor = Cursor()
  private(set) var count: UInt64 = 0
  private var isClosed = false

  init(_ connection: TabletConnection, _ workers: WorkerPool) {
    self.connection = connection
    self.workers = workers
  }

  func next(limitBytes: Int) async throws(SQLError) -> [UInt8]? {
    guard !isClosed else { throw SQLError(.internalError, "the rows are not read any more") }
    let (connection, cursor) = (connection, cursor)
    let result: Result<(bytes: [UInt8], rows: UInt64), EngineFailure> = await workers.run {
      do throws(EngineFailure) { return .success(try cursor.next(connection, limitBytes)) } catch {
        return .failure(error)
      }
    }
    do throws(EngineFailure) {
      let (bytes, rows) = try result.get()
      count += rows
      return rows == 0 ? nil : bytes
    } catch {
      throw error.error
    }
  }

  func rewind() async {
    let (connection, cursor) = (connection, cursor)
    await workers.run { cursor.rewind(connection) }
    count = 0
  }

  func close() {
    guard !isClosed else { return }
    isClosed = true
    let (connection, cursor) = (connection, cursor)
    Task {
      await workers.run {
        cursor.rewind(connection)
        connection.close()
      }
    }
  }

  /// Unchecked: only one job at a time uses it.
  private final class Cursor: @unchecked Sendable {
    private var statement: SQLiteStatement?
    private var header: [UInt8] = []
    private var isAtEnd = false

    func next(_ connection: TabletConnection, _ limitBytes: Int) throws(EngineFailure) -> (bytes: [UInt8], rows: UInt64)
    {
      guard !isAtEnd else { return ([], 0) }
      let statement: SQLiteStatement
      if let begun = self.statement { statement = begun } else { statement = try begin(connection) }
      var bytes = header
      var rows: UInt64 = 0
      while bytes.count < limitBytes {
        guard try connection.checked({ () throws(SQLiteError) in try statement.step() }) else {
          isAtEnd = true
          statement.release()
          break
        }
        bytes.append(ChangeFormat.Kind.insert.rawValue)
        statement.appendRow(to: &bytes)
        rows += 1
      }
      return (bytes, rows)
    }

    func rewind(_ connection: TabletConnection) {
      statement?.release()
      statement = nil
      isAtEnd = false
    }

    private func begin(_ connection: TabletConnection) throws(EngineFailure) -> SQLiteStatement {
      let table = try connection.tableColumns()
      let names = table.names.map(TabletSchema.quoted)
      header = ChangeFormat.header(columnCount: names.count)
      let key = table.key.map { names[$0] }.joined(separator: ", ")
      let statement = try connection.prepare(
        "SELECT \(names.joined(separator: ", ")) FROM \(TabletSchema.quoted(TabletSchema.tableName(connection.tablet))) "
          + "ORDER BY \(key)")
      self.statement = statement
      return statement
    }
  }
}
