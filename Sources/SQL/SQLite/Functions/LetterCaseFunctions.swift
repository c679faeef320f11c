import CICU
import SQLTypes

/// `lower`, `upper` and `initcap` under the collations that have their own rules. The planner's `LetterRules` chooses them.
enum LetterCaseFunctions {
  static let all: [ScalarFunction] = [
    icu("lower", 0), icu("upper", 1), icu("initcap", 2), turkish("lower", TextFunctions.lower),
    turkish("upper", TextFunctions.upper), turkish("initcap", TextFunctions.initcap),
    ScalarFunction("pg_initcap_ascii", 1) { a, _ in
      var isInWord = false
      let bytes = a.utf8(0).map { byte -> UInt8 in
        let isLetter = (byte | 0x20) &- 0x61 < 26
        defer { isInWord = isLetter || byte &- 0x30 < 10 }
        return !isLetter ? byte : isInWord ? byte | 0x20 : byte & ~0x20
      }
      return .text(String(decoding: bytes, as: UTF8.self))
    },
  ]

  /// (text, locale).
  private static func icu(_ name: String, _ kind: Int32) -> ScalarFunction {
    ScalarFunction("pg_\(name)_icu", 2) { a, _ throws(SQLError) in
      let text = Array(a.text(0).utf16)
      // A letter becomes three at most.
      try MemoryBudget.admit(6 * text.count)
      var result = [UInt16](repeating: 0, count: 3 * text.count + 1)
      let count = kunlog_convert_case(
        kind, &result, Int32(clamping: result.count), text, Int32(clamping: text.count), a.text(1))
      guard count >= 0 else { throw SQLError(.programLimitExceeded, "the text is too long to be converted") }
      return .text(String(decoding: result.prefix(Int(count)), as: UTF16.self))
    }
  }

  /// An i keeps its dot, and an I gets none.
  private static func turkish(_ name: String, _ convert: @escaping @Sendable (String) -> String) -> ScalarFunction {
    ScalarFunction("pg_\(name)_turkish", 1) { a, _ in
      let text = a.text(0)
      let letters = zip(text.unicodeScalars, convert(text).unicodeScalars).map { old, new -> Unicode.Scalar in
        old == new ? new : old == "i" ? "İ" : old == "I" ? "ı" : new
      }
      return .text(String(String.UnicodeScalarView(letters)))
    }
  }
}
