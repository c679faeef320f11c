/// Groups the statements of both dialects for rankings. It is only shown, so an unusual quoting can at worst misplace a call.
package enum StatementShape {
  /// The text without comments, and with one `?` for each literal, parameter, or list of them.
  package static func text(_ query: String) -> String {
    let space = UInt8(ascii: " ")
    var (rest, shape) = (Array(query.utf8)[...], [UInt8]())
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
        // Further rows of VALUES.
        if ends(shape, "(?), (?)") { shape.removeLast(5) } else if ends(shape, "(?),(?)") { shape.removeLast(4) }
      default: shape.append(byte)
      }
    }
    return String(decoding: shape.dropLast(shape.last == space ? 1 : 0), as: UTF8.self)
  }

  private static func addValue(to shape: inout [UInt8]) {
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
