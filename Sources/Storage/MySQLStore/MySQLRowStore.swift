import Glibc
import Metadata
import MySQLClient
import MySQLTables
import SQLTypes
import StorageEngine
import Synchronization

/// The tablets of a shard as InnoDB tables on its primary. It lasts as long as its connections.
package final class MySQLRowStore: RowStore {
  static let ownDatabase = "_kunlog"
  /// So many definitions can change at a time, beside the commits of the log.
  static let sessionCount = 4
  /// MySQL's errors that may pass: a full disk, no memory, locks, KILL, a read-only server.
  private static let passingErrors: Set<UInt32> = [3, 1021, 1030, 1037, 1041, 1114, 1205, 1213, 1290, 1317, 1836, 1878]
  /// One page of InnoDB.
  private static let emptyTableBytes: UInt64 = 16 << 10
  private static let tableExists: UInt32 = 1050
  private static let lockWaitTimeout: UInt32 = 1205

  let connections: StoreConnections
  private let shard: ShardID
  private let leadership: UInt64
  private let idleSessions: Mutex<[MySQLConnection]>
  private let tables: Mutex<[TabletID: StoredTable]>
  private let measured = Mutex<[TabletID: UInt64]>([:])
  /// Has the names of tables and the addresses of replicas.
  private let image = Mutex(Image())
  /// Names that tables of other programs have.
  private let foreignPlaces = Mutex<Set<TablePlace>>([])
  /// See `TableCatalog.Abandoned`.
  private let abandonedPlaces: Mutex<Set<TablePlace>>

  /// Blocks.
  init(_ connections: StoreConnections, sessions: [MySQLConnection], shard: ShardID, leadership: UInt64) throws {
    let catalog = TableCatalog(connection: sessions[0])
    let found = try catalog.recover()
    abandonedPlaces = Mutex(Set(try catalog.abandoned().map(\.place)))
    (self.connections, self.shard, self.leadership) = (connections, shard, leadership)
    idleSessions = Mutex(sessions)
    tables = Mutex(Dictionary(uniqueKeysWithValues: found.map { ($0.tablet.id, StoredTable($0)) }))
  }

  func table(_ id: TabletID) -> StoredTable? { tables.withLock { $0[id] } }

  private var descriptions: [StoredTable.Description] {
    tables.withLock { Array($0.values) }.map(\.description).sorted { $0.tablet.id < $1.tablet.id }
  }

  package var tablets: [StoredTablet] { descriptions.map(\.tablet) }

  package func tablet(_ id: TabletID) -> StoredTablet? { table(id)?.description.tablet }

  package func version(of tablet: TabletID, at index: UInt64) -> (any TableVersion)? {
    table(tablet)?.version(at: index, connections, replica: nil)
  }

  package func versionToCopy(of tablet: TabletID, at index: UInt64) -> (any TableVersion)? {
    guard let table = table(tablet), let replication = image.withLock({ $0.shards[shard]?.mysql }) else { return nil }
    let replicas = replication.servers.filter { $0.key != replication.primary }.sorted { $0.key < $1.key }.map {
      var address = connections.address
      (address.host, address.port) = ($1.host, $1.port)
      return address
    }
    let reader = ReplicaReader(table, replicas: replicas, leadership: leadership, connections)
    return table.version(at: index, connections, replica: reader)
  }

  package func rowCheck(for definition: TabletRedefinition) throws(SQLError) -> (TabletRow) throws(SQLError) -> Void {
    try TableShape(definition).check
  }

  package var sizes: [TabletID: UInt64] {
    let known = measured.withLock { $0 }
    return Dictionary(
      uniqueKeysWithValues: tables.withLock { Array($0.keys) }.map { ($0, known[$0] ?? Self.emptyTableBytes) })
  }

  /// Asks MySQL for `sizes`. Blocks.
  package func measure() throws(RowStoreFailure) {
    let found = try connections.reading { (connection) throws(MySQLFailure) in
      try TableCatalog(connection: connection).tables(withSizes: true)
    }
    let sizes = descriptions.map { ($0.tablet.id, $0.place.flatMap { found[$0]?.sizeBytes } ?? 0) }
    measured.withLock { $0 = Dictionary(uniqueKeysWithValues: sizes) }
  }

  // MARK: Sessions

  private func takeIdleSessions(atMost count: Int) -> [MySQLConnection] {
    idleSessions.withLock { idle in (0..<min(count, idle.count)).map { _ in idle.removeLast() } }
  }

  /// Lends a session for writes outside of the log.
  func withSession<Value>(_ body: (MySQLConnection) throws(RowStoreFailure) -> Value) throws(RowStoreFailure) -> Value {
    while true {
      guard let session = takeIdleSessions(atMost: 1).first else {
        usleep(1000)
        continue
      }
      defer { idleSessions.withLock { $0.append(session) } }
      return try body(session)
    }
  }

  /// The same with an existing table, which nothing else changes meanwhile.
  private func changing(_ id: TabletID, _ body: (StoredTable, MySQLConnection) throws(RowStoreFailure) -> Void)
    throws(RowStoreFailure)
  {
    guard let table = table(id) else { return }
    try table.changing.withLock { (_) throws(RowStoreFailure) in
      try withSession { (session) throws(RowStoreFailure) in if self.table(id) === table { try body(table, session) } }
    }
  }

  /// Runs what a logged entry demands. After an error that may pass, the next leader tries again.
  private func defining(_ body: () throws(MySQLFailure) -> Void) throws(RowStoreFailure) {
    do throws(MySQLFailure) { try body() } catch {
      if Self.passingErrors.contains(error.number) { throw connections.giveUp(error) }
      try connections.attempting { () throws(MySQLFailure) in throw error }
    }
  }

  /// Runs DDL that can be tried again later. It waits for at most a second if another program uses its table.
  private func impatiently<Value>(_ session: MySQLConnection, _ body: (TableCatalog) throws(MySQLFailure) -> Value)
    throws(RowStoreFailure) -> Value
  {
    try connections.attempting { () throws(MySQLFailure) in
      try session.run("SET SESSION lock_wait_timeout = 1")
      defer { _ = try? session.run("SET SESSION lock_wait_timeout = DEFAULT") }
      return try body(TableCatalog(connection: session))
    }
  }

  private func description(of tablet: StoredTablet, at place: TablePlace?) throws(RowStoreFailure)
    -> StoredTable.Description
  {
    var tablet = tablet
    // The rows are converted by now. With a transaction's provisional index, a conversion would seem due at every later change.
    tablet.definition.table.conversions = []
    do throws(SQLError) {
      return .init(
        tablet: tablet, shape: try TableShape(tablet.definition), place: place, definedAt: tablet.appliedIndex)
    } catch {
      throw .refused(error)
    }
  }

  // MARK: Definitions

  package func replace(_ tablet: StoredTablet, rows: () throws(RowStoreFailure) -> TabletRow?) throws(RowStoreFailure) {
    guard table(tablet.id)?.description.place != nil else { return try create(tablet) }
    try changing(tablet.id) { (table, session) throws(RowStoreFailure) in
      let next = try description(of: tablet, at: table.description.place)
      let (name, new, old) = (
        next.place!.sql, "\(Self.ownDatabase).new_\(tablet.id)", "\(Self.ownDatabase).old_\(tablet.id)"
      )
      defer { _ = try? session.run("DROP TABLE IF EXISTS \(new), \(old)") }
      try defining { () throws(MySQLFailure) in try session.run(next.creation(as: new)) }
      var writer = RowWriter(session, connections)
      while let row = try rows() { try writer.insert(row, into: new, next.shape) }
      try writer.flush()
      table.loseVersions()
      try defining { () throws(MySQLFailure) in
        try TableCatalog(connection: session).change(to: next, by: "RENAME TABLE \(name) TO \(old), \(new) TO \(name)")
      }
      table.description = next
    }
  }

  private func create(_ tablet: StoredTablet) throws(RowStoreFailure) {
    let table = tablet.definition.table
    let places =
      image.withLock { TableNames.places(of: tablet.id, table: table.id, in: $0) }
      ?? TableNames.places(of: tablet.id, named: table.name, in: "kunlog")
    var next = try description(of: tablet, at: places[0])
    // The tablet's own former tables may still have both names.
    let spare = TablePlace(
      database: places[0].database,
      name: MySQLTable.identifier(table.name, suffix: "\(tablet.id)_\(tablet.appliedIndex)"))
    try withSession { (session) throws(RowStoreFailure) in
      try defining { () throws(MySQLFailure) in
        try createDatabase(of: places[0], session)
        for place in places + [spare] {
          next.place = place
          do throws(MySQLFailure) {
            return try TableCatalog(connection: session).change(to: next, by: next.creation(as: place.sql))
          } catch {
            guard error.number == Self.tableExists, place != spare else { throw error }
          }
        }
      }
    }
    tables.withLock { $0[tablet.id] = StoredTable(next) }
  }

  private func createDatabase(of place: TablePlace, _ session: MySQLConnection) throws(MySQLFailure) {
    guard !descriptions.contains(where: { $0.place?.database == place.database }) else { return }
    try session.run("CREATE DATABASE IF NOT EXISTS \(MySQLTable.quoted(place.database))")
  }

  package func redefine(_ tablet: StoredTablet) throws(RowStoreFailure) {
    try changing(tablet.id) { (table, session) throws(RowStoreFailure) in
      let present = table.description
      var next = try description(of: tablet, at: present.place)
      let (clauses, catalog) = (
        next.shape.table.indexChanges(from: present.shape.table), TableCatalog(connection: session)
      )
      if clauses.isEmpty { next.definedAt = present.definedAt }
      try defining { () throws(MySQLFailure) in
        guard let place = next.place, !clauses.isEmpty else { return try catalog.write(next) }
        try catalog.change(
          to: next, by: "ALTER TABLE \(place.sql) \(clauses.joined(separator: ", ")), COMMENT = '\(next.comment)'")
      }
      table.description = next
    }
  }

  package func drop(_ tablet: TabletID) throws(RowStoreFailure) {
    try changing(tablet) { (table, session) throws(RowStoreFailure) in
      table.loseVersions()
      try connections.requiring { () throws(MySQLFailure) in
        try TableCatalog(connection: session).abandon(tablet)
      }
      if let place = table.description.place { abandonedPlaces.withLock { _ = $0.insert(place) } }
      tables.withLock { $0[tablet] = nil }
    }
  }

  package var hasAbandonedTables: Bool { abandonedPlaces.withLock { !$0.isEmpty } }

  /// Drops the tables of dropped tablets, and returns the names of those that other programs still use. Blocks.
  package func dropAbandonedTables() throws(RowStoreFailure) -> [String] {
    try withSession { (session) throws(RowStoreFailure) in
      try impatiently(session) { (catalog) throws(MySQLFailure) in
        let (abandoned, present) = (try catalog.abandoned(), try catalog.tables(withSizes: false))
        var inUse: [String] = []
        for table in abandoned {
          do throws(MySQLFailure) {
            try catalog.drop(table, comment: present[table.place]?.comment)
            abandonedPlaces.withLock { _ = $0.remove(table.place) }
          } catch {
            guard error.number == Self.lockWaitTimeout else { throw error }
            inUse.append(table.place.sql)
          }
        }
        return inUse
      }
    }
  }

  package func refuse(_ tablet: TabletID, reason: String, at index: UInt64) throws(RowStoreFailure) {
    try changing(tablet) { (table, session) throws(RowStoreFailure) in
      var next = table.description
      (next.tablet.refusal, next.tablet.appliedIndex) = (reason, index)
      try connections.requiring { () throws(MySQLFailure) in try TableCatalog(connection: session).write(next) }
      table.description = next
    }
  }

  // MARK: Rows

  package func write(arriving changes: TabletChangeset, at index: UInt64) throws(RowStoreFailure) {
    try changing(changes.tabletID) { (table, session) throws(RowStoreFailure) in
      let present = table.description
      let name = present.place?.sql ?? ""
      table.loseVersions()
      var writer = RowWriter(session, connections)
      do throws(RowStoreFailure) {
        writer.add("BEGIN")
        if let load = ParallelLoad(changes.bytes) {
          let others = takeIdleSessions(atMost: load.usefulSessions - 1)
          defer { idleSessions.withLock { $0 += others } }
          try load.run(into: name, present.shape, on: [session] + others, connections)
        } else {
          try writer.add(changes.bytes, to: name, present.shape)
        }
        writer.add(TableCatalog.noting(applied: index, of: changes.tabletID), rows: 1)
        try writer.flush()
      } catch {
        try connections.requiring { () throws(MySQLFailure) in _ = try session.run("ROLLBACK") }
        throw error
      }
      try connections.requiring { () throws(MySQLFailure) in _ = try session.run("COMMIT") }
      table.description.tablet.appliedIndex = index
    }
  }

  package func writeCheckpoint(_ state: EngineState) throws(RowStoreFailure) {
    try withSession { (session) throws(RowStoreFailure) in try LogTables(session, connections).write(state) }
  }

  // MARK: Names

  /// Call it after each change of the catalog.
  package func follow(_ newer: Image) { image.withLock { $0 = newer } }

  /// The tables whose names differ from the catalog's, each with a better name that is free.
  package var misnamedTables: [(tablet: TabletID, place: TablePlace)] {
    let (all, image) = (descriptions, image.withLock { $0 })
    var taken = foreignPlaces.withLock { $0 }.union(abandonedPlaces.withLock { $0 }).union(all.compactMap(\.place))
    return all.compactMap { present in
      guard present.place != nil,
        let places = TableNames.places(of: present.tablet.id, table: present.tablet.definition.table.id, in: image),
        let best = places.first(where: { $0 == present.place || !taken.contains($0) }), best != present.place
      else { return nil }
      taken.insert(best)
      return (present.tablet.id, best)
    }
  }

  /// No transaction may be writing the tablet. Blocks, but gives up if another program uses the table.
  package func rename(_ tablet: TabletID, to place: TablePlace) throws(RowStoreFailure) {
    try changing(tablet) { (table, session) throws(RowStoreFailure) in
      var next = table.description
      guard let former = exchange(&next.place, with: place) else { return }
      try table.renaming { () throws(RowStoreFailure) in
        try impatiently(session) { (catalog) throws(MySQLFailure) in
          try createDatabase(of: place, session)
          do throws(MySQLFailure) {
            try catalog.change(to: next, by: "RENAME TABLE \(former.sql) TO \(place.sql)")
          } catch {
            if error.number == Self.tableExists { foreignPlaces.withLock { _ = $0.insert(place) } }
            throw error
          }
        }
        table.description = next
      }
    }
  }
}

extension StoredTable.Description {
  fileprivate var comment: String { TableCatalog.comment(of: tablet.id, definedAt: definedAt) }

  fileprivate func creation(as name: String) -> String { shape.table.createStatement(name: name, comment: comment) }
}
