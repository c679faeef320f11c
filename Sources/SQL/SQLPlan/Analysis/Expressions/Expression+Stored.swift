import SQLTree
import SQLTypes

extension Expression {
  /// The function that encloses a `stored` expression. No client can write this name.
  static let storedMarker = ["", "", "pg_catalog", "stored expression"]

  /// An expression of the catalog, for a tree that the compute node builds. Functions and collations in it keep their meaning,
  /// whatever the session's search path is.
  package static func stored(_ text: String, parse: Planner.Parse) throws(SQLError) -> Expression {
    guard let expression = try parse("SELECT \(text)").first?.statement.onlyExpression else {
      throw SQLError(.internalError, "expression \"\(text)\" of the catalog cannot be read")
    }
    return .function(FunctionCall(name: storedMarker, arguments: [expression]))
  }
}
