import SQLTypes

/// A key or condition of an index that calls a routine. Tablets cannot run routines, so the compute node computes the value, and
/// the row keeps it in a hidden column.
package struct IndexValue: Sendable, Hashable {
  /// Names the hidden column. It is the same in all partitions.
  package var number: Int
  package var expression: String
  /// For a key of a partial index: the value is NULL in rows that fail this condition.
  package var condition: IndexExpression?

  package static let columnPrefix = "_kunlog_value_"
  package static func columnName(_ number: Int) -> String { "\(columnPrefix)\(number)" }
  package var columnName: String { Self.columnName(number) }

  /// The values of an index. That of its condition comes first.
  package static func all(_ parts: [IndexDefinition.Part], _ condition: IndexExpression?) -> [IndexValue] {
    var values: [IndexValue] = []
    if let condition, condition.isComputed {
      values.append(IndexValue(number: condition.valueNumber, expression: condition.expression))
    }
    for case let key? in parts.map(\.expression) where key.isComputed {
      values.append(IndexValue(number: key.valueNumber, expression: key.expression, condition: condition))
    }
    return values
  }
}

extension IndexDefinition {
  package var computedValues: [IndexValue] { IndexValue.all(parts, options.condition) }
}

extension [IndexDefinition] {
  /// Without repetitions, because indexes share equal values.
  package var computedValues: [IndexValue] {
    var seen: Set<Int> = []
    return flatMap(\.computedValues).filter { seen.insert($0.number).inserted }
  }
}

extension TableDefinition {
  /// The numbers of the index values that its rows keep, ascending.
  package var valueNumbers: [Int] { valueAttributes.indices.filter { valueAttributes[$0] != 0 }.map { $0 + 1 } }

  /// The name of the hidden column with that attribute number; nil for any other column.
  package func valueColumn(ofAttribute attribute: Int) -> String? {
    valueAttributes.firstIndex(of: attribute).map { IndexValue.columnName($0 + 1) }
  }

  /// Adds and drops hidden columns so that it has exactly these. An added one is NULL in existing rows.
  package mutating func setValueNumbers(_ numbers: [Int]) {
    var attributes = [Int](repeating: 0, count: numbers.max() ?? 0)
    for number in numbers {
      if valueNumbers.contains(number) {
        attributes[number - 1] = valueAttributes[number - 1]
      } else {
        droppedAttributes.append(attributeCount + 1)
        attributes[number - 1] = attributeCount
      }
    }
    valueAttributes = attributes
  }
}
