import MySQLValues

// The tokens that XML and XPath share. Each function removes what it reads from the start.
extension ArraySlice<UInt8> {
  mutating func take(while test: (UInt8) -> Bool) -> Self {
    let taken = prefix(while: test)
    self = self[taken.endIndex...]
    return taken
  }

  /// What precedes the mark, which is removed too. Without a mark, the result is nil and nothing remains.
  mutating func take(upTo mark: String) -> Self? {
    let (start, first) = (self, mark.utf8.first)
    while !isEmpty {
      let end = take { $0 != first }.endIndex
      if skip(mark) { return start[..<end] }
      self = dropFirst()
    }
    return nil
  }

  /// Skips blanks, and then the token if it is there.
  mutating func skip(token: String) -> Bool {
    self = drop(while: isBlank)
    return skip(token)
  }

  /// The characters between single or double quotes.
  mutating func takeLiteral() -> Self? {
    self = drop(while: isBlank)
    guard let quote = first, quote == 0x22 || quote == 0x27, let end = dropFirst().firstIndex(of: quote) else {
      return nil
    }
    defer { self = self[(end + 1)...] }
    return self[..<end].dropFirst()
  }

  mutating func takeName(withColons: Bool = true) -> Self? {
    func isLetter(_ byte: UInt8) -> Bool {
      byte >= 0x80 || (byte | 0x20) &- 0x61 < 26 || byte == 0x5f || withColons && byte == 0x3a
    }
    self = drop(while: isBlank)
    return first.map(isLetter) == true ? take { isLetter($0) || isDigit($0) || $0 == 0x2d || $0 == 0x2e } : nil
  }
}
