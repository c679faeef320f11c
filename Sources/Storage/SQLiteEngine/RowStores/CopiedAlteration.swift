import EventLoop
import Metadata
import SQLTypes
import SQLite
import StorageEngine
import TabletSQL

/// Alters a table of a `RowStore` by way of a temporary file with all its rows. The code that alters tablets in files then converts
/// the rows and tests new unique indexes.
struct CopiedAlteration: Sendable {
  enum Work: Sendable {
    case alter
    /// A transaction's rows and definitions.
    case commit(TabletChangeset)
  }

  let former: StoredTablet
  let version: any TableVersion
  /// As it is to become.
  let tablet: StoredTablet
  let work: Work
  let path: String

  /// Blocks. Returns the indexes that SQLite has refused; the table gets the rest of the definition.
  func run(_ store: any RowStore, _ maker: TabletMaker) throws(RowStoreFailure) -> [TabletPart: String] {
    defer { for suffix in ["", "-wal", "-shm"] { try? FileSystem.remove(path + suffix) } }
    let (connection, refusals) = try converting { () throws(EngineFailure) in try altered(maker) }
    defer { connection.close() }
    if let reason = refusals[.table] { throw .refused(SQLError(.featureNotSupported, reason)) }
    var tablet = tablet
    tablet.definition.indexes.removeAll { refusals[.index($0.id)] != nil }
    let statement = try converting { () throws(EngineFailure) in
      try connection.prepare("SELECT * FROM \(TabletSchema.tableName(tablet.id))")
    }
    try store.replace(tablet) { () throws(RowStoreFailure) in
      try converting { () throws(EngineFailure) in
        try connection.checked { () throws(SQLiteError) in try statement.step() ? statement.row() : nil }
      }
    }
    return refusals
  }

  /// A connection whose open transaction has the altered table.
  private func altered(_ maker: TabletMaker) throws(EngineFailure) -> (TabletConnection, [TabletPart: String]) {
    var table = former.definition.table
    // Old rows need not satisfy a NOT NULL that is just being added.
    for place in table.columns.indices { table.columns[place].isNotNull = false }
    let content = try maker.content(
      former.id, table, indexes: former.definition.indexes, .clustered)
    do throws(FileError) {
      for suffix in ["-wal", "-shm"] { try FileSystem.remove(path + suffix) }
      try FileSystem.write(path, content)
    } catch {
      throw EngineFailure(error: SQLError(error))
    }
    let connection = try TabletConnection(path: path, tablet: former.id, purpose: .applier)
    try connection.setCache(bytes: 32 << 20)
    try connection.run("BEGIN IMMEDIATE")
    let (insert, rows) = (try connection.prepare(connection.tableColumns().insertText), version.rows(RowSearch()))
    while let row = try connection.overlaying({ () throws(SQLError) in try rows.next() }) {
      try connection.checked { () throws(SQLiteError) in try insert.run(row) }
    }
    switch work {
    case .alter: _ = try connection.redefine(as: tablet.definition)
    case .commit(let changeset):
      connection.definitions = changeset.definitions
      try ChangeApplier(connection).apply(changeset.bytes)
    }
    return (connection, try connection.refusals(among: connection.objects()))
  }

  /// A failure of the machine or of the store may pass, so the entry must be applied again.
  private func converting<Value>(_ body: () throws(EngineFailure) -> Value) throws(RowStoreFailure) -> Value {
    do throws(EngineFailure) { return try body() } catch {
      let passes = !error.isRefusal || [.connectionFailure, .serializationFailure].contains(error.error.sqlState)
      throw passes ? .lost(error.error) : .refused(error.error)
    }
  }
}
