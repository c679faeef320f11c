// What a GIN index can look up for `@?` and `@@`.
extension JSONPath {
  /// Documents such as `{"a": {"b": 1}}`. Each document that the path accepts has their scalars under the same names, with or
  /// without arrays in between.
  ///
  /// - Parameter isPredicate: the path must be true, and not only find an item.
  package func requiredValues(isPredicate: Bool) -> [JSONValue] {
    isPredicate ? root.values(forTruthAt: nil) : root.items(at: nil).values
  }
}

extension JSONPath.Node {
  /// The names that lead to its items, or nil if they are unknown, and the values that its filters require.
  ///
  /// - Parameter current: the names that lead to `@`.
  fileprivate func items(at current: [String]?) -> (names: [String]?, values: [JSONValue]) {
    switch self {
    case .symbol("$"): return ([], [])
    case .symbol("@"): return (current, [])
    case .step(let base, let step):
      let (names, values) = base.items(at: current)
      switch step {
      case .member(let name?): return (names.map { $0 + [name] }, values)
      case .elements: return (names, values)
      case .filter(let test): return (names, values + test.values(forTruthAt: names))
      default: return (nil, values)
      }
    default: return (nil, [])
    }
  }

  fileprivate func values(forTruthAt current: [String]?) -> [JSONValue] {
    switch self {
    case .binary("&&", let left, let right): return left.values(forTruthAt: current) + right.values(forTruthAt: current)
    case .binary("==", let path, .literal(let value)), .binary("==", .literal(let value), let path):
      let (names, values) = path.items(at: current)
      guard let names else { return values }
      return values + [names.reversed().reduce(value) { .object([.init(key: $1, value: $0)]) }]
    case .unary("exists", let path): return path.items(at: current).values
    default: return []
    }
  }
}
