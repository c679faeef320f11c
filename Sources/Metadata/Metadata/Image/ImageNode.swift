/// A node of an image viewed as a tree, for the `ls` and `cat` of operators. Children are created on demand.
package enum ImageNode: Sendable {
  case folder(@Sendable () -> [ImageEntry])
  case text(String)
  /// In decimal digits.
  case number(String)
  case flag(Bool)
  case list([String])

  package static func number(_ value: some BinaryInteger) -> ImageNode { .number(String(value)) }
}

/// A child of a folder.
package struct ImageEntry: Sendable {
  /// Without slashes: in names of objects they become `%2F`, and percent signs `%25`.
  package var name: String
  package var node: ImageNode
  package init(_ name: String, _ node: ImageNode) {
    self.name = name.contains(where: { $0 == "/" || $0 == "%" }) ? ImageEntry.escaped(name) : name
    self.node = node
  }

  private static func escaped(_ name: String) -> String {
    var result = ""
    for character in name {
      switch character {
      case "/": result += "%2F"
      case "%": result += "%25"
      default: result.append(character)
      }
    }
    return result
  }
}
