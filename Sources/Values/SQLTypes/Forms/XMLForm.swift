/// `xml`, stored as it is written. Its tags, attributes and references must be well-formed.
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
    // A document type can declare entities, and is not checked itself.
    var hasDocumentType = false
    guard !text.utf8.contains(where: { !Self.isCharacter(UInt32($0)) }) else {
      throw invalid("It has a control character.")
    }
    guard XMLDeclaration(&scanner) != nil else { throw invalid("The XML declaration is malformed.") }
    while !scanner.isAtEnd {
      guard scanner.accept(UInt8(ascii: "<")) else {
        if open.isEmpty, scanner.peek.map(isSpace) == false, !isInDeclaration { hasOuterText = true }
        guard !scanner.accept("]]>"), Self.character(&scanner, hasDocumentType) else {
          throw invalid("& or ]]> is not escaped.")
        }
        continue
      }
      if let end = Self.opaque.first(where: { scanner.accept($0.0) })?.1 {
        if end == "?>", Self.name(&scanner)?.map(lowercase).elementsEqual("xml".utf8) != false {
          throw invalid("A processing instruction needs a name other than xml.")
        }
        if open.isEmpty, end == "]]>" { hasOuterText = true }
        while !scanner.accept(end) {
          guard !scanner.isAtEnd else { throw invalid("\(end) is missing.") }
          if end == "-->", scanner.accept("--") { throw invalid("A comment contains --.") }
          scanner.advance()
        }
        continue
      }
      if scanner.accept("!doctype") {
        (hasDocumentType, isInDeclaration) = (true, true)
      } else {
        isInDeclaration = hasDocumentType && scanner.accept("!")
      }
      if isInDeclaration { continue }
      if open.isEmpty { rootCount += 1 }
      let isClosing = scanner.accept(UInt8(ascii: "/"))
      guard let (name, isEmpty) = Self.tag(&scanner, isClosing: isClosing, hasDocumentType) else {
        throw invalid("A tag is malformed.")
      }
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
  private static func tag(_ scanner: inout ByteScanner, isClosing: Bool, _ hasEntities: Bool) -> (
    name: [UInt8], isEmpty: Bool
  )? {
    guard let element = name(&scanner) else { return nil }
    var attributes: Set<[UInt8]> = []
    while true {
      let isSeparated = scanner.peek.map(isSpace) == true
      scanner.skipWhitespace()
      if scanner.accept(">") { return (element, false) }
      if isClosing { return nil }
      if scanner.accept("/>") { return (element, true) }
      guard isSeparated, let attribute = name(&scanner), attributes.insert(attribute).inserted else { return nil }
      scanner.skipWhitespace()
      guard scanner.accept("=") else { return nil }
      scanner.skipWhitespace()
      guard let quote = "'\"".utf8.first(where: { scanner.accept($0) }) else { return nil }
      while !scanner.accept(quote) {
        guard !scanner.isAtEnd, !scanner.accept("<"), character(&scanner, hasEntities) else { return nil }
      }
    }
  }

  private static func name(_ scanner: inout ByteScanner) -> [UInt8]? {
    var name: [UInt8] = []
    while let byte = scanner.peek,
      isLetter(byte) || byte >= 0x80 || (name.isEmpty ? "_:" : "_:.-0123456789").utf8.contains(byte)
    {
      name.append(byte)
      scanner.advance()
    }
    return name.isEmpty ? nil : name
  }

  /// Skips a byte, or a reference such as `&amp;`; false if that is invalid.
  private static func character(_ scanner: inout ByteScanner, _ hasEntities: Bool) -> Bool {
    guard scanner.accept(UInt8(ascii: "&")) else {
      scanner.advance()
      return true
    }
    let isNumber = scanner.accept("#")
    let word = String(decoding: name(&scanner) ?? scanner.digits(), as: UTF8.self)
    guard scanner.accept(";") else { return false }
    guard isNumber else { return hasEntities || ["amp", "lt", "gt", "apos", "quot"].contains(word) }
    return (word.first == "x" ? UInt32(word.dropFirst(), radix: 16) : UInt32(word)).map(isCharacter) == true
  }

  private static func isCharacter(_ code: UInt32) -> Bool {
    code < 0x20 ? [9, 10, 13].contains(code) : Unicode.Scalar(code) != nil && code | 1 != 0xffff
  }

  func text(_ value: StoredValue, _ context: ConversionContext) -> String {
    var scanner = ByteScanner(value.textValue ?? "")
    guard let declaration = XMLDeclaration(&scanner)?.text else { return value.textValue ?? "" }
    if declaration.isEmpty { _ = scanner.accept("\n") }
    return declaration + String(decoding: scanner.bytes[scanner.index...], as: UTF8.self)
  }
}
