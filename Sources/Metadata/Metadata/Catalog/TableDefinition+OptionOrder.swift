// Dumps show a table's storage options in the order in which they were set.
extension TableDefinition {
  /// A hidden option that lists the names of the others, unless they are in alphabetical order. Since feature level 30.
  package static let orderOption = "order"

  /// These options of the table in their order.
  package func ordered(_ given: [String: String]) -> [(key: String, value: String)] {
    let names = options[Self.orderOption]?.split(separator: " ").map(String.init) ?? []
    func place(_ name: String) -> Int { names.firstIndex(of: name) ?? names.count }
    return given.filter { $0.key != Self.orderOption }.sorted { (place($0.key), $0.key) < (place($1.key), $1.key) }
  }

  /// The value of `orderOption` for options that were set in this order.
  package static func order(of names: [String]) -> String? {
    let shown = names.filter(heapOptions.contains)
    return shown == shown.sorted() ? nil : shown.joined(separator: " ")
  }
}
