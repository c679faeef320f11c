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
    switch self {
    case .roleCreated(var role), .roleAltered(var role):
      role.verifier = role.verifier.map { _ in "[hidden]" }
      if case .roleCreated = self { return .roleCreated(role) }
      return .roleAltered(role)
    default: return masked ?? self
    }
  }
}

/// The parts of a principal: `ada as team@compute-1`, or the name of a certificate or token.
package struct Requester {
  private let text: String
  /// Each with the role that it had set, if any.
  private let users: [[Substring]]
  private let suffix: Substring

  package init(_ principal: String) {
    let at = principal.lastIndex(of: "@") ?? principal.endIndex
    (text, suffix) = (principal, principal[at...])
    users = principal[..<at].split(separator: ", ").map { $0.split(separator: " as ") }
  }

  package var login: String { users.first?.first.map(String.init) ?? text }
  /// These are nil unless SQL has asked.
  package var role: String? { suffix.isEmpty ? nil : users.first?.last.map(String.init) }
  package var node: String? { suffix.isEmpty ? nil : String(suffix.dropFirst()) }

  /// The principal, and each login and role in it: `ada@compute-1` and `team@compute-1`.
  var names: [String] { [text] + users.joined().map { String($0 + suffix) } }
}
