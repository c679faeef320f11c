import MySQLValues
import SQLTypes

/// Evaluates an `XPath` as MariaDB does. Comments mark where that departs from XPath 1.0.
struct XPathSearch {
  /// A member of a set of nodes.
  struct Match {
    var node = 0
    var position = 1
    /// Within a predicate, the size of the whole set; XPath counts only the matches of one parent.
    var size = 1
  }

  private let tree: XMLTree
  private let collation: TextCollation
  /// Nested predicates can take exponential time.
  private var remainingSteps: Int

  init(_ tree: XMLTree, _ collation: TextCollation) {
    (self.tree, self.collation, remainingSteps) = (tree, collation, 1_000_000 + 16 * tree.nodes.count)
  }

  private mutating func spend(_ steps: Int) throws(SQLError) {
    remainingSteps -= steps
    guard remainingSteps >= 0, !Interruption.isRequested else {
      throw SQLError(.statementTooComplex, "The XPath expression takes too many steps for this XML value")
    }
  }

  // MARK: Nodes

  private func numbered(_ nodes: [Int]) -> [Match] { nodes.enumerated().map { Match(node: $1, position: $0 + 1) } }

  mutating func matches(_ path: XPath, _ context: Match = Match()) throws(SQLError) -> [Match] {
    switch path {
    case .root: return [Match()]
    case .union(let left, let right):
      return numbered(Set(try (matches(left, context) + matches(right, context)).map(\.node)).sorted())
    case .step(let start, let axis, let name):
      var found: [Match] = []
      for match in try matches(start, context) {
        found += numbered(try follow(axis, from: match.node).filter { name == nil || tree.nodes[$0].content == name })
      }
      // Only the upward axes remove duplicates.
      guard [.parent, .ancestor, .ancestorOrSelf].contains(axis) else { return found }
      let nodes = Set(found.map(\.node)).sorted()
      return axis == .parent ? numbered(nodes) : numbered(nodes.reversed()).reversed()
    case .filter(let start, let predicate):
      let all = try matches(start, context)
      var kept: [Int] = []
      for var match in all {
        match.size = all.count
        switch try condition(predicate, match) {
        case .boolean(let holds): if holds { kept.append(match.node) }
        case let position: if position.integer == match.position { kept.append(match.node) }
        }
      }
      return numbered(kept)
    default: return [context]
    }
  }

  private mutating func follow(_ axis: XPath.Axis, from start: Int) throws(SQLError) -> [Int] {
    let nodes = tree.nodes
    let others: [Int] =
      switch axis {
      case .itself: []
      case .child, .attribute: nodes[start].children
      case .descendant, .descendantOrSelf: Array(start + 1..<nodes[start].end)
      case .parent: start == 0 ? [] : [nodes[start].parent]
      case .ancestor, .ancestorOrSelf: sequence(first: nodes[start].parent) { nodes[$0].parent }.prefix { $0 != 0 }
      }
    try spend(1 + others.count)
    return ([.itself, .descendantOrSelf, .ancestorOrSelf].contains(axis) ? [start] : [])
      + others.filter { nodes[$0].kind == (axis == .attribute ? .attribute : .element) }
  }

  private mutating func texts(_ path: XPath, _ context: Match) throws(SQLError) -> [String] {
    let texts = tree.texts(in: try matches(path, context).map(\.node))
    try spend(texts.reduce(0) { $0 + 1 + $1.utf8.count / 128 })
    return texts
  }

  // MARK: Values

  /// A set of nodes gives their texts, with blanks between them.
  mutating func value(_ path: XPath, _ context: Match = Match()) throws(SQLError) -> XPathValue {
    try spend(1)
    switch path {
    case .constant(let value): return value
    case .call(let name, let arguments): return try call(name, arguments, context)
    case .operation(let symbol, let left, let right): return try operation(symbol, left, right, context)
    default: return .text(try texts(path, context).drop(while: \.isEmpty).joined(separator: " "))
    }
  }

  /// A set of nodes is true only if it has exactly one member.
  private mutating func condition(_ path: XPath, _ context: Match) throws(SQLError) -> XPathValue {
    try path.isNodeSet ? .boolean(matches(path, context).count == 1) : value(path, context)
  }

  private mutating func operation(_ symbol: String, _ left: XPath, _ right: XPath, _ context: Match) throws(SQLError)
    -> XPathValue
  {
    if symbol == "and" || symbol == "or" {
      let (operands, isOr) = (try [condition(left, context), condition(right, context)], symbol == "or")
      if operands.contains(where: { !$0.isNull && ($0.double != 0) == isOr }) { return .boolean(isOr) }
      return operands.contains(where: \.isNull) ? .null : .boolean(!isOr)
    }
    guard XPath.comparisons.contains(symbol) else {
      return try value(left, context).combined(symbol, with: value(right, context))
    }
    let sides = try [left, right].map { side throws(SQLError) in
      try side.isNodeSet ? texts(side, context).map(XPathValue.text) : [value(side, context)]
    }
    let order = [left, right].contains { $0.isBinary && !$0.isNodeSet } ? .binary : collation
    let results = sides[0].flatMap { first in sides[1].map { first.compared(symbol, with: $0, order) } }
    return left.isNodeSet || right.isNodeSet ? .boolean(results.contains { $0.integer == 1 }) : results[0]
  }

  private mutating func call(_ name: String, _ arguments: [XPath], _ context: Match) throws(SQLError) -> XPathValue {
    switch name {
    case "true", "false": return .boolean(name == "true")
    case "position": return .integer(Int64(context.position))
    case "last": return .integer(Int64(context.size))
    // So `count(.)` equals `last()`.
    case "count": return .integer(Int64(try matches(arguments[0], context).reduce(0) { $0 + $1.size }))
    case "sum":
      let texts = try matches(arguments[0], context).flatMap { tree.texts(in: [$0.node]) }
      return .double(texts.reduce(0) { $0 + XPathValue.text($1).double })
    case "number": return .double(try value(arguments[0], context).double)
    case "boolean": return .boolean(try condition(arguments[0], context).double != 0)
    case "not": return try condition(arguments[0], context).compared("=", with: .integer(0), collation)
    default: break
    }
    let a = try arguments.map { argument throws(SQLError) in try value(argument, context) }
    switch name {
    case _ where a.contains(where: \.isNull): return .null
    case "concat": return .text(a[0].text + a[1].text)
    case "string-length":
      return .integer(Int64(arguments[0].isBinary ? a[0].text.utf8.count : a[0].text.unicodeScalars.count))
    case "contains":
      let texts = (arguments.contains(where: \.isBinary) ? .binary : collation).alike(a.map(\.text))
      return .boolean(TextFunctions.position(of: texts[1], in: texts[0]) > 0)
    case "substring":
      let whole = arguments[0].isBinary ? MySQLLatin1.text(a[0].text.utf8) : a[0].text
      let values = [StoredValue.text(whole)] + a.dropFirst().map { .integer($0.integer) }
      let part = try MySQLFunction.call(name, values, .standard).textValue ?? ""
      return .text(arguments[0].isBinary ? String(decoding: MySQLLatin1.bytes(part), as: UTF8.self) : part)
    default:
      if case .integer = a[0] { return a[0] }
      return .double(
        a[0].double.rounded(name == "floor" ? .down : name == "ceiling" ? .up : .toNearestOrEven), scale: 0)
    }
  }
}
