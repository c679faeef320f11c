import Metadata
import SQLTypes

extension ForeignKeyDefinition.Action {
  /// `pg_constraint.confdeltype`.
  var letter: String {
    switch self {
    case .noAction: "a"
    case .restrict: "r"
    case .cascade: "c"
    case .setNull: "n"
    case .setDefault: "d"
    }
  }
}
