import Metadata
import RowStreams
import SQLPlan
import SQLTypes
import ShardClient
import TabletSQL

/// The fragments that fill and check a global index. They bypass the planner, so values stay exactly as they are stored.
struct EntryStatements {
  let global: GlobalIndex
  /// The table's tablets.
  let pieces: [TabletTarget]
  /// Finds the tablet of an entry.
  let router: PartitionRouter
  /// The quoted names that the table has for the columns of an entry.
  private let names: [String]
  /// Places in an entry, from 0.
  private let rowKeyPlaces: [Int]

  init(_ global: GlobalIndex, _ image: Image) {
    let tableID = global.index.tableID
    self.global = global
    pieces = PartitionTree(tableID, image: image).leaves
    router = PartitionRouter(tree: PartitionTree(global.entryTable.id, image: image))
    names = global.columns.map { TabletSchema.quoted(image.tables[tableID]?.columns[$0 - 1].name ?? "") }
    rowKeyPlaces = image.rowKey(of: tableID)?.parts.compactMap { global.columns.firstIndex(of: $0.column) } ?? []
  }

  var rowLock: RowLock { RowLock(tablet: 0, strength: .share, keyColumns: rowKeyPlaces) }

  func rowKey(of row: [StoredValue]) -> [StoredValue] { rowKeyPlaces.map { row[$0] } }

  func hasEntry(_ row: [StoredValue]) -> Bool { !row.prefix(global.keyCount).contains(.null) }

  /// A piece's rows in the form of entries, by row key. With a key, only those that compare so to it.
  func rows(of piece: TabletTarget, _ comparison: String = ">", _ key: [StoredValue] = [], limit: Int = -1) -> Fragment
  {
    let order = rowKeyPlaces.map { names[$0] }.joined(separator: ", ")
    let condition = key.isEmpty ? "" : " WHERE (\(order)) \(comparison) (\(Self.parameters(key.count)))"
    let sql =
      "SELECT \(names.joined(separator: ", ")) FROM \(Self.name(piece))\(condition) ORDER BY \(order) LIMIT ?\(key.count + 1)"
    return query(sql, key + [.integer(Int64(limit))], piece)
  }

  func entries(of tablet: TabletTarget) -> Fragment { query("SELECT * FROM \(Self.name(tablet))", [], tablet) }

  /// Inserts an entry unless it exists, or with `skipsOthers` any entry with its key.
  func insertion(into tablet: TabletTarget, skipsOthers: Bool) -> Fragment {
    let (table, values) = (Self.name(tablet), Self.parameters(names.count))
    let columns = global.entryTable.columns.map(\.name).joined(separator: ", ")
    let source =
      skipsOthers
      ? "VALUES (\(values)) ON CONFLICT DO NOTHING"
      : "SELECT \(values) WHERE NOT EXISTS (SELECT 1 FROM \(table) WHERE (\(columns)) IS (\(values)))"
    return Fragment(
      shardID: tablet.shardID, tablets: [tablet], sql: "INSERT INTO \(table) (\(columns)) \(source)", parameters: [],
      columnCount: 0, isWrite: true)
  }

  private func query(_ sql: String, _ values: [StoredValue], _ tablet: TabletTarget) -> Fragment {
    Fragment(
      shardID: tablet.shardID, tablets: [tablet], sql: sql, parameters: values.map { .constant($0) },
      columnCount: names.count, isWrite: false)
  }

  private static func name(_ tablet: TabletTarget) -> String {
    TabletSchema.quoted(TabletSchema.tableName(tablet.tabletID))
  }

  private static func parameters(_ count: Int) -> String { (1...count).map { "?\($0)" }.joined(separator: ", ") }
}

extension BatchSource {
  /// Reads to the end, and closes the source.
  func forEachRow(_ take: ([StoredValue]) -> Void) async throws(AttemptFailure) {
    defer { close() }
    do { while let batch = try await next() { for row in 0..<batch.rowCount { take(Array(batch[row])) } } } catch {
      throw .failed(error)
    }
  }
}
