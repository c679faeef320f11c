import SQLTypes

/// CREATE, ALTER, DROP and COMMENT ON PUBLICATION.
package struct PublicationStatement: Sendable, Hashable {
  package enum Member: Sendable, Hashable {
    /// The filter is also kept as its text.
    case table(RelationName, columns: [String], filter: Expression?, filterText: String)
    /// nil: the current one.
    case schema(String?)
  }

  package enum Action: Sendable, Hashable {
    case create(hasAllTables: Bool, [Member], [DefinitionOption])
    case add([Member])
    case set([Member])
    case remove([Member])
    case setOptions([DefinitionOption])
    case rename(String)
    case setOwner(String)
    case comment(String?)
    case drop(ifExists: Bool)
  }

  /// Only DROP has several.
  package var names: [String]
  package var action: Action

  package init(_ names: [String], _ action: Action) { (self.names, self.action) = (names, action) }

  package var commandName: String {
    switch action {
    case .create: "CREATE PUBLICATION"
    case .drop: "DROP PUBLICATION"
    case .comment: "COMMENT"
    default: "ALTER PUBLICATION"
    }
  }
}
