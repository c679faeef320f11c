import Metadata

/// A server's log of changes, and snapshots at known positions in it.
protocol ChangeLog: SQLSession {
  /// - Parameter isFirst: the server keeps its log from here on.
  func snapshot(_ plan: ImportPlan, _ tables: [ImportedTable], readers: Int, isFirst: Bool) throws -> Snapshot
  /// Lets the server discard the log that it has kept for the import.
  func unpublish(_ plan: ImportPlan) throws
  /// After all transactions that clients have been told of.
  func endOfLog() throws -> UInt64
  func feed(_ plan: ImportPlan, _ tables: [ImportedTable], from position: LogPosition) throws -> any ChangeFeed
}

/// Connections that all see the same moment of a database.
struct Snapshot {
  /// There may be fewer than were asked for.
  var readers: [any Database]
  /// Where the log has the first transaction that they lack.
  var position: LogPosition
  /// For pg_dump.
  var name = ""
  /// It must stay open for the name to be valid.
  var holder: AnyObject?
}
