import Metadata
import SQLTypes

/// The values of one column in a random sample of a table's rows.
package struct ColumnSample {
  /// How often each value was seen, by its hash.
  private var counts: [Int: Int] = [:]
  private var (nullCount, valueCount, sizeBytes) = (0, 0, 0)

  package init() {}

  /// - Parameter lengthBytes: that of the whole value, if this is only its beginning.
  package mutating func add(_ value: StoredValue, lengthBytes: Int? = nil) {
    switch value {
    case .null: return nullCount += 1
    case .integer, .real: sizeBytes += 8
    case .text(let text): sizeBytes += (lengthBytes ?? text.utf8.count) + 1
    case .blob(let bytes): sizeBytes += bytes.count
    }
    valueCount += 1
    counts[value.hashValue, default: 0] += 1
  }

  /// Scales the sample up. Different values are estimated by Duj1 (Haas and Stokes, 1998), from those that were seen once.
  package func statistics(of column: ColumnDefinition, tableRows: Int) -> TableStatistics.Column {
    let nulls = Double(tableRows) * Double(nullCount) / Double(max(1, nullCount + valueCount))
    let (seen, all) = (Double(valueCount), max(Double(tableRows) - nulls, Double(valueCount), 1))
    let once = Double(counts.values.count { $0 == 1 })
    let distinct = valueCount == 0 ? 0 : seen * Double(counts.count) / (seen - once + once * seen / all)
    return TableStatistics.Column(
      name: column.name, distinctCount: Int(min(distinct, all).rounded()), nullCount: Int(nulls.rounded()),
      widthBytes: column.type.fixedBytes ?? sizeBytes / max(1, valueCount))
  }
}

extension SQLType {
  /// nil if its values differ in length.
  var fixedBytes: Int? { entry.flatMap { $0.lengthBytes > 0 ? Int($0.lengthBytes) : nil } }
}

extension TableStatistics {
  /// Whether a plan might change with the newer ones.
  package func differMuch(from newer: TableStatistics) -> Bool {
    func differ(_ old: Int, _ new: Int, by factor: Double) -> Bool {
      Double(max(old, new)) > Double(min(old, new) + 1) * factor
    }
    return differ(rowCount, newer.rowCount, by: 1.1)
      || zip(columns, newer.columns).contains {
        $0.name != $1.name || differ($0.distinctCount, $1.distinctCount, by: 2)
      }
  }
}
