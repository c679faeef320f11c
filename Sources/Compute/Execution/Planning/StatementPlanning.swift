import Metadata
import SQLPlan

/// The planners for a session's statements.
extension ComputeSession {
  /// A planner for the current image.
  ///
  /// - Parameter isOwn: for a statement that the compute node itself has written.
  package func planner(isOwn: Bool = false) -> Planner {
    var info = info
    (info.variables, info.ignoresPolicies) = (isOwn ? nil : routines.statement?.variables, isOwn || isAltering)
    info.transactionMicroseconds = transactionMicroseconds
    var planner = Planner(image: image, session: info, parse: CatalogText.parse)
    planner.evaluate = KeyExpressions.evaluate
    planner.givenRelations = routines.storedParts.mapValues(\.columns)
    return planner
  }

  /// The planner for an image that is not recorded yet, or not any more.
  package func alterationPlanner(_ image: Image) -> Planner {
    var info = info
    info.transactionMicroseconds = transactionMicroseconds
    return Planner(image: image, session: info, parse: CatalogText.parse)
  }
}
