import MySQLValues
import SQLTree
import SQLTypes

/// A statement, and what the parser has noticed in it.
package struct ParsedMySQL: Sendable {
  package var statement = MySQLStatement.nothing
  package var parameterCount = 0
  /// Whether values of the session are in the tree, so that nobody else can use its plan.
  package var readsSession = false
  /// SQL_CALC_FOUND_ROWS.
  package var countsAllRows = false
  /// GET DIAGNOSTICS leaves ROW_COUNT() as it is.
  package var keepsRowCount = false
  package var longNames: [LongName] = []
  /// The tables, views, sequences and stored programs that it names.
  package var relations: [RelationName] = []
  /// The accounts that it changes, if they name a particular host.
  var accountsWithHosts: [String] = []
  /// For each clause that has no effect here, a sentence that says so.
  var omissions: [String] = []

  package var warnings: [SQLError] {
    longNames.filter(\.isNew).flatMap { LongName.warnings(forNewName: $0.whole) }
      + omissions.map { SQLError(.featureNotSupported, $0) }
      + accountsWithHosts.map {
        SQLError(
          .featureNotSupported, "The host in '\($0)' is ignored: the statement applies to this user from every host")
      }
  }
}

/// A name of which the tree has only the first 63 bytes.
package struct LongName: Sendable {
  package enum Kind: Sendable {
    case database
    case relation(schema: String?)
    case partition
    /// A column, an alias or a function.
    case other
  }

  package let whole: String
  package let kind: Kind
  package let isNew: Bool

  /// Empty if the catalog can store the whole name.
  package static func warnings(forNewName name: String) -> [SQLError] {
    guard case let stored = CharacterLength.name(name), stored.utf8.count < name.utf8.count else { return [] }
    return [SQLError(mysql: 1059, "Identifier name '\(name)' exceeds 63 bytes, and is truncated to '\(stored)'")]
  }
}
