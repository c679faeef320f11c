import Logging
import MySQLBinlog
import MySQLClient
import Replica
import StreamFormats
import Synchronization

/// Reads the entries that `_kunlog.log` no longer has from the binlog, which keeps their inserts. So a long move holds nothing in
/// InnoDB.
///
/// A bookmark says that all entries after its position are in transactions that its GTIDs lack. The server refuses to send these
/// transactions unless it has every one of them, so no entry can be missed.
package final class BinlogHistory: Sendable {
  /// Unchecked: who takes it out of `cursors` is its only user.
  private final class Cursor: @unchecked Sendable {
    let stream: BinlogStream
    var isIdle = false
    private let connection: StoreConnections.Separate

    init(after gtids: GTIDSet, _ connections: StoreConnections) throws(MySQLFailure) {
      connection = try connections.separate()
      stream = try BinlogStream(
        connection.value, from: .after(gtids), database: MySQLRowStore.ownDatabase,
        tables: ["log": Array(repeating: BinlogColumn(), count: 3)], skipsDeletions: true)
    }

    /// The entries of the next event.
    func next() throws -> [CommittedEntry] {
      guard case .rows(_, _, let rows, _) = try stream.next().event else { return [] }
      return try rows.map { row in
        let numbers = (row ?? []).prefix(2).compactMap { UInt64(String(decoding: $0 ?? [], as: UTF8.self)) }
        guard numbers.count == 2, let payload = row?[2] else { throw FormatError("a row of _kunlog.log is damaged") }
        return CommittedEntry(index: numbers[0], term: numbers[1], payload: payload)
      }
    }
  }

  static let creation = """
    CREATE TABLE IF NOT EXISTS _kunlog.bookmarks (
      position BIGINT UNSIGNED PRIMARY KEY, earlier_gtids MEDIUMTEXT NOT NULL) ENGINE = InnoDB
    """

  /// It must run before any later entry is committed.
  static func bookmark(after index: UInt64) -> String {
    "INSERT IGNORE INTO _kunlog.bookmarks VALUES (\(index), @@global.gtid_executed)"
  }

  /// The first bookmarks that point into a purged part of the binlog.
  static let purgedBookmarks = """
    SELECT position FROM (SELECT * FROM _kunlog.bookmarks ORDER BY position LIMIT 500) AS oldest
    WHERE NOT GTID_SUBSET(@@global.gtid_purged, earlier_gtids)
    """

  private let connections: StoreConnections
  /// By the entry with which their readers will go on.
  private let cursors = Mutex<[UInt64: Cursor]>([:])

  init(_ connections: StoreConnections) { self.connections = connections }

  /// The first entries of a range whose last one is committed: about as many as fit the limit. nil: the binlog lacks some. Blocks.
  package func entries(in range: ClosedRange<UInt64>, limitBytes: Int) throws -> [CommittedEntry]? {
    do {
      return try read(range, limitBytes: limitBytes)
    } catch let error where error is FormatError || (error as? MySQLFailure)?.number == BinlogStream.refusal {
      Logger(label: "wrapper").warning(
        "cannot read entry \(range.lowerBound) of the shard's log from the binlog: \(error)")
      return nil
    }
  }

  private func read(_ range: ClosedRange<UInt64>, limitBytes: Int) throws -> [CommittedEntry]? {
    let waiting = cursors.withLock { $0.removeValue(forKey: range.lowerBound) }
    guard let cursor = try waiting ?? open(at: range.lowerBound) else { return nil }
    var (entries, size) = ([CommittedEntry](), 0)
    while true {
      let found = try cursor.next()
      for entry in found where range.contains(entry.index) {
        entries.append(entry)
        size += entry.payload.count
      }
      guard let last = found.last?.index, last >= range.lowerBound else { continue }
      if last >= range.upperBound { return entries }
      guard size >= limitBytes else { continue }
      cursor.isIdle = false
      cursors.withLock { $0[last + 1] = cursor }
      return entries
    }
  }

  private func open(at index: UInt64) throws -> Cursor? {
    let bookmark = try connections.reading { (connection) throws(MySQLFailure) in
      try connection.rows(
        "SELECT earlier_gtids FROM _kunlog.bookmarks WHERE position < \(index) ORDER BY position DESC LIMIT 1")
    }
    return try bookmark.first?[0].flatMap(GTIDSet.init(ofServer:)).map { try Cursor(after: $0, connections) }
  }

  /// Closes the cursors that nobody has used since the last call, because they keep MySQL from purging their files.
  package func closeIdleCursors() {
    cursors.withLock { $0 = $0.filter { !exchange(&$0.value.isIdle, with: true) } }
  }
}
