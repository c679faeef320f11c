/// An expression in MariaDB's subset of XPath 1.0.
indirect enum XPath {
  enum Axis: String {
    case child, attribute, descendant, parent, ancestor
    case itself = "self"
    case descendantOrSelf = "descendant-or-self"
    case ancestorOrSelf = "ancestor-or-self"
  }

  case root, context
  /// Without a name, any name matches.
  case step(XPath, Axis, name: ArraySlice<UInt8>?)
  case filter(XPath, predicate: XPath)
  case union(XPath, XPath)
  case constant(XPathValue)
  case operation(String, XPath, XPath)
  case call(String, [XPath])

  static let comparisons = ["=", "!=", "<=", "<", ">=", ">"]

  /// MariaDB's functions take `.` for a string of bytes.
  var isBinary: Bool {
    switch self {
    case .context: true
    case .call("substring", let arguments): arguments[0].isBinary
    case .call("concat", let arguments): arguments.contains(where: \.isBinary)
    default: false
    }
  }

  var isNodeSet: Bool {
    switch self {
    case .root, .context, .step, .filter, .union: true
    case .constant, .operation, .call: false
    }
  }
}
