import LocalSQL
import Metadata
import SQLPlanner
import SessionCore

/// The planners for a session's statements.
extension SessionState {
  /// A planner for the current image.
  package func planner(for own: InternalStatement? = nil) -> Planner {
    var info = info
    (info.variables, info.ignoresPolicies) = (
      own == nil ? routines.statement?.variables : nil, own != nil || isAltering
    )
    if case .key? = own?.source { info.ignoresUserOperators = true }
    info.transactionMicroseconds = transactionMicroseconds
    var planner = Planner(image: image, session: info, parse: CatalogText.parse)
    planner.evaluate = KeyExpressions.evaluate
    planner.checksUsage = own == nil && checksUsageAtLookup
    guard case .key(let key)? = own?.source, let index = key.indexID.flatMap({ image.indexes[$0] }),
      let table = image.tables[index.tableID]
    else { return planner }
    return planner.keepingFunctions(of: index, on: table)
  }

  /// The planner for an image that is not recorded yet, or not any more.
  package func alterationPlanner(_ image: Image) -> Planner {
    var info = info
    info.transactionMicroseconds = transactionMicroseconds
    return Planner(image: image, session: info, parse: CatalogText.parse)
  }
}
