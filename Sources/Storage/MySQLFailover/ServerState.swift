/// What a wrapper does with its server. The raw values are those of `MySQLServerStatus.state`.
package enum ServerState: String, Sendable {
  /// It serves.
  case primary
  /// It receives the primary's transactions.
  case replica
  /// It neither leads nor receives.
  case detached
  case rebuilding
  /// It is the primary, but does not serve yet.
  case starting
  case unreachable
}
