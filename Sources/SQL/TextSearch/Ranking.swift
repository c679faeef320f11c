import Glibc

/// `ts_rank` and `ts_rank_cd` (manual, 12.3.3). They compute in single precision where PostgreSQL does.
package struct Ranking {
  private typealias Position = TextVector.Position

  private let vector: StoredVector
  private let query: TextQuery
  /// For D, C, B and A.
  private var weights: [Float] = [0.1, 0.2, 0.4, 1]

  /// - Parameter given: a negative one stands for its default.
  package init(_ vector: StoredVector, _ query: TextQuery, weights given: [Float]? = nil) throws(SQLError) {
    (self.vector, self.query) = (vector, query)
    guard let given else { return }
    guard given.count >= 4 else { throw SQLError(SQLState(rawValue: "2202E"), "array of weight is too short") }
    guard given.prefix(4).allSatisfy({ $0 <= 1 }) else { throw SQLError(.invalidParameterValue, "weight out of range") }
    weights = zip(given, weights).map { $0 < 0 ? $1 : $0 }
  }

  // MARK: By frequency

  package func byFrequency(normalization: Int) -> Float {
    var terms = query.terms
    if terms.count > 1 {
      var seen: Set<[UInt8]> = []
      terms = terms.reversed().filter { seen.insert($0.word).inserted }.sorted {
        $0.word.lexicographicallyPrecedes($1.word)
      }
    }
    var rank: Float =
      switch query {
      case .and where terms.count > 1, .phrase where terms.count > 1: closeness(terms)
      default: frequency(terms)
      }
    guard normalization != 0 || rank < 0 else { return rank }
    let (words, positions) = vector.counts
    guard words > 0 else { return 0 }
    if rank < 0 { rank = 1e-20 }
    if normalization & 1 != 0 { rank = Float(Double(rank) / log2(Double(positions + 1))) }
    if normalization & 2 != 0 { rank /= Float(positions) }
    if normalization & 8 != 0 { rank /= Float(words) }
    if normalization & 16 != 0 { rank = Float(Double(rank) / log2(Double(words + 1))) }
    return normalization & 32 != 0 ? rank / (rank + 1) : rank
  }

  /// The n-th occurrence of a word counts 1/n², but the heaviest one counts whole.
  private func frequency(_ terms: [TextQuery.Term]) -> Float {
    let sumOfInverseSquares = 1.64493406685
    var rank: Float = 0
    for positions in terms.flatMap(vector.entries) {
      var (sum, heaviest) = (Float(0), (weight: Float(-1), square: Float(1)))
      for (index, position) in (positions.isEmpty ? [Position(0)] : positions).enumerated() {
        let (weight, square) = (weights[Int(position.weight)], Float((index + 1) * (index + 1)))
        sum += weight / square
        if weight > heaviest.weight { heaviest = (weight, square) }
      }
      rank = Float(
        Double(rank) + Double(heaviest.weight + sum - heaviest.weight / heaviest.square) / sumOfInverseSquares)
    }
    return rank / Float(terms.count)
  }

  /// Each pair of occurrences of different terms counts by its distance. Negative if there is none.
  private func closeness(_ terms: [TextQuery.Term]) -> Float {
    var rank: Float = -1
    var earlier: [[Position]] = []
    for term in terms {
      let entries = vector.entries(term)
      for own in entries where !Interruption.isRequested {
        for others in earlier {
          for one in own.isEmpty ? [Position(.max)] : own {
            for other in others.isEmpty ? [Position(.max)] : others
            where one.place != other.place || own.isEmpty || others.isEmpty {
              let distance = abs(one.place - other.place)
              let nearness = Self.nearness(distance)
              let share = (weights[Int(one.weight)] * weights[Int(other.weight)] * nearness).squareRoot()
              rank = rank < 0 ? share : Float(1 - (1 - Double(rank)) * (1 - Double(share)))
            }
          }
        }
      }
      earlier += entries.suffix(1)
    }
    return rank
  }

  private static func nearness(_ distance: Int) -> Float {
    let growth: Double = exp(Double(distance) / 1.5 - 2)
    return (1...100).contains(distance) ? Float(1 / (1.005 + 0.05 * growth)) : 1e-30
  }

  // MARK: By cover density

  /// A word of the document, with the terms that it matches.
  private struct Hit {
    var position: Position
    var terms: [TextQuery.Term]
  }

  package func byCoverDensity(normalization: Int) -> Float {
    let hits = hits
    var (rank, centers, start) = (0.0, [Double](), 0)
    while let cover = cover(hits, from: start), !Interruption.isRequested {
      let (first, last) = (hits[cover.lowerBound].position.place, hits[cover.upperBound].position.place)
      let inverses: Double = hits[cover].map { 1 / Double(weights[Int($0.position.weight)]) }.reduce(0, +)
      let noise = last - first - (cover.count - 1)
      rank += Double(cover.count) / inverses / Double(1 + (noise < 0 ? (cover.count - 1) / 2 : noise))
      centers.append(Double(first + last) / 2)
      start = cover.lowerBound + 1
    }
    guard rank > 0, normalization != 0 else { return Float(rank) }
    let (words, positions) = vector.counts
    var density = 0.0
    for (one, next) in zip(centers, centers.dropFirst()) where one < next { density += 1 / (next - one) }
    if normalization & 1 != 0 { rank /= log(Double(positions + 1)) }
    if normalization & 2 != 0 { rank /= Double(positions) }
    if normalization & 4 != 0, density > 0 { rank /= Double(centers.count) / density }
    if normalization & 8 != 0 { rank /= Double(words) }
    if normalization & 16 != 0 { rank /= log2(Double(words + 1)) }
    return Float(normalization & 32 != 0 ? rank / (rank + 1) : rank)
  }

  private var hits: [Hit] {
    var all: [Hit] = []
    for term in Set(query.terms).sorted(by: { $0.word.lexicographicallyPrecedes($1.word) }) {
      all += vector.entries(term).joined().filter { term.accepts(weight: $0.weight) }.map {
        Hit(position: $0, terms: [term])
      }
    }
    var merged: [Hit] = []
    for hit in all.sorted(by: { ($0.position.place, $0.position.weight) < ($1.position.place, $1.position.weight) }) {
      // Terms with weights or a prefix can match the same word.
      if let last = merged.last, last.position == hit.position, last.terms[0] != hit.terms[0],
        hit.terms[0].word == last.terms[0].word
          || last.terms[0].isPrefix && hit.terms[0].word.starts(with: last.terms[0].word)
      {
        merged[merged.count - 1].terms += hit.terms
      } else {
        merged.append(hit)
      }
    }
    return merged
  }

  /// The first run of hits that matches the query and has no shorter one at its end.
  private func cover(_ hits: [Hit], from start: Int) -> ClosedRange<Int>? {
    func firstMatch(_ indexes: some Sequence<Int>) -> Int? {
      var seen: [TextQuery.Term: [Int]] = [:]
      return indexes.first { index in
        for term in hits[index].terms { seen[term, default: []].append(hits[index].position.place) }
        return query.isMatched { seen[$0] ?? [] }
      }
    }
    guard let last = firstMatch(start..<hits.count), let first = firstMatch((start...last).reversed()) else {
      return nil
    }
    return first...last
  }
}
