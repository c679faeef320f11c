/// The characters that a text column accepts. The raw value is part of an argument of `_fit`.
package enum Repertoire: Int64, Sendable {
  // Each contains those after it.
  case unicode, utf8mb3, latin1, ascii

  package init(characterSet: String?) {
    switch characterSet {
    case "utf8mb3": self = .utf8mb3
    case "latin1": self = .latin1
    case "ascii": self = .ascii
    default: self = .unicode
    }
  }

  /// The text with `?` for each character that is missing; nil if none is.
  package func replacingMissing(in text: String) -> String? {
    let firstDoubtful: UInt8 = self == .utf8mb3 ? 0xF0 : 0x80
    guard self != .unicode, text.utf8.contains(where: { $0 >= firstDoubtful }),
      !text.unicodeScalars.allSatisfy(contains)
    else { return nil }
    return String(String.UnicodeScalarView(text.unicodeScalars.map { contains($0) ? $0 : "?" }))
  }

  private func contains(_ scalar: Unicode.Scalar) -> Bool {
    switch self {
    case .unicode: true
    case .utf8mb3: scalar.value <= 0xFFFF
    case .latin1: MySQLLatin1.byte(scalar) != nil
    case .ascii: scalar.isASCII
    }
  }
}
