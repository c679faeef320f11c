import SQLTypes

/// MySQL's latin1: Windows' code page 1252, with control characters in its five gaps. Every byte is a character, so
/// binary data survives the way to UTF-8 and back.
package enum MySQLLatin1 {
  private static let upper = Latin1Text.upper

  /// The text that the bytes stand for.
  package static func text(_ bytes: some Sequence<UInt8>) -> String {
    String(String.UnicodeScalarView(bytes.lazy.map { $0 &- 0x80 < 32 ? upper[Int($0) - 0x80] : Unicode.Scalar($0) }))
  }

  /// The bytes of a text. Characters that latin1 does not have become `?`.
  package static func bytes(_ text: String) -> [UInt8] {
    text.unicodeScalars.map { byte($0) ?? UInt8(ascii: "?") }
  }

  static func byte(_ scalar: Unicode.Scalar) -> UInt8? {
    if let byte = UInt8(exactly: scalar.value), byte &- 0x80 >= 32 { return byte }
    return upper.firstIndex(of: scalar).map { 0x80 + UInt8($0) }
  }
}

extension SQLType {
  /// A text that a client has sent in latin1. Where bytes are needed, it gives those that were sent.
  package static let latin1Literal = SQLType.text.with(modifier: 1)

  /// Whether its collation is one of latin1. An older `_ci` column does not count, because it may hold all of Unicode.
  package var hasLatin1Bytes: Bool { folding.map { $0.name.hasPrefix("latin1") && $0 == $0.revised } == true }
}

extension MySQLValue {
  /// A text that a client has sent in latin1.
  package static func latin1(_ text: String) -> MySQLValue {
    MySQLValue(.text(text), text.utf8.allSatisfy { $0 < 0x80 } ? .unknown : .latin1Literal)
  }
}
