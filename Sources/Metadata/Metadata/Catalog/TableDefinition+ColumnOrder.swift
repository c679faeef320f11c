// Plans and definitions name a column by its position in `columns`, which is the same in all partitions of a table. Users and
// tablets see the declared order.
extension TableDefinition {
  /// A column's number in PostgreSQL's catalog (`pg_attribute.attnum`): its position among all columns that were ever declared.
  package func attributeNumber(ofColumn position: Int) -> Int {
    var number = declaredPositions.indices.contains(position - 1) ? declaredPositions[position - 1] : position
    for dropped in droppedAttributes where dropped <= number { number += 1 }
    return number
  }

  /// The position of the column with that number; nil: it was dropped, or never was.
  package func column(ofAttribute number: Int) -> Int? {
    guard (1...attributeCount).contains(number), !droppedAttributes.contains(number) else { return nil }
    let declared = number - droppedAttributes.count { $0 < number }
    return declaredPositions.firstIndex(of: declared).map { $0 + 1 } ?? declared
  }

  /// How many columns there ever were (`pg_class.relnatts`).
  package var attributeCount: Int { columns.count + droppedAttributes.count }

  /// The columns in the order of `*`.
  package var declaredColumns: [ColumnDefinition] { inDeclaredOrder(columns) }
  /// The indexes of `declaredColumns` in `columns`.
  package var declaredOrder: [Int] { inDeclaredOrder(Array(columns.indices)) }

  /// Takes one element for each of `columns`. Further elements stay at the end.
  package func inDeclaredOrder<Element>(_ row: [Element]) -> [Element] {
    var result = row
    for (index, position) in declaredPositions.enumerated() { result[position - 1] = row[index] }
    return result
  }

  /// The inverse of `inDeclaredOrder`.
  package func inColumnOrder<Element>(_ row: [Element]) -> [Element] {
    var result = row
    for (index, position) in declaredPositions.enumerated() { result[index] = row[position - 1] }
    return result
  }

  /// Keeps the columns at these positions, in this order, and drops the others. No attribute number changes.
  package mutating func arrangeColumns(_ positions: [Int]) {
    let attributes = positions.map(attributeNumber(ofColumn:))
    let sorted = attributes.sorted()
    droppedAttributes = Set(1...attributeCount).subtracting(attributes).sorted()
    columns = positions.map { columns[$0 - 1] }
    declaredPositions = attributes == sorted ? [] : attributes.map { own in sorted.count { $0 <= own } }
  }
}
