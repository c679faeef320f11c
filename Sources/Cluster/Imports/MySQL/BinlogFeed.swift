import Metadata
import MySQLParser
import MySQLValues
import SQLTree
import SQLTypes
import StreamFormats

/// Reads the row binlog of MariaDB or MySQL: by GTIDs if the position has them, which also works on another server.
final class BinlogFeed: ChangeFeed {
  /// Statements that change neither rows nor definitions that are imported.
  private static let harmless = [
    "analyze", "optimize", "flush", "grant", "revoke", "savepoint", "set", "create user", "alter user", "drop user",
    "rename user",
    "create role", "drop role", "create temporary", "drop temporary", "create database", "drop database",
  ]

  /// The number of the file, and the offset in it.
  static func position(file: String, offset: UInt64) -> UInt64 {
    (file.split(separator: ".").last.flatMap { UInt64($0) } ?? 0) << 32 | offset
  }

  private let connection: MySQLConnection
  private let address: ServerAddress
  private let tables: [ImportedTable]
  private let isWholeDatabase: Bool
  /// Whether the server ignores letter case in the names of tables and databases.
  private let namesIgnoreCase: Bool
  private var decoder: BinlogDecoder
  private let characterSets = CharacterSets()
  private let server: UInt64?
  /// What ends before it has been applied already.
  private let applied: UInt64
  /// The same by GTIDs, until all of them have come again.
  private var replayed: GTIDSet?
  /// Behind the last event.
  private var position: UInt64
  /// Up to the last whole transaction.
  private var gtids: GTIDSet?
  /// Where the open transaction has begun.
  private var begun: UInt64?
  private var items: ArraySlice<FeedItem> = []
  /// The changes of an XA transaction wait for its commit.
  private var branch: (id: String, items: [FeedItem])?
  private var prepared: [String: (begun: UInt64, gtids: GTIDSet?, items: [FeedItem])] = [:]

  init(_ database: MySQLDatabase, _ plan: ImportPlan, _ tables: [ImportedTable], from start: LogPosition) throws {
    (address, self.tables, isWholeDatabase, applied, position) = (
      database.address, tables, plan.tables.isEmpty, start.value, start.restart
    )
    (server, gtids) = (try database.serverID, start.gtids?.restart)
    namesIgnoreCase = try database.text("SELECT @@lower_case_table_names") != "0"
    if let wanted = start.gtids?.applied {
      guard try database.loggedGTIDs()?.contains(wanted) == true else {
        throw ImportFailure("\(address.text) lacks transactions that have been imported (\(wanted.text))", .copyAgain)
      }
      if wanted != gtids { replayed = wanted }
    } else if let former = start.server, former != server {
      throw ImportFailure(
        "\(address.text) is no longer the server with server_id \(former), and the import has no GTIDs", .copyAgain)
    }
    let checksum = try database.text("SELECT @@global.binlog_checksum")
    decoder = BinlogDecoder(
      database: address.database,
      tables: Dictionary(tables.map { ($0.name, $0.columns.map(\.binlogColumn)) }) { first, _ in first },
      hasChecksums: checksum != "NONE")
    connection = try MySQLConnection(address, database.sockets, silenceSeconds: 30)
    // The heartbeat is in nanoseconds. The capability asks MariaDB for its own events.
    let settings = ["master", "source"].map {
      "@\($0)_binlog_checksum = '\(checksum)', @\($0)_heartbeat_period = 20000000, "
    }
    try connection.run(Array("SET \(settings.joined())@mariadb_slave_capability = 4, net_write_timeout = 3600".utf8))
    let reader = UInt32.random(in: 1 << 30..<1 << 31)
    if let gtids {
      try connection.run(Array("SET @slave_connect_state = '\(gtids.text)'".utf8))
      try connection.request(BinlogRequest(after: gtids, reader: reader))
    } else {
      let (base, number) = (try database.binlogStatus().file.split(separator: ".").dropLast(), "\(start.restart >> 32)")
      let file = base.joined(separator: ".") + "." + String(repeating: "0", count: max(0, 6 - number.count)) + number
      try connection.request(
        BinlogRequest(file: file, offset: UInt32(truncatingIfNeeded: start.restart), reader: reader))
    }
  }

  /// The server does not keep its binlog for readers.
  func confirm(_ position: LogPosition) {}

  func next(before limit: UInt64) throws -> FeedItem? {
    while items.isEmpty {
      if begun == nil, position >= limit { return reached }
      let (event, next): (BinlogEvent, UInt64)
      do { (event, next) = try decoder.decode(connection.nextEvent()) } catch let error as FormatError {
        throw ImportFailure("\(address.text): \(error)", .copyAgain)
      }
      let before = position
      if next > 0 { position = max(position, position & ~0xFFFF_FFFF | next) }
      // A heartbeat also tells how far the server has skipped.
      if event == .heartbeat, position == before { return nil }
      try take(event, after: before)
      if begun == nil { end(with: event) }
      if begun == nil, position >= applied, replayed == nil { items.append(reached) }
    }
    return items.popFirst()
  }

  private var reached: FeedItem {
    let oldest = prepared.values.min { $0.begun < $1.begun }
    return .position(
      LogPosition(
        position, restart: oldest?.begun, server: server,
        gtids: gtids.map { .init(applied: $0, restart: oldest?.gtids ?? $0) }))
  }

  /// Whether the last event has not been applied before.
  private var isNew: Bool { position > applied && decoder.gtid.flatMap { replayed?.contains($0) } != true }

  private func end(with event: BinlogEvent) {
    switch event {
    case .commit, .prepare, .statement:
      // After a transaction without a name, only the position is left.
      if let id = decoder.gtid { gtids?.insert(id) } else { gtids = nil }
      if let wanted = replayed, gtids?.contains(wanted) != false { replayed = nil }
    default: break
    }
  }

  private func add(_ new: [FeedItem]) {
    if branch != nil { branch?.items += new } else if isNew { items += new }
  }

  private func take(_ event: BinlogEvent, after before: UInt64) throws {
    switch event {
    case .rotate(let file, let offset): position = Self.position(file: file, offset: offset)
    case .begin(let isXA): (begun, branch) = (before, isXA ? ("", []) : nil)
    case .commit, .prepare(isOnePhase: true):
      add(branch.take()?.items ?? [])
      begun = nil
    case .prepare:
      if let (id, items) = branch.take(), let begun, !items.isEmpty { prepared[id] = (begun, gtids, items) }
      begun = nil
    case .rows(let name, let old, let new, let checksForeignKeys):
      guard let place = tables.firstIndex(where: { $0.name == name }) else { return }
      add(try zip(old, new).map { .change(place, try change($0, $1, in: tables[place], checksForeignKeys)) })
    case .statement(let database, let text): try take(statement: text, in: database)
    case .heartbeat, .other: break
    }
  }

  private func change(_ old: [Field]?, _ new: [Field]?, in table: ImportedTable, _ checksForeignKeys: Bool) throws
    -> SourceChange
  {
    func stored(_ row: [Field]) throws -> [Field] {
      try zip(row, table.columns).filter { !$1.isGenerated }.map { value, column in
        try value.map { try characterSets.utf8($0, of: column) }
      }
    }
    let cascades =
      checksForeignKeys && old != nil
      && table.columns.indices.contains { table.columns[$0].cascades && (new == nil || old?[$0] != new?[$0]) }
    return SourceChange(old: try old.map(stored), new: try new.map(stored), cascades: cascades)
  }

  private func take(statement text: String, in database: String) throws {
    if text.hasPrefix("XA END ") {
      branch?.id = String(text.dropFirst("XA END ".count))
      return
    }
    for outcome in ["XA COMMIT ", "XA ROLLBACK "] where text.hasPrefix(outcome) {
      let items = prepared.removeValue(forKey: String(text.dropFirst(outcome.count)))?.items ?? []
      begun = nil
      return add(outcome == "XA COMMIT " ? items : [])
    }
    let words = Self.words(text)
    if words.contains(where: { $0.lowercased() == "truncate" }), let name = Self.truncatedTable(text) {
      let place = tables.firstIndex {
        isSame(name.schema ?? database, address.database) && isSame(name.name, $0.name)
      }
      return add(place.map { [.truncate($0)] } ?? [])
    }
    let (start, isHere) = (words.prefix(2).joined(separator: " ").lowercased(), database == address.database)
    let named = tables.indices.filter { place in
      words.indices.contains {
        words[$0] == tables[place].name && (isHere || $0 > 0 && words[$0 - 1] == address.database)
      }
    }
    // A table that cannot roll back has made the server log changes that it has then undone.
    let isUndone = start.hasPrefix("rollback")
    guard isNew, !text.contains(MySQLDatabase.mark),
      !words.contains(where: { $0.hasPrefix("kunlog_import_") }),
      !Self.harmless.contains(where: start.hasPrefix) || start == "drop database" && words.contains(address.database),
      isUndone || !named.isEmpty || isWholeDatabase && (isHere || words.contains(address.database))
    else { return }
    let subject = named.first.map { tables[$0].text } ?? "database \(address.database)"
    throw ImportFailure(
      "\(address.text) has changed \(subject) by a statement, which an import cannot follow: \(PasswordMask.recorded(String(text.prefix(200))))",
      .copyAgain)
  }

  /// The table that a TRUNCATE names; nil for other statements, and for one that cannot be parsed.
  private static func truncatedTable(_ text: String) -> RelationName? {
    // TRUNCATE has no strings, so double quotes enclose a name.
    switch try? MySQLParser.parse(text, mode: .ansiQuotes).statement {
    case .definition(.truncate(let name))?, .with(_, .definition(.truncate(let name)))?: name
    default: nil
    }
  }

  private func isSame(_ name: String, _ other: String) -> Bool {
    namesIgnoreCase ? name.lowercased() == other.lowercased() : name == other
  }

  /// The words and quoted names of a statement, without comments.
  private static func words(_ text: String) -> [String] {
    var (rest, words) = (text.utf8[...], [String]())
    func isOfWord(_ byte: UInt8) -> Bool {
      byte > 127 || byte == 95 || byte == 36 || (48...57).contains(byte) || (97...122).contains(byte | 32)
    }
    while let first = rest.first {
      let word = first == 96 ? rest.dropFirst().prefix { $0 != 96 } : rest.prefix(while: isOfWord)
      if !word.isEmpty { words.append(String(decoding: word, as: UTF8.self)) }
      if rest.starts(with: "/* ".utf8) {
        while !rest.isEmpty, !rest.starts(with: "*/".utf8) { rest.removeFirst() }
      } else {
        rest = rest.dropFirst(first == 96 ? word.count + 2 : max(1, word.count))
      }
    }
    return words
  }
}
