/// CREATE, ALTER, DROP and COMMENT ON STATISTICS.
package struct StatisticsStatement: Sendable, Hashable {
  package enum Action: Sendable, Hashable {
    /// The expressions are SQL texts.
    case create(on: RelationName, kinds: [String], columns: [String], expressions: [String])
    case rename(String)
    case setSchema(String)
    case setOwner(String)
    case setTarget(Int64)
    case comment(String?)
    case drop
  }

  /// Only DROP has several.
  package var names: [QualifiedName]
  package var action: Action
  /// IF EXISTS or IF NOT EXISTS.
  package var maySkip: Bool

  package init(_ names: [QualifiedName], _ action: Action, maySkip: Bool) {
    (self.names, self.action, self.maySkip) = (names, action, maySkip)
  }

  package var commandName: String {
    switch action {
    case .create: "CREATE STATISTICS"
    case .rename, .setSchema, .setOwner, .setTarget: "ALTER STATISTICS"
    case .comment: "COMMENT"
    case .drop: "DROP STATISTICS"
    }
  }
}
