/// A statement of a `SchemaScript`, without its semicolon.
struct ScriptStatement {
  /// In the order in which they run.
  enum Phase: CaseIterable {
    case objects
    /// What needs objects that are created later than its own.
    case completions
    /// A restore copies its rows before this phase.
    case unvalidatedChecks
    case foreignKeys
    /// Before the triggers, which DISABLE TRIGGER ALL would disable too.
    case properties
    case attachments, publishedTables, comments, memberships, owners
    /// First, because the grantors of a schema's objects need to use it.
    case schemaGrants
    case grants, defaultPrivileges
    /// Settings, and attributes of roles.
    case cluster
    /// Last, because they can take away what the role that runs the script needs.
    case roleFlags

    fileprivate var needsRoles: Bool {
      [.memberships, .owners, .grants, .schemaGrants, .defaultPrivileges].contains(self)
    }

    func statements(_ texts: [String]) -> [ScriptStatement] { texts.map { ScriptStatement(phase: self, sql: $0) } }
  }

  var phase: Phase
  var sql: String
}

extension [ScriptStatement] {
  /// By phase, and within a phase as they are listed.
  func ordered(withRoles: Bool) -> [String] {
    ScriptStatement.Phase.allCases.filter { withRoles || !$0.needsRoles }.flatMap { phase in
      filter { $0.phase == phase }.map(\.sql)
    }
  }
}
