import SQLTypes

/// Rows in one flat array of values, which avoids an array per row.
package struct RowBatch: Sendable, Equatable {
  /// Values per row. May be 0, because a result can have no columns.
  package let columnCount: Int
  /// Number of rows.
  package private(set) var rowCount: Int
  /// `rowCount * columnCount` values, row by row.
  package private(set) var values: [StoredValue]

  /// An empty batch.
  package init(columnCount: Int) {
    self.columnCount = columnCount
    self.rowCount = 0
    self.values = []
  }

  /// A batch of rows that all have `columnCount` values.
  package init(columnCount: Int, rows: [[StoredValue]]) {
    self.init(columnCount: columnCount)
    values.reserveCapacity(columnCount * rows.count)
    for row in rows { append(row) }
  }

  /// A batch from values in row order. `rowCount` is needed because rows may have no columns.
  package init(columnCount: Int, rowCount: Int, values: [StoredValue]) {
    precondition(values.count == columnCount * rowCount, "a batch has a value per row and column")
    self.columnCount = columnCount
    self.rowCount = rowCount
    self.values = values
  }

  /// Adds a row.
  package mutating func append(_ row: some Collection<StoredValue>) {
    precondition(row.count == columnCount, "a row has a value per column")
    values.append(contentsOf: row)
    rowCount += 1
  }

  /// The same for an array, for which other targets would use the general code above.
  package mutating func append(_ row: [StoredValue]) {
    precondition(row.count == columnCount, "a row has a value per column")
    values += row
    rowCount += 1
  }

  /// The values of one row.
  package subscript(row: Int) -> ArraySlice<StoredValue> {
    values[row * columnCount..<(row + 1) * columnCount]
  }

  /// Removes all rows but keeps the memory.
  package mutating func removeAll() {
    values.removeAll(keepingCapacity: true)
    rowCount = 0
  }
}
