import Metadata
import MySQLTables
import SQLTypes
import StorageEngine
import TabletSQL

/// A tablet's definition, and the InnoDB table that it becomes.
final class TableShape: Sendable {
  /// A statement must fit into MySQL's packet of 64 MiB, also in hexadecimal digits.
  static let maximumRowBytes = 24 << 20

  let definition: TabletRedefinition
  let table: MySQLTable
  let access: TableAccess
  /// The columns that are not dropped, and their `list`.
  let places: [Int]
  let columnList: String
  /// Whether equal keys have equal bytes.
  private let hasExactKey: Bool

  init(_ definition: TabletRedefinition) throws(SQLError) {
    let table = try MySQLTable(definition.table, indexes: definition.indexes)
    func places(_ test: (MySQLColumn) -> Bool) -> Set<Int> {
      Set(table.columns.indices.filter { table.columns[$0].map(test) == true })
    }
    (self.definition, self.table, self.places) = (definition, table, places { _ in true }.sorted())
    columnList = "(\(table.columns.compactMap { $0?.name }.joined(separator: ", ")))"
    access = TableAccess(
      key: table.key, indexes: table.indexes.map { TableAccess.Index(columns: $0.columns, isOrdered: $0.isOrdered) },
      searchable: places(\.isSearchable), ordered: places(\.isComparable))
    let parts = definition.indexes.first(where: \.isRowKey)?.parts ?? []
    hasExactKey = parts.map { definition.table.columns[$0.column - 1].type }.allSatisfy {
      $0.sqliteCollation == nil && $0.sqliteColumnType != "REAL"
    }
  }

  /// A column that is not dropped.
  subscript(place: Int) -> MySQLColumn { table.columns[place]! }

  /// The names of these columns, in parentheses.
  func list(_ columns: [Int]) -> String { "(\(columns.map { self[$0].name }.joined(separator: ", ")))" }

  /// An element of a list after VALUES.
  func values(_ columns: [Int], of row: TabletRow) throws(SQLError) -> [UInt8] {
    var sql: [UInt8] = []
    for column in columns {
      sql.append(sql: sql.isEmpty ? "(" : ", ")
      try self[column].appendLiteral(row[column], to: &sql)
    }
    sql.append(sql: ")")
    return sql
  }

  func check(_ row: TabletRow) throws(SQLError) {
    guard row.count == table.columns.count else {
      throw SQLError(.internalError, "a row has other columns than its table")
    }
    try table.check(row: row)
    let size = row.reduce(0) { $0 + $1.lengthBytes }
    guard size > Self.maximumRowBytes else { return }
    throw SQLError(
      .programLimitExceeded, "a row of table \"\(definition.table.name)\" is too large for a MySQL shard",
      detail: "It has \(size >> 20) MiB, and the limit is \(Self.maximumRowBytes >> 20) MiB.")
  }

  /// See `TableVersion.keepsRows`. Only SQLite converts values and tests unique indexes.
  func keepsRows(under new: TabletRedefinition) -> Bool {
    let known = Set(definition.indexes.map(\.id))
    return (try? MySQLTable(new.table, indexes: new.indexes))?.hasSameRows(as: table) == true
      && !new.table.conversions.contains { $0.recordIndex > definition.table.definitionIndex }
      && !new.indexes.contains { $0.isAlwaysUnique && !$0.isRowKey && !known.contains($0.id) }
  }

  /// The only rows that a search can find, by `TableAccess.key`; nil if it does not name them.
  func keys(of search: RowSearch) -> [[UInt8]]? {
    guard hasExactKey else { return nil }
    var row = TabletRow(repeating: .null, count: table.columns.count)
    for condition in search.conditions where condition.comparison == .equal { row[condition.column] = condition.value }
    var keys: [[UInt8]] = []
    for tuple in search.list?.tuples ?? [[]] {
      for (column, value) in zip(search.list?.columns ?? [], tuple) { row[column] = value }
      // 5.0 finds the key 5, but has other bytes.
      guard table.key.allSatisfy({ !row[$0].isNull && !row[$0].isReal && (try? self[$0].check(row[$0])) != nil }) else {
        return nil
      }
      keys.append(access.key(of: row))
    }
    return keys
  }

  /// False only if the search cannot find the row.
  func mayFind(_ row: TabletRow, by search: RowSearch) -> Bool {
    func meets(_ column: Int, _ comparison: RowSearch.Comparison, _ value: StoredValue) -> Bool {
      guard !row[column].isNull, !value.isNull else { return comparison == .isNull && row[column].isNull }
      guard row[column].hasStorageClass(of: value) else { return true }
      let order = self[column].compare(row[column], value)
      return switch comparison {
      case .equal, .isNull: order == 0
      case .less: order < 0
      case .lessOrEqual: order <= 0
      case .greater: order > 0
      case .greaterOrEqual: order >= 0
      }
    }
    guard search.conditions.allSatisfy({ meets($0.column, $0.comparison, $0.value) }) else { return false }
    guard let list = search.list, list.tuples.count <= 16 else { return true }
    return list.tuples.contains { zip(list.columns, $0).allSatisfy { meets($0, .equal, $1) } }
  }

  func precedes(_ first: TabletRow, _ second: TabletRow, in search: RowSearch) -> Bool {
    func compare(by columns: [Int]) -> Int? {
      columns.lazy.map { self[$0].compare(first[$0], second[$0]) }.first { $0 != 0 }
    }
    return (compare(by: search.order) ?? compare(by: table.key)).map { ($0 < 0) != search.isDescending } ?? false
  }
}

extension StoredValue {
  /// Of a text or blob; 0 for other values.
  var lengthBytes: Int { textValue?.utf8.count ?? blobValue?.count ?? 0 }

  fileprivate var isReal: Bool { if case .real = self { true } else { false } }

  fileprivate func hasStorageClass(of other: StoredValue) -> Bool {
    switch (self, other) {
    case (.integer, .integer), (.real, .real), (.text, .text), (.blob, .blob): true
    default: false
    }
  }
}
