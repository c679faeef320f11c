/// The two first characters of a SQLSTATE (PostgreSQL 15 manual, appendix A), for the classes that Kunlog tells apart.
package enum ErrorClass: Sendable {
  case connection, notSupported, cardinality, data, constraint, triggeredChange, schemaName, rollback, syntaxOrAccess
  case checkOption, resources, objectState, intervention, system
  /// MySQL's SIGNAL, and the errors that only have a number of MySQL's.
  case mysql
  case other
}

extension SQLState {
  package var errorClass: ErrorClass {
    switch String(rawValue.prefix(2)) {
    case "08": .connection
    case "0A": .notSupported
    case "21": .cardinality
    case "22": .data
    case "23": .constraint
    case "27": .triggeredChange
    case "3F": .schemaName
    case "40": .rollback
    case "42": .syntaxOrAccess
    case "44": .checkOption
    case "45": .mysql
    case "53": .resources
    case "55": .objectState
    case "57": .intervention
    case "58", "XX": .system
    default: rawValue.first == "M" ? .mysql : .other
    }
  }
}

extension SQLError {
  package static let concurrentUpdate = SQLError(
    .serializationFailure, "could not serialize access due to concurrent update")

  package var errorClass: ErrorClass { sqlState.errorClass }

  /// A row's values are at fault, so other rows, or the same in another order, may succeed.
  package var isCausedByRows: Bool {
    [.cardinality, .data, .constraint, .triggeredChange, .checkOption, .mysql].contains(errorClass)
  }

  /// The cluster has rolled the transaction back for a reason that a single server does not have. It can run again as it is.
  package var isCausedByCluster: Bool { cause == .tableMoved || cause == .slowCommit }

  /// A conflict, a lock that is not free, a timeout, a cancel or a lost connection. Doing the work in another way would not help.
  package var isCausedByOthers: Bool { [.connection, .rollback, .objectState, .intervention].contains(errorClass) }
}
