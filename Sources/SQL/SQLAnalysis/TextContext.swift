import Metadata
import SQLTypes

/// Where the text being analysed comes from: the statement, a view, a policy, a stored expression or an inlined function.
/// Every change is undone at the end of that text, so the value can be restored as a whole.
package struct TextContext {
  /// The text to which locations refer; nil within a view or a default, whose text the user does not see.
  package var text: String?
  /// The nesting of views, policies and inlined functions.
  var depth = 0
  /// The `depth` at which a `StoredExpression` is being analysed.
  var storedDepth: Int?
  /// Whether it is a client's text, and the planner `checksUsage`.
  var checksUsage = false
  package var viewOwner: ObjectID?
  /// The `viewOwner` of the nearest view around this one that has one.
  var outerViewOwner: ObjectID?
  /// See `SelectStatement.viewCollation`.
  var viewCollation: UInt16?
  /// Tables whose policies are being analysed.
  var policyTables: [ObjectID] = []
  /// See `Planner.formerGeneration`; also set within the expressions of an older index.
  package var formerGeneration: FunctionGeneration?
  /// Within a stored expression of MySQL's dialect, its `StoredGeneration`; 0 if it is older than feature level 29.
  var expressionLevel: UInt32?
  /// Whether that expression follows the session's `MySQLSettings.forTables`, as defaults always do.
  var followsSession = false
  /// See `RowwisePlanner.rowCondition`.
  package var isInRowCondition = false

  mutating func enterView(ownedBy owner: ObjectID?) {
    (outerViewOwner, viewOwner) = (viewOwner ?? outerViewOwner, owner)
  }
}
