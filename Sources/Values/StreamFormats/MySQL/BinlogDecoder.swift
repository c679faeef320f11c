import SQLTypes

/// A column as `information_schema` describes it. The binlog does not say this by default.
package struct BinlogColumn: Sendable, Equatable {
  package var isUnsigned = false
  /// Of an ENUM or SET.
  package var labels: [String] = []
  /// Of BINARY, whose zero bytes at the end are not logged.
  package var fixedBytes = 0
  package init() {}
}

/// What an event of a row binlog says. Values are texts as a SELECT gives them in UTC, in their columns' character sets;
/// labels are in UTF-8.
package enum BinlogEvent: Sendable, Equatable {
  package typealias Row = [[UInt8]?]

  case rotate(file: String, offset: UInt64)
  case begin(isXA: Bool)
  case statement(database: String, text: String)
  /// Each change lacks its old row if it inserts, and its new one if it deletes.
  case rows(table: String, old: [Row?], new: [Row?], checksForeignKeys: Bool)
  case commit
  case prepare(isOnePhase: Bool)
  /// The server has nothing more to send.
  case heartbeat
  case other
}

/// Decodes the events of the binlog of MariaDB or MySQL, as their manuals of the replication protocol describe them.
package struct BinlogDecoder: Sendable {
  private struct TableMap: Sendable {
    var name: String
    var columns: [BinlogField]
    var hiddenCount: Int
  }

  private let database: String
  private let tables: [String: [BinlogColumn]]
  private let skipsDeletions: Bool
  private var hasChecksums: Bool
  /// Of the transaction of the last event; nil if it has none, or one with a tag.
  package private(set) var gtid: GTID?
  /// How the `sql_mode` of the last statement reads quotes.
  package private(set) var quoting = (isANSI: false, hasEscapes: true)
  /// Of the wanted tables.
  private var maps: [UInt64: TableMap] = [:]

  /// - Parameters:
  ///   - tables: those whose rows are wanted.
  ///   - hasChecksums: of the first event; each file says it anew.
  ///   - skipsDeletions: they are not wanted, so they need not have all columns.
  package init(database: String, tables: [String: [BinlogColumn]], hasChecksums: Bool, skipsDeletions: Bool = false) {
    (self.database, self.tables, self.hasChecksums) = (database, tables, hasChecksums)
    self.skipsDeletions = skipsDeletions
  }

  /// - Returns: also where the next event begins in the file; 0 for an event that the server has made up.
  package mutating func decode(_ bytes: [UInt8]) throws(FormatError) -> (event: BinlogEvent, next: UInt64) {
    var header = ByteCursor(bytes.dropFirst(4))
    let kind = try header.byte()
    let (server, _) = (try header.littleEndian(4), try header.take(4))
    let next = try header.littleEndian(4)
    _ = try header.take(2)
    if kind == 15 { hasChecksums = bytes.dropLast(4).last == 1 }
    var body = ByteCursor(header.rest.dropLast(hasChecksums ? 4 : 0))
    let event = try event(kind, of: server, &body)
    // Each transaction maps its tables anew.
    if case .begin = event { maps.removeAll(keepingCapacity: true) }
    return (event, kind == 4 ? 0 : next)
  }

  private mutating func event(_ kind: UInt8, of server: UInt64, _ body: inout ByteCursor) throws(FormatError)
    -> BinlogEvent
  {
    switch kind {
    // The second is LOAD DATA, which also says where its file is.
    case 2, 18:
      _ = try body.take(8)
      let (nameBytes, _, statusBytes) = (try body.byte(), try body.take(2), try body.littleEndian(2))
      if kind == 18 { _ = try body.take(13) }
      try readQuoting(body.take(Int(statusBytes)))
      let (name, _) = (try body.text(Int(nameBytes)), try body.take(1))
      let text = try body.text(body.rest.count)
      if text == "BEGIN" || text.hasPrefix("XA START") { return .begin(isXA: text != "BEGIN") }
      return text == "COMMIT" ? .commit : .statement(database: name, text: text)
    case 4:
      let offset = try body.littleEndian(8)
      return .rotate(file: try body.text(body.rest.count), offset: offset)
    case 16: return .commit
    case 19:
      try map(&body)
      return .other
    case 23...25: return try rows(&body, hasOld: kind != 23, hasNew: kind != 25, hasExtra: false)
    case 30...32: return try rows(&body, hasOld: kind != 30, hasNew: kind != 32, hasExtra: true)
    case 27, 41: return .heartbeat
    case 38: return .prepare(isOnePhase: try body.byte() != 0)
    case 33:
      let (_, source, number) = (try body.take(1), try body.take(16), try body.littleEndian(8))
      gtid = number <= Int64.max ? .mysql(source: Array(source), number: number) : nil
      return .other
    case 34, 42:
      gtid = nil
      return .other
    case 162:
      let (number, domain, flags) = (try body.littleEndian(8), try body.littleEndian(4), try body.byte())
      gtid = .mariadb(domain: domain, server: server, number: number)
      // MariaDB's GTID stands for BEGIN, unless its statement stands alone.
      return flags & 1 == 0 ? .begin(isXA: flags & 64 != 0) : .other
    // Stop, values of a statement, format, its text, lists of GTIDs, group replication; MariaDB's checkpoint and encryption.
    case 3, 5, 13, 14, 15, 28, 29, 35...37, 160, 161, 163, 164: return .other
    // The file of a LOAD DATA.
    case 9, 11, 17: return .other
    case 26: throw FormatError("the binlog reports an incident: it lacks changes")
    case 39, 166...171:
      guard let table = maps[try body.littleEndian(6)] else { return .other }
      throw FormatError(
        kind == 39
          ? "the binlog has partial updates of JSON in table \(table.name); set binlog_row_value_options = ''"
          : "the binlog has compressed rows of table \(table.name); turn log_bin_compress off")
    case 40, 165: throw FormatError("the binlog is compressed; turn that off")
    default: throw FormatError("the binlog has an event of the unknown type \(kind)")
    }
  }

  /// Both servers begin a statement's status variables with its flags and its `sql_mode`.
  private mutating func readQuoting(_ status: ArraySlice<UInt8>) throws(FormatError) {
    var cursor = ByteCursor(status.dropFirst(status.first == 0 ? 5 : 0))
    let mode = cursor.rest.first == 1 ? try cursor.littleEndian(5) >> 8 : 0
    quoting = (mode & 4 != 0, mode & 0x10_0000 == 0)
  }

  private mutating func map(_ body: inout ByteCursor) throws(FormatError) {
    let (id, _) = (try body.littleEndian(6), try body.take(2))
    let (schema, _) = (try body.text(Int(body.byte())), try body.take(1))
    let (name, _) = (try body.text(Int(body.byte())), try body.take(1))
    maps[id] = nil
    guard schema == database, let known = tables[name] else { return }
    let types = try body.take(body.packedCount())
    // MariaDB appends a hidden BIGINT for each unique key that it checks by a hash.
    guard types.count >= known.count, types.dropFirst(known.count).allSatisfy({ $0 == 8 }) else {
      throw FormatError("table \(name) has other columns than at the snapshot")
    }
    var details = ByteCursor(try body.take(body.packedCount()))
    let hidden = repeatElement(BinlogColumn(), count: types.count - known.count)
    let columns = try zip(types, known + hidden).map { (type, column) throws(FormatError) in
      try BinlogField(type, &details, column)
    }
    maps[id] = TableMap(name: name, columns: columns, hiddenCount: hidden.count)
  }

  private func rows(_ body: inout ByteCursor, hasOld: Bool, hasNew: Bool, hasExtra: Bool) throws(FormatError)
    -> BinlogEvent
  {
    guard let table = maps[try body.littleEndian(6)], hasNew || !skipsDeletions else { return .other }
    let flags = try body.littleEndian(2)
    if hasExtra { _ = try body.take(Int(body.littleEndian(2)) - 2) }
    let count = try body.packedCount()
    for _ in 0..<(hasOld && hasNew ? 2 : 1) {
      let present = try body.take((count + 7) / 8)
      guard count > 0, count == table.columns.count, (0..<count).allSatisfy(present.hasBit) else {
        throw FormatError(
          "the binlog lacks columns of table \(table.name); set binlog_row_image = FULL in all sessions")
      }
    }
    func row() throws(FormatError) -> BinlogEvent.Row {
      let nulls = try body.take((count + 7) / 8)
      var values: BinlogEvent.Row = try (0..<count).map { (place) throws(FormatError) in
        nulls.hasBit(place) ? nil : try table.columns[place].value(&body)
      }
      values.removeLast(table.hiddenCount)
      return values
    }
    var (old, new): ([BinlogEvent.Row?], [BinlogEvent.Row?]) = ([], [])
    while !body.rest.isEmpty {
      old.append(hasOld ? try row() : nil)
      new.append(hasNew ? try row() : nil)
    }
    return .rows(table: table.name, old: old, new: new, checksForeignKeys: flags & 2 == 0)
  }
}

extension ByteCursor {
  /// A length-encoded integer of MySQL's protocol.
  fileprivate mutating func packedCount() throws(FormatError) -> Int {
    let first = try byte()
    return first < 252 ? Int(first) : Int(Int32(clamping: try littleEndian(first == 252 ? 2 : first == 253 ? 3 : 8)))
  }
}

extension ArraySlice<UInt8> {
  fileprivate func hasBit(_ place: Int) -> Bool { self[startIndex + place / 8] >> (place % 8) & 1 == 1 }
}
