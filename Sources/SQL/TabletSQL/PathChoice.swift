/// A place in a fragment's SQL where the shard chooses among several texts that all give the same rows.
///
/// The paths stand in a comment behind the standard text, so an older node runs that text.
package struct PathChoice: Equatable {
  /// One way to find the rows. Its queries have the fragment's parameters.
  package struct Path: Equatable {
    /// A query that returns a row if the path is right for the parameters; empty if it always is.
    package var test: String
    /// A query with a row for each step of the path's work; empty if the path is taken without a comparison.
    ///
    /// The first column is the cost of the step, where a row of a scan costs 1. If the path can stop early, the second column
    /// is 1 for a row of the result, and the third is the number of such rows after which it stops.
    package var probe: String
    /// What replaces the standard text.
    package var sql: String

    package init(test: String, probe: String, sql: String) { (self.test, self.probe, self.sql) = (test, probe, sql) }
  }

  /// The text that runs if no path can.
  package var standard: String
  /// The likely best comes first.
  package var paths: [Path]

  package init(standard: String, paths: [Path]) { (self.standard, self.paths) = (standard, paths) }

  private static let start = "/*{*/"
  private static let comment = "/*}"
  private static let (backslash, star) = (UInt8(ascii: "\\"), UInt8(ascii: "*"))
  /// After a backslash, these stand for a star, which could end the comment, and for the end of a field.
  private static let (escapedStar, fieldEnd) = (UInt8(ascii: "s"), UInt8(ascii: ";"))

  /// The choice as a part of SQL. The standard text must not contain another choice.
  package var text: String {
    var bytes = Array((Self.start + standard + Self.comment).utf8)
    for field in paths.flatMap({ [$0.test, $0.probe, $0.sql] }) {
      for byte in field.utf8 {
        if byte == Self.backslash || byte == Self.star { bytes.append(Self.backslash) }
        bytes.append(byte == Self.star ? Self.escapedStar : byte)
      }
      bytes += [Self.backslash, Self.fieldEnd]
    }
    return String(decoding: bytes, as: UTF8.self) + "*/"
  }

  /// The choices in SQL, and the texts before, between and behind them.
  package static func split(_ sql: String) -> (texts: [String], choices: [PathChoice]) {
    guard sql.utf8.contains(UInt8(ascii: "{")) else { return ([sql], []) }
    var (texts, choices, rest) = ([String](), [PathChoice](), Array(sql.utf8)[...])
    while let opening = rest.firstUnquoted(start), let closing = rest[opening.upperBound...].firstUnquoted(comment),
      let (paths, end) = paths(in: rest[closing.upperBound...])
    {
      texts.append(String(decoding: rest[..<opening.lowerBound], as: UTF8.self))
      let standard = String(decoding: rest[opening.upperBound..<closing.lowerBound], as: UTF8.self)
      choices.append(PathChoice(standard: standard, paths: paths))
      rest = rest[end...]
    }
    return (texts + [String(decoding: rest, as: UTF8.self)], choices)
  }

  /// The SQL as an older node runs it, from the result of `split`.
  package static func standardText(of parts: (texts: [String], choices: [PathChoice])) -> String {
    zip(parts.texts, parts.choices.map(\.standard) + [""]).map(+).joined()
  }

  /// The paths of a comment, and the place behind its end; nil if it is damaged.
  private static func paths(in bytes: ArraySlice<UInt8>) -> (paths: [Path], end: Int)? {
    guard let end = bytes.firstIndex(of: star), bytes[end...].starts(with: "*/".utf8) else { return nil }
    var (fields, field, isEscaped) = ([String](), [UInt8](), false)
    for byte in bytes[..<end] {
      if isEscaped, byte == fieldEnd {
        fields.append(String(decoding: field, as: UTF8.self))
        field = []
      } else if isEscaped || byte != backslash {
        field.append(isEscaped && byte == escapedStar ? star : byte)
      }
      isEscaped = !isEscaped && byte == backslash
    }
    guard field.isEmpty, fields.count.isMultiple(of: 3) else { return nil }
    let paths = stride(from: 0, to: fields.count, by: 3).map {
      Path(test: fields[$0], probe: fields[$0 + 1], sql: fields[$0 + 2])
    }
    return (paths, end + 2)
  }
}
