import Metadata
import SQLTree
import SQLTypes

/// What the analysis remembers about expressions, because a `TypedExpression` does not carry it.
package struct ExpressionNotes {
  /// The first location of each column in the clause, for messages; not in aggregates' arguments.
  var columnLocations: [TypedExpression: SourceLocation] = [:]
  /// The last location of a quoted literal: it is only parsed as a value when its type is known.
  var literalLocations: [ExactText: SourceLocation] = [:]
  var outputNames = OutputName()
  var literalWidths = CharacterSets.LiteralWidths()
  /// The types of the constants, such as `regclass`, that name users' objects, by oid.
  package var registeredTypes: [UInt32: SQLType] = [:]
  /// For a definition that is only printed: the users' functions whose calls stay as they are. nil for other texts.
  package var shownCalls: Set<ObjectID>?
  /// For whole rows: the aliases of their columns, which `(t).alias` finds.
  var fieldAliases: [TypedExpression: [String]] = [:]
  /// For each subquery that `drawingForEachRow` has correlated, the query as it was written.
  var writtenQueries: [Query: Query] = [:]
  /// The arguments of MySQL's SUM, MIN and MAX that have hidden digits, by their unrounded forms: see `GroupTable`.
  var shownArguments: [TypedExpression: TypedExpression] = [:]
  /// Whether one of them is MySQL's MATCH.
  var hasMatch = false
}
