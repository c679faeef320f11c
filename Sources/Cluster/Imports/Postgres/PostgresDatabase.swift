import Metadata
import SQLTypes

/// A database in PostgreSQL's dialect.
final class PostgresDatabase: Database {
  let address: ServerAddress
  let sockets: Sockets
  var standby: PostgresStandby?
  private let connection: PostgresConnection

  /// Where its snapshots are.
  var snapshotAddress: ServerAddress { standby?.database.address ?? address }

  init(_ address: ServerAddress, _ sockets: Sockets) throws {
    (self.address, self.sockets, connection) = (address, sockets, try PostgresConnection(address, sockets))
    // Then the catalog's functions write all names with their schemas, and no function's temporary table hides a catalog.
    try run("SET search_path = pg_catalog, pg_temp" + (address.isSource ? "; " + Self.sourceSettings : ""))
  }

  @discardableResult
  func run(_ sql: [UInt8]) throws -> (rows: [[Field]], count: Int) { try connection.run(sql) }

  // MARK: SQL

  func quoted(_ name: String) -> String { name.quoted(with: "\"") }

  func name(of table: ImportedTable) -> String { quoted(table.schema) + "." + quoted(table.name) }

  func literal(_ value: Field, of column: ImportedTable.Column) -> [UInt8] {
    guard let value else { return Array("NULL".utf8) }
    let quote = UInt8(ascii: "'")
    // PostgreSQL compares a composite value only with a literal that names its type.
    let cast = address.isSource && column.isInKey && column.type.contains(".") ? "::" + column.type : ""
    let text: [UInt8] =
      [quote] + (value.contains(quote) ? value.flatMap { $0 == quote ? [$0, $0] : [$0] } : value) + [quote]
    return text + cast.utf8
  }

  func condition(forOneOf row: [Field], in table: ImportedTable) -> [UInt8] {
    // Not all types have an equality, and equal values may differ.
    let tests = zip(table.stored, row).map { column, value -> [UInt8] in
      let cast = column.dropsNegativeZero ? "" : "::text"
      guard value != nil else { return Array("\(quoted(column.name))\(cast) IS NULL".utf8) }
      return Array("\(quoted(column.name))\(cast) = (".utf8) + literal(value, of: column)
        + "::\(column.type))\(cast)".utf8
    }
    // The cluster has no ctid if only the partitions have keys. Equal rows would share a partition, so there are none.
    if let partition = table.descendants.first(where: { $0.columns.contains(where: \.isInKey) }) {
      // These let the server use an index. The operators of an extension's type are not in the search path.
      let indexed = partition.columns.filter { $0.isInKey && !$0.type.contains(".") }.map(\.name)
      let lookups = zip(table.stored, row).filter { indexed.contains($0.name) && $1 != nil }.map {
        Array("\(quoted($0.name)) = ".utf8) + literal($1, of: $0)
      }
      return Array("WHERE ".utf8) + (lookups + tests).joined(separator: " AND ".utf8)
    }
    let place = table.isPartitioned ? "tableoid, ctid" : "ctid"
    return Array("WHERE (\(place)) = (SELECT \(place) FROM \(ownRows(of: table)) WHERE ".utf8)
      + tests.joined(separator: " AND ".utf8) + " LIMIT 1)".utf8
  }

  func ownRows(of table: ImportedTable) -> String { (table.isPartitioned ? "" : "ONLY ") + name(of: table) }

  func beginChanges() throws { try run("BEGIN; SET CONSTRAINTS ALL DEFERRED") }

  /// The log has what foreign keys have changed.
  func withForeignKeys(_ body: () throws -> Void) throws { try body() }

  func dropDatabase(_ name: String) throws { try run("DROP DATABASE \(quoted(name)) WITH (FORCE)") }

  // MARK: Rows

  var loadBytes: Int { 4 << 20 }

  /// In the text format of COPY.
  func line(_ row: [Field], of table: ImportedTable) -> [UInt8] { Self.line(row) }

  static func line(_ row: [Field]) -> [UInt8] {
    var line: [UInt8] = []
    line.reserveCapacity(row.reduce(1) { $0 + ($1?.count ?? 2) + 1 })
    for (place, value) in row.enumerated() {
      if place > 0 { line.append(9) }
      guard let value else {
        line += "\\N".utf8
        continue
      }
      guard value.hasByte(where: { $0 <= 13 || $0 == 92 }) else {
        line += value
        continue
      }
      for byte in value {
        switch byte {
        case 9: line += "\\t".utf8
        case 10: line += "\\n".utf8
        case 13: line += "\\r".utf8
        case 92: line += [92, 92]
        default: line.append(byte)
        }
      }
    }
    line.append(10)
    return line
  }

  /// The reverse of `line`, also for a server's lines.
  static func fields(ofLine line: [UInt8]) -> [Field] {
    line.dropLast().split(separator: 9, omittingEmptySubsequences: false).map { text in
      guard text != [92, 78] else { return nil }
      var (rest, value) = (text, [UInt8]())
      while let byte = rest.popFirst() {
        let escaped = byte == 92 ? rest.popFirst() : nil
        value.append(escaped.map { [98: 8, 116: 9, 110: 10, 118: 11, 102: 12, 114: 13][$0] ?? $0 } ?? byte)
      }
      return value
    }
  }

  private func copy(_ table: ImportedTable) -> String {
    "COPY \(name(of: table)) " + (table.stored.isEmpty ? "" : "(\(columnList(table)))")
  }

  /// The line with 0 for -0, as columns from before feature level 29 store it.
  static func withPlainZeros(_ line: [UInt8], at floats: [Int]) -> [UInt8] {
    guard !floats.isEmpty, line.indices.dropFirst(2).contains(where: { line[$0] <= 10 && line[$0 - 2] == 45 }) else {
      return line
    }
    var fields = line.dropLast().split(separator: 9, omittingEmptySubsequences: false)
    for place in floats where fields[place] == [45, 48] { fields[place] = [48] }
    return fields.joined(separator: [9]) + [10]
  }

  func scan(_ table: ImportedTable, each: ([UInt8]) throws -> Void) throws {
    try run(
      (table.condition.isEmpty && !table.isPartitioned
        ? copy(table) : "COPY (SELECT \(columnList(table)) FROM \(from(table)))") + " TO STDOUT")
    while true {
      switch try connection.receive(waitingMilliseconds: 1000) {
      case .data(let line): try each(line)
      case .nothing: break
      case .end: return
      }
    }
  }

  func export(_ table: ImportedTable, each: ([UInt8], _ isForCopy: Bool) throws -> Void) throws {
    try scan(table) { try each($0, true) }
  }

  func load(_ lines: [UInt8], into table: ImportedTable) throws {
    try run(copy(table) + " FROM STDIN")
    try connection.send(lines)
    try connection.endCopy()
  }

  /// The statement would have failed.
  func checkValuesWereKept(in table: ImportedTable) {}

  // MARK: The log

  /// A standby has no slots, so it only gives the snapshots.
  func reader(withStandby address: ServerAddress) throws -> any Database {
    standby = try PostgresStandby(address, sockets)
    return self
  }

  /// Makes the server log the tables' changes for the import, and drops its earlier slot.
  func publish(_ plan: ImportPlan, _ tables: [ImportedTable]) throws {
    try unpublish(plan)
    // Through its parent, the TRUNCATE of a partition would not be sent.
    let tables = tables.flatMap(\.leaves)
    try identifyRows(of: tables)
    // MySQL's partitions are no tables of their own.
    var options = address.isSource ? "" : " WITH (publish_via_partition_root)"
    // Version 18 refuses to update a table whose replica identity has a generated column that is not published.
    if address.isSource, try texts("SELECT current_setting('server_version_num')::int >= 180000")[0][0] == "t" {
      options = " WITH (publish_generated_columns = stored)"
    }
    try run(
      "CREATE PUBLICATION \(plan.ownName) FOR TABLE " + tables.map(ownRows).joined(separator: ", ") + options,
      locking: tables.map(name), beside: Self.readLocks + ["RowExclusiveLock"], to: "create a publication")
  }

  func unpublish(_ plan: ImportPlan) throws {
    if try !texts("SELECT 1 FROM pg_replication_slots WHERE slot_name = '\(plan.ownName)'").isEmpty {
      try PostgresConnection(address, sockets, replicates: true).run(
        Array("DROP_REPLICATION_SLOT \(plan.ownName) WAIT".utf8))
    }
    try run("DROP PUBLICATION IF EXISTS \(plan.ownName)")
  }

  func snapshot(_ plan: ImportPlan, _ tables: [ImportedTable], readers count: Int, isFirst: Bool) throws -> Snapshot {
    if isFirst { try publish(plan, tables) }
    let slot = isFirst ? plan.ownName : "\(plan.ownName)_\(nowMilliseconds % 1_000_000) TEMPORARY"
    let made = try createSlot(slot)
    let moment = try standby?.snapshot(after: made.lsn) ?? made
    let readers = try (0..<count).map { _ -> any Database in
      let reader = try PostgresDatabase(snapshotAddress, sockets)
      try reader.run("BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY")
      try reader.run("SET TRANSACTION SNAPSHOT \(literal(moment.name))")
      return reader
    }
    return Snapshot(readers: readers, position: LogPosition(moment.lsn), name: moment.name, holder: moment.holder)
  }

  func endOfLog() throws -> UInt64 {
    guard let lsn = LSNText.value(try text("SELECT pg_current_wal_flush_lsn()")) else {
      throw ImportFailure("\(address.text) does not tell the end of its log")
    }
    return lsn
  }

  func feed(_ plan: ImportPlan, _ tables: [ImportedTable], from position: LogPosition) throws -> any ChangeFeed {
    try PostgresFeed(self, plan, tables, from: position)
  }

  // MARK: Stopping writes

  // Each table gets a trigger whose function does nothing. Replacing that function needs no lock of a table, and stops all
  // writes at once. Reads go on, and so do the import's own writes.

  private func setTrigger(_ plan: ImportPlan, refuses: Bool) throws {
    let isOwn =
      "current_setting('session_replication_role') = 'replica' AND current_setting('application_name') = 'kunlog import'"
    let body =
      refuses
      ? "IF \(isOwn) THEN RETURN NULL; END IF; RAISE read_only_sql_transaction USING MESSAGE = 'this database has moved: import \(plan.name)';"
      : "RETURN NULL;"
    try run(
      "SET synchronous_commit = on; CREATE SCHEMA IF NOT EXISTS \(plan.ownName); "
        + "CREATE OR REPLACE FUNCTION \(plan.ownName).stop() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN \(body) END$$")
  }

  func prepareStop(_ plan: ImportPlan, _ tables: [ImportedTable]) throws {
    if address.isSource, let name = try subscription(writing: tables) {
      throw ImportFailure("the subscription \(name) would keep writing to the source; disable it")
    }
    try setTrigger(plan, refuses: false)
    // A statement fires only the triggers of the table that it names.
    let parents = try texts(
      "SELECT inhrelid::regclass::text, inhparent::regclass::text, relkind FROM pg_inherits JOIN pg_class c ON c.oid = inhparent WHERE relkind IN ('p', 'r')"
    )
    var names = try tables.flatMap(\.leaves).map { try text("SELECT \(literal(name(of: $0)))::regclass::text") }
    // A table of MySQL's dialect is a leaf even if it has partitions.
    names += parents.filter { $0[2] == "p" && names.contains($0[1]) }.map { $0[0] }
    while let row = parents.first(where: { names.contains($0[0]) && !names.contains($0[1]) }) { names.append(row[1]) }
    for name in names {
      // Otherwise it would not fire under session_replication_role = replica. A parent may have another owner.
      let isOwner = "SELECT pg_has_role(relowner, 'USAGE') FROM pg_class WHERE oid = \(literal(name))::regclass"
      let always =
        try !address.isSource || text(isOwner) == "t"
        ? "; ALTER TABLE ONLY \(name) ENABLE ALWAYS TRIGGER \(plan.ownName)" : ""
      try run(
        "CREATE OR REPLACE TRIGGER \(plan.ownName) BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE ON \(name) "
          + "FOR EACH STATEMENT EXECUTE FUNCTION \(plan.ownName).stop()" + always, locking: [name],
        beside: Self.readLocks, to: "add the trigger that stops writes", attempts: 4)
    }
  }

  func seizeLock(_ name: String) throws -> Bool {
    let hash = name.utf8.fnvHash
    let (high, low) = (hash >> 33, hash & 0x7fff_ffff)
    if try text("SELECT pg_try_advisory_lock(\(high), \(low))") == "t" { return true }
    let holders =
      "SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND granted AND classid = \(high) AND objid = \(low)"
    if let holder = try Int(text(holders)) { try run("SELECT pg_terminate_backend(\(holder))") }
    return false
  }

  func stopWrites(_ plan: ImportPlan, _ tables: [ImportedTable]) throws {
    try setTrigger(plan, refuses: true)
    // One by one, so that it holds nothing for which a writer waits. Parents too: a writer may not have reached its partition yet.
    for table in try possiblyWritten(stoppableTables(plan)[...]) {
      try run(
        "LOCK TABLE ONLY \(table) IN SHARE MODE", locking: [table], beside: Self.readLocks,
        to: "let its writers finish",
        attempts: 2, pauses: false)
    }
    // This commit also makes durable what others have committed asynchronously.
    try setTrigger(plan, refuses: true)
  }

  /// Leaves out tables that have no writer, by halving. In the cluster, a transaction for each table takes too long.
  private func possiblyWritten(_ tables: ArraySlice<String>) throws -> [String] {
    guard !address.isSource, tables.count > 1 else { return Array(tables) }
    do {
      try run("BEGIN; LOCK TABLE ONLY \(tables.joined(separator: ", ONLY ")) IN SHARE MODE NOWAIT; COMMIT")
      return []
    } catch let failure as ImportFailure where failure.cause == .lock {
      try run("ROLLBACK")
      return try possiblyWritten(tables.prefix(tables.count / 2)) + possiblyWritten(tables.dropFirst(tables.count / 2))
    }
  }

  func resumeWrites(_ plan: ImportPlan, _ tables: [ImportedTable]) throws {
    let own = "pg_proc p JOIN pg_namespace n ON n.oid = pronamespace AND nspname = '\(plan.ownName)'"
    guard try !texts("SELECT 1 FROM \(own)").isEmpty else { return }
    try setTrigger(plan, refuses: false)
  }

  func undoPrepareStop(_ plan: ImportPlan) throws {
    // A long query may be in the way. The triggers do nothing any more, and the end of the import drops them.
    for table in try stoppableTables(plan) {
      _ = try? run("SET LOCAL lock_timeout = '200ms'; DROP TRIGGER \(plan.ownName) ON \(table)")
    }
  }

  private func stoppableTables(_ plan: ImportPlan) throws -> [String] {
    try texts("SELECT tgrelid::regclass::text FROM pg_trigger WHERE tgname = '\(plan.ownName)'").map { $0[0] }
  }

  func dropStop(_ plan: ImportPlan) throws {
    // CASCADE would hold the locks of some tables while it waits for others.
    for table in try stoppableTables(plan) {
      try run(
        "DROP TRIGGER \(plan.ownName) ON \(table)", locking: [table], to: "drop the import's trigger", attempts: 4)
    }
    try run("DROP SCHEMA IF EXISTS \(plan.ownName) CASCADE")
  }

  func replaceStop(of cluster: PostgresDatabase, _ plan: ImportPlan, _ tables: [ImportedTable]) -> String? { nil }

  func stagedStop(of tables: [ImportedTable]) -> (any StagedStop)? { nil }

  func completeStagedStop(_ plan: ImportPlan) {}

  func findTables(_ tables: [ImportedTable]) {}

  func becomeWriter() throws { try run("SET session_replication_role = replica") }
}
