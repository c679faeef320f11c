/// `<?xml version="1.0" encoding="…" standalone="…"?>` at the start of a value (XML 1.0, 2.8).
struct XMLDeclaration {
  private var attributes = ["version": "1.0"]

  /// Consumes the declaration, if there is one; nil if it is malformed.
  init?(_ scanner: inout ByteScanner) {
    guard scanner.bytes.starts(with: "<?xml".utf8), scanner.peek(5).map(isSpace) == true else { return }
    scanner.advance(5)
    for name in ["version", "encoding", "standalone"] { attributes[name] = Self.value(of: name, &scanner) }
    scanner.skipWhitespace()
    guard scanner.accept("?>"), attributes["version"] != nil, [nil, "yes", "no"].contains(attributes["standalone"]),
      scanner.bytes[..<scanner.index].allSatisfy({ $0 < 0x80 })
    else { return nil }
  }

  /// As PostgreSQL prints it: without the encoding, and empty if the rest is the default.
  var text: String {
    let rest = ["version", "standalone"].compactMap { name in attributes[name].map { " \(name)=\"\($0)\"" } }
    return rest.count == 1 && attributes["version"] == "1.0" ? "" : "<?xml\(rest.joined())?>"
  }

  private static func value(of name: String, _ scanner: inout ByteScanner) -> String? {
    var ahead = scanner
    ahead.skipWhitespace()
    guard ahead.index > scanner.index, ahead.bytes[ahead.index...].starts(with: name.utf8) else { return nil }
    ahead.advance(name.utf8.count)
    ahead.skipWhitespace()
    guard ahead.accept("=") else { return nil }
    ahead.skipWhitespace()
    guard let quote = "'\"".utf8.first(where: { ahead.accept($0) }),
      let end = ahead.bytes[ahead.index...].firstIndex(of: quote)
    else { return nil }
    scanner.index = end + 1
    return String(decoding: ahead.bytes[ahead.index..<end], as: UTF8.self)
  }
}
