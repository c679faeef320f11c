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

  /// Its CommandComplete. The most frequent ones are made once.
  var replies: [BackendMessage] {
    switch self {
    case .selected(1): Self.selectedOne
    case .updated(1): Self.updatedOne
    case .inserted(1, _): Self.insertedOne
    case .command("BEGIN"): Self.begun
    case .command("COMMIT"): Self.committed
    default: [.commandComplete(tag: commandTag)]
    }
  }

  private static let begun = [BackendMessage.commandComplete(tag: "BEGIN")]
  private static let committed = [BackendMessage.commandComplete(tag: "COMMIT")]
  private static let selectedOne = [BackendMessage.commandComplete(tag: "SELECT 1")]
  private static let insertedOne = [BackendMessage.commandComplete(tag: "INSERT 0 1")]
  private static let updatedOne = [BackendMessage.commandComplete(tag: "UPDATE 1")]
}
