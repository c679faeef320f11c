import MySQLValues
import SQLTypes

/// A fragment of XML. As in MariaDB, it may have several top elements, and entities are not expanded.
struct XMLTree {
  struct Node {
    enum Kind { case element, attribute, text }

    let kind: Kind
    /// A name, or the characters of a text. An attribute has its value as a child.
    let content: ArraySlice<UInt8>
    let parent: Int
    /// The bytes that it was read from.
    var source: Range<Int>
    var children: [Int] = []
    /// The index that follows its last descendant.
    var end = 0
  }

  private static let maximumDepth = 254
  private static let maximumNodes = 1 << 20

  /// In the order of the text. The first is the root, which has no name.
  private(set) var nodes: [Node]
  private var rest: ArraySlice<UInt8>
  private var open = [0]

  /// nil unless the text is well-formed.
  init?(_ bytes: [UInt8]) throws(SQLError) {
    (nodes, rest) = ([Node(kind: .element, content: [], parent: 0, source: bytes.indices)], bytes[...])
    while !rest.isEmpty {
      guard try readItem(), open.count - 1 <= Self.maximumDepth, !Interruption.isRequested else { return nil }
    }
    guard open.count == 1 else { return nil }
    close()
  }

  /// The texts directly within these nodes, each once and in the order of the document.
  func texts(in parents: [Int]) -> [String] {
    Set(parents).flatMap { nodes[$0].children }.filter { nodes[$0].kind == .text }.sorted().map {
      String(decoding: nodes[$0].content, as: UTF8.self)
    }
  }

  private mutating func begin(_ kind: Node.Kind, _ content: ArraySlice<UInt8>, at start: Int) throws(SQLError) {
    guard nodes.count < Self.maximumNodes else {
      throw SQLError(.programLimitExceeded, "An XML value can have at most \(Self.maximumNodes) nodes")
    }
    let parent = open[open.count - 1]
    nodes[parent].children.append(nodes.count)
    open.append(nodes.count)
    nodes.append(Node(kind: kind, content: content, parent: parent, source: start..<start))
  }

  private mutating func close() {
    let index = open.removeLast()
    (nodes[index].source, nodes[index].end) = (nodes[index].source.lowerBound..<rest.startIndex, nodes.count)
  }

  private mutating func addText(_ text: ArraySlice<UInt8>) throws(SQLError) {
    try begin(.text, text, at: text.startIndex)
    close()
  }

  /// Reads a text, a tag, a comment or a declaration. Returns false if it is malformed.
  private mutating func readItem() throws(SQLError) -> Bool {
    let start = rest.startIndex
    if !rest.skip("<") {
      try addText(rest.take { $0 != UInt8(ascii: "<") })
    } else if rest.skip("!--") {
      _ = rest.take(upTo: "-->")
    } else if rest.skip("![CDATA[") {
      guard let text = rest.take(upTo: "]]>") else { return false }
      try addText(text)
    } else if rest.skip("!DOCTYPE") {
      return skipDocumentType()
    } else if rest.skip("?") {
      return rest.first.map(isBlank) == false && rest.takeName() != nil
        && rest.first.map { $0 == 0x3f || isBlank($0) } == true
        && rest.take(upTo: "?>") != nil
    } else if rest.skip(token: "/") {
      guard rest.takeName() == nodes[open[open.count - 1]].content, rest.skip(token: ">") else { return false }
      close()
    } else {
      return try readStartTag(at: start)
    }
    return true
  }

  private mutating func readStartTag(at start: Int) throws(SQLError) -> Bool {
    guard let name = rest.takeName() else { return false }
    try begin(.element, name, at: start)
    while let attribute = rest.takeName() {
      guard rest.skip(token: "=") else { continue }
      guard let value = rest.takeLiteral() ?? rest.takeName() else { return false }
      try begin(.attribute, attribute, at: attribute.startIndex)
      try addText(value)
      close()
    }
    let isEmpty = rest.skip(token: "/")
    guard rest.skip(token: ">") else { return false }
    if isEmpty { close() }
    return true
  }

  private mutating func skipDocumentType() -> Bool {
    var depth = 1
    while depth > 0, !rest.isEmpty {
      if rest.takeLiteral() != nil || rest.skip("<!--") && rest.take(upTo: "-->") != nil { continue }
      let byte = rest.popFirst()
      depth += byte == UInt8(ascii: "<") ? 1 : byte == UInt8(ascii: ">") ? -1 : 0
    }
    return depth == 0
  }
}
