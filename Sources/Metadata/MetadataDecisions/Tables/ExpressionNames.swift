/// The text of an expression, as the catalog keeps it, split at its names.
package struct ExpressionNames {
  package enum Part {
    case other(String)
    /// With its text, quotes included.
    case name(String, text: String, Role)
  }

  package enum Role { case column, field, type, other }

  /// Words that continue the name of a type: `double precision`, `interval day to second`.
  private static let typeWords = [
    "precision", "varying", "with", "without", "time", "zone", "year", "month", "day", "hour", "minute", "second", "to",
  ]

  package private(set) var parts: [Part] = []
  /// Whether it is `mysql.expression(value, 'its source' …)`, where names may be in any letter case.
  package let isMySQL: Bool

  package init(_ text: String) {
    isMySQL = text.contains("mysql.expression(")
    let bytes = Array(text.utf8)
    var place = 0
    var other = 0
    func flush(_ end: Int) {
      if end > other { parts.append(.other(String(decoding: bytes[other..<end], as: UTF8.self))) }
    }
    while place < bytes.count {
      let start = place
      var name: String?
      switch bytes[place] {
      case UInt8(ascii: "'"):
        place += 1
        while place < bytes.count, bytes[place] != UInt8(ascii: "'") { place += 1 }
        place += 1
        continue
      case UInt8(ascii: "\""):
        var value: [UInt8] = []
        place += 1
        while place < bytes.count {
          if bytes[place] == UInt8(ascii: "\"") {
            guard place + 1 < bytes.count, bytes[place + 1] == UInt8(ascii: "\"") else { break }
            place += 1
          }
          value.append(bytes[place])
          place += 1
        }
        place += 1
        name = String(decoding: value, as: UTF8.self)
      case let byte where Self.isLetter(byte):
        while place < bytes.count, Self.isLetter(bytes[place]) || Self.isDigit(bytes[place]) { place += 1 }
        name = String(decoding: bytes[start..<place], as: UTF8.self)
      case let byte where Self.isDigit(byte):
        while place < bytes.count, Self.isLetter(bytes[place]) || Self.isDigit(bytes[place]) { place += 1 }
        continue
      default:
        place += 1
        continue
      }
      guard let name else { continue }
      flush(start)
      other = min(place, bytes.count)
      let text = String(decoding: bytes[start..<other], as: UTF8.self)
      parts.append(.name(name, text: text, role(of: text, before: bytes[other...].first)))
    }
    flush(bytes.count)
  }

  /// What a name stands for that follows the parts so far.
  private func role(of text: String, before next: UInt8?) -> Role {
    let gap = if case .other(let gap)? = parts.last { gap } else { "" }
    if gap.hasSuffix("::") { return .type }
    if gap.hasSuffix(").") || gap.hasSuffix("].") { return .field }
    if case .name(_, let word, let former)? = parts.dropLast().last {
      let isModifier = gap.utf8.allSatisfy { " ()0123456789".utf8.contains($0) }
      if former == .type, gap == "." || isModifier && Self.typeWords.contains(text) { return .type }
      if former == .field, gap == "." { return .field }
      if word == "COLLATE" { return .other }
    }
    // A function has arguments; a schema or a table is followed by another name.
    return next == UInt8(ascii: "(") || next == UInt8(ascii: ".") ? .other : .column
  }

  private static func isLetter(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "_"), 0x80...: true
    default: false
    }
  }

  private static func isDigit(_ byte: UInt8) -> Bool {
    (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) || byte == UInt8(ascii: "$")
  }

  /// The text with `newName` for each column that `matches` accepts by its name and its spelling.
  package func renaming(to newName: String, where matches: (_ name: String, _ text: String) -> Bool) -> String {
    parts.map { part in
      switch part {
      case .other(let text): text
      case .name(let name, let text, let role): role == .column && matches(name, text) ? newName : text
      }
    }.joined()
  }
}
