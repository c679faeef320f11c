/// Implements `quote_all_identifiers` on SQL that was printed without it.
package enum QuotedIdentifiers {
  /// Unreserved keywords in the names of types.
  private static let phrases = """
    double precision,character varying,bit varying,without time zone,time zone,interval year,interval month,interval day,\
    interval hour,interval minute,interval second,to month,to hour,to minute,to second
    """.split(separator: ",").map(String.init)

  /// Quotes each lower-case word that is not a reserved keyword. It stops at the body of a function.
  package static func all(in sql: String) -> String {
    var (scanner, result) = (ByteScanner(sql), "")
    func isInWord(_ byte: UInt8) -> Bool { isLetter(byte) || isDigit(byte) || byte >= 0x80 || "_$".utf8.contains(byte) }
    while let first = scanner.peek {
      let start = scanner.index
      var isName = false
      if "'\"".utf8.contains(first) {
        repeat { scanner.advance() } while !scanner.isAtEnd && !scanner.accept(first)
      } else if first == UInt8(ascii: "$"), scanner.peek(1).map(isDigit) != true {
        scanner.index = scanner.bytes.count
      } else if !isInWord(first) {
        scanner.advance()
      } else if !phrases.contains(where: { scanner.peek($0.utf8.count).map(isInWord) != true && scanner.accept($0) }) {
        while scanner.peek.map(isInWord) == true { scanner.advance() }
        isName = true
      }
      let token = String(decoding: scanner.bytes[start..<scanner.index], as: UTF8.self)
      result += isName && TextFunctions.quoteIdentifier(token) == token ? token.quoted(with: "\"") : token
    }
    return result
  }
}

extension ConversionContext {
  /// The printed name of an object or a type, as the session wants it quoted.
  package func quoting(_ name: String) -> String {
    modes.contains(.quotesAllIdentifiers) ? QuotedIdentifiers.all(in: name) : name
  }
}
