/// `xml`, stored as it is written. Only the nesting of its tags is checked.
struct XMLForm: TypeForm {
  var storedType: SQLType { .text }

  /// What begins and ends the parts that have no tags within them.
  private static let opaque = [("!--", "-->"), ("![cdata[", "]]>"), ("?", "?>")]

  func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    var (scanner, open) = (ByteScanner(text), [[UInt8]]())
    var (rootCount, hasOuterText, isInDeclaration) = (0, false, false)
    let isDocument = context.modes.contains(.xmlDocuments)
    func invalid(_ detail: String) -> SQLError {
      SQLError(
        SQLState(rawValue: isDocument ? "2200M" : "2200N"), "invalid XML \(isDocument ? "document" : "content")",
        detail: detail)
    }
    while !scanner.isAtEnd {
      guard scanner.accept(UInt8(ascii: "<")) else {
        if open.isEmpty, scanner.peek.map(isSpace) == false, !isInDeclaration { hasOuterText = true }
        scanner.advance()
        continue
      }
      if let end = Self.opaque.first(where: { scanner.accept($0.0) })?.1 {
        if open.isEmpty, end == "]]>" { hasOuterText = true }
        while !scanner.accept(end) {
          guard !scanner.isAtEnd else { throw invalid("\(end) is missing.") }
          scanner.advance()
        }
        continue
      }
      isInDeclaration = scanner.peek == UInt8(ascii: "!")
      if isInDeclaration { continue }
      if open.isEmpty { rootCount += 1 }
      let isClosing = scanner.accept(UInt8(ascii: "/"))
      guard let (name, isEmpty) = Self.tag(&scanner) else { throw invalid("A tag has no name or no end.") }
      if isClosing {
        guard open.popLast() == name else {
          throw invalid("</\(String(decoding: name, as: UTF8.self))> closes no element.")
        }
      } else if !isEmpty {
        open.append(name)
      }
    }
    if let name = open.last { throw invalid("<\(String(decoding: name, as: UTF8.self))> is not closed.") }
    if isDocument, rootCount != 1 || hasOuterText { throw invalid("A document has one element at its top level.") }
    return .text(text)
  }

  /// Reads up to the end of a tag.
  private static func tag(_ scanner: inout ByteScanner) -> (name: [UInt8], isEmpty: Bool)? {
    var (name, quote, last) = ([UInt8](), UInt8?.none, UInt8(0))
    while let byte = scanner.peek, !isSpace(byte), !"/><".utf8.contains(byte) {
      name.append(byte)
      scanner.advance()
    }
    while let byte = scanner.peek, byte != UInt8(ascii: "<"), !name.isEmpty {
      scanner.advance()
      if quote == nil, byte == UInt8(ascii: ">") { return (name, last == UInt8(ascii: "/")) }
      if byte == quote { quote = nil } else if quote == nil, "'\"".utf8.contains(byte) { quote = byte }
      last = byte
    }
    return nil
  }

  func text(_ value: StoredValue, _ context: ConversionContext) -> String { value.textValue ?? "" }
}
