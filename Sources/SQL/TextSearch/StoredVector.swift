/// Reads the stored text of a `tsvector` in place. A search looks at many rows, and at few words of each.
package struct StoredVector {
  private let bytes: UnsafeRawBufferPointer

  package init(_ bytes: UnsafeRawBufferPointer) { self.bytes = bytes }

  /// Calls the body with the bytes between each word's quotes and with those of its positions, until it returns false.
  @inline(__always)
  private func forEachEntry(_ body: (_ word: Range<Int>, _ positions: Range<Int>) -> Bool) {
    var place = 1
    while place < bytes.count {
      let start = place
      while place < bytes.count, bytes[place] != 0x27 || place + 1 < bytes.count && bytes[place + 1] == 0x27 {
        place += bytes[place] == 0x27 || bytes[place] == 0x5c ? 2 : 1
      }
      let end = min(place, bytes.count)
      while place < bytes.count, bytes[place] != 0x20 { place += 1 }
      guard body(start..<end, min(end + 1, place)..<place) else { return }
      place += 2
    }
  }

  /// Negative if the word sorts before those that the term matches, positive if behind them.
  private func compare(_ word: Range<Int>, _ term: TextQuery.Term) -> Int {
    var place = word.lowerBound
    for wanted in term.word {
      guard place < word.upperBound else { return -1 }
      if bytes[place] != wanted { return Int(bytes[place]) - Int(wanted) }
      place += wanted == 0x27 || wanted == 0x5c ? 2 : 1
    }
    return term.isPrefix || place >= word.upperBound ? 0 : 1
  }

  private func positions(_ range: Range<Int>) -> [TextVector.Position] {
    var all: [TextVector.Position] = []
    for byte in bytes[range.clamped(to: bytes.indices)] {
      if byte == 0x3a || byte == 0x2c || all.isEmpty {
        all.append(.init(0))
      } else if byte <= 0x39 {
        all[all.count - 1].place = (all[all.count - 1].place * 10 + Int(byte & 15)) & 0xffff
      } else {
        all[all.count - 1].weight = (0x44 &- byte) & 3
      }
    }
    return all
  }

  /// The positions of each word that the term matches, whatever their weights. A stripped word has none.
  package func entries(_ term: TextQuery.Term) -> [[TextVector.Position]] {
    var found: [[TextVector.Position]] = []
    forEachEntry { word, range in
      let order = compare(word, term)
      if order == 0 { found.append(positions(range)) }
      return order < 0 || order == 0 && term.isPrefix
    }
    return found
  }

  /// The number of words, and that of their positions, with one for each stripped word.
  package var counts: (words: Int, positions: Int) {
    var counts = (words: 0, positions: 0)
    forEachEntry { _, range in
      counts = (counts.words + 1, counts.positions + 1 + bytes[range.clamped(to: bytes.indices)].count { $0 == 0x2c })
      return true
    }
    return counts
  }

  /// `@@`.
  package func matches(_ query: TextQuery) -> Bool {
    query.isMatched { term in
      let found = entries(term)
      guard !found.contains(where: \.isEmpty) else { return nil }
      let places = found.joined().filter { term.accepts(weight: $0.weight) }.map(\.place)
      return found.count > 1 ? Set(places).sorted() : places
    }
  }
}
