import LocalSQL
import Metadata
import RowStreams
import SQLPlanner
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
  private let coder: EntryCoder
  /// The quoted names of the columns that `rows` returns.
  private let names: [String]
  /// Places in `names`.
  private let rowKeyPlaces: [Int]

  /// nil if the table no longer exists.
  init?(_ global: GlobalIndex, _ image: Image) {
    guard let table = image.tables[global.index.tableID] else { return nil }
    (self.global, coder) = (global, EntryCoder(global, table))
    pieces = PartitionTree(table.id, image: image).leaves
    router = PartitionRouter(tree: PartitionTree(global.entryTable.id, image: image))
    let (stored, rowKey) = (TabletSchema.columnNames(table), image.rowKey(of: table.id))
    let hidden = rowKey == nil ? [TabletSchema.hiddenKeyColumn] : []
    names = (coder.attributes.map { stored[$0 - 1] } + hidden).map(TabletSchema.quoted)
    rowKeyPlaces = rowKey?.parts.compactMap { global.columns.firstIndex(of: $0.column) } ?? [names.count - 1]
  }

  var rowLock: RowLock { RowLock(tablet: 0, strength: .share, keyColumns: rowKeyPlaces) }

  func rowKey(of row: [StoredValue]) -> [StoredValue] { rowKeyPlaces.map { row[$0] } }

  /// nil if the row has none.
  func entry(of row: [StoredValue], in piece: TabletTarget) throws(SQLError) -> [StoredValue]? {
    try coder.entry(
      for: Array(row.prefix(coder.attributes.count)), at: [.integer(Int64(piece.tabletID.rawValue))] + rowKey(of: row),
      KeyExpressions.evaluate)
  }

  /// What entries need of a piece's rows, by row key. With a key, only those that compare so to it.
  func rows(of piece: TabletTarget, _ comparison: String = ">", _ key: [StoredValue] = [], limit: Int = -1) -> Fragment
  {
    let order = rowKeyPlaces.map { names[$0] }.joined(separator: ", ")
    let condition = key.isEmpty ? "" : " WHERE (\(order)) \(comparison) (\(Self.parameters(key.count)))"
    let sql =
      "SELECT \(names.joined(separator: ", ")) FROM \(Self.name(piece))\(condition) ORDER BY \(order) LIMIT ?\(key.count + 1)"
    return query(sql, key + [.integer(Int64(limit))], piece, columnCount: names.count)
  }

  func entries(of tablet: TabletTarget) -> Fragment {
    query("SELECT * FROM \(Self.name(tablet))", [], tablet, columnCount: global.entryTable.columns.count)
  }

  /// Inserts an entry unless it exists, or with `skipsOthers` any entry with its key.
  func insertion(into tablet: TabletTarget, skipsOthers: Bool) -> Fragment {
    let (table, values) = (Self.name(tablet), Self.parameters(global.entryTable.columns.count))
    let columns = global.entryTable.columns.map(\.name).joined(separator: ", ")
    let missing = "SELECT \(values) WHERE NOT EXISTS (SELECT 1 FROM \(table) WHERE \(global.entryCondition))"
    let source =
      skipsOthers ? (global.hasRowAddress ? missing : "VALUES (\(values))") + " ON CONFLICT DO NOTHING" : missing
    return Fragment(
      shardID: tablet.shardID, tablets: [tablet], sql: "INSERT INTO \(table) (\(columns)) \(source)", parameters: [],
      columnCount: 0, isWrite: true)
  }

  private func query(_ sql: String, _ values: [StoredValue], _ tablet: TabletTarget, columnCount: Int) -> Fragment {
    Fragment(
      shardID: tablet.shardID, tablets: [tablet], sql: sql, parameters: values.map { .constant($0) },
      columnCount: columnCount, isWrite: false)
  }

  private static func name(_ tablet: TabletTarget) -> String {
    TabletSchema.quoted(TabletSchema.tableName(tablet.tabletID))
  }

  private static func parameters(_ count: Int) -> String { (1...count).map { "?\($0)" }.joined(separator: ", ") }
}

extension BatchSource {
  /// Reads to the end, and closes the source.
  func forEachRow(_ take: ([StoredValue]) throws(SQLError) -> Void) async throws(AttemptFailure) {
    defer { close() }
    do { while let batch = try await next() { for row in 0..<batch.rowCount { try take(Array(batch[row])) } } } catch {
      throw .failed(error)
    }
  }
}
