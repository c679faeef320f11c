import EventLoop
import Metadata
import SQLTypes
import SQLite
import StorageEngine
import TabletSQL

/// Reads the rows of one version of a tablet.
@LoopActor
final class SQLiteRows: TabletRows {
  private let connection: TabletConnection
  private let workers: WorkerPool
  private let cursor: Cursor
  private(set) var count: UInt64 = 0
  private var isClosed = false

  /// See `StorageEngine.readRows`.
  init(of tablet: TabletID, clearsDropped: Bool, _ engine: SQLiteEngine) async throws(EngineFailure) {
    guard engine.tablets[tablet] != nil else { throw engine.missing(tablet) }
    (workers, cursor) = (engine.workers, Cursor(clearsDropped: clearsDropped))
    if let stored = engine.storedTablets {
      connection = try await stored.connection(to: tablet)
      return
    }
    if engine.tablets[tablet]?.isLost == true { try engine.checkUsable(tablet) }
    connection = try await workers.run { [sources = engine.history.sources, spill = engine.spill] in
      Result { () throws(EngineFailure) in try FixedTablet(tablet, sources).connection(spill) }
    }.get()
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
        // The version keeps the tablet's file open.
        for handle in connection.handles { (handle.file, handle.version) = (nil, nil) }
      }
    }
  }

  /// Unchecked: only one job at a time uses it.
  private final class Cursor: @unchecked Sendable {
    private var statement: SQLiteStatement?
    private var header: [UInt8] = []
    private var isAtEnd = false
    private let clearsDropped: Bool

    init(clearsDropped: Bool) { self.clearsDropped = clearsDropped }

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
      let names = table.names.map { clearsDropped && TabletSchema.isDropped($0) ? "NULL" : TabletSchema.quoted($0) }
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
