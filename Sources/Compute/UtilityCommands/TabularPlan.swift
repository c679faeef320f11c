import Metadata
import MySQLValues
import SQLPlanner
import SQLTypes

/// The rows of MySQL's EXPLAIN: one for each table, which says how a shard finds that table's rows.
struct TabularPlan {
  /// By the name of the column. A missing value is NULL.
  typealias Row = [String: String]

  let relations: [RelationAccess]
  let parameters: [StoredValue]
  let image: Image

  /// - Parameter fragments: SQLite's plan for each.
  func rows(_ fragments: [[ExplainCommand.Step]]) -> [Row] {
    var (rows, seen, selectCount) = ([Row](), Set<Int>(), 1)
    for steps in fragments {
      var selects: [Int64: (id: Int, type: String)] = [:]
      let scans = steps.compactMap { Scan($0.text, relations) }
      for step in steps {
        var select = selects[step.parent] ?? (1, "PRIMARY")
        if let type = Self.selectTypes.first(where: { step.text.hasPrefix($0.key) })?.value {
          selectCount += 1
          select = (selectCount, type)
        }
        selects[step.id] = select
        guard let id = Scan(step.text, relations)?.rangeID, let relation = relations.first(where: { $0.rangeID == id }),
          seen.insert(id).inserted
        else { continue }
        let isFirst = !rows.contains { $0["id"] == "\(select.id)" }
        let sorts = isFirst ? steps.filter { $0.parent == step.parent && $0.text.hasPrefix("USE TEMP B-TREE") } : []
        var row = row(
          of: relation, scans.filter { $0.rangeID == id }, isJoined: !isFirst || select.type.hasPrefix("DEPENDENT"),
          notes: sorts.map { $0.text.hasSuffix("ORDER BY") ? "Using filesort" : "Using temporary" })
        (row["id"], row["select_type"]) = ("\(select.id)", select.type)
        rows.append(row)
      }
    }
    // No shard reads these, or theirs has not answered.
    rows += relations.filter { !seen.contains($0.rangeID) }.map {
      ["id": "1", "select_type": "PRIMARY", "table": $0.alias ?? $0.name, "Extra": ""]
    }
    if rows.isEmpty { rows = [["Extra": "No tables used"]] }
    guard Set(rows.map { $0["id"] }).count == 1 else { return rows }
    return rows.map { $0.merging(["id": "1", "select_type": "SIMPLE"]) { $1 } }
  }

  private static let selectTypes: KeyValuePairs = [
    "CORRELATED": "DEPENDENT SUBQUERY", "SCALAR": "SUBQUERY", "LIST": "SUBQUERY", "MATERIALIZE": "DERIVED",
    "CO-ROUTINE": "DERIVED",
    "UNION": "UNION", "INTERSECT": "INTERSECT", "EXCEPT": "EXCEPT", "RECURSIVE": "RECURSIVE UNION",
  ]

  /// - Parameter scans: several if each side of an OR has its own.
  private func row(of relation: RelationAccess, _ scans: [Scan], isJoined: Bool, notes: [String]) -> Row {
    var row = ["table": relation.alias ?? relation.name, "type": "ALL", "filtered": "100.00"]
    guard let table = image.tables[relation.tableID].map({ MySQLTable($0, image) }) else { return row }
    let leaves = Set(relation.remaining(parameters).compactMap { image.tablets[$0.tabletID]?.tableID })
    let partitions = table.orderedPartitions.filter { leaves.contains($0.id) }.map(MySQLTable.name(ofPartition:))
    if !partitions.isEmpty { row["partitions"] = partitions.joined(separator: ",") }
    row["Extra"] = ((scans.allSatisfy(\.isCovering) ? ["Using index"] : []) + notes).joined(separator: "; ")
    let keys = table.indexes.compactMap { key in
      scans.filter { index(of: $0, relation) == key.definition.id }.max { $0.partCount < $1.partCount }.map {
        (key: key, scan: $0)
      }
    }
    let counts = leaves.compactMap { image.statistics(of: $0) }.map { Double($0.rowCount) }
    let whole = counts.isEmpty ? relation.estimate.rows : counts.reduce(0, +)
    var count = whole
    if let (key, scan) = keys.first {
      row["key"] = keys.map(\.key.name).joined(separator: ",")
      row["key_len"] = keys.map { "\(length(of: $0.key, parts: $0.scan.partCount, table))" }.joined(separator: ",")
      if scan.partCount > 0 { (row["possible_keys"], count) = (row["key"], relation.estimate.rows) }
      let isUnique = key.definition.isUnique && scan.equalCount >= key.definition.parts.count
      if keys.count > 1 || scan.partCount == 0 {
        row["type"] = keys.count > 1 ? "index_merge" : "index"
      } else if scans.count > 1 || scan.partCount > scan.equalCount || isUnique && !isJoined && count > 1.5 {
        // SQLite shows an IN list like an equality.
        row["type"] = "range"
      } else {
        (row["type"], row["ref"]) = (isUnique ? (isJoined ? "eq_ref" : "const") : "ref", isJoined ? "func" : "const")
        if isUnique { count = 1 }
      }
    }
    row["rows"] = "\(Int(min(max(count, 1), 1e18).rounded()))"
    return row
  }

  /// For a partition, the index of its table.
  private func index(of scan: Scan, _ relation: RelationAccess) -> ObjectID? {
    let own =
      scan.usesRowKey ? image.indexes(of: relation.tableID).first { $0.name == relation.keyName }?.id : scan.indexID
    return own.flatMap { Array(sequence(first: $0) { image.indexes[$0]?.parentID }).last }
  }

  /// The bytes that MySQL counts for the first parts of a key, or for all if `parts` is 0. Tools tell from it how many are used.
  private func length(of key: MySQLTable.Index, parts: Int, _ table: MySQLTable) -> Int {
    key.definition.parts.prefix(parts == 0 ? .max : parts).filter { $0.column > 0 }.reduce(0) {
      $0 + table.type($1.column - 1).keyBytes + (table.table.columns[$1.column - 1].isNotNull ? 0 : 1)
    }
  }
}

/// `SCAN r0`, or `SEARCH r0 USING COVERING INDEX i16400 (a=? AND b>?)`.
private struct Scan {
  let rangeID: Int
  let indexID: ObjectID?
  let usesRowKey, isCovering: Bool
  /// The leading parts of the key that it compares for equality, and all that it compares.
  let equalCount, partCount: Int

  init?(_ text: String, _ relations: [RelationAccess]) {
    let (words, condition) = (text.prefix { $0 != "(" }.split(separator: " "), text.drop { $0 != "(" })
    guard words.count > 1, words[0] == "SCAN" || words[0] == "SEARCH",
      // A plain count(*) names the tablet.
      let id = relations.first(where: {
        words[1] == "r\($0.rangeID)" || $0.tablets.contains { words[1] == "t\($0.tabletID)" }
      })?.rangeID
    else { return nil }
    rangeID = id
    indexID = words.drop { $0 != "INDEX" }.dropFirst().first.flatMap {
      UInt32($0.dropFirst().prefix(while: \.isNumber))
    }.map(ObjectID.init)
    (usesRowKey, isCovering) = (words.contains("PRIMARY"), indexID != nil && words.contains("COVERING"))
    let terms = condition.split(separator: " AND ")
    equalCount = terms.count { $0.contains("=?") }
    partCount = equalCount + (terms.dropFirst(equalCount).map { $0.count { $0 == "?" } }.max() ?? 0)
  }
}

extension MySQLType {
  /// MySQL's manual, "Data Type Storage Requirements".
  fileprivate var keyBytes: Int {
    func packed(_ digits: Int) -> Int { digits / 9 * 4 + (digits % 9 + 1) / 2 }
    let (fraction, width) = (((length ?? 0) + 1) / 2, isText ? (collation ?? .standard).bytesPerCharacter : 1)
    switch name {
    case .tinyint, .year: return 1
    case .smallint: return 2
    case .mediumint, .date: return 3
    case .int, .float: return 4
    case .bigint, .double: return 8
    case .uuid: return 16
    case .time: return 3 + fraction
    case .timestamp: return 4 + fraction
    case .datetime: return 5 + fraction
    case .decimal: return packed((length ?? 10) - (scale ?? 0)) + packed(scale ?? 0)
    case .bit: return ((length ?? 1) + 7) / 8
    case .set: return labels.count > 32 ? 8 : (labels.count + 7) / 8
    case .enumeration: return labels.count > 255 ? 2 : 1
    case .char, .binary: return (length ?? 1) * width
    default: return (length ?? 255) * width + 2
    }
  }
}
