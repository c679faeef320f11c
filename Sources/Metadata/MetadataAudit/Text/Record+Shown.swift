import Metadata

extension Record {
  /// The record for displays and exports: without passwords, and in the name of the users who asked for it. A compute node
  /// commits a transaction in its own name; the statements in the record name the users.
  package var shown: Record {
    var record = self
    record.events = events.map { ($0.masked ?? $0).typed }
    record.principal = shownPrincipal
    return record
  }

  /// Each only once, although the log repeats a statement for each of its steps.
  package var statements: [SchemaStatement] {
    events.compactMap(\.statement).reduce(into: []) { if $0.last != $1 { $0.append($1) } }
  }

  /// A commit of definitions also names the users who have made them.
  var shownPrincipal: String {
    var users: [String] = []
    for case .schemaChange(.stated(let statement)) in events where !users.contains(statement.principal) {
      users.append(statement.principal)
    }
    guard !users.isEmpty, events.contains(where: { if case .transaction(.decided) = $0 { true } else { false } }) else {
      return principal
    }
    return users.joined(separator: ", ") + "@" + principal
  }
}

extension Event {
  /// Without the verifier of a password.
  package var withoutSecrets: Event {
    mappingSecrets { _, _ in "[hidden]" } ?? masked ?? self
  }
}

/// The parts of a principal: `ada as team@compute-1`, or the name of a certificate or token.
package struct Requester {
  private let text: String
  /// Each with the role that it had set, if any.
  private let users: [[String]]
  private let suffix: Substring

  package init(_ principal: String) {
    let at = principal.lastIndex(of: "@") ?? principal.endIndex
    (text, suffix) = (principal, principal[at...])
    users = Self.users(in: Array(principal[..<at].utf8)[...])
  }

  /// Splits at the separators outside of quotes.
  private static func users(in text: ArraySlice<UInt8>) -> [[String]] {
    var (rest, isQuoted) = (text, false)
    var (users, names, name) = ([[String]](), [String](), [UInt8]())
    func take(_ word: String) -> Bool {
      guard rest.starts(with: word.utf8) else { return false }
      rest.removeFirst(word.utf8.count)
      return true
    }
    func endName() { names.append(String(decoding: exchange(&name, with: []), as: UTF8.self)) }
    while !rest.isEmpty {
      if isQuoted || name.isEmpty, take("\"") {
        if isQuoted, take("\"") { name.append(UInt8(ascii: "\"")) } else { isQuoted.toggle() }
      } else if !isQuoted, take(" as ") {
        endName()
      } else if !isQuoted, take(", ") {
        endName()
        users.append(exchange(&names, with: []))
      } else {
        name.append(rest.removeFirst())
      }
    }
    endName()
    return users + [names]
  }

  /// Whether a `ClusterTask` has asked, and not in the name of a role.
  private var isCluster: Bool { text.hasPrefix("(") && users.first?.count == 1 }

  package var login: String { users.first?.first ?? text }
  /// These are nil unless SQL has asked. A commit has only the net result of its statements, so it names all their roles.
  package var role: String? {
    guard !suffix.isEmpty, !isCluster else { return nil }
    let roles = users.compactMap(\.last)
    return roles.count == 1 ? roles[0] : roles.map(\.inPrincipal).joined(separator: ", ")
  }
  package var node: String? { suffix.isEmpty ? nil : String(suffix.dropFirst()) }

  /// The principal, and each login and role in it: `ada@compute-1` and `team@compute-1`.
  var names: [String] { [text] + users.joined().map { $0 + suffix } }
}
