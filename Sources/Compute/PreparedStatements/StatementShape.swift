import SQLTypes

/// Groups statements for rankings: the text without comments, with `?` for each value, and without the repetitions in lists.
package struct StatementShape {
  package typealias Token = (kind: SQLScanner.Kind, range: Range<Int>)

  private struct Piece {
    var kind: SQLScanner.Kind
    var text: ArraySlice<UInt8>
    var followsBlank: Bool

    var isValue: Bool { text.count == 1 && text.first == UInt8(ascii: "?") }

    func isSign(_ signs: String) -> Bool { kind == .sign && text.allSatisfy(signs.utf8.contains) }

    func isWord(_ word: String) -> Bool { kind == .word && text.elementsEqual(word.utf8) { $0 | 0x20 == $1 } }
  }

  /// An open parenthesis or bracket. The numbers are indexes of `pieces`.
  private struct List {
    var opening: Int
    var previousItem: Range<Int>?
    var repeats = false
  }

  private var pieces: [Piece] = []
  private var lists: [List] = []

  /// The shape of a statement of PostgreSQL's dialect.
  package static func text(_ query: String) -> String {
    let bytes = Array(query.utf8)
    var tokens: [Token] = []
    bytes.withUnsafeBufferPointer { buffer in
      var (scanner, isBlock) = (SQLScanner(buffer), false)
      while var token = scanner.next() {
        if tokens.isEmpty { isBlock = scanner.matches(token, "do") }
        // The body of DO is code.
        if isBlock, buffer[token.start] == UInt8(ascii: "$") {
          (token.kind, token.end, scanner) = (.sign, token.start + 1, SQLScanner(buffer, from: token.start + 1))
        }
        // The scanner ends a number before the sign of its exponent.
        if token.kind == .number, buffer[token.end - 1] | 0x20 == UInt8(ascii: "e"), scanner.next() != nil {
          token.end = scanner.next()?.end ?? token.end
        }
        tokens.append((token.kind, token.start..<token.end))
      }
    }
    return text(bytes, tokens: tokens)
  }

  /// A long shape loses its middle.
  package static func text(_ bytes: [UInt8], tokens: [Token]) -> String {
    var (shape, end) = (StatementShape(), Int.max)
    for (kind, range) in tokens {
      shape.add(Piece(kind: kind, text: bytes[range], followsBlank: range.lowerBound > end))
      end = range.upperBound
    }
    shape.endTruncatedLists()
    var text: [UInt8] = []
    for piece in shape.pieces {
      if piece.followsBlank { text.append(UInt8(ascii: " ")) }
      text += piece.text
    }
    if text.count > StatementTallies.shownLength { text.replaceSubrange(300..<text.count - 700, with: " … ".utf8) }
    return String(decoding: text, as: UTF8.self)
  }

  private mutating func add(_ piece: Piece) {
    switch piece.kind {
    case .string, .number: return addValue(followsBlank: piece.followsBlank)
    case .word where !lists.isEmpty && pieces.last?.isSign("([,") == true:
      if ["null", "true", "false"].contains(where: piece.isWord) { return addValue(followsBlank: piece.followsBlank) }
    case .sign where piece.isSign("(["): lists.append(List(opening: pieces.count))
    case .sign where piece.isSign(",)]"): endItem()
    default: break
    }
    pieces.append(piece)
    if piece.isSign(")]"), let list = lists.popLast() { endRow(at: list.opening) }
  }

  private mutating func addValue(followsBlank: Bool) {
    var followsBlank = followsBlank
    // These belong to the value: `$1`, `.5`, and a minus that is no subtraction.
    while !followsBlank, let last = pieces.last,
      last.isSign("$.") || last.isSign("-") && (last.followsBlank || pieces.dropLast().last?.isSign("([,=<>!") == true)
    {
      followsBlank = pieces.removeLast().followsBlank
    }
    pieces.append(Piece(kind: .sign, text: [UInt8(ascii: "?")], followsBlank: followsBlank))
  }

  /// Drops an item with values, and the comma before it, if it repeats the previous item.
  private mutating func endItem() {
    guard var list = lists.popLast() else { return }
    let item = pieces[((list.previousItem?.upperBound ?? list.opening) + 1)...].indices
    if let previous = list.previousItem, pieces[item].elementsEqual(pieces[previous], by: { $0.text == $1.text }),
      pieces[item].contains(where: \.isValue)
    {
      pieces.removeSubrange(previous.upperBound...)
      list.repeats = true
    } else {
      (list.previousItem, list.repeats) = (item, false)
    }
    lists.append(list)
  }

  /// The rows of VALUES become one `(?)`, whatever they hold.
  private mutating func endRow(at opening: Int) {
    if opening >= 1, pieces[opening - 1].isWord("values") {
      pieces.removeSubrange((opening + 1)...)
      pieces += "?)".utf8.map { Piece(kind: .sign, text: [$0], followsBlank: false) }
    } else if opening >= 5, pieces[opening - 5].isWord("values"),
      pieces[(opening - 4)..<opening].flatMap(\.text).elementsEqual("(?),".utf8)
    {
      pieces.removeSubrange((opening - 1)...)
      if !lists.isEmpty { lists[lists.count - 1].previousItem = nil }
    }
  }

  /// A long text may have been cut off anywhere in a list.
  private mutating func endTruncatedLists() {
    while let list = lists.popLast() {
      if list.repeats, let item = list.previousItem { pieces.removeSubrange(item.upperBound...) }
      endRow(at: list.opening)
    }
    if pieces.last?.isSign(",") == true { pieces.removeLast() }
  }
}
