/// Keeps passwords out of statements that are recorded or shown.
///
/// A recorded statement does not name its dialect, and the dialects differ in quotes, escapes and comments. So the mask does
/// not look for the end of a password: it cuts the text after the keyword that introduces the first one.
package enum PasswordMask {
  /// Ends a statement whose password was never recorded.
  private static let omitted = " [omitted]"
  /// Ends a statement whose password an older version has recorded.
  private static let hidden = " [hidden]"

  /// A definition as it may be recorded.
  package static func recorded(_ statement: String) -> String {
    beforePassword(inDefinition: statement).map { $0 + omitted } ?? statement
  }

  /// Any statement as other sessions and the process's log may show it. A block can name a password before it uses it, so
  /// only its first word remains.
  package static func shown(_ statement: String) -> String {
    let text = Words(statement)
    guard let (head, end) = text.password ?? text.setPassword.map({ (0, $0) }) else { return statement }
    return text.prefix(head == 0 ? end : 0) + omitted
  }

  /// A recorded statement without its password; nil if the log holds none.
  static func masked(_ statement: String) -> String? {
    beforePassword(inDefinition: statement).flatMap { statement == $0 + omitted ? nil : $0 + hidden }
  }

  /// The body of a routine is part of the catalog, so cutting its statement would hide nothing.
  private static func beforePassword(inDefinition statement: String) -> String? {
    // A meta node asks this on its event loop for every statement of a transaction, and few have either word.
    let folded = String(decoding: statement.utf8.map { $0 < 128 ? $0 | 32 : $0 }, as: UTF8.self)
    guard folded.contains("password") || folded.contains("identified") else { return nil }
    let text = Words(statement)
    guard let (head, end) = text.password else { return nil }
    let definesRoutine = (0..<head).contains { text.follows(["function", "procedure"], verbAt: $0) }
    return definesRoutine ? nil : text.prefix(end)
  }

  /// The words of a text, also those in quotes and comments.
  private struct Words {
    private let bytes: [UInt8]
    private var ranges: [Range<Int>] = []

    init(_ text: String) {
      bytes = Array(text.utf8)
      var start: Int?
      for (place, byte) in (bytes + [0]).enumerated() {
        let isLetter = (97...122).contains(byte | 32) || byte == 95 || byte >= 128
        if isLetter, start == nil { start = place }
        guard let first = start, !isLetter, !(48...57).contains(byte) else { continue }
        ranges.append(first..<place)
        start = nil
      }
    }

    /// The text up to and including a word.
    func prefix(_ word: Int) -> String { String(decoding: bytes[..<ranges[word].upperBound], as: UTF8.self) }

    /// The first word of the first statement with a password, and the keyword before the password.
    var password: (head: Int, keyword: Int)? {
      var role: Int?
      var grant: (head: Int, hasGrantees: Bool)?
      for word in ranges.indices {
        if role == nil, follows(["role", "user", "group"], verbAt: word) { role = word }
        if grant == nil, has(["grant", "revoke"], at: word) { grant = (word, false) }
        if has(["to", "from"], at: word) { grant?.hasGrantees = true }
        if let role, has(["password", "identified"], at: word), !removesPassword(at: word) { return (role, word) }
        if let grant, grant.hasGrantees, has(["identified"], at: word) { return (grant.head, word) }
        if word == 1, has(["set"], at: 0), has(["password"], at: 1) { return (0, 1) }
      }
      return nil
    }

    /// The second word of the first SET PASSWORD, also behind a comment or within a string.
    var setPassword: Int? {
      ranges.indices.dropFirst().first { has(["set"], at: $0 - 1) && has(["password"], at: $0) }
    }

    /// Whether CREATE [OR REPLACE] or ALTER stands at a word, with one of the nouns after it.
    func follows(_ nouns: [String], verbAt word: Int) -> Bool {
      guard has(["create", "alter"], at: word) else { return false }
      if isBeforeComment(word) { return ranges.indices[word...].contains { has(nouns, at: $0) } }
      return has(nouns, at: has(["or"], at: word + 1) ? word + 3 : word + 1)
    }

    private func isBeforeComment(_ word: Int) -> Bool {
      bytes[ranges[word].upperBound...].first { $0 > 32 }.map("/-#".utf8.contains) ?? false
    }

    private func removesPassword(at word: Int) -> Bool {
      has(["null"], at: word + 1)
        && bytes[ranges[word].upperBound..<ranges[word + 1].lowerBound].allSatisfy { $0 <= 32 }
    }

    private func has(_ keywords: [String], at word: Int) -> Bool {
      word < ranges.count && keywords.contains { bytes[ranges[word]].elementsEqual($0.utf8) { $0 | 32 == $1 } }
    }
  }
}

extension Event {
  /// The event without the password that an older version has recorded; nil if it has none.
  package var masked: Event? {
    switch self {
    case .schemaChange(.stated(var statement)):
      guard let text = PasswordMask.masked(statement.text) else { return nil }
      statement.text = text
      return .schemaChange(.stated(statement))
    case .transaction(.definitionsAdded(let id, let events)):
      guard events.contains(where: { $0.masked != nil }) else { return nil }
      return .transaction(.definitionsAdded(id, events.map { $0.masked ?? $0 }))
    default: return nil
    }
  }
}

extension Record {
  /// Whether the log's bytes of this record contain a password. This stays true after masking.
  package var holdsPassword: Bool { events.contains { $0.masked != nil } }
}

extension Image {
  /// The image without the passwords in the statements of open transactions.
  package var masked: Image {
    var image = self
    for (id, definitions) in transactions.definitions
    where definitions.steps.contains(where: { $0.events.contains { $0.masked != nil } }) {
      var masked = TransactionDefinitions()
      for step in definitions.steps { masked.add(step.events.map { $0.masked ?? $0 }, at: step.index) }
      image.transactions.definitions[id] = masked
    }
    return image
  }
}
