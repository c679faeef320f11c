import SQLTypes
import SQLite
import StorageEngine

/// What queries see of a `ForkOverlay`: the fork's own rows, and those of its version that it does not hide.
final class MergedRows: VirtualRows {
  /// A join on a column without an index searches once for each outer row. After so many searches it reads the table once.
  private static let scansBeforeHashing = 4
  /// The same for lookups in an index. Together they take about as long as reading the largest hash table.
  private static let lookupsBeforeHashing = 4096
  /// The rows that all hash tables of one table may have together. Beyond it, each search goes to the store.
  private static let maximumHashedBytes = 64 << 20

  /// The rows of a plan, by the values of the columns that it tests for equality.
  private struct HashTable {
    let plan: SearchPlan
    let columns: [Int]
    var searches = 0
    var rows: [[StoredValue]: [TabletRow]]?
  }

  private let overlay: ForkOverlay
  private var hashTables: [HashTable] = []
  private var hashedBytes = 0

  init(_ overlay: ForkOverlay) { self.overlay = overlay }

  func endStatement() { (hashTables, hashedBytes) = ([], 0) }

  func rows(_ search: RowSearch, _ plan: SearchPlan) throws(SQLError) -> (any RowCursor)? {
    if overlay.briefRows != nil { return overlay.briefRows?.rows(search, overlay.access).map(ListedRows.init) }
    if let found = try hashedRows(search, plan) { return ListedRows(found) }
    return try rows(search)
  }

  private func rows(_ search: RowSearch) throws(SQLError) -> any RowCursor {
    overlay.isEmpty ? overlay.version.rows(search) : try MergingCursor(search, overlay)
  }

  /// nil: there is no hash table for the search.
  private func hashedRows(_ search: RowSearch, _ plan: SearchPlan) throws(SQLError) -> [TabletRow]? {
    let equal = search.conditions.filter {
      $0.comparison == .equal && overlay.columns[$0.column].isOfOwnClass($0.value)
    }
    guard case let columns = equal.map(\.column), !columns.isEmpty else { return nil }
    // An index also serves ranges, lists and orders, which a hash table does not.
    guard plan.scans || equal.count == search.conditions.count && search.list == nil && search.order.isEmpty else {
      return nil
    }
    let place = hashTables.firstIndex { $0.plan == plan && $0.columns == columns } ?? hashTables.count
    if place == hashTables.count { hashTables.append(HashTable(plan: plan, columns: columns)) }
    hashTables[place].searches += 1
    if hashTables[place].searches == (plan.scans ? Self.scansBeforeHashing : Self.lookupsBeforeHashing) {
      hashTables[place].rows = try hash(search, by: columns)
    }
    return hashTables[place].rows.map { $0[equal.map { key($0.value, $0.column) }] ?? [] }
  }

  private func key(_ value: StoredValue, _ column: Int) -> StoredValue {
    CollationKey.key(value, collation: overlay.columns[column].collation)
  }

  /// nil if the rows are too large.
  private func hash(_ search: RowSearch, by columns: [Int]) throws(SQLError) -> [[StoredValue]: [TabletRow]]? {
    var all = search
    (all.conditions, all.list) = ([], nil)
    var (hashed, bytes) = ([[StoredValue]: [TabletRow]](), hashedBytes)
    let cursor = try rows(all)
    while let row = try cursor.next() {
      bytes += 128 + row.count * 24 + RowCodec.encode(row).count
      guard bytes <= Self.maximumHashedBytes else { return nil }
      hashed[columns.map { key(row[$0], $0) }, default: []].append(row)
    }
    hashedBytes = bytes
    return hashed
  }
}

private final class ListedRows: RowCursor {
  private var rows: IndexingIterator<[TabletRow]>

  init(_ rows: [TabletRow]) { self.rows = rows.makeIterator() }

  func next() -> TabletRow? { rows.next() }
}

/// Reads the fork's rows and the version's side by side, both in the order of the search.
private final class MergingCursor: RowCursor {
  private let search: RowSearch
  private let overlay: ForkOverlay
  private let stored: any RowCursor
  /// nil after its last row, because another cursor may then take it from the cache.
  private var statement: SQLiteStatement?
  private var heads: (own: TabletRow?, stored: TabletRow?)

  init(_ search: RowSearch, _ overlay: ForkOverlay) throws(SQLError) {
    (self.search, self.overlay, stored) = (search, overlay, overlay.version.rows(search))
    let tests = search.conditions.map { " AND \(overlay.columns[$0.column].name) \($0.comparison.sql) ?" }
    let order = overlay.access.sortColumns(of: search).map {
      overlay.columns[$0].name + (search.isDescending ? " DESC" : "")
    }
    statement = try overlay.checked { () throws(SQLiteError) in
      let statement = try overlay.database.statement(
        "SELECT * FROM \(overlay.table) WHERE 1\(tests.joined()) ORDER BY \(order.joined(separator: ", "))")
      try statement.bind(search.conditions.map(\.value))
      return statement
    }
    heads = (try nextOwn(), try nextStored())
  }

  deinit { statement?.release() }

  func next() throws(SQLError) -> TabletRow? {
    guard let own = heads.own, heads.stored.map({ overlay.version.precedes(own, $0, in: search) }) != false else {
      return heads.stored == nil ? nil : exchange(&heads.stored, with: try nextStored())
    }
    heads.own = try nextOwn()
    return own
  }

  private func nextOwn() throws(SQLError) -> TabletRow? {
    guard let running = statement.take() else { return nil }
    guard try overlay.checked({ () throws(SQLiteError) in try running.step() }) else {
      running.release()
      return nil
    }
    statement = running
    return running.row()
  }

  private func nextStored() throws(SQLError) -> TabletRow? {
    while let row = try stored.next() { if try !overlay.hides(row) { return row } }
    return nil
  }
}
