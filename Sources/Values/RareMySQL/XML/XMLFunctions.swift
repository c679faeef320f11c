import MySQLValues
import SQLTypes

/// EXTRACTVALUE and UPDATEXML. After the written arguments come the name and the value of each variable in the path.
enum XMLFunctions {
  static let all = [
    MySQLFunction("extractvalue", "css*tv>s", acceptsNull: true) { a throws(SQLError) in
      guard let path = try path(a, variablesFrom: 3), let tree = try tree(a) else { return .null }
      var search = XPathSearch(tree, a.collation)
      let value = try search.value(path)
      return value.isNull ? .null : .text(value.text)
    },
    MySQLFunction("updatexml", "csss*tv>s", acceptsNull: true) { a throws(SQLError) in
      guard let path = try path(a, variablesFrom: 4), path.isNodeSet, !a[3].isNull, let tree = try tree(a) else {
        return .null
      }
      var (search, bytes) = (XPathSearch(tree, a.collation), Array(a.text(1).utf8))
      let matches = try search.matches(path)
      if matches.count == 1 { bytes.replaceSubrange(tree.nodes[matches[0].node].source, with: a.text(3).utf8) }
      return .text(String(decoding: bytes, as: UTF8.self))
    },
  ]

  private static func path(_ a: MySQLArguments, variablesFrom first: Int) throws(SQLError) -> XPath? {
    var variables: [ExactText: XPathValue] = [:]
    for place in stride(from: first, to: a.count, by: 4) {
      variables[a.text(place)] = XPathValue(a.value(place + 1), a.context)
    }
    return a[2].isNull ? nil : try XPathParser.parse(a.text(2), variables: variables)
  }

  private static func tree(_ a: MySQLArguments) throws(SQLError) -> XMLTree? {
    guard !a[1].isNull else { return nil }
    let tree = try XMLTree(Array(a.text(1).utf8))
    if tree == nil { a.context.warn?(SQLError(mysql: 1525, "Incorrect XML value: '\(a.text(1).prefix(128))'")) }
    return tree
  }
}
