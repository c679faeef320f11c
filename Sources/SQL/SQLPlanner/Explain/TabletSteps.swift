import Metadata

/// SQLite's plan for a fragment (sqlite.org/eqp.html), as PostgreSQL's nodes. What has no such node is left out.
package struct TabletSteps: Sendable {
  package struct Line: Sendable {
    /// With the names of its indexes.
    package let text: String
    /// Whether it belongs to a subquery.
    let isNested: Bool
    /// Set by EXPLAIN ANALYZE: the tablet that it scans, and its rows if the shard could count them.
    package var tablet: TabletID?
    package var (actual, readRows) = (Explanation.Work?.none, 0)

    package init(_ text: String, isNested: Bool) { (self.text, self.isNested) = (text, isNested) }
  }

  private struct Table {
    let name: String
    let keyName: String?
    let isPartition: Bool
    let rows: Double
    /// By the name of the column.
    var spread: [String: Double] = [:]
  }

  private let lines: [Line]
  /// Those of the fragment's tablets.
  private var tables: [TabletID: Table] = [:]

  /// - Parameter tablets: with the ids of their tables.
  package init(_ lines: [Line], tablets: [(id: TabletID, tableID: ObjectID)], _ image: Image) {
    self.lines = lines
    for (id, tableID) in tablets {
      guard let table = image.tables[tableID] else { continue }
      let estimates = TableEstimates(table, 0, image)
      var known = Table(
        name: table.name, keyName: estimates.rowKey?.name, isPartition: table.partition != nil, rows: estimates.rows)
      for (place, column) in table.columns.enumerated() {
        known.spread[column.name] = estimates.spread(place)
      }
      tables[id] = known
    }
  }

  /// - Parameter estimate: that of the fragment.
  func nodes(_ relations: [RelationAccess], _ estimate: RowEstimate, parameters: [StoredValue]) -> [Explanation.Node] {
    var nodes: [Explanation.Node] = []
    for place in lines.indices where !lines[place].isNested {
      let node = scan(
        lines[place], keyTables: keyTables(after: place), isInner: !nodes.isEmpty, relations, parameters,
        estimate.widthBytes)
      if let node { nodes.append(node) }
    }
    func wrap(_ type: String) {
      nodes = [Explanation.Node(title: type, type: type, children: nodes, estimate: estimate)]
    }
    if nodes.count > 1 { wrap("Nested Loop") }
    for line in lines where !line.isNested && !nodes.isEmpty && line.text.hasPrefix("USE TEMP B-TREE FOR") {
      wrap(line.text.hasSuffix("DISTINCT") ? "Unique" : "Sort")
      if line.text.hasSuffix("GROUP BY") { wrap("Group") }
    }
    return nodes
      + lines.filter(\.isNested).compactMap {
        scan($0, keyTables: [], isInner: false, relations, parameters, estimate.widthBytes)
      }
  }

  /// The GIN indexes that give the keys for the look-up in this line.
  private func keyTables(after place: Int) -> [String] {
    let following = lines[(place + 1)...].prefix { $0.isNested || !$0.text.hasPrefix("S") }
    var names: [String] = []
    for words in following.map({ $0.text.split(separator: " ") })
    where words.count > 5 && words[0] == "SEARCH" && words[1].count > 1 && !words[1].dropFirst().allSatisfy(\.isNumber)
      && ["(k=?)", "(k>?"].contains(words[5]) && !names.contains(String(words[1]))
    {
      names.append(String(words[1]))
    }
    return names
  }

  /// From `SCAN r0`, `SEARCH r0 USING COVERING INDEX name (a=? AND b>?)`, or a measured `MULTI-INDEX OR`.
  ///
  /// - Parameter isInner: whether it runs for each row of another table.
  private func scan(
    _ line: Line, keyTables: [String], isInner: Bool, _ relations: [RelationAccess], _ parameters: [StoredValue],
    _ widthBytes: Int
  ) -> Explanation.Node? {
    let words = line.text.split(separator: " ").map(String.init)
    guard words.count > 1, words[0] == "SCAN" || words[0] == "SEARCH" || line.tablet != nil else { return nil }
    let relation =
      relations.first { "r\($0.rangeID)" == words[1] }
      ?? relations.first { $0.tablets.contains { $0.tabletID == line.tablet } }
    let read = (line.tablet.map { [$0] } ?? relation?.remaining(parameters).map(\.tabletID) ?? []).compactMap {
      tables[$0]
    }
    let own = relation == nil || read.count == 1 && read[0].isPartition ? read.first : nil
    guard let name = own?.name ?? relation?.name else { return nil }
    var index: String?
    if let place = words.firstIndex(where: { $0 == "INDEX" }), place + 1 < words.count,
      !words.contains(where: { $0 == "AUTOMATIC" })
    {
      index = words[place + 1]
    } else if words.contains(where: { $0 == "PRIMARY" }) {
      index = own.map(\.keyName) ?? relation?.keyName
    }
    let isBitmap = words[0] == "SEARCH" && !keyTables.isEmpty || words[0] == "MULTI-INDEX"
    if isBitmap { index = nil }
    // A table without a primary key is stored by a hidden one.
    let plain = index == nil && line.text.contains("(rowid") ? "Tid Scan" : "Seq Scan"
    let type =
      isBitmap
      ? "Bitmap Heap Scan"
      : index == nil ? plain : words.contains { $0 == "COVERING" } ? "Index Only Scan" : "Index Scan"
    var node = Explanation.Node(
      title: "\(type)\(index.map { " using \($0)" } ?? "") on \(name)", type: type,
      properties: [("Relation Name", .text(name))] + (index.map { [("Index Name", .text($0))] } ?? []))
    node.estimate = relation.map { $0.estimate.part(of: $0.tablets.count) }
    node.estimate?.widthBytes = widthBytes
    for name in keyTables where isBitmap {
      node.children.append(
        Explanation.Node(
          title: "Bitmap Index Scan on \(name)", type: "Bitmap Index Scan", properties: [("Index Name", .text(name))],
          estimate: node.estimate))
    }
    let condition = words.drop { !$0.hasPrefix("(") }.filter { $0 != "LEFT-JOIN" }
    if index != nil, !condition.isEmpty {
      node.details = [("Index Cond", condition.joined(separator: " "))]
      // The table's estimate knows only conditions with constants.
      if isInner, let table = read.first, let estimate = node.estimate {
        let found = Self.rows(of: table, meeting: condition)
        let work = found * Narrowing.Access.indexed.cost
        node.estimate = RowEstimate(rows: min(estimate.rows, found), widthBytes: widthBytes, work: work)
      }
    }
    guard let actual = line.actual else { return node }
    node.actual = actual
    node.figures = [("Rows Read", .number(line.readRows), "")]
    if line.readRows > actual.rows {
      node.figures.append(("Rows Removed by Filter", .number(line.readRows - actual.rows), ""))
    }
    return node
  }

  /// The rows that one search of an index finds, from the words of `(a=? AND b>?)`.
  private static func rows(of table: Table, meeting condition: [String]) -> Double {
    let terms = condition.filter { $0 != "AND" }.map { $0.filter { $0 != "(" && $0 != ")" } }
    let divisors = terms.map { $0.hasSuffix("=?") ? table.spread[String($0.dropLast(2))] ?? 3 : 3 }
    return max(1, divisors.reduce(table.rows, /))
  }
}
