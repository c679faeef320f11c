import Metadata
import MySQLBinlog
import MySQLValues
import SQLTree
import SQLTypes
import StreamFormats

/// Reads the row binlog of MariaDB or MySQL: by GTIDs if the position has them, which also works on another server.
final class BinlogFeed: ChangeFeed {
  /// The number of the file, and the offset in it.
  static func position(file: String, offset: UInt64) -> UInt64 {
    (file.split(separator: ".").last.flatMap { UInt64($0) } ?? 0) << 32 | offset
  }

  private let connection: MySQLImportConnection
  private let source: any SQLSession
  private let address: ServerAddress
  private let tables: [ImportedTable]
  private let bookmarkName: String
  private let sockets: Sockets
  private let judge: StatementJudge
  /// Read when a write comes as a statement, and forgotten at each definition.
  private var indirectWriters: Set<String>?
  private let binlog: BinlogStream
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
  private var open = LoggedTransaction()
  /// Its changes come before `items`.
  private var committed: LoggedTransaction?
  private var prepared: [String: (begun: UInt64, gtids: GTIDSet?, changes: LoggedTransaction)] = [:]

  init(_ database: MySQLDatabase, _ plan: ImportPlan, _ tables: [ImportedTable], from start: LogPosition) throws {
    (address, self.tables, sockets, applied, position) = (
      database.address, tables, database.sockets, start.value, start.restart
    )
    (server, gtids) = (try database.serverID, start.gtids?.restart)
    // The server may spell the name differently than the URL.
    let naming = try database.texts("SELECT database(), @@lower_case_table_names")[0]
    judge = StatementJudge(
      database: naming[0], tables: tables.map(\.name), isWholeDatabase: plan.tables.isEmpty,
      namesIgnoreCase: naming[1] != "0")
    if let wanted = start.gtids?.applied {
      guard try database.loggedGTIDs()?.contains(wanted) == true else {
        throw ImportFailure("\(address.text) lacks transactions that have been imported (\(wanted.text))", .copyAgain)
      }
      if wanted != gtids { replayed = wanted }
    } else if let former = start.server, former != server {
      throw ImportFailure(
        "\(address.text) is no longer the server with server_id \(former), and the import has no GTIDs", .copyAgain)
    }
    (source, bookmarkName) = (database, plan.ownName)
    let columns = tables.map { ($0.name, $0.columns.map(\.binlogColumn)) }
    let bookmark = (plan.ownName, Array(repeating: BinlogColumn(), count: 3))
    connection = try MySQLImportConnection(address, database.sockets, silenceSeconds: 30)
    binlog = try connection.binlog(
      from: gtids.map { .after($0) } ?? Self.start(at: start.restart, in: database), database: naming[0],
      tables: Dictionary(columns + [bookmark]) { first, _ in first })
  }

  private static func start(at position: UInt64, in database: MySQLDatabase) throws -> BinlogStream.Start {
    let (base, number) = (try database.binlogStatus().file.split(separator: ".").dropLast(), "\(position >> 32)")
    let file = base.joined(separator: ".") + "." + String(repeating: "0", count: max(0, 6 - number.count)) + number
    return .file(file, offset: UInt32(truncatingIfNeeded: position))
  }

  /// The server does not keep its binlog for readers.
  func confirm(_ position: LogPosition) {}

  func next(before limit: UInt64) throws -> FeedItem? {
    while true {
      if case .change(let place, let change)? = try committed?.next() { return try converted(change, of: place) }
      committed = nil
      if let item = items.popFirst() { return item }
      if begun == nil, position >= limit { return reached }
      let (event, next) = try connection.nextEvent(of: binlog)
      let before = position
      if next > 0 { position = max(position, position & ~0xFFFF_FFFF | next) }
      // A heartbeat also tells how far the server has skipped.
      if event == .heartbeat, position == before { return nil }
      try take(event, after: before)
      if begun == nil { end(with: event) }
      if begun == nil, position >= applied, replayed == nil { items.append(reached) }
    }
  }

  private var reached: FeedItem {
    let oldest = prepared.values.min { $0.begun < $1.begun }
    return .position(
      LogPosition(
        position, restart: oldest?.begun, server: server,
        gtids: gtids.map { .init(applied: $0, restart: oldest?.gtids ?? $0) }))
  }

  /// Whether the last event has not been applied before.
  private var isNew: Bool { position > applied && binlog.decoder.gtid.flatMap { replayed?.contains($0) } != true }

  private func end(with event: BinlogEvent) {
    switch event {
    case .commit, .prepare, .statement:
      // After a transaction without a name, only the position is left.
      if let id = binlog.decoder.gtid { gtids?.insert(id) } else { gtids = nil }
      if let wanted = replayed, gtids?.contains(wanted) != false { replayed = nil }
    default: break
    }
  }

  private func endTransaction(committing changes: LoggedTransaction?) {
    (begun, open, committed) = (nil, LoggedTransaction(), isNew ? changes : nil)
  }

  private func take(_ event: BinlogEvent, after before: UInt64) throws {
    switch event {
    case .rotate(let file, let offset): position = Self.position(file: file, offset: offset)
    case .begin: (begun, open) = (before, LoggedTransaction())
    case .commit, .prepare(isOnePhase: true): endTransaction(committing: open)
    case .prepare:
      if let begun, !open.isEmpty { prepared[open.branch] = (begun, gtids, open) }
      endTransaction(committing: nil)
    case .rows(bookmarkName, _, let new, _): items += new.compactMap { $0.flatMap(Bookmark.marker) }
    case .rows(let name, let old, let new, let checksForeignKeys):
      guard let place = tables.firstIndex(where: { $0.name == name }) else { return }
      for (old, new) in zip(old, new) {
        try open.add(change(old, new, in: tables[place], checksForeignKeys), to: place)
      }
    case .statement(let database, let text): try take(statement: text, in: database)
    case .heartbeat, .other: break
    }
  }

  private func change(_ old: [Field]?, _ new: [Field]?, in table: ImportedTable, _ checksForeignKeys: Bool)
    -> SourceChange
  {
    let cascades =
      checksForeignKeys && old != nil
      && table.columns.indices.contains { table.columns[$0].cascades && (new == nil || old?[$0] != new?[$0]) }
    return SourceChange(old: old, new: new, cascades: cascades)
  }

  /// Keeps the stored columns, in UTF-8. An invalid value matters only once it is committed, and a resync can skip it.
  private func converted(_ change: SourceChange, of place: Int) throws -> FeedItem {
    let table = tables[place]
    var invalid: ImportedTable.Column?
    func stored(_ row: [Field]) throws -> [Field] {
      try zip(row, table.columns).filter { !$1.isGenerated }.map { value, column in
        guard let value else { return nil }
        let text = try characterSets.utf8(value, of: column)
        if text == nil { invalid = column }
        return text
      }
    }
    let (old, new) = (try change.old.map(stored), try change.new.map(stored))
    guard let invalid else { return .change(place, SourceChange(old: old, new: new, cascades: change.cascades)) }
    let row = table.rowText(key: source.keyText(new ?? old ?? [], of: table))
    let text = "\(table.text): column \(invalid.name) of \(row) has \(invalid.invalidValueText). \(ValueLimit.remedy)"
    return .gap(place, ImportFailure(text, .resync([table.fullName])))
  }

  private func take(statement text: String, in database: String) throws {
    func pause(_ cause: String) -> ImportFailure {
      ImportFailure(
        "an import cannot follow a statement at \(address.text) that \(cause): "
          + UserData.marked(PasswordMask.recorded(String(text.prefix(200)))), .copyAgain)
    }
    let mode: MySQLMode = [
      binlog.decoder.quoting.isANSI ? .ansiQuotes : [], binlog.decoder.quoting.hasEscapes ? [] : .noBackslashEscapes,
    ]
    switch judge.verdict(on: text, in: database, mode: mode) {
    case .savepoint(let name): open.setSavepoint(name)
    case .rollback(let name?): open.rollBack(to: name)
    case .rollback(nil): endTransaction(committing: nil)
    case .endBranch(let id): open.branch = id
    case .decideBranch(let id, let commits):
      let changes = prepared.removeValue(forKey: id)?.changes
      endTransaction(committing: commits ? changes : nil)
    case .truncate(let place): if isNew { items.append(.truncate(place)) }
    case .harmless: indirectWriters = nil
    case .harmlessIfDirect(let names):
      indirectWriters = try indirectWriters ?? MySQLDatabase(address, sockets).indirectWriters()
      guard isNew, let name = indirectWriters?.intersection(names).min() else { return }
      throw pause("was logged without binlog_format = ROW, and may write any table by way of \(name)")
    case .pause(let cause): if isNew { throw pause(cause) }
    }
  }
}
