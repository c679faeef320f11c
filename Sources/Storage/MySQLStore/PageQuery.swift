import MySQLTables
import SQLTypes
import StorageEngine

/// Writes the SELECT for one page of a search.
struct PageQuery {
  /// The places of the columns that it selects.
  let columns: [Int]
  private let search: RowSearch
  private let shape: TableShape
  private let sortColumns: [Int]

  init(_ search: RowSearch, _ shape: TableShape) {
    let sorted = shape.access.sortColumns(of: search)
    let tested = search.conditions.map(\.column) + (search.list?.columns ?? [])
    columns = shape.table.columns.indices.filter {
      shape.table.columns[$0] != nil && (search.needs($0) || sorted.contains($0) || tested.contains($0))
    }
    // Rows do not differ in a column that has to equal one value.
    sortColumns = sorted.filter { column in
      !search.conditions.contains { $0.column == column && ($0.comparison == .equal || $0.comparison == .isNull) }
    }
    (self.search, self.shape) = (search, shape)
  }

  /// Whether it finds at most one row.
  var isByKey: Bool { !shape.table.key.contains(where: sortColumns.contains) }

  /// - Parameter last: the row that ended the previous page.
  func sql(from table: String, after last: TabletRow?, limit: Int) throws(SQLError) -> [UInt8] {
    var sql: [UInt8] = []
    sql.reserveCapacity(256)
    for column in columns {
      sql.append(sql: sql.isEmpty ? "SELECT " : ", ")
      sql.append(sql: shape[column].selection)
    }
    sql.append(sql: " FROM ")
    sql.append(sql: table)
    var keyword = " WHERE "
    for condition in search.conditions {
      sql.append(sql: exchange(&keyword, with: " AND "))
      try append(condition.column, condition.comparison, condition.value, to: &sql)
    }
    if let list = search.list {
      sql.append(sql: exchange(&keyword, with: " AND "))
      try append(list, to: &sql)
    }
    if let last {
      sql.append(sql: keyword)
      try appendStart(after: last, sortColumns[...], to: &sql)
    }
    guard !isByKey else { return sql }
    let order = sortColumns.map { shape[$0].name + (search.isDescending ? " DESC" : "") }
    sql.append(sql: " ORDER BY \(order.joined(separator: ", ")) LIMIT \(limit)")
    return sql
  }

  private func append(_ column: Int, _ comparison: RowSearch.Comparison, _ value: StoredValue, to sql: inout [UInt8])
    throws(SQLError)
  {
    sql.append(sql: shape[column].name)
    // IS NULL would also find a zero date.
    guard !value.isNull else { return sql.append(sql: " <=> NULL") }
    sql.append(UInt8(ascii: " "))
    sql.append(sql: comparison.sql)
    sql.append(UInt8(ascii: " "))
    try shape[column].appendComparedLiteral(value, to: &sql)
  }

  private func append(_ list: RowSearch.List, to sql: inout [UInt8]) throws(SQLError) {
    sql.append(sql: shape.list(list.columns) + " IN ")
    for (place, tuple) in list.tuples.enumerated() {
      sql.append(sql: place == 0 ? "(" : ", ")
      try shape.appendTuple(tuple, of: list.columns, to: &sql)
    }
    sql.append(sql: ")")
  }

  /// MySQL uses an index for this form, but not for a comparison of rows. NULL is the least value.
  private func appendStart(after last: TabletRow, _ columns: ArraySlice<Int>, to sql: inout [UInt8]) throws(SQLError) {
    guard let column = columns.first else { return sql.append(sql: "FALSE") }
    let (name, value) = (shape[column].name, last[column])
    sql.append(sql: "(")
    if value.isNull {
      sql.append(sql: search.isDescending ? "FALSE" : "NOT (\(name) <=> NULL)")
    } else {
      try append(column, search.isDescending ? .less : .greater, value, to: &sql)
      if search.isDescending, !shape.table.key.contains(column) { sql.append(sql: " OR \(name) <=> NULL") }
    }
    if columns.count > 1 {
      sql.append(sql: " OR ")
      try append(column, .equal, value, to: &sql)
      sql.append(sql: " AND ")
      try appendStart(after: last, columns.dropFirst(), to: &sql)
    }
    sql.append(sql: ")")
  }
}

extension MySQLColumn {
  func appendComparedLiteral(_ value: StoredValue, to sql: inout [UInt8]) throws(SQLError) {
    guard appendSearchLiteral(value, to: &sql) else {
      throw SQLError(.internalError, "MySQL cannot search column \(name) for a value")
    }
  }
}

extension TableShape {
  /// Appends an element of a list after IN.
  func appendTuple(_ values: [StoredValue], of columns: [Int], to sql: inout [UInt8]) throws(SQLError) {
    for (place, column) in columns.enumerated() {
      sql.append(sql: place == 0 ? "(" : ", ")
      try self[column].appendComparedLiteral(values[place], to: &sql)
    }
    sql.append(sql: ")")
  }
}

extension RowSearch {
  /// Without the tests that would make a query longer than MySQL's packet of 64 MiB. The search then finds more rows.
  var fittingOneQuery: RowSearch {
    var (search, room) = (self, 8 << 20)
    func takes(_ values: some Sequence<StoredValue>) -> Bool {
      let size = values.reduce(0) { $0 + 40 + $1.lengthBytes }
      guard size <= room else { return false }
      room -= size
      return true
    }
    search.conditions = conditions.filter { takes([$0.value]) }
    if let list, !takes(list.tuples.joined()) { search.list = nil }
    return search
  }
}
