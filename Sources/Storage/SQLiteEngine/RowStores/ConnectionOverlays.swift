import SQLite
import TabletSQL

/// What a connection to forks needs if their committed rows are in a `RowStore`.
///
/// Confined like its connection.
final class ConnectionOverlays {
  /// Of the main fork.
  let main: ForkOverlay
  /// Set for a writer, unless its fork has all rows.
  private(set) var writer: OverlayWriter?
  /// For a connection that runs queries. They have the names of the forks' tables, and SQLite finds them first.
  private var tables: [VirtualTable] = []

  /// nil if the forks have their rows themselves, or if the connection reads only their schemas.
  init?(_ forks: [Fork], _ handles: [ForkHandle], purpose: TabletConnection.Purpose, _ database: SQLiteDatabase)
    throws(SQLiteError)
  {
    var overlays: [ForkOverlay] = []
    for (fork, handle) in zip(forks, handles) where purpose != .reader {
      guard let version = fork.version else { return nil }
      overlays.append(
        try ForkOverlay(handle, version, of: fork.tablet, in: overlays.isEmpty ? "main" : "a\(fork.tablet)", database))
    }
    guard let first = overlays.first else { return nil }
    main = first
    if purpose == .writer, !main.isComplete { writer = try OverlayWriter(main) }
    guard purpose == .merger else { return }
    for overlay in overlays where !overlay.isComplete {
      tables.append(
        try VirtualTable(TabletSchema.tableName(overlay.tablet), like: overlay, MergedRows(overlay), on: database))
    }
    try database.execute("PRAGMA query_only=ON")
  }

  func endStatement() { for table in tables { table.endStatement() } }
}
