import SQLTypes

/// Which rows of a relation of the system catalog a query needs: those with these values in a column.
package struct VirtualKey: Sendable {
  package enum Source: Sendable {
    case values([PlanParameter])
    /// A regular expression. It is a key if it matches one name only: `^(name)$`.
    case pattern(PlanParameter)
    /// A pattern of LIKE for names, as JDBC and ODBC ask.
    case like(PlanParameter)
    /// The values of a column of another input, by their indexes; that input is loaded before.
    case input(Int, column: Int)
    case comparisons([Comparison])
  }

  /// A column on the left, and a value of the same type; with `=`, any of several.
  package struct Comparison: Sendable {
    package var column: String
    package var symbol: String
    package var values: [PlanParameter]

    package init(column: String, symbol: String, values: [PlanParameter]) {
      (self.column, self.symbol, self.values) = (column, symbol, values)
    }
  }

  package var key: CatalogKey
  package var source: Source

  package init(key: CatalogKey, source: Source) { (self.key, self.source) = (key, source) }
}

extension VirtualKey {
  func bound(_ parameters: [StoredValue]) -> VirtualKey {
    var copy = self
    switch source {
    case .values(let values): copy.source = .values(values.map { $0.bound(parameters) })
    case .pattern(let pattern): copy.source = .pattern(pattern.bound(parameters))
    case .like(let pattern): copy.source = .like(pattern.bound(parameters))
    case .input: break
    case .comparisons(let all):
      copy.source = .comparisons(
        all.map { Comparison(column: $0.column, symbol: $0.symbol, values: $0.values.map { $0.bound(parameters) }) })
    }
    return copy
  }
}
