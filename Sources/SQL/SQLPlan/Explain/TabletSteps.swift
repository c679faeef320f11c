import Metadata

/// SQLite's plan for a fragment (sqlite.org/eqp.html), as PostgreSQL's nodes. What has no such node is left out.
package struct TabletSteps: Sendable {
  /// Each with the names of its indexes, and whether it belongs to a subquery.
  var lines: [(text: String, isNested: Bool)]
  /// The partitions that the fragment reads, with the names of their row keys.
  private var partitions: [TabletID: (name: String, keyName: String?)] = [:]

  package init(_ lines: [(text: String, isNested: Bool)], of fragment: Fragment, _ image: Image) {
    self.lines = lines
    for tablet in fragment.tablets {
      guard let table = image.tables[tablet.tableID], table.partition != nil else { continue }
      partitions[tablet.tabletID] = (table.name, image.indexes(of: table.id).first(where: \.isRowKey)?.name)
    }
  }

  /// - Parameter estimate: that of the fragment.
  func nodes(_ tables: [RelationAccess], _ estimate: RowEstimate, parameters: [StoredValue]) -> [Explanation.Node] {
    let relations = tables.map { table in
      let read = table.remaining(parameters).compactMap { partitions[$0.tabletID] }
      var relation = table
      if read.count == 1 { (relation.name, relation.keyName) = read[0] }
      return relation
    }
    var nodes = lines.indices.filter { !lines[$0].isNested }.compactMap {
      scan(lines[$0].text, keyTables: keyTables(after: $0), relations, estimate.widthBytes)
    }
    func wrap(_ type: String) {
      nodes = [Explanation.Node(title: type, type: type, children: nodes, estimate: estimate)]
    }
    if nodes.count > 1 { wrap("Nested Loop") }
    for (text, isNested) in lines where !isNested && !nodes.isEmpty && text.hasPrefix("USE TEMP B-TREE FOR") {
      wrap(text.hasSuffix("DISTINCT") ? "Unique" : "Sort")
      if text.hasSuffix("GROUP BY") { wrap("Group") }
    }
    return nodes + lines.filter(\.isNested).compactMap { scan($0.text, keyTables: [], relations, estimate.widthBytes) }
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

  /// From `SCAN r0`, or `SEARCH r0 USING COVERING INDEX name (a=? AND b>?)`.
  private func scan(_ text: String, keyTables: [String], _ relations: [RelationAccess], _ widthBytes: Int)
    -> Explanation.Node?
  {
    let words = text.split(separator: " ").map(String.init)
    guard words.count > 1, words[0] == "SCAN" || words[0] == "SEARCH",
      let relation = relations.first(where: { "r\($0.rangeID)" == words[1] })
    else { return nil }
    var index: String?
    if let place = words.firstIndex(where: { $0 == "INDEX" }), place + 1 < words.count,
      !words.contains(where: { $0 == "AUTOMATIC" })
    {
      index = words[place + 1]
    } else if words.contains(where: { $0 == "PRIMARY" }) {
      index = relation.keyName
    }
    let isBitmap = index != nil && !keyTables.isEmpty
    if isBitmap { index = nil }
    let type =
      isBitmap
      ? "Bitmap Heap Scan"
      : index == nil ? "Seq Scan" : words.contains { $0 == "COVERING" } ? "Index Only Scan" : "Index Scan"
    var node = Explanation.Node(
      title: "\(type)\(index.map { " using \($0)" } ?? "") on \(relation.name)", type: type,
      properties: [("Relation Name", .text(relation.name))] + (index.map { [("Index Name", .text($0))] } ?? []))
    node.estimate = relation.estimate.part(of: relation.tablets.count)
    node.estimate?.widthBytes = widthBytes
    for name in keyTables where isBitmap {
      node.children.append(
        Explanation.Node(
          title: "Bitmap Index Scan on \(name)", type: "Bitmap Index Scan", properties: [("Index Name", .text(name))],
          estimate: node.estimate))
    }
    let condition = words.drop { !$0.hasPrefix("(") }.filter { $0 != "LEFT-JOIN" }.joined(separator: " ")
    if index != nil, !condition.isEmpty { node.details = [("Index Cond", condition)] }
    return node
  }
}
