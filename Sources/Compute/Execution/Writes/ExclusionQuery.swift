import Metadata
import SQLTypes

/// Finds two rows that an exclusion constraint does not allow together.
package struct ExclusionQuery {
  /// The constraint's columns and expressions as SQL.
  let parts: [String]
  let operators: [String]

  package init(parts: [String], operators: [String]) { (self.parts, self.operators) = (parts, operators) }

  /// Gives the keys of both rows, or no row.
  ///
  /// - Parameters:
  ///   - first: what follows FROM for the candidates of one side; `second` is the same for the other.
  ///   - place: tells rows apart.
  package func sql(_ first: String, _ second: String, place: String) -> String {
    let list = parts.enumerated().map { "\($1) AS k\($0)" }.joined(separator: ", ") + ", \(place) AS place"
    let tests = operators.enumerated().map { "a.k\($0) \($1) b.k\($0)" } + ["a.place <> b.place"]
    let keys = ["a", "b"].flatMap { side in parts.indices.map { "\(side).k\($0)" } }.joined(separator: ", ")
    let sides =
      first == second
      ? "WITH a AS MATERIALIZED (SELECT \(list) FROM \(first)) SELECT \(keys) FROM a, a AS b"
      : "SELECT \(keys) FROM (SELECT \(list) FROM \(first)) AS a, (SELECT \(list) FROM \(second)) AS b"
    return "\(sides) WHERE \(tests.joined(separator: " AND ")) LIMIT 1"
  }
}

extension ViolationDetail {
  /// The detail for a row of an `ExclusionQuery`.
  package func conflict(_ parts: [IndexDefinition.Part], _ keys: [StoredValue], with words: String) -> String {
    let other = key(parts, Array(keys.dropFirst(parts.count))).dropFirst("Key".count)
    return "\(key(parts, Array(keys.prefix(parts.count)))) conflicts with \(words)\(other)."
  }
}
