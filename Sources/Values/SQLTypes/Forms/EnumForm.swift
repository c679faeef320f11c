/// An enum. A value is stored as its label's position, a number that the label keeps: labels can be renamed and added
/// in between, while the values' order in SQLite stays that of the enum.
package struct EnumForm: TypeForm {
  package struct Label: Sendable, Hashable {
    package var name: String
    /// What is stored; ascending.
    package var position: Int64
    package init(name: String, position: Int64) {
      self.name = name
      self.position = position
    }
  }

  /// The distance of labels that are added at the end: room for 40 more between any two.
  package static let distance: Int64 = 1 << 40

  /// The enum's name in errors.
  package let name: String
  /// In the enum's order.
  package let labels: [Label]
  private let positions: [ExactText: Int64]

  package init(name: String, labels: [Label]) {
    self.name = name
    self.labels = labels
    positions = Dictionary(labels.map { (ExactText($0.name), $0.position) }, uniquingKeysWith: { first, _ in first })
  }

  package var typtype: String { "e" }
  package var storedType: SQLType { .int8 }

  package func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    guard let position = positions[text] else {
      throw SQLError(.invalidTextRepresentation, "invalid input value for enum \(name): \"\(text)\"")
    }
    return .integer(position)
  }

  package func text(_ value: StoredValue, _ context: ConversionContext) -> String {
    guard let position = value.integerValue else { return "" }
    var (low, high) = (0, labels.count)
    while low < high {
      let middle = (low + high) / 2
      if labels[middle].position < position { low = middle + 1 } else { high = middle }
    }
    return low < labels.count && labels[low].position == position ? labels[low].name : String(position)
  }
}
