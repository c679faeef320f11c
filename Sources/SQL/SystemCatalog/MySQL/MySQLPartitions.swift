import Metadata
import MySQLValues
import SQLPlanner
import SQLTypes

/// A table's partitions and subpartitions, as SHOW CREATE TABLE and `information_schema.partitions` describe them.
struct MySQLPartitions {
  private let seen: MySQLTable
  private let partitions: [TableDefinition]
  private let hasSubpartitions: Bool

  /// nil unless the table is partitioned.
  init?(_ seen: MySQLTable) {
    guard seen.table.partitioning != nil else { return nil }
    (self.seen, partitions, hasSubpartitions) = (seen, seen.orderedPartitions, seen.subpartitioning != nil)
  }

  /// The end of CREATE TABLE.
  var clause: String {
    guard let first = partitions.first else { return "" }
    let method = method(of: seen.table)
    let head = method.hasSuffix("COLUMNS") ? method.replacing(" ", with: "  ") : method + " "
    var text = "\n PARTITION BY \(head)(\(key(of: seen.table)))\n"
    if seen.table.partitioning?.strategy == .hash { return text + "PARTITIONS \(partitions.count)" }
    let listsSubpartitions = partitions.contains { partition in
      subpartitions(of: partition).enumerated().contains { name($1) != "\(name(partition))sp\($0)" }
    }
    if hasSubpartitions {
      text += "SUBPARTITION BY \(self.method(of: first)) (\(key(of: first)))\n"
      if !listsSubpartitions { text += "SUBPARTITIONS \(subpartitions(of: first).count)\n" }
    }
    let lines = partitions.map { partition in
      let bound = values(of: partition).map {
        method == "RANGE" && $0 == "MAXVALUE"
          ? "VALUES LESS THAN MAXVALUE" : "VALUES \(method.hasPrefix("LIST") ? "IN" : "LESS THAN") (\($0))"
      }
      let parts = subpartitions(of: partition).map { "SUBPARTITION \(MySQLQuoting.name(name($0))) ENGINE = InnoDB" }
      return "PARTITION \(MySQLQuoting.name(name(partition))) \(bound ?? "DEFAULT")"
        + (listsSubpartitions ? "\n (\(parts.joined(separator: ",\n  ")))" : " ENGINE = InnoDB")
    }
    return text + "(" + lines.joined(separator: ",\n ") + ")"
  }

  var rows: [CatalogRow] {
    partitions.enumerated().flatMap { place, partition -> [CatalogRow] in
      var row: CatalogRow = [
        "partition_name": .text(name(partition)), "partition_ordinal_position": .number(place + 1),
        "partition_method": .text(method(of: seen.table)), "partition_expression": .text(key(of: seen.table)),
        "table_rows": rowCount(of: partition),
      ]
      row["partition_description"] = values(of: partition).map(StoredValue.text)
      guard hasSubpartitions else { return [row] }
      return subpartitions(of: partition).enumerated().map { place, part in
        var own = row
        own["table_rows"] = rowCount(of: part)
        own.add([
          "subpartition_name": .text(name(part)), "subpartition_ordinal_position": .number(place + 1),
          "subpartition_method": .text(method(of: partition)), "subpartition_expression": .text(key(of: partition)),
        ])
        return own
      }
    }
  }

  private func name(_ partition: TableDefinition) -> String { MySQLTable.name(ofPartition: partition) }

  private func rowCount(of partition: TableDefinition) -> StoredValue {
    seen.image.statistics(of: partition.id).map { .integer(Int64($0.rowCount)) } ?? .null
  }

  private func subpartitions(of partition: TableDefinition) -> [TableDefinition] {
    hasSubpartitions ? seen.image.partitions(of: partition.id).sorted { $0.id < $1.id } : []
  }

  private func method(of table: TableDefinition) -> String {
    guard let key = table.partitioning else { return "" }
    let isInteger = key.columns.count == 1 && seen.type(key.columns[0] - 1).range != nil
    if key.strategy == .hash { return isInteger ? "HASH" : "KEY" }
    let hasColumns = !isInteger || table.options[TableDefinition.partitionColumnsOption] != nil
    return (key.strategy == .range ? "RANGE" : "LIST") + (hasColumns ? " COLUMNS" : "")
  }

  private func key(of table: TableDefinition) -> String {
    table.partitionKey.map { $0.isColumn ? MySQLQuoting.name($0.text) : $0.text }.joined(separator: ",")
  }

  /// nil for DEFAULT, and for a partition by hash.
  private func values(of partition: TableDefinition) -> String? {
    let types = seen.table.partitionKey.map(\.type)
    switch partition.partition?.bound {
    case .list(var values)?:
      if method(of: seen.table) == "LIST" { values = values.filter(\.isNull) + values.filter { !$0.isNull } }
      let keys = ListedKeys(values, types).all.map {
        zip($0, types).map { MySQLValue($0, $1).sql }.joined(separator: ",")
      }
      return keys.map { types.count > 1 ? "(\($0))" : $0 }.joined(separator: ",")
    case .range(_, let ends)?:
      let texts = zip(ends, types).map {
        if case .value(let value) = $0 { MySQLValue(value, $1).sql } else { "MAXVALUE" }
      }
      return texts.joined(separator: ",")
    default: return nil
    }
  }
}
