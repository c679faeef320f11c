import SessionModel

extension StatementOutcome {
  /// The tag of CommandComplete (PostgreSQL 15 manual, 55.7). The 0 of INSERT is a row OID in old versions.
  package var commandTag: String {
    switch self {
    case .selected(let rows): "SELECT \(rows)"
    case .inserted(let rows, _): "INSERT 0 \(rows)"
    case .updated(let rows): "UPDATE \(rows)"
    case .deleted(let rows): "DELETE \(rows)"
    case .merged(let rows): "MERGE \(rows)"
    case .copied(let rows): "COPY \(rows)"
    case .command(let name): name
    }
  }
}
