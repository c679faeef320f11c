/// Soundex codes as PostgreSQL computes them: H and W separate equal digits, as vowels do.
package enum Soundex {
  /// For A to Z.
  private static let digits = Array("01230120022455012623010202".utf8)
  private static let (length, zero) = (4, UInt8(ascii: "0"))

  /// Empty if the text has no letter from A to Z.
  package static func code(_ text: String) -> String {
    var (code, previous) = ([UInt8](), UInt8(0))
    for byte in text.utf8.lazy.map(\.capital) where code.count < length {
      let digit = byte.isCapital ? digits[Int(byte - UInt8(ascii: "A"))] : byte
      if byte.isCapital, code.isEmpty || digit != previous && digit != zero { code.append(code.isEmpty ? byte : digit) }
      previous = digit
    }
    return code.isEmpty ? "" : String(decoding: code + repeatElement(zero, count: length - code.count), as: UTF8.self)
  }

  /// In how many of their four places the codes agree.
  package static func similarity(_ first: String, _ second: String) -> Int {
    let (one, other) = (code(first), code(second))
    return one == other ? length : zip(one.utf8, other.utf8).count { $0 == $1 }
  }
}
