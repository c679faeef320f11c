/// The parser's JSON as a flat list of tokens that refer to its bytes: no allocation per value.
///
/// A token contains the end of its subtree, so that fields are found by skipping siblings. Input is not trusted: a text
/// that is not JSON has no `root`.
final class JSONTape {
  /// One value. Objects are followed by key, value, key, value …; arrays by their elements.
  struct Token {
    enum Kind: UInt8 { case object, array, string, escapedString, number, yes, no, null }
    var kind: Kind
    /// Whether it is the name of a field, and whether somebody has asked for that field.
    var isKey = false
    var isRead = false
    /// The first byte: for a string, the one after the opening quote.
    var start: UInt32
    var lengthBytes: UInt32
    /// The index of the token after the subtree.
    var next: UInt32
  }

  /// JSON levels: each level of the tree needs up to four (node, fields, list, items), and a few are added on top.
  private static let maximumDepth = 4 * SQLParser.maximumDepth + 64

  private(set) var tokens: ContiguousArray<Token> = []
  private let bytes: UnsafePointer<UInt8>
  private let count: Int
  private(set) var isTooDeep = false
  private var isValid = false

  /// Tokenizes a NUL-terminated text, which must outlive the tape.
  init(_ json: UnsafePointer<CChar>) {
    var length = 0
    while json[length] != 0 { length += 1 }
    count = length
    bytes = UnsafeRawPointer(json).assumingMemoryBound(to: UInt8.self)
    tokens.reserveCapacity(length / 6 + 8)
    isValid = count < Int(UInt32.max) && scan()
  }

  /// The outermost value.
  var root: JSONValue? {
    isValid ? tokens.withUnsafeMutableBufferPointer { JSONValue(tokens: $0.baseAddress!, bytes: bytes, index: 0) } : nil
  }

  /// Fills `tokens`; returns false if the text is not JSON or nested too deeply.
  private func scan() -> Bool {
    var open: [Int] = []
    var at = 0
    while at < count {
      switch bytes[at] {
      case UInt8(ascii: "{"), UInt8(ascii: "["):
        guard open.count < Self.maximumDepth else {
          isTooDeep = true
          return false
        }
        open.append(tokens.count)
        append(bytes[at] == UInt8(ascii: "{") ? .object : .array, start: at, length: 0)
        at += 1
      case UInt8(ascii: "}"), UInt8(ascii: "]"):
        guard let opened = open.popLast() else { return false }
        tokens[opened].next = UInt32(tokens.count)
        at += 1
      case UInt8(ascii: "\""):
        guard let end = scanString(from: at + 1) else { return false }
        at = end
      case UInt8(ascii: ":"):
        guard !tokens.isEmpty else { return false }
        tokens[tokens.count - 1].isKey = true
        at += 1
      case UInt8(ascii: ","), UInt8(ascii: " "), UInt8(ascii: "\n"):
        at += 1
      default:
        at = scanWord(from: at)
      }
    }
    return open.isEmpty && !tokens.isEmpty
  }

  private func append(_ kind: Token.Kind, start: Int, length: Int) {
    tokens.append(
      Token(kind: kind, start: UInt32(start), lengthBytes: UInt32(length), next: UInt32(tokens.count + 1)))
  }

  /// The position after the closing quote; nil if there is none.
  private func scanString(from start: Int) -> Int? {
    var at = start
    var kind = Token.Kind.string
    while at < count {
      let byte = bytes[at]
      if byte == UInt8(ascii: "\"") {
        append(kind, start: start, length: at - start)
        return at + 1
      }
      if byte == UInt8(ascii: "\\") {
        kind = .escapedString
        at += 1
      }
      at += 1
    }
    return nil
  }

  private static func endsWord(_ byte: UInt8) -> Bool {
    switch Unicode.Scalar(byte) {
    case ",", "}", "]", ":", " ", "\n": true
    default: false
    }
  }

  /// A number, true, false or null.
  private func scanWord(from start: Int) -> Int {
    var at = start
    while at < count, !Self.endsWord(bytes[at]) { at += 1 }
    switch bytes[start] {
    case UInt8(ascii: "t"): append(.yes, start: start, length: at - start)
    case UInt8(ascii: "f"): append(.no, start: start, length: at - start)
    case UInt8(ascii: "n"): append(.null, start: start, length: at - start)
    default: append(.number, start: start, length: at - start)
    }
    return at
  }
}
