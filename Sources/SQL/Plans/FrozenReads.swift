import Metadata
import SQLTypes

/// The user variables and settings that a plan reads only once, although MySQL or PostgreSQL would read them again after the
/// statement's triggers or functions have run. The statement fails if one of those routines changes such a value.
package struct FrozenReads: Sendable {
  /// Repeats the search of an UPDATE or DELETE with the present values, to find out whether a change matters.
  package struct Recheck: Sendable {
    /// The query returns at most one row more.
    package static let maximumRows = 10_000
    /// Returns the tablet and key of each row.
    package var query: QueryPlan
    /// Whether finding the same rows also means giving them the same new values.
    package var coversValues: Bool

    package init(query: QueryPlan, coversValues: Bool) { (self.query, self.coversValues) = (query, coversValues) }
  }

  /// In lower case and with their `@`.
  package var variables: Set<String> = []
  /// The names of settings.
  package var settings: [PlanParameter] = []
  /// Set if the name of a setting is not known before the statement runs.
  package var hasAllSettings = false
  package var recheck: Recheck?
  /// A statement has one search for each table that it changes.
  package var searchCount = 0

  package init() {}

  package var isEmpty: Bool { variables.isEmpty && settings.isEmpty && !hasAllSettings }
}
