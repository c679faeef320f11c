/// What ANALYZE has found out about a table, with its partitions. It is an option of the table.
///
/// It has counts only: the metadata log never forgets, so values of rows stay out of it.
package struct TableStatistics: Sendable, Hashable {
  package struct Column: Sendable, Hashable {
    package var name: String
    /// Different values besides NULL.
    package var distinctCount: Int
    package var nullCount: Int
    /// The average of values besides NULL.
    package var widthBytes: Int

    package init(name: String, distinctCount: Int, nullCount: Int, widthBytes: Int) {
      (self.name, self.distinctCount, self.nullCount, self.widthBytes) = (name, distinctCount, nullCount, widthBytes)
    }
  }

  package var rowCount: Int
  /// Since 2000-01-01 UTC.
  package var timeMicroseconds: Int
  /// Whether a compute node has begun it by itself.
  package var isAutomatic: Bool
  package var columns: [Column]

  /// An option has at most 8,192 bytes. Later columns are left out.
  private static let maximumBytes = 8000

  package init(rowCount: Int, timeMicroseconds: Int, isAutomatic: Bool, columns: [Column]) {
    (self.rowCount, self.timeMicroseconds) = (rowCount, timeMicroseconds)
    (self.isAutomatic, self.columns) = (isAutomatic, columns)
  }

  /// A line with the rows, the time and `automatic` or `manual`. Then one for each column: its three numbers and its name.
  package var text: String {
    var text = "\(rowCount) \(timeMicroseconds) \(isAutomatic ? "automatic" : "manual")"
    for column in columns where !column.name.utf8.contains(10) {
      let line = "\n\(column.distinctCount) \(column.nullCount) \(column.widthBytes) \(column.name)"
      if text.utf8.count + line.utf8.count <= Self.maximumBytes { text += line }
    }
    return text
  }

  /// nil for another text.
  package init?(text: String) {
    let lines = text.utf8.split(separator: 10).map {
      $0.split(separator: 32, maxSplits: 3, omittingEmptySubsequences: false).map {
        String(decoding: $0, as: UTF8.self)
      }
    }
    func count(_ text: String) -> Int? { Int(text).flatMap { $0 >= 0 ? $0 : nil } }
    guard let head = lines.first, head.count == 3, let rows = count(head[0]), let time = Int(head[1]) else {
      return nil
    }
    self.init(rowCount: rows, timeMicroseconds: time, isAutomatic: head[2] == "automatic", columns: [])
    for line in lines.dropFirst() {
      guard line.count == 4, let distinct = count(line[0]), let nulls = count(line[1]), let width = count(line[2])
      else { return nil }
      columns.append(Column(name: line[3], distinctCount: distinct, nullCount: nulls, widthBytes: width))
    }
  }
}

extension Image {
  /// nil if the table was never analysed.
  package func statistics(of table: ObjectID) -> TableStatistics? {
    option(OptionName.statistics, of: table).flatMap(TableStatistics.init(text:))
  }
}
