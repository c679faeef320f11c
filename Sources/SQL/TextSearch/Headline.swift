/// `ts_headline` (manual, 12.3.4): the part of a document that shows best why it matches, with the query's words marked.
package struct Headline {
  private struct Token {
    var kind: TokenKind
    var bytes: ArraySlice<UInt8>
    var place: Int
    /// The terms of the query that it matches.
    var terms: [TextQuery.Term]

    /// A URL or hyphenated word, which is shown by its parts.
    var isCompound: Bool { [.url, .numhword, .asciihword, .hword].contains(kind) }
    /// A word counts once for each term that it matches, as in PostgreSQL.
    var words: Int { kind == .blank || kind == .tag || isCompound ? 0 : max(1, terms.count) }
    var hits: Int { terms.isEmpty ? 0 : 1 }
  }

  private var tokens: [Token] = []
  private let query: TextQuery?
  private let options: HeadlineOptions

  package init(_ document: String, _ query: TextQuery?, _ options: HeadlineOptions, _ analyzer: TextAnalyzer)
    throws(SQLError)
  {
    (self.query, self.options) = (query, options)
    let terms = query?.terms ?? []
    var tokens: [Token] = []
    try analyzer.forEachToken(document) { kind, bytes, lexeme, place in
      let matched = lexeme.map { word in terms.filter { $0.isPrefix ? word.starts(with: $0.word) : word == $0.word } }
      tokens.append(Token(kind: kind, bytes: bytes, place: TextVector.Position(place).place, terms: matched ?? []))
    }
    self.tokens = tokens
  }

  package var text: String {
    var chosen = options.maximumFragments > 0 ? fragments() : options.highlightsAll ? [tokens.indices] : excerpt()
    if chosen.isEmpty { chosen = [0..<(forward(from: 0, words: options.minimumWords))] }
    var (bytes, end) = ([UInt8](), Int?.none)
    for range in chosen.sorted(by: { $0.lowerBound < $1.lowerBound }) {
      if let end, end < range.lowerBound { bytes += options.delimiter.utf8 }
      for token in tokens[range.dropFirst(max(0, (end ?? 0) - range.lowerBound))] where !token.isCompound {
        if token.kind == .tag, !options.highlightsAll {
          bytes.append(0x20)
        } else {
          bytes += token.terms.isEmpty ? token.bytes : Array(options.start.utf8) + token.bytes + options.stop.utf8
        }
      }
      end = max(end ?? 0, range.upperBound)
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  private func words(_ range: Range<Int>) -> Int { tokens[range].reduce(0) { $0 + $1.words } }
  private func hits(_ range: Range<Int>) -> Int { tokens[range].reduce(0) { $0 + $1.hits } }

  /// The place behind so many words.
  private func forward(from start: Int, words: Int, before limit: Int = .max) -> Int {
    var (end, count) = (start, 0)
    while end < min(limit, tokens.count), count < words { (end, count) = (end + 1, count + tokens[end].words) }
    return end
  }

  /// Whether a headline should not begin or end with this token.
  private func isPoorEnd(_ index: Int) -> Bool {
    guard tokens.indices.contains(index), case let token = tokens[index], token.terms.isEmpty else { return false }
    return token.words == 0 || token.bytes.count <= options.shortWord
      || [.sfloat, .version, .float, .int, .uint, .scheme, .entity].contains(token.kind)
  }

  /// For each hit, the shortest run of tokens from there that matches the query, if there is one nearby.
  private func covers() -> [Range<Int>] {
    guard let query else { return [] }
    let reach = max(options.maximumWords * 10, 100).multipliedReportingOverflow(by: max(1, options.maximumFragments))
    let found = tokens.indices.filter { !tokens[$0].terms.isEmpty }
    return found.indices.compactMap { first in
      var seen: [TextQuery.Term: [Int]] = [:]
      for last in found[first...] {
        guard reach.overflow || last - found[first] < reach.partialValue, !Interruption.isRequested else { break }
        for term in tokens[last].terms { seen[term, default: []].append(tokens[last].place) }
        if query.isMatched({ seen[$0] ?? [] }) { return found[first]..<last + 1 }
      }
      return nil
    }
  }

  // MARK: One excerpt

  /// Best is one with a whole cover, then one with many hits, then one that ends well.
  private func excerpt() -> [Range<Int>] {
    var best: (range: Range<Int>, score: (Int, Int, Int))?
    for cover in covers() {
      let range = excerpt(around: cover)
      let score = (range.upperBound >= cover.upperBound ? 1 : 0, hits(range), isPoorEnd(range.upperBound - 1) ? 0 : 1)
      if best.map({ score > $0.score }) != false { best = (range, score) }
    }
    return best.map { [$0.range] } ?? []
  }

  private func excerpt(around cover: Range<Int>) -> Range<Int> {
    var (start, end) = (
      cover.lowerBound, forward(from: cover.lowerBound, words: options.maximumWords, before: cover.upperBound)
    )
    var count = words(start..<end)
    guard count < options.maximumWords else {
      // A cover that is too long is cut at a good word.
      var next = min(end, cover.upperBound - 1)
      while count > options.minimumWords, isPoorEnd(next) {
        (count, end, next) = (count - tokens[next].words, next, next - 1)
      }
      return start..<end
    }
    while end < tokens.count, count < options.maximumWords, count < options.minimumWords || isPoorEnd(end - 1) {
      (count, end) = (count + tokens[end].words, end + 1)
    }
    guard count < options.minimumWords else { return start..<end }
    while start > 0, count < options.maximumWords, count < options.minimumWords || isPoorEnd(start) {
      (count, start) = (count + tokens[start - 1].words, start - 1)
    }
    return start..<end
  }

  // MARK: Fragments

  /// Best are those with many hits, then short ones.
  private func fragments() -> [Range<Int>] {
    var candidates = covers().flatMap(parts).map { (range: $0.range, words: $0.words, hits: $0.hits) }
    var chosen: [Range<Int>] = []
    while chosen.count < options.maximumFragments,
      let best = candidates.min(by: { ($1.hits, $0.words) < ($0.hits, $1.words) })
    {
      let range = stretched(best.range, words: best.words) { index in !chosen.contains { $0.contains(index) } }
      chosen.append(range)
      candidates.removeAll { $0.range.overlaps(range) }
    }
    return chosen
  }

  /// A cover in parts of at most `maximumWords` that begin and end with hits.
  private func parts(of cover: Range<Int>) -> [(range: Range<Int>, words: Int, hits: Int)] {
    var (parts, next) = ([(range: Range<Int>, words: Int, hits: Int)](), cover.lowerBound)
    while let start = (next..<cover.upperBound).first(where: { tokens[$0].hits > 0 }) {
      let limit = forward(from: start, words: options.maximumWords, before: cover.upperBound)
      next =
        limit >= cover.upperBound - 1 ? cover.upperBound : ((start...limit).last { tokens[$0].hits > 0 } ?? start) + 1
      let dropped = next <= limit && limit < cover.upperBound ? words(next..<limit + 1) : 0
      parts.append((start..<next, words(start..<limit) - dropped, hits(start..<limit)))
    }
    return parts
  }

  /// With as many words around it as are allowed, half of them before it.
  private func stretched(_ range: Range<Int>, words given: Int, isFree: (Int) -> Bool) -> Range<Int> {
    guard given < options.maximumWords else { return range }
    var (start, end, count) = (range.lowerBound, range.upperBound, given)
    while start > 0, count - given < (options.maximumWords - given) / 2, isFree(start - 1) {
      (count, start) = (count + tokens[start - 1].words, start - 1)
    }
    while start < range.lowerBound, isPoorEnd(start) { (count, start) = (count - tokens[start].words, start + 1) }
    while end < tokens.count, count < options.maximumWords, isFree(end) {
      (count, end) = (count + tokens[end].words, end + 1)
    }
    while end > range.upperBound, isPoorEnd(end - 1) { end -= 1 }
    return start..<end
  }
}
