import Metadata
import SQLTypes

/// What EXPLAIN expects of a step. No result depends on it.
package struct RowEstimate: Sendable {
  /// PostgreSQL's `cpu_tuple_cost`, so that tools which compare costs with their own get numbers of the same size.
  private static let rowCost = 0.01

  package var rows = 1.0
  package var widthBytes = 0
  /// The rows that are read on the way.
  package var work = 0.0

  package init(rows: Double = 1.0, widthBytes: Int = 0, work: Double = 0.0) {
    (self.rows, self.widthBytes, self.work) = (rows, widthBytes, work)
  }

  package var examinedRows: Double { max(work, rows) }
  package var cost: Double { (work + rows) * Self.rowCost }

  /// For one of so many partitions.
  package func part(of count: Int) -> RowEstimate {
    RowEstimate(rows: rows / Double(max(1, count)), widthBytes: widthBytes, work: work / Double(max(1, count)))
  }
}
