import Glibc
import Metadata
import SQLTypes
import StreamFormats

/// Reads an import's replication slot, of PostgreSQL or of the cluster.
final class PostgresFeed: ChangeFeed {
  /// A table as the stream describes it.
  struct Relation {
    var schema: String
    var name: String
    var sendsWholeRows: Bool
    var columns: [LogicalMessage.Column]
    var text: String { "table \(schema).\(name)" }
  }

  /// Where the changes of a relation go.
  struct Layout {
    var place: Int
    var table: ImportedTable
    /// For each value of a change; nil drops the value.
    var columns: [ImportedTable.Column?]

    init(_ place: Int, _ table: ImportedTable) { (self.place, self.table, columns) = (place, table, table.stored) }
  }

  private static let waitMilliseconds: Int32 = 10
  /// It asks for a sign of life each second.
  private static let silenceMilliseconds: UInt64 = 30_000

  private let connection: PostgresConnection
  private let address: ServerAddress
  private let tables: [ImportedTable]
  /// Set on the way back.
  private let returned: ReturnedTables?
  /// By OID. The changes of a relation without a layout are dropped.
  private var layouts: [UInt32: Layout?] = [:]
  private let ownName: String
  /// The OID of the table through which the cluster's markers come.
  private var bookmarkID: UInt32?
  private var truncations: [FeedItem] = []
  private var isInTransaction = false
  private var confirmed: UInt64
  private var last = (heard: nowMilliseconds, told: UInt64(0))

  init(
    _ database: PostgresDatabase, _ plan: ImportPlan, _ tables: [ImportedTable], from position: LogPosition,
    returned: ReturnedTables? = nil
  ) throws {
    (address, self.tables, self.returned, confirmed) = (database.address, tables, returned, position.value)
    ownName = plan.ownName
    let slot = try database.texts("SELECT wal_status FROM pg_replication_slots WHERE slot_name = '\(plan.ownName)'")
    guard slot.first?.first ?? "lost" != "lost" else {
      throw ImportFailure(
        "\(address.text) has lost the replication slot \(plan.ownName), or the log that it needs", .copyAgain)
    }
    connection = try PostgresConnection(address, database.sockets, replicates: true)
    let start =
      "START_REPLICATION SLOT \(plan.ownName) LOGICAL \(LSNText.text(position.value)) (proto_version '1', publication_names '\(plan.ownName)'"
      + (address.isSource ? ", messages 'true')" : ")")
    // The server takes a moment to notice that the slot's last reader has gone.
    for _ in 0..<20 {
      if (try? connection.run(Array(start.utf8))) != nil { return }
      try database.sockets.sleep(milliseconds: 50)
    }
    try connection.run(Array(start.utf8))
  }

  func confirm(_ position: LogPosition) { confirmed = position.value }

  func next(before limit: UInt64) throws -> FeedItem? {
    while true {
      if let item = truncations.popLast() { return item }
      // The reply tells how far the server has read.
      if nowMilliseconds - last.told > (limit == .max ? 1000 : 20) { try tell(wantsReply: true) }
      switch try connection.receive(waitingMilliseconds: Self.waitMilliseconds) {
      case .end: throw ImportFailure("\(address.text) has ended the stream", .retry)
      case .nothing:
        guard nowMilliseconds - last.heard > Self.silenceMilliseconds else { return nil }
        throw ImportFailure("\(address.text) has been silent for 30 s", .retry)
      case .data(let bytes):
        last.heard = nowMilliseconds
        if let item = try item(ReplicationFrame(bytes), before: limit) { return item }
      }
    }
  }

  private func tell(wantsReply: Bool) throws {
    last.told = nowMilliseconds
    let clock = Int64(time(nil)) * 1_000_000 - CivilCalendar.unixEpochMicroseconds
    try connection.send(ReplicationFrame.status(flushedLSN: confirmed, wantsReply: wantsReply).bytes(at: clock))
  }

  private func item(_ frame: ReplicationFrame, before limit: UInt64) throws -> FeedItem? {
    if case .keepalive(let lsn, let wantsReply) = frame {
      if wantsReply { try tell(wantsReply: false) }
      return isInTransaction ? nil : .position(LogPosition(min(lsn, limit)))
    }
    guard case .data(_, let bytes) = frame else { return nil }
    if bytes.first == UInt8(ascii: "M") {
      // A message has flags and an LSN before its prefix, and a length before its content.
      guard case let prefix = Array(ownName.utf8) + [0], bytes.dropFirst(10).starts(with: prefix) else { return nil }
      return .marker(String(decoding: bytes.dropFirst(14 + prefix.count), as: UTF8.self))
    }
    switch try LogicalMessage(bytes) {
    case .relation(let id, let schema, let name, _, _) where schema == ownName || name == ownName: bookmarkID = id
    case .insert(let id, let new) where id == bookmarkID:
      return Bookmark.marker(in: new.map { if case .text(let bytes) = $0 { bytes } else { nil } })
    case .delete(let id, _) where id == bookmarkID: break
    case .begin(let lsn, _, _):
      isInTransaction = true
      return lsn < limit ? nil : .position(LogPosition(limit))
    case .commit(_, let end, _):
      isInTransaction = false
      return .position(LogPosition(end))
    case .relation(let id, let schema, let name, let identity, let columns):
      return try describe(
        id, as: Relation(schema: schema, name: name, sendsWholeRows: identity == UInt8(ascii: "f"), columns: columns))
    case .insert(let id, let new): return try change(id, nil, new)
    case .update(let id, let old, let new): return try change(id, old?.values ?? new, new)
    case .delete(let id, let old): return try change(id, old.values, nil)
    case .truncate(let ids, _, _): truncations = items(truncating: ids)
    case .type, .origin: break
    }
    return nil
  }

  private func items(truncating ids: [UInt32]) -> [FeedItem] {
    Dictionary(grouping: ids.compactMap { layouts[$0] ?? nil }, by: \.place).sorted { $0.key < $1.key }.map {
      place, parts in
      guard case let table = parts[0].table, parts.count < table.leaves.count else { return .truncate(place) }
      return .partialTruncate(place, table)
    }
  }

  private func describe(_ id: UInt32, as relation: Relation) throws -> FeedItem? {
    if let returned {
      let layout = try returned.layout(of: relation, isAltered: layouts[id] != nil)
      layouts[id] = .some(layout)
      return layout.map { .redefine($0.place, $0.table) }
    }
    guard let place = tables.firstIndex(where: { $0.includes(relation.schema, relation.name) }),
      case let generated = tables[place].columns.filter(\.isGenerated).map(\.name),
      tables[place].stored.map(\.name) == relation.columns.map(\.name).filter({ !generated.contains($0) })
    else {
      throw ImportFailure("the name or the columns of \(relation.text) have changed at \(address.text)", .copyAgain)
    }
    var layout = Layout(place, tables[place])
    layout.columns = relation.columns.map { sent in layout.columns.first { $0?.name == sent.name } ?? nil }
    layouts[id] = layout
    return nil
  }

  private func change(_ id: UInt32, _ old: [LogicalMessage.Value]?, _ new: [LogicalMessage.Value]?) throws -> FeedItem?
  {
    if case .some(nil) = layouts[id] { return nil }
    guard case let layout?? = layouts[id], case let (place, columns) = (layout.place, layout.columns),
      [old, new].allSatisfy({ $0?.count ?? columns.count == columns.count })
    else { throw ImportFailure("\(address.text) has sent a row that fits no table") }
    func fields(_ values: [LogicalMessage.Value]) -> [Field] {
      var row: [Field] = []
      for case (let value, let column?) in zip(values, columns) {
        if case .text(let bytes) = value {
          row.append(returned?.value(bytes, of: column) ?? bytes)
        } else {
          row.append(nil)
        }
      }
      return row
    }
    let kept = zip(new ?? [], columns).filter { $1 != nil }.map(\.0)
    let unchanged = kept.indices.filter { kept[$0] == .unchanged }
    return .change(place, SourceChange(old: old.map(fields), new: new.map(fields), unchanged: unchanged))
  }
}
