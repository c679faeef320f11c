import SQLTypes

/// A definition, cut into words, quoted texts, comments and single characters. Joined, they give the text again.
struct SQLTokens {
  private var tokens: [String] = []

  /// - Parameter mode: MySQL's `sql_mode`; nil for PostgreSQL's dialect.
  init(_ text: String, mode: String? = nil) { self.init(bytes: Array(text.utf8), mode: mode) }

  /// A string that is not UTF-8 becomes a hexadecimal literal. MariaDB shows the default of a binary column as such a string.
  init(bytes: [UInt8], mode: String?) {
    let escaping: [UInt8] =
      mode?.contains("NO_BACKSLASH_ESCAPES") != false ? [] : mode?.contains("ANSI_QUOTES") == true ? [39] : [39, 34]
    var rest = bytes[...]
    while case let start = rest, let first = rest.popFirst() {
      if first == 39 || first == 34 || first == 96 {
        while let byte = rest.popFirst(), byte != first || rest.first == first {
          if byte == first || byte == 92 && escaping.contains(first) { rest = rest.dropFirst() }
        }
      } else if Self.isInWord(first) {
        rest = rest.drop(while: Self.isInWord)
      } else if start.starts(with: "/*".utf8) {
        rest = rest[(rest.dropFirst().firstRange(of: [42, 47])?.upperBound ?? rest.endIndex)...]
      } else if first == 35 && mode != nil || start.starts(with: "--".utf8) && rest.dropFirst().first ?? 0 <= 32 {
        rest = rest.drop { $0 != 10 }
      }
      if case let token = start[..<rest.startIndex], first != 39 || String(validating: token, as: UTF8.self) != nil {
        tokens.append(String(decoding: token, as: UTF8.self))
      } else {
        var string = start.dropFirst()
        tokens += [" ", "x", "'\(ByteaText.hexadecimal(string.popMySQLString()))'"]
      }
    }
  }

  private static func isInWord(_ byte: UInt8) -> Bool {
    byte > 127 || (97...122).contains(byte | 32) || (48...57).contains(byte) || [36, 64, 95].contains(byte)
  }

  private static func name(_ token: String) -> String {
    token.hasPrefix("`") ? String(token.dropFirst().dropLast()).replacing("``", with: "`") : token
  }

  var text: String { tokens.joined() }
  var isOneString: Bool { tokens.count == 1 && tokens[0].utf8.first == 39 }

  private static func postgresName(_ token: String) -> String {
    token.hasPrefix("\"") ? String(token.dropFirst().dropLast()).replacing("\"\"", with: "\"") : token.lowercased()
  }

  /// For PostgreSQL: the items of a list of identifiers.
  var names: [String] {
    tokens.split { $0 == "," || $0.utf8.first ?? 0 <= 32 }.map { Self.postgresName($0.joined()) }
  }

  /// For pg_dump's owners, privileges and policies, in which only keywords are in upper case without quotes.
  func replacingRoles(with replacement: (String) -> String) -> String {
    var (result, expectsRole, followsRole) = (tokens, false, false)
    for (place, token) in tokens.enumerated() where token != " " {
      if token == "USING" || token == "CHECK" { break }
      let isRole = expectsRole && ![",", ";", "\n"].contains(token)
      if isRole, token != "PUBLIC" { result[place] = replacement(Self.postgresName(token)) }
      expectsRole = ["TO", "FROM", "ROLE", "AUTHORIZATION"].contains(token) || token == "," && followsRole
      followsRole = isRole
    }
    return result.joined()
  }

  /// For MySQL: removes the database from qualified names.
  ///
  /// - Parameter tables: those of the database, with its views. They decide if a table or alias has the database's name.
  func removing(database: String, tables: () throws -> [String]) rethrows -> SQLTokens {
    func token(_ place: Int) -> String { tokens.indices.contains(place) ? tokens[place] : "" }
    let places = tokens.indices.filter { Self.name(tokens[$0]) == database }
    let isAmbiguous = places.contains { token($0 + 1) != "." } || ["new", "old"].contains(database.lowercased())
    var (result, known) = (self, isAmbiguous ? try tables() : [])
    for place in places.reversed() where token(place + 1) == "." && token(place - 1) != "." {
      guard !isAmbiguous || [".", "("].contains(token(place + 3)) || known.contains(Self.name(token(place + 2))) else {
        continue
      }
      result.tokens.removeSubrange(place...place + 1)
    }
    return result
  }

  /// The text without spacing, backticks and doubled parentheses. Equal results have the same meaning.
  func normalized(ignoresCase: Bool) -> String {
    var (words, open, closed) = ([String](), [Int](), 0..<0)
    for token in tokens
    where token.utf8.first ?? 0 > 32 && token != "/*mysql*/" && token != "/*joins*/" && !token.hasPrefix("/*collation ")
    {
      let isQuoted = [39, 34].contains(token.utf8.first)
      if isQuoted, words.last == "_utf8mb4" { words.removeLast() }
      if token == "(" { open.append(words.count) }
      if token == "=", words.last == "!" {
        words[words.count - 1] = "<"
        words.append(">")
      } else if token == ")", let start = open.popLast() {
        // In an argument list, the second pair makes a row.
        let isDoubled =
          closed == start + 1..<words.count
          && (start == 0 || words[start - 1] == "when" || !words[closed].contains(","))
        if isDoubled { words.remove(at: start) } else { words.append(token) }
        closed = start..<words.count
      } else {
        words.append(ignoresCase && !isQuoted ? Self.name(token).lowercased() : Self.name(token))
      }
    }
    return words.joined(separator: "\0")
  }
}
