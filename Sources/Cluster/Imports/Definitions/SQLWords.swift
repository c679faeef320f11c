/// A text that PostgreSQL has written, cut into words and separators. Only double quotes are understood.
struct SQLWords {
  private var parts: [String] = []
  private static let separators = [" ", ",", ";", "\n"]

  init(_ text: String) {
    var (word, isQuoted) = ("", false)
    for scalar in text.unicodeScalars {
      if scalar == "\"" { isQuoted.toggle() }
      guard !isQuoted, Self.separators.contains(String(scalar)) else {
        word.unicodeScalars.append(scalar)
        continue
      }
      parts += [word, String(scalar)]
      word = ""
    }
    parts = (parts + [word]).filter { !$0.isEmpty }
  }

  /// The items of a list of identifiers.
  var names: [String] { parts.filter { !Self.separators.contains($0) }.map(Self.name) }

  private static func name(_ word: String) -> String {
    word.hasPrefix("\"") ? String(word.dropFirst().dropLast()).replacing("\"\"", with: "\"") : word.lowercased()
  }

  /// For pg_dump's owners, privileges and policies, in which only keywords are in upper case without quotes.
  func replacingRoles(with replacement: (String) -> String) -> String {
    var (result, expectsRole, followsRole) = (parts, false, false)
    for (place, part) in parts.enumerated() where part != " " {
      if part == "USING" || part == "CHECK" { break }
      let isRole = expectsRole && !Self.separators.contains(part)
      if isRole, part != "PUBLIC" { result[place] = replacement(Self.name(part)) }
      expectsRole = ["TO", "FROM", "ROLE", "AUTHORIZATION"].contains(part) || part == "," && followsRole
      followsRole = isRole
    }
    return result.joined()
  }
}
