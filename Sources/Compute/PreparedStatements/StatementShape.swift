/// Groups the statements of both dialects for rankings. It is only shown, so an unusual quoting can at worst misplace a call.
package enum StatementShape {
  /// The text without comments, and with one `?` for each literal, parameter, or list of them. A long one loses its middle.
  package static func text(_ query: String) -> String {
    let space = UInt8(ascii: " ")
    var (rest, shape) = (Array(query.utf8)[...], [UInt8]())
    var openings: [Int] = []
    while let byte = rest.popFirst() {
      switch Unicode.Scalar(byte) {
      case "-" where rest.first == byte: rest = rest.drop { $0 != UInt8(ascii: "\n") }
      // MySQL runs the text of /*! … */.
      case "/" where rest.first == UInt8(ascii: "*") && !rest.starts(with: "*!".utf8):
        repeat { rest.removeFirst() } while !rest.isEmpty && !rest.starts(with: "*/".utf8)
        rest = rest.dropFirst(2)
        fallthrough
      case " ", "\t", "\n", "\r": if shape.last ?? space != space { shape.append(space) }
      case "\"", "`":
        let name = rest.prefix(rest.prefix { $0 != byte }.count + 1)
        shape.append(byte)
        shape += name
        rest = rest.dropFirst(name.count)
      case "'":
        // A backslash escapes, except in PostgreSQL's '\'.
        if rest.starts(with: "\\'".utf8) { rest.removeFirst() }
        while let next = rest.popFirst(), next != byte || rest.first == byte {
          if next == byte || next == UInt8(ascii: "\\") { rest = rest.dropFirst() }
        }
        addValue(to: &shape)
      case "0"..."9" where !isInWord(shape.last ?? space), "?":
        if shape.last == UInt8(ascii: "$") { shape.removeLast() }
        rest = rest.drop { isInWord($0) || $0 == UInt8(ascii: ".") }
        addValue(to: &shape)
      case ")":
        shape.append(byte)
        if let start = openings.popLast() { endList(at: start, &shape) }
      case "(":
        openings.append(shape.count)
        shape.append(byte)
      default: shape.append(byte)
      }
    }
    // The text may have been cut off within or after a row.
    if let start = openings.first { endList(at: start, &shape) }
    while shape.last == space || shape.last == UInt8(ascii: ",") { shape.removeLast() }
    if shape.count > StatementTallies.shownLength { shape.replaceSubrange(300..<shape.count - 700, with: " … ".utf8) }
    return String(decoding: shape, as: UTF8.self)
  }

  /// The rows of VALUES become one `(?)`, whatever they hold.
  private static func endList(at start: Int, _ shape: inout [UInt8]) {
    let before = shape.prefix(start).suffix(12).filter { $0 != UInt8(ascii: " ") }.map { $0 | 0x20 }
    if ends(before, "values") {
      shape.replaceSubrange(start..., with: "(?)".utf8)
    } else if ends(before, "values(?),"), let comma = shape.prefix(start).lastIndex(of: UInt8(ascii: ",")) {
      shape.removeSubrange(comma...)
    }
  }

  private static func addValue(to shape: inout [UInt8]) {
    // A sign belongs to the number.
    if ["(-", ",-", " -", "=-"].contains(where: { ends(shape, $0) }) { shape.removeLast() }
    if ends(shape, "?, ") { shape.removeLast() }
    if ends(shape, "?,") { shape.removeLast() } else { shape.append(UInt8(ascii: "?")) }
  }

  private static func ends(_ shape: [UInt8], _ end: String) -> Bool {
    shape.suffix(end.utf8.count).elementsEqual(end.utf8)
  }

  private static func isInWord(_ byte: UInt8) -> Bool {
    switch Unicode.Scalar(byte) {
    case "a"..."z", "A"..."Z", "0"..."9", "_": true
    default: byte >= 0x80
    }
  }
}
