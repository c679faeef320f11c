// What a query matches, and what an index can find of it.
extension TextQuery {
  /// The ascending places of a term in a document; nil if it is there without positions.
  typealias Places = (Term) -> [Int]?

  func isMatched(_ places: Places) -> Bool {
    switch self {
    case .term(let term): places(term)?.isEmpty != true
    case .not(let inner): !inner.isMatched(places)
    case .and(let items): items.allSatisfy { $0.isMatched(places) }
    case .or(let items): items.contains { $0.isMatched(places) }
    case .phrase: ends(places)?.isNowhere == false
    }
  }

  /// Where the matches of a part of a phrase end.
  private struct Ends {
    var places: [Int] = []
    /// They end everywhere but at `places`.
    var isInverted = false
    /// From a match's first word to its last.
    var width = 0

    var isNowhere: Bool { places.isEmpty && !isInverted }
    var inverted: Ends { Ends(places: places, isInverted: !isInverted, width: width) }

    func widened(to new: Int) -> Ends {
      Ends(places: places.map { $0 + new - width }, isInverted: isInverted, width: new)
    }

    func intersection(_ other: Ends) -> Ends {
      let (own, others) = (Set(places), Set(other.places))
      let kept =
        switch (isInverted, other.isInverted) {
        case (false, false): own.intersection(others)
        case (false, true): own.subtracting(others)
        case (true, false): others.subtracting(own)
        case (true, true): own.union(others)
        }
      return Ends(places: kept.sorted(), isInverted: isInverted && other.isInverted, width: width)
    }
  }

  /// nil if that depends on positions which the document lacks.
  private func ends(_ places: Places) -> Ends? {
    switch self {
    case .term(let term): return places(term).map { Ends(places: $0) }
    case .not(let inner): return inner.ends(places)?.inverted
    case .phrase, .and:
      var parts: [Ends?] = []
      for child in children {
        parts.append(child.ends(places))
        if parts.last??.isNowhere == true { return Ends() }
      }
      guard case let known = parts.compactMap({ $0 }), known.count == parts.count else { return nil }
      guard case .phrase(_, let distance, _) = self else {
        let width = known.map(\.width).max() ?? 0
        return known.dropFirst().reduce(known[0].widened(to: width)) { $0.intersection($1.widened(to: width)) }
      }
      return known[0].widened(to: known[0].width + distance + known[1].width).intersection(known[1])
    case .or(let items):
      guard case let known = items.compactMap({ $0.ends(places) }), known.count == items.count else { return nil }
      let found = known.filter { !$0.isNowhere }
      let width = found.map(\.width).max() ?? 0
      return found.reduce(Ends(isInverted: true, width: width)) { $0.intersection($1.widened(to: width).inverted) }
        .inverted
    }
  }

  /// What an index looks for. Each matching document has all terms of one of the alternatives.
  package var search: KeySearch {
    switch self {
    case .term(let term):
      let key = String(decoding: term.word, as: UTF8.self)
      return KeySearch([[term.isPrefix ? key + KeySearch.prefixMark : key]], isExact: term.weights == 0)
    case .not: return .everything
    case .or(let items): return .any(items.map(\.search))
    case .and(let items): return .all(items.map(\.search))
    case .phrase: return KeySearch(KeySearch.all(children.map(\.search)).alternatives, isExact: false)
    }
  }

  /// `querytree`: the part that an index can serve; nil if there is none.
  package var indexable: TextQuery? {
    let kept = children.compactMap(\.indexable)
    switch self {
    case .term: return self
    case .not: return nil
    case .or(let items): return kept.count == items.count ? .or(kept) : nil
    case .and: return kept.count > 1 ? .and(kept) : kept.first
    case .phrase(_, let distance, _): return kept.count > 1 ? .phrase(kept[0], distance: distance, kept[1]) : kept.first
    }
  }

  /// `ts_rewrite`. The operands of `&` and `|` may be in any order.
  package func replacing(_ target: TextQuery, with substitute: TextQuery?) -> TextQuery? {
    if self == target { return substitute }
    func joined(_ items: [TextQuery], _ operation: Operator) -> TextQuery? {
      items.dropFirst().reduce(items.first) { $0.map { [item = $1] in TextQuery($0, operation, item) } }
    }
    var (rest, found) = (children, [TextQuery]())
    switch (self, target) {
    case (.and, .and(let wanted)), (.or, .or(let wanted)):
      if wanted.allSatisfy(rest.contains) {
        (rest, found) = (rest.filter { !wanted.contains($0) }, [substitute].compactMap { $0 })
      }
    default: break
    }
    let items = rest.compactMap { $0.replacing(target, with: substitute) } + found
    switch self {
    case .term: return self
    case .not: return items.first.map(TextQuery.not)
    case .and: return joined(items, .and)
    case .or: return joined(items, .or)
    case .phrase(_, let distance, _): return joined(items, .phrase(distance))
    }
  }
}
