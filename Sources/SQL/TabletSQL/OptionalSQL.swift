/// Parts of a fragment's SQL that only make it faster: names of indexes, and lookups in the key tables of GIN indexes. A tablet
/// that does not have such an index yet, or no longer, runs the fragment without them.
package enum OptionalSQL {
  /// The comment before such a part. The rest must be valid without the part.
  package static let start = "/*+*/"
  /// The comment after it.
  package static let end = "/*-*/"

  /// The SQL without the marked parts; nil if there are none.
  package static func removed(from sql: String) -> String? {
    var result: [UInt8] = []
    var isMarked = false
    var hasParts = false
    var quote: UInt8?
    let bytes = Array(sql.utf8)
    var place = 0
    while place < bytes.count {
      let byte = bytes[place]
      if quote == nil, byte == UInt8(ascii: "/"), bytes[place...].starts(with: (isMarked ? end : start).utf8) {
        isMarked.toggle()
        hasParts = true
        place += start.utf8.count
        continue
      }
      if let open = quote {
        if byte == open { quote = nil }
      } else if byte == UInt8(ascii: "'") || byte == UInt8(ascii: "\"") {
        quote = byte
      }
      if !isMarked { result.append(byte) }
      place += 1
    }
    return hasParts ? String(decoding: result, as: UTF8.self) : nil
  }
}
