/// What ANALYZE has found out about a table, with its partitions.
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

  package init(rowCount: Int, timeMicroseconds: Int, isAutomatic: Bool, columns: [Column]) {
    (self.rowCount, self.timeMicroseconds) = (rowCount, timeMicroseconds)
    (self.isAutomatic, self.columns) = (isAutomatic, columns)
  }

}

extension Image {
  /// nil if the table was never analysed.
  package func statistics(of table: ObjectID) -> TableStatistics? { properties(of: table).statistics }
}
