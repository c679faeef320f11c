/// The keys that a condition looks for in an index of texts: a matching row has all keys of one of the alternatives.
package struct KeySearch: Sendable, Equatable {
  /// Ends a key that stands for all that begin with it. No text sorts behind it.
  package static let prefixMark = "\u{10FFFF}"
  /// The keys of an alternative that are looked up; the rarest ones.
  package static let probedKeys = 3
  private static let maximumAlternatives = 64

  /// No index helps.
  package static let everything = KeySearch([[]], isExact: false)

  package private(set) var alternatives: [[String]]
  /// Whether all rows that the index finds match.
  package private(set) var isExact: Bool

  package init(_ alternatives: [[String]], isExact: Bool) {
    self.alternatives = alternatives.contains(where: \.isEmpty) ? [[]] : alternatives
    // Only the first key may be a prefix, and which one is first depends on the rows.
    self.isExact =
      isExact
      && alternatives.allSatisfy { keys in
        keys.count == 1
          || (2...Self.probedKeys).contains(keys.count) && !keys.contains { $0.hasSuffix(Self.prefixMark) }
      }
  }

  package static func any(_ searches: [KeySearch]) -> KeySearch {
    KeySearch(searches.flatMap(\.alternatives), isExact: searches.allSatisfy(\.isExact))
  }

  /// Searches that would multiply into too many alternatives are left out.
  package static func all(_ searches: [KeySearch]) -> KeySearch {
    var (product, isExact) = ([[String]](arrayLiteral: []), true)
    for search in searches.sorted(by: { $0.alternatives.count < $1.alternatives.count }) {
      let fits = product == [[]] || product.count * search.alternatives.count <= maximumAlternatives
      if fits { product = product.flatMap { keys in search.alternatives.map { keys + $0 } } }
      isExact = isExact && fits && search.isExact
    }
    return KeySearch(product, isExact: isExact)
  }

  /// An array of arrays.
  package var json: String { "[" + alternatives.map(Self.json).joined(separator: ",") + "]" }

  package static func json(_ keys: [String]) -> String { "[" + keys.map(JSONValue.quoted).joined(separator: ",") + "]" }
}
