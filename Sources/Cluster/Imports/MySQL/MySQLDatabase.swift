import Metadata
import SQLTypes
import StreamFormats

/// A database in MySQL's dialect.
final class MySQLDatabase: Database {
  /// Ends the names of tables whose writes are stopped.
  static let stoppedSuffix = "__moved"
  /// Marks the import's own statements in the binlog.
  static let mark = "/* kunlog import */"
  /// Overrides the server's defaults and `init_connect`. Rows or characters that they hide would be hidden from the proof too.
  private static let sourceSettings = """
    SET NAMES utf8mb4, sql_select_limit = \(UInt64.max), sql_big_selects = 1, sql_safe_updates = 0, sql_auto_is_null = 0,
      sql_quote_show_create = 1, completion_type = 0 /*M! , max_statement_time = 0 */ /*!50708 , max_execution_time = 0 */
    """

  let address: ServerAddress
  let sockets: Sockets
  let connection: MySQLImportConnection
  /// Of the tables' present names.
  private var suffix = ""
  /// If it is set, rows are read there.
  private(set) var dump: DumpFolder?
  /// The server's.
  private(set) var version = ""
  var isMariaDB: Bool { version.contains("MariaDB") }

  init(_ address: ServerAddress, _ sockets: Sockets) throws {
    (self.address, self.sockets, connection) = (address, sockets, try MySQLImportConnection(address, sockets))
    // Without a strict mode, zero dates and the empty label of an ENUM can be written. Warnings are counted instead.
    try run(
      "SET time_zone = '+00:00', sql_mode = 'NO_AUTO_VALUE_ON_ZERO', lock_wait_timeout = 1, net_write_timeout = 3600, "
        + "autocommit = 1, wait_timeout = 2000000")
    if address.isSource { try run(Self.sourceSettings) }
    version = try text("SELECT version()")
  }

  @discardableResult
  func run(_ sql: [UInt8]) throws -> (rows: [[Field]], count: Int) {
    var rows: [[Field]] = []
    let count = try connection.run(sql) { rows.append($0) }
    return (rows, count)
  }

  // MARK: SQL

  func quoted(_ name: String) -> String { name.quoted(with: "`") }

  func name(of table: ImportedTable) -> String { quoted(table.name + suffix) }

  func literal(_ value: Field, of column: ImportedTable.Column) -> [UInt8] {
    var bytes: [UInt8] = []
    Self.append(value, column.kind, to: &bytes)
    return bytes
  }

  private static func append(_ value: Field, _ kind: ImportedTable.Column.Kind?, to bytes: inout [UInt8]) {
    guard let value else { return bytes += "NULL".utf8 }
    switch kind {
    // On the way back, the cluster's column may have become a text.
    case .integer, .bits:
      let isNumber =
        !value.isEmpty && !value.hasByte { $0 > 57 || $0 < 45 || $0 == 47 } && !value.dropFirst().contains(45)
      if isNumber { bytes += value } else { append(value, .text, to: &bytes) }
    case .float:
      // Servers write the same number in different ways. Adding 0 removes the sign of negative zero, as their SELECT does.
      let text = Double(String(decoding: value, as: UTF8.self)).map { "\($0 + 0)" } ?? "NULL"
      bytes += (text.contains("e") ? text : text + "e0").utf8
    case .binary where value.count > 1 << 18:
      // Twice as many digits could exceed `max_allowed_packet`.
      bytes += "_binary".utf8
      append(value, .text, to: &bytes)
    case .binary:
      bytes += "x'\(ByteaText.hexadecimal(value))'".utf8
    case .text, .label, .time, .uuid, nil:
      bytes.append(39)
      if value.hasByte(where: { $0 == 39 || $0 == 92 || $0 == 0 }) {
        for byte in value { bytes += byte == 0 ? [92, 48] : byte == 39 || byte == 92 ? [92, byte] : [byte] }
      } else {
        bytes += value
      }
      bytes.append(39)
    }
  }

  func condition(forOneOf row: [Field], in table: ImportedTable) -> [UInt8] {
    let tests = zip(table.stored, row).map { column, value -> [UInt8] in
      let name = quoted(column.name)
      // Its collation may call other texts equal.
      guard column.kind == .text || column.kind == .label else {
        return Array("\(column.expression(name)) <=> ".utf8) + literal(value, of: column)
      }
      let test = Array("CAST(CONVERT(\(name) USING utf8mb4) AS BINARY) <=> ".utf8)
      let exact = test + literal(value, of: .init(name: "", type: "blob"))
      guard address.isSource, column.type == "json" else { return exact }
      // MySQL has rewritten a document that came from the cluster.
      let rewritten = Array("CAST(CAST(".utf8) + literal(value, of: column) + " AS JSON) AS BINARY)".utf8
      return Array([[40], exact, Array(" OR ".utf8), test, rewritten, [41]].joined())
    }
    return Array("WHERE ".utf8) + tests.joined(separator: " AND ".utf8) + " LIMIT 1".utf8
  }

  func ownRows(of table: ImportedTable) -> String { name(of: table) }

  func beginChanges() throws { try run("BEGIN") }

  func withForeignKeys(_ body: () throws -> Void) throws {
    try run("SET foreign_key_checks = 1")
    try body()
    try run("SET foreign_key_checks = 0")
  }

  func dropDatabase(_ name: String) throws { try run("DROP DATABASE \(quoted(name))") }

  // MARK: Rows

  var loadBytes: Int { 512 << 10 }

  /// `(1,'a'),`
  func line(_ row: [Field], of table: ImportedTable) -> [UInt8] { Self.line(row, table.stored.map(\.kind)) }

  static func line(_ row: [Field], _ kinds: [ImportedTable.Column.Kind?]) -> [UInt8] {
    var line: [UInt8] = [40]
    line.reserveCapacity(row.reduce(3) { $0 + ($1?.count ?? 1) + 3 })
    for (value, kind) in zip(row, kinds) {
      append(value, kind, to: &line)
      line.append(44)
    }
    line[line.count - 1] = 41
    line.append(44)
    return line
  }

  func scan(_ table: ImportedTable, each: ([UInt8]) throws -> Void) throws {
    let kinds = table.stored.map(\.kind)
    try rows(of: table) { try each(Self.line($0, kinds)) }
  }

  func export(_ table: ImportedTable, each: ([UInt8], _ isForCopy: Bool) throws -> Void) throws {
    let kinds = table.stored.map(\.kind)
    try rows(of: table) { row in
      let (line, isForCopy) = Self.exported(row, kinds)
      try each(line, isForCopy)
    }
  }

  private static func exported(_ row: [Field], _ kinds: [ImportedTable.Column.Kind?]) -> (
    line: [UInt8], isForCopy: Bool
  ) {
    var plain = row
    for place in row.indices {
      guard let value = row[place] else { continue }
      plain[place] = kinds[place]?.forPostgres(value)
      if plain[place] == nil { return (line(row, kinds), false) }
    }
    return (PostgresDatabase.line(plain), true)
  }

  func rows(of table: ImportedTable, exportedAs isWanted: ([UInt8]) -> Bool, each: ([Field]) throws -> Void) throws {
    let kinds = table.stored.map(\.kind)
    try rows(of: table) { if isWanted(Self.exported($0, kinds).line) { try each($0) } }
  }

  func rows(of table: ImportedTable, each: ([Field]) throws -> Void) throws {
    if let dump { return try dump.rows(of: table, in: address.database, each: each) }
    let list = table.stored.map { $0.expression(quoted($0.name)) }.joined(separator: ", ")
    try connection.run(Array("SELECT \(list) FROM \(from(table))".utf8), each: each)
  }

  func load(_ lines: [UInt8], into table: ImportedTable) throws {
    try run(Array("INSERT INTO \(name(of: table)) (\(columnList(table))) VALUES ".utf8) + lines[..<(lines.count - 1)])
    try checkValuesWereKept(in: table)
  }

  func checkValuesWereKept(in table: ImportedTable) throws {
    guard connection.warningCount > 0 else { return }
    // The empty label of an ENUM comes with a warning too.
    let labelled = table.stored.filter { $0.baseType == "enum" }.map { "'\($0.name)'" }
    for warning in try texts("SHOW WARNINGS")
    where warning[0] != "Note" && !labelled.contains(where: warning[2].contains) {
      let text = RecordedMessage.cut(warning[2], keeping: Set(table.stored.map(\.name)))
      throw ImportFailure("a value would change: \(text)")
    }
  }

  // MARK: The log

  func reader(withStandby address: ServerAddress) throws -> any Database { try address.connect(sockets) }

  /// The server does not keep its binlog for readers.
  func unpublish(_ plan: ImportPlan) {}

  /// The binlog's present file, its end, and whether its filters let this database through.
  func binlogStatus() throws -> (file: String, offset: UInt64, hasDatabase: Bool) {
    // MySQL 8.4 has renamed it.
    let numbers = version.split(separator: ".").prefix(2).compactMap { Int($0) }
    let isNew = !isMariaDB && !numbers.lexicographicallyPrecedes([8, 4])
    guard let row = try texts(isNew ? "SHOW BINARY LOG STATUS" : "SHOW MASTER STATUS").first,
      let offset = UInt64(row[1])
    else {
      throw ImportFailure("\(address.text) writes no binlog")
    }
    func isListed(_ list: String) -> Bool { ",\(list),".contains(",\(address.database),") }
    return (row[0], offset, row.count < 4 || (row[2].isEmpty ? !isListed(row[3]) : isListed(row[2])))
  }

  func endOfLog() throws -> UInt64 {
    let (file, offset, _) = try binlogStatus()
    return BinlogFeed.position(file: file, offset: offset)
  }

  var serverID: UInt64? { get throws { UInt64(try text("SELECT @@global.server_id")) } }

  /// What the binlog has; nil if the server names no transactions.
  func loggedGTIDs() throws -> GTIDSet? {
    return GTIDSet(
      try text(
        isMariaDB ? "SELECT @@gtid_binlog_pos" : "SELECT @@global.gtid_executed FROM DUAL WHERE @@gtid_mode = 'ON'"))
  }

  func snapshot(_ plan: ImportPlan, _ tables: [ImportedTable], readers count: Int, isFirst: Bool) throws -> Snapshot {
    let readers = try (0..<max(1, count)).map { _ in try MySQLDatabase(address, sockets) }
    if isFirst, !plan.dumpFolder.isEmpty {
      let dump = try DumpFolder(plan.dumpFolder)
      for reader in readers {
        reader.dump = dump
        try reader.run("BEGIN")
      }
      return Snapshot(readers: readers, position: LogPosition(dump.position, server: try serverID))
    }
    return try MySQLSnapshots(database: self, readers: readers).snapshot(plan, tables)
  }

  func feed(_ plan: ImportPlan, _ tables: [ImportedTable], from position: LogPosition) throws -> any ChangeFeed {
    try BinlogFeed(self, plan, tables, from: position)
  }

  // MARK: Stopping writes

  /// A RENAME waits this long for a prepared XA transaction, and all writers wait for the RENAME.
  func prepareStop(_ plan: ImportPlan, _ tables: [ImportedTable]) throws { try run("SET innodb_lock_wait_timeout = 1") }

  func seizeLock(_ name: String) throws -> Bool {
    if try text("SELECT GET_LOCK(\(literal(name)), 0)") == "1" { return true }
    // It may have ended just now.
    if let holder = try Int(text("SELECT IS_USED_LOCK(\(literal(name)))")) { _ = try? run("KILL \(holder)") }
    return false
  }

  /// If an open transaction or a name prevents the renames, the triggers stay.
  func replaceStop(of cluster: PostgresDatabase, _ plan: ImportPlan, _ tables: [ImportedTable]) throws -> String? {
    do { try stopRemaining(plan, tables) } catch let failure as ImportFailure {
      guard failure.cause == .lock || failure.remedy != .retry else { throw failure }
      return "the cluster's tables were not renamed: \(failure). Triggers reject writes to them until you run "
        + "DROP SCHEMA \(plan.ownName) CASCADE over PostgreSQL's protocol"
    }
    try cluster.run("DROP SCHEMA IF EXISTS \(plan.ownName) CASCADE")
    return nil
  }

  func stopRemaining(_ plan: ImportPlan, _ tables: [ImportedTable]) throws {
    let names = Set(try texts("SHOW TABLES").joined())
    try stopWrites(plan, tables.filter { names.contains($0.name) })
  }

  func stopWrites(_ plan: ImportPlan, _ tables: [ImportedTable]) throws {
    // It may time out, or lose a deadlock with a writer of two tables.
    let began = nowMilliseconds
    while true {
      do { return try rename(tables, from: "", to: Self.stoppedSuffix) } catch let failure as ImportFailure {
        guard failure.cause == .lock, nowMilliseconds - began < Cut.limitMilliseconds / 2 else { throw failure }
      }
    }
  }

  func resumeWrites(_ plan: ImportPlan, _ tables: [ImportedTable]) throws {
    // A RENAME of a connection that has broken may still wait for its locks.
    func isOwn(_ row: [String]) -> Bool {
      row.contains(address.database) && row.contains { $0.hasPrefix("RENAME \(Self.mark)") }
    }
    while let id = try texts("SHOW FULL PROCESSLIST").first(where: isOwn)?.first {
      // It may have ended just now.
      _ = try? run("KILL QUERY \(id)")
      try sockets.sleep(milliseconds: 20)
    }
    try rename(stopped(tables), from: Self.stoppedSuffix, to: "")
  }

  private func stopped(_ tables: [ImportedTable]) throws -> [ImportedTable] {
    let names = Set(try texts("SHOW TABLES").map { $0[0] })
    return tables.filter { names.contains($0.name + Self.stoppedSuffix) && !names.contains($0.name) }
  }

  func findTables(_ tables: [ImportedTable]) throws { suffix = try stopped(tables).isEmpty ? "" : Self.stoppedSuffix }

  func undoPrepareStop(_ plan: ImportPlan) {}

  func dropStop(_ plan: ImportPlan) {}

  private func rename(_ tables: [ImportedTable], from old: String, to new: String) throws {
    let pairs = tables.map { "\(quoted($0.name + old)) TO \(quoted($0.name + new))" }
    if !pairs.isEmpty { try run("RENAME \(Self.mark) TABLE \(pairs.joined(separator: ", "))") }
    suffix = new
  }

  /// Triggers are created at the cut.
  func becomeWriter() throws {
    try run("SET foreign_key_checks = 0, lock_wait_timeout = \(address.isSource ? 1 : 600)")
  }
}
