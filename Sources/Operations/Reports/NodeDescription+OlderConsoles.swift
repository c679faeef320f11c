import Metrics
import OperationsWire
import ProtocolOperations

extension NodeDescription {
  /// From the metrics of a compute node. Only consoles from before feature level 29 ask for this.
  package mutating func addStatements(from metrics: MetricSet) {
    let empty = Histogram()
    (boundSeconds, statements) = (empty.bounds.bounds.map { Double($0) * empty.bounds.scale }, empty.counts)
    for family in metrics.families where family.name.hasPrefix("kunlog_sql_statement") {
      for series in family.series {
        switch series.value {
        case .histogram(let histogram): statements = zip(statements, histogram.counts).map(+)
        case .number(let count):
          if !series.labels.contains(where: { $0.value == "00" }) { failedStatements += UInt64(count) }
        }
      }
    }
  }
}
