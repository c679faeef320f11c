import ArgumentParser

/// A password from a file or a variable.
enum PasswordText {
  /// Removes what editors add: a byte order mark and final line breaks.
  static func parse(_ text: String, from source: String) throws -> String {
    var password = text.drop { $0 == "\u{feff}" }
    while password.last?.isNewline == true { password.removeLast() }
    guard !password.unicodeScalars.contains(where: { $0 == "\0" || $0 == "\u{fffd}" }) else {
      throw ValidationError("\(source) is not UTF-8. Save it in that encoding.")
    }
    guard !password.isEmpty, !password.contains(where: \.isNewline) else {
      throw ValidationError("\(source) must contain a password, on one line.")
    }
    return String(password)
  }
}
