import Metadata
import SQLTree
import SQLTypes
import TabletSQL

extension IndexDefinition {
  /// Whether lookups by its columns can use it whatever rows they look for.
  var servesAllRows: Bool { options.condition == nil && options.isOrdered }
}
