import Metadata
import SQLTypes

/// What EXPLAIN expects of a step. No result depends on it.
package struct RowEstimate: Sendable {
  /// PostgreSQL's `cpu_tuple_cost`, so that tools which compare costs with their own get numbers of the same size.
  private static let rowCost = 0.01

  package var rows = 1.0
  var widthBytes = 0
  /// The rows that are read on the way.
  var work = 0.0

  package var examinedRows: Double { max(work, rows) }
  var cost: Double { (work + rows) * Self.rowCost }

  /// For one of so many partitions.
  func part(of count: Int) -> RowEstimate {
    RowEstimate(rows: rows / Double(max(1, count)), widthBytes: widthBytes, work: work / Double(max(1, count)))
  }
}
