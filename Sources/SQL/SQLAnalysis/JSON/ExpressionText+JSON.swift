import SQLTree
import SQLTypes

extension ExpressionText {
  /// A construct of SQL/JSON that a default or a check can have.
  static func text(_ call: FunctionCall, _ clauses: JSONClauses) throws(SQLError) -> String {
    let values = try call.arguments.enumerated().map { place, value throws(SQLError) in
      try text(value) + (clauses.formatted.contains(place) ? " FORMAT JSON" : "")
    }
    let (function, unique) = (call.name[0], clauses.hasUniqueKeys ? " WITH UNIQUE KEYS" : "")
    var inner: String
    switch function {
    case JSONClauses.predicate:
      return "(\(values[0]) IS JSON\(clauses.itemType == "any" ? "" : " " + clauses.itemType.uppercased())\(unique))"
    case "json_object":
      inner = stride(from: 0, to: values.count, by: 2).map { "\(values[$0]) : \(values[$0 + 1])" }.joined(
        separator: ", ")
      if clauses.reversesNulls { inner += " ABSENT ON NULL" }
    case "json_exists", "json_value", "json_query":
      let passed = zip(values.dropFirst(2), clauses.variables).map { "\($0) AS \(quoteIdentifier($1))" }
      inner = "\(values[0]), \(values[1])" + (passed.isEmpty ? "" : " PASSING " + passed.joined(separator: ", "))
    default: inner = values.joined(separator: ", ") + (clauses.reversesNulls ? " NULL ON NULL" : "")
    }
    inner += unique
    if let type = clauses.returning { inner += (inner.isEmpty ? "" : " ") + "RETURNING \(try name(type))" }
    if let wrapper = clauses.wrapper { inner += " WITH \(wrapper.rawValue.uppercased()) WRAPPER" }
    if clauses.omitsQuotes { inner += " OMIT QUOTES" }
    for case (let behavior?, let event) in [(clauses.onEmpty, "EMPTY"), (clauses.onError, "ERROR")] {
      let value = if case .argument(let index) = behavior { " " + values[index] } else { "" }
      inner += " \(behavior.keyword)\(value) ON \(event)"
    }
    return "\(function.uppercased())(\(inner))"
  }
}
