import MySQLClient
import SQLTypes
import StorageEngine

/// Reads a search from a `StoredVersion`, one query for each page. Between two pages it holds nothing on the server.
///
/// Each page covers a range of the search's order. Rows that later commits have changed are taken out of it, and their earlier
/// forms within that range are put in.
final class PageCursor: RowCursor {
  private struct Page {
    var rows: [TabletRow] = []
    var sizeBytes = 0
    /// Whether more rows may follow.
    var isFull = false
  }

  /// Pages grow, because many statements need only the first rows.
  private static let pageRows = (first: 64, most: 8192)
  private static let pageBytes = 4 << 20

  private let search: RowSearch
  private let version: StoredVersion
  private let query: PageQuery
  private var rows = [TabletRow]().makeIterator()
  private var limit = PageCursor.pageRows.first
  /// Where the last page has ended.
  private var last: TabletRow?
  private var hasMorePages = true
  /// The earlier rows beyond `last`, in order, and how many of the version's it has looked at.
  private var earlier: [TabletRow] = []
  private var earlierCount = 0

  init(_ search: RowSearch, _ version: StoredVersion) {
    (self.search, self.version, query) = (search, version, PageQuery(search, version.shape))
  }

  func next() throws(SQLError) -> TabletRow? {
    while true {
      if let row = rows.next() { return row }
      guard hasMorePages else { return nil }
      try turnPage()
    }
  }

  private func turnPage() throws(SQLError) {
    let result = version.table.withName { name in Result { () throws(SQLError) in try read(from: name) } }
    var (kept, shape) = ((try? result.get().rows) ?? [], version.shape)
    // If the version is lost, that is also why the query may have failed.
    try version.withEarlierRows { changed in
      guard !changed.byKey.isEmpty else { return }
      kept.removeAll { changed.byKey.index(forKey: shape.access.key(of: $0)) != nil }
      take(changed)
    }
    let page = try result.get()
    (last, hasMorePages) = (page.rows.last, page.isFull)
    limit = page.sizeBytes > Self.pageBytes / 4 ? max(1, page.rows.count) : min(limit * 4, Self.pageRows.most)
    let due = earlier.prefix { !page.isFull || !shape.precedes(last!, $0, in: search) }
    if !due.isEmpty {
      kept = (kept + due).sorted { shape.precedes($0, $1, in: search) }
      earlier.removeFirst(due.count)
    }
    rows = kept.makeIterator()
  }

  /// Adds the earlier rows that are new to it. Those up to `last` were still unchanged when their page was read.
  private func take(_ changed: StoredVersion.EarlierRows) {
    let shape = version.shape
    var found = changed.all[exchange(&earlierCount, with: changed.all.count)...]
    if last == nil, let keys = shape.keys(of: search) {
      found = ArraySlice(Set(keys).compactMap { changed.byKey[$0] ?? nil })
    }
    let new = found.filter { row in
      shape.mayFind(row, by: search) && last.map { shape.precedes($0, row, in: search) } != false
    }
    if !new.isEmpty { earlier = (earlier + new).sorted { shape.precedes($0, $1, in: search) } }
  }

  private func read(from table: String) throws(SQLError) -> Page {
    let (sql, shape) = (try query.sql(from: table, after: last, limit: limit), version.shape)
    var (page, failure) = (Page(), SQLError?.none)
    func add(_ fields: MySQLRow) {
      guard page.sizeBytes < Self.pageBytes else { return page.isFull = true }
      var row = TabletRow(repeating: .null, count: shape.table.columns.count)
      for (place, column) in query.columns.enumerated() {
        page.sizeBytes += 24 + (fields[place]?.count ?? 0)
        do throws(SQLError) { row[column] = try shape[column].value(from: fields[place]) } catch { failure = error }
      }
      page.rows.append(row)
    }
    if version.replica?.run(sql, each: add) != true {
      (page, failure) = (Page(), nil)
      do throws(RowStoreFailure) {
        try version.connections.reading { (connection) throws(MySQLFailure) in _ = try connection.run(sql, each: add) }
      } catch {
        throw error.error
      }
    }
    if let failure { throw failure }
    if page.rows.count == limit, !query.isByKey { page.isFull = true }
    return page
  }
}
