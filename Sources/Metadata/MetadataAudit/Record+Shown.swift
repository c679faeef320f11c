import Metadata

extension Record {
  /// The record for displays and exports: without passwords, and in the name of the users who asked for it. A compute node
  /// commits a transaction in its own name; the statements in the record name the users.
  package var shown: Record {
    var record = self
    record.events = events.map { $0.masked ?? $0 }
    guard events.contains(where: { if case .transaction(.decided) = $0 { true } else { false } }) else { return record }
    var users: [String] = []
    for case .schemaChange(.stated(let statement)) in events where !users.contains(statement.principal) {
      users.append(statement.principal)
    }
    if !users.isEmpty { record.principal = users.joined(separator: ", ") + "@" + principal }
    return record
  }

  /// The principal, and each login and role in it: `ada as team@compute-1` also is `ada@compute-1` and `team@compute-1`.
  var principals: [String] {
    let node = principal.lastIndex(of: "@") ?? principal.endIndex
    let names = principal[..<node].split(separator: ", ").flatMap { $0.split(separator: " as ") }
    return [principal] + names.map { String($0 + principal[node...]) }
  }
}
