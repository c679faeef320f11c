/// Parts of a fragment's SQL that only make it faster: names of indexes, and lookups in the key tables of GIN indexes. A tablet
/// that does not have such an index yet, or no longer, runs the fragment without them.
package enum OptionalSQL {
  /// The comment before such a part. The rest must be valid without the part, which may contain further ones.
  package static let start = "/*+*/"
  /// The comment after it.
  package static let end = "/*-*/"

  /// The SQL without the marked parts; nil if there are none.
  package static func removed(from sql: String) -> String? {
    var (result, rest) = ([UInt8](), Array(sql.utf8)[...])
    while let opening = rest.firstUnquoted(start) {
      result += rest[..<opening.lowerBound]
      rest = behindPart(rest[opening.upperBound...])
    }
    return rest.startIndex == 0 ? nil : String(decoding: result + rest, as: UTF8.self)
  }

  /// The SQL that follows the part with which it begins.
  private static func behindPart(_ sql: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    var rest = sql
    while let closing = rest.firstUnquoted(end) {
      guard let inner = rest[..<closing.lowerBound].firstUnquoted(start) else { return rest[closing.upperBound...] }
      rest = behindPart(rest[inner.upperBound...])
    }
    return rest[rest.endIndex...]
  }
}

extension ArraySlice<UInt8> {
  /// The first marker outside of SQL's literals and quoted names.
  func firstUnquoted(_ marker: String) -> Range<Int>? {
    let marker = Array(marker.utf8)
    var quote: UInt8?
    for place in indices {
      let byte = self[place]
      if let open = quote {
        if byte == open { quote = nil }
      } else if byte == UInt8(ascii: "'") || byte == UInt8(ascii: "\"") {
        quote = byte
      } else if byte == marker[0], self[place...].starts(with: marker) {
        return place..<place + marker.count
      }
    }
    return nil
  }
}
