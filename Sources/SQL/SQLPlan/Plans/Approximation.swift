import Metadata
import SQLTypes

/// A construct that often, but not always, has PostgreSQL's result. Its statement runs with a warning.
package enum Approximation: Sendable, Hashable {
  case xmin, xid8, arrayOfDomainArrays, storedDomain, storedNames

  package var warning: SQLError {
    switch self {
    case .xmin:
      SQLError(
        .warning, "xmin is a hash of the row's values, not a transaction ID",
        hint: "Only test whether it equals an earlier xmin of the same row.")
    case .xid8: SQLError(.warning, "type xid8 is an alias for bigint", detail: "Its values are signed.")
    case .arrayOfDomainArrays:
      SQLError(
        .warning, "an array of a domain over an array becomes a multidimensional array",
        hint: "Cast the elements to the domain's base type.")
    case .storedDomain:
      SQLError(
        .warning, "pg_typeof and polymorphic functions see a domain's base type in a table's definition",
        hint: "Cast the argument to the base type.")
    case .storedNames:
      SQLError(
        .warning, "this expression sees the names that the array's objects had when they were stored",
        hint: "Store the values again after you rename an object.")
    }
  }
}

extension PlanDependencies {
  mutating func note(_ approximation: Approximation) {
    if !approximations.contains(approximation) { approximations.append(approximation) }
  }
}

extension Planner {
  /// The approximations in the stored text of a check, an index or a generated column.
  package func approximations(in text: String, table: String, columns: [ColumnDefinition]) -> [Approximation] {
    let none = ObjectID(rawValue: 0)
    let stored = TableExpressions(
      TableDefinition(id: none, schemaID: none, name: table, ownerID: none, columns: columns),
      markingDomains.forStoredText)
    // In this clause, values keep their domains.
    stored.analyzer.clause = .whereClause
    guard let value = try? stored.analyze(text) else { return [] }
    let printsNames = value.contains {
      guard case .call(let call) = $0, call.arguments.contains(where: \.type.holdsNames) else { return false }
      return call.isCast && (call.type.elementType ?? call.type).category == .string
        || ["concat", "concat_ws", "format"].contains(call.signature.name)
    }
    var found = stored.analyzer.dependencies
    if found.passesDomain { found.note(.storedDomain) }
    if printsNames, !value.needsComputeNode { found.note(.storedNames) }
    return found.approximations
  }
}
