/// Reads the stored text of a `tsvector` in place. A search looks at many rows, and at few words of each.
package struct StoredVector {
  private static let maximumPositions = 256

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

  @inline(__always)
  private func forEachPosition(_ range: Range<Int>, _ body: (_ place: Int, _ weight: UInt8) -> Void) {
    var (place, weight) = (0, UInt8(0))
    for byte in bytes[range.clamped(to: bytes.indices)].dropFirst() {
      if byte == 0x2c {
        body(place, weight)
        (place, weight) = (0, 0)
      } else if byte <= 0x39 {
        place = (place * 10 + Int(byte & 15)) & 0xffff
      } else {
        weight = (0x44 &- byte) & 3
      }
    }
    if !range.isEmpty { body(place, weight) }
  }

  private func positions(_ range: Range<Int>) -> [TextVector.Position] {
    var all: [TextVector.Position] = []
    forEachPosition(range) { all.append(.init($0, weight: $1)) }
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

  /// `||`: the other's positions follow this one's.
  package func appending(_ other: StoredVector) -> String {
    var (own, last) = ([(word: Range<Int>, positions: Range<Int>)](), 0)
    own.reserveCapacity(bytes.count / 8)
    forEachEntry { word, positions in
      own.append((word, positions))
      forEachPosition(positions) { place, _ in last = max(last, place) }
      return true
    }
    var (text, next) = ([UInt8](), 0)
    text.reserveCapacity(bytes.count + 2 * other.bytes.count)
    func append(_ vector: StoredVector, _ word: Range<Int>, through end: Int) {
      if !text.isEmpty { text.append(0x20) }
      text += UnsafeRawBufferPointer(rebasing: vector.bytes[word.lowerBound - 1..<min(end, vector.bytes.count)])
    }
    func appendOwn() {
      append(self, own[next].word, through: own[next].positions.upperBound)
      next += 1
    }
    other.forEachEntry { word, positions in
      // Escapes do not change the order of words.
      while next < own.count, bytes[own[next].word].lexicographicallyPrecedes(other.bytes[word]) { appendOwn() }
      var (count, previous) = (0, 0)
      if next < own.count, bytes[own[next].word].elementsEqual(other.bytes[word]) {
        forEachPosition(own[next].positions) { place, _ in (count, previous) = (count + 1, place) }
        appendOwn()
      } else {
        append(other, word, through: positions.lowerBound)
      }
      other.forEachPosition(positions) { place, weight in
        guard count < Self.maximumPositions, previous < TextVector.Position.largest else { return }
        text.append(count == 0 ? 0x3a : 0x2c)
        (count, previous) = (count + 1, min(place + last, TextVector.Position.largest))
        text += String(previous).utf8
        if weight > 0 { text.append(0x44 - weight) }
      }
      return true
    }
    while next < own.count { appendOwn() }
    return String(decoding: text, as: UTF8.self)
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
