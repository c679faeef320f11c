import SQLTypes

extension AccessPath {
  /// Its table and index, for FROM.
  func source(_ writer: SQLWriter) -> SQLText { writer.tablet(relation, index) }

  /// The condition for the entries of the index that it reads.
  func range(_ writer: inout SQLWriter) throws(SQLError) -> SQLText {
    let all = (tightestBounds + conditions.map(\.sql) + indexConjuncts).withoutRepeats
    return all.isEmpty ? "1" : try writer.list(all).joined(separator: " AND ")
  }

  /// A query for the keys of its rows, as `p1`, `p2` ….
  func keys(_ writer: inout SQLWriter) throws(SQLError) -> SQLText {
    switch rowKeys {
    case .keyTable(_, let searches, _)?:
      var texts: [SQLText] = []
      for search in searches { texts.append(try search.sql(table, &writer)) }
      return texts.count == 1 ? texts[0] : texts.map { "SELECT * FROM (\($0))" }.joined(separator: " UNION ALL ")
    case .union(let branches)?:
      var texts: [SQLText] = []
      for branch in branches { texts.append("SELECT * FROM (\(try branch.keys(&writer)))") }
      return texts.joined(separator: " UNION ALL ")
    case nil:
      let qualifier = writer.qualifier(relation)
      let names = (table.rowColumns ?? []).enumerated().map { place, name -> SQLText in
        "\(qualifier).\(name: name) AS p\(place + 1)"
      }
      return "SELECT \(names.joined(separator: ", ")) FROM \(source(writer)) WHERE \(try range(&writer))"
    }
  }
}
