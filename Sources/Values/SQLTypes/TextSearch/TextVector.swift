/// A `tsvector` (manual, 8.11.1): sorted lexemes, each with its positions in a document.
package struct TextVector: Sendable, Equatable {
  /// A word's number in a document, with its weight: 0 to 3 for D to A.
  package struct Position: Sendable, Equatable {
    package static let largest = 16_383

    package var place: Int
    package var weight: UInt8

    package init(_ place: Int, weight: UInt8 = 0) { (self.place, self.weight) = (min(place, Self.largest), weight) }

    /// The weight that a letter from A to D stands for, in either case.
    package static func weight(_ letter: UInt8) -> UInt8? {
      (0x61...0x64).contains(lowercase(letter)) ? 0x64 - lowercase(letter) : nil
    }
  }

  package struct Entry: Sendable, Equatable {
    package var word: [UInt8]
    package var positions: [Position]

    package init(_ word: [UInt8], _ positions: [Position] = []) { (self.word, self.positions) = (word, positions) }
    package var text: String { String(decoding: word, as: UTF8.self) }
  }

  package static let maximumWordBytes = 2046

  package var entries: [Entry] = []

  /// Sorts the entries and merges those of one word. Of two equal positions, the one with the higher weight stays.
  package init(_ unsorted: [Entry], maximumPositions: Int = 256) {
    for entry in unsorted.sorted(by: { $0.word.lexicographicallyPrecedes($1.word) }) {
      if entries.last?.word == entry.word {
        entries[entries.count - 1].positions += entry.positions
      } else {
        entries.append(entry)
      }
    }
    for index in entries.indices where entries[index].positions.count > 1 {
      var kept: [Position] = []
      for position in entries[index].positions.sorted(by: { ($0.place, $1.weight) < ($1.place, $0.weight) })
      where kept.last?.place != position.place && kept.count < maximumPositions {
        kept.append(position)
      }
      entries[index].positions = kept
    }
  }

  /// - Throws: 42601 for a malformed text, 54000 for a word that is too long.
  package init(parsing text: String) throws(SQLError) {
    var scanner = ByteScanner(text)
    var entries: [Entry] = []
    let malformed = SQLError(.syntaxError, "syntax error in tsvector: \"\(text)\"")
    scanner.skipWhitespace()
    while !scanner.isAtEnd {
      guard var entry = try scanner.lexeme(until: { $0 == 0x3a }).map({ Entry($0) }) else { throw malformed }
      var hasMore = scanner.accept(0x3a)
      while hasMore {
        let digits = scanner.digits()
        guard !digits.isEmpty else { throw malformed }
        var position = Position(digits.reduce(0) { min($0 * 10 + Int($1 - 0x30), Position.largest) })
        guard position.place > 0 else { throw SQLError(.syntaxError, "wrong position info in tsvector: \"\(text)\"") }
        if let weight = scanner.peek.flatMap({ $0 == 0x2a ? 3 : Position.weight($0) }) {
          position.weight = weight
          scanner.advance()
        }
        entry.positions.append(position)
        hasMore = scanner.accept(0x2c)
        guard hasMore || scanner.peek.map(isSpace) != false else { throw malformed }
      }
      entries.append(entry)
      scanner.skipWhitespace()
    }
    self.init(entries)
  }

  /// What users see and tablets store.
  package var text: String {
    var bytes: [UInt8] = []
    for entry in entries {
      if !bytes.isEmpty { bytes.append(0x20) }
      Self.appendQuoted(entry.word, to: &bytes)
      for (index, position) in entry.positions.enumerated() {
        bytes.append(index == 0 ? 0x3a : 0x2c)
        bytes += String(position.place).utf8
        if position.weight > 0 { bytes.append(0x44 - position.weight) }
      }
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  static func appendQuoted(_ word: [UInt8], to bytes: inout [UInt8]) {
    bytes.append(0x27)
    for byte in word {
      if byte == 0x27 || byte == 0x5c { bytes.append(byte) }
      bytes.append(byte)
    }
    bytes.append(0x27)
  }
}

extension ByteScanner {
  /// A word of a `tsvector` or `tsquery`, with or without quotes; nil if it is empty or not closed.
  mutating func lexeme(until ends: (UInt8) -> Bool) throws(SQLError) -> [UInt8]? {
    let isQuoted = accept(0x27)
    var word: [UInt8] = []
    while let byte = peek {
      if isQuoted ? byte == 0x27 && peek(1) != 0x27 : isSpace(byte) || ends(byte) && (byte != 0x3a || !word.isEmpty) {
        break
      }
      if byte == 0x5c || isQuoted && byte == 0x27 { advance() }
      guard let kept = peek else { return nil }
      word.append(kept)
      advance()
    }
    guard word.count <= TextVector.maximumWordBytes else {
      throw SQLError(
        .programLimitExceeded, "word is too long (\(word.count) bytes, max \(TextVector.maximumWordBytes) bytes)")
    }
    return !word.isEmpty && (!isQuoted || accept(0x27)) ? word : nil
  }
}
