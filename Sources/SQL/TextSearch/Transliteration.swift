import CICU
import Synchronization

/// `unaccent` and `normalize`, by ICU.
package enum Transliteration {
  /// Opened transliterators by their names, and characters without their accents. ICU's objects serve one thread at a time.
  private static let known = Mutex<(opened: [String: UInt], letters: [Unicode.Scalar: String])>(([:], [:]))

  private static func apply(_ name: String, _ text: String, _ opened: inout [String: UInt]) throws(SQLError) -> String {
    let id = Array(name.utf16)
    guard let handle = opened[name].map(OpaquePointer.init) ?? kunlog_transliterator_open(id, Int32(id.count)) else {
      throw SQLError(.featureNotSupported, "this machine's ICU lacks the transliterator \(name)")
    }
    opened[name] = UInt(bitPattern: handle)
    // No normal form has more than 18 characters for one.
    for factor in [2, 18] {
      var units = Array(text.utf16)
      let count = units.count
      units += repeatElement(0, count: count * factor + 8)
      let length = kunlog_transliterate(handle, &units, Int32(clamping: count), Int32(clamping: units.count))
      if length >= 0 { return String(decoding: units.prefix(Int(length)), as: UTF16.self) }
    }
    throw SQLError(.programLimitExceeded, "the text is too long to be converted")
  }

  /// - Parameter form: NFC, NFD, NFKC or NFKD.
  package static func normalized(_ text: String, form: String) throws(SQLError) -> String {
    guard ["NFC", "NFD", "NFKC", "NFKD"].contains(form.uppercased()) else {
      throw SQLError(.invalidParameterValue, "invalid normalization form: \(form)")
    }
    guard text.utf8.contains(where: { $0 >= 0x80 }) else { return text }
    return try known.withLock { known throws(SQLError) in try apply("Any-" + form.uppercased(), text, &known.opened) }
  }

  /// The characters that ICU replaces, and PostgreSQL 15 keeps.
  private static func isKept(_ scalar: Unicode.Scalar) -> Bool {
    switch scalar.value {
    case 0x1e2, 0x1e3, 0x1ee, 0x1ef, 0x1fc...0x1ff, 0x1e9b, 0x2190, 0x2192, 0x2194: true
    // Those that Unicode's normal form C does not use.
    case 0x374...: scalar.properties.isFullCompositionExclusion || scalar.properties.isWhitespace
    default: scalar.properties.isWhitespace
    }
  }

  /// Latin letters and signs in ASCII, Greek letters and Ё without their marks.
  ///
  /// - Parameter isExact: with PostgreSQL's exceptions, which indexes from before feature level 29 lack.
  package static func unaccented(_ text: String, isExact: Bool = false) throws(SQLError) -> String {
    var result = ""
    for scalar in text.unicodeScalars {
      guard !scalar.isASCII, !(isExact && isKept(scalar)) else {
        result.unicodeScalars.append(scalar)
        continue
      }
      if isExact, scalar == "℃" || scalar == "℉" {
        result += scalar == "℃" ? "°C" : "°F"
        continue
      }
      result += try known.withLock { known throws(SQLError) in
        if let plain = known.letters[scalar] { return plain }
        let plain =
          switch scalar.value {
          case 0x300...0x362, 0x20dd...0x20e0, 0x20e2...0x20e4: ""
          case 0x386...0x3ce, 0x1f00...0x1ffc, 0x401, 0x451:
            scalar.properties.isAlphabetic
              ? String(try apply("Any-NFD", String(scalar), &known.opened).unicodeScalars.prefix(1)) : String(scalar)
          // ICU puts a blank before a fraction.
          default:
            try apply("Latin-ASCII", String(scalar), &known.opened).replacing(
              " ", with: scalar.properties.isWhitespace ? " " : "")
          }
        if known.letters.count < 100_000 { known.letters[scalar] = plain }
        return plain
      }
    }
    return result
  }
}
