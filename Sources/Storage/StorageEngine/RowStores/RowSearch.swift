import SQLTypes

/// The values of a row, by their places in `ChangeFormat`.
package typealias TabletRow = [StoredValue]

/// Which rows of a `TableVersion` to read, and in which order. Columns are named by their places in a `TabletRow`.
///
/// The result has all rows that meet the conditions, and may have others.
package struct RowSearch: Sendable {
  package enum Comparison: Sendable {
    case equal, less, lessOrEqual, greater, greaterOrEqual, isNull

    /// The same in SQLite and in MySQL.
    package var sql: String {
      switch self {
      case .equal: "="
      case .less: "<"
      case .lessOrEqual: "<="
      case .greater: ">"
      case .greaterOrEqual: ">="
      case .isNull: "IS"
      }
    }
  }

  package struct Condition: Sendable {
    package let column: Int
    package let comparison: Comparison
    /// NULL for `isNull`, and only then.
    package let value: StoredValue

    package init(_ column: Int, _ comparison: Comparison, _ value: StoredValue) {
      (self.column, self.comparison, self.value) = (column, comparison, value)
    }
  }

  /// `(columns) IN (tuples)`, with at least one tuple and without NULLs.
  package struct List: Sendable {
    package let columns: [Int]
    package let tuples: [[StoredValue]]

    package init(columns: [Int], tuples: [[StoredValue]]) { (self.columns, self.tuples) = (columns, tuples) }
  }

  /// Their values, and those of `list`, must pass `TableVersion.canCompare`.
  package var conditions: [Condition] = []
  package var list: List?
  /// Rows are sorted by these columns, and then by the primary key. NULL is the least value.
  package var order: [Int] = []
  package var isDescending = false
  /// Bit n is set if column n is needed, and bit 63 for all later ones. The key and `order` always come; others may be NULL.
  package var neededColumns = UInt64.max

  package init() {}

  package func needs(_ column: Int) -> Bool { neededColumns >> UInt64(min(column, 63)) & 1 == 1 }
}

/// What a `RowStore` can search a table by.
package struct TableAccess: Sendable {
  package struct Index: Sendable {
    package let columns: [Int]
    /// Whether it also gives its rows in order.
    package let isOrdered: Bool

    package init(columns: [Int], isOrdered: Bool) { (self.columns, self.isOrdered) = (columns, isOrdered) }
  }

  /// In the order of PRIMARY KEY.
  package let key: [Int]
  package let indexes: [Index]
  /// The columns that it can test for equality, and those that it can also test with `<`.
  package let searchable: Set<Int>
  package let ordered: Set<Int>

  package init(key: [Int], indexes: [Index], searchable: Set<Int>, ordered: Set<Int>) {
    (self.key, self.indexes, self.searchable, self.ordered) = (key, indexes, searchable, ordered)
  }

  /// The bytes that name a row.
  package func key(of row: TabletRow) -> [UInt8] {
    var bytes: [UInt8] = []
    for column in key { RowCodec.append(row[column], to: &bytes) }
    return bytes
  }

  /// All columns by which the result of a search is sorted.
  package func sortColumns(of search: RowSearch) -> [Int] { search.order + key.filter { !search.order.contains($0) } }
}
