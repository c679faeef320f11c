import SQLTypes

/// The edit distance between texts, with a cost for each kind of edit (Wagner and Fischer, 1974).
package struct Levenshtein {
  private static let maximumLength = 255
  private let insertion, deletion, substitution: Int64

  package init(insertion: Int64, deletion: Int64, substitution: Int64) {
    (self.insertion, self.deletion, self.substitution) = (insertion, deletion, substitution)
  }

  /// - Parameter limit: a greater distance may be given as `limit + 1`. A negative one has no effect.
  package func distance(from source: String, to target: String, limit: Int64) throws(SQLError) -> Int64 {
    let (old, new) = (Array(source.unicodeScalars), Array(target.unicodeScalars))
    let isTrivial = old.isEmpty || new.isEmpty
    guard isTrivial || max(old.count, new.count) <= Self.maximumLength else {
      throw SQLError(
        .invalidParameterValue, "levenshtein argument exceeds maximum length of \(Self.maximumLength) characters")
    }
    var distance = Int64(old.count) * deletion + Int64(new.count) * insertion
    if !isTrivial { distance = min(cheapestEdits(old, new), limit < 0 ? .max : limit + 1) }
    guard Int32(exactly: distance) != nil else { throw SQLError(.numericValueOutOfRange, "integer out of range") }
    return distance
  }

  private func cheapestEdits(_ old: [Unicode.Scalar], _ new: [Unicode.Scalar]) -> Int64 {
    // From each prefix of the old text to the part of the new one that has been read.
    var costs = (0...old.count).map { Int64($0) * deletion }
    for letter in new {
      var diagonal = costs[0]
      costs[0] += insertion
      for place in old.indices {
        let replaced = diagonal + (old[place] == letter ? 0 : substitution)
        diagonal = costs[place + 1]
        costs[place + 1] = min(replaced, min(diagonal + insertion, costs[place] + deletion))
      }
    }
    return costs[old.count]
  }
}
