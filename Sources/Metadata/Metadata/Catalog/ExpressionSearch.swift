// Every DROP looks for stored expressions that name what it drops. That reads all tables, so it is in this optimized target.
extension Image {
  /// The tables, without partitions, that are partitioned or have such a default, check or index; ascending.
  package func rootTables(withExpression isWanted: (String) -> Bool) -> [ObjectID] {
    var indexed: Set<ObjectID> = []
    for (_, index) in indexes
    where index.options.condition != nil || index.parts.contains(where: { $0.expression != nil }) {
      indexed.insert(index.tableID)
    }
    var found: [ObjectID] = []
    for (id, table) in tables where table.partition == nil {
      if table.partitioning != nil || indexed.contains(id) || table.checks.contains(where: { isWanted($0.expression) })
        || table.columns.contains(where: { $0.defaultExpression.map(isWanted) == true })
      {
        found.append(id)
      }
    }
    return found.sorted()
  }
}

/// The first words of some names. Few texts contain one of them; the others need no parsing.
package struct NameWords {
  private var words: Set<Substring> = []
  private var lengths: Set<Int> = []
  private var isInAnyText = false

  package init() {}

  /// - Parameter name: nil for a cast or an operator, which any text may use.
  package mutating func add(_ name: String?) {
    guard let word = name?.utf8.split(whereSeparator: Self.isSeparator).first else { return isInAnyText = true }
    words.insert(Substring(word))
    lengths.insert(word.count)
  }

  package func occur(in text: String) -> Bool {
    isInAnyText
      || text.utf8.split(whereSeparator: Self.isSeparator).contains {
        lengths.contains($0.count) && words.contains(Substring($0))
      }
  }

  private static func isSeparator(_ byte: UInt8) -> Bool {
    switch Unicode.Scalar(byte) {
    case "a"..."z", "A"..."Z", "0"..."9", "_": false
    default: byte < 0x80
    }
  }
}
