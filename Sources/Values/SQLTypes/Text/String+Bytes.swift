// In SQL, text is its bytes. Swift's `String` takes `é` and `e` + U+0301 for equal, and does not find a quote that a
// combining mark follows, or the LF of CR LF. The declarations here hide those of the standard library in every file
// that sees this module, so comparing and searching work on bytes, also in the `==` that the compiler makes for a type.
//
// Generic code still calls the standard library. So text from outside is an ``ExactText`` as the key of a dictionary or
// a set, and is taken apart by `utf8` or `unicodeScalars`, never by `Character`.

extension String {
  /// Whether both have the same bytes.
  @inlinable package static func == (left: String, right: String) -> Bool {
    // Copies of one text, and equal short texts, have the same representation.
    if left._isIdentical(to: right) { return true }
    var (left, right) = (left, right)
    return left.utf8.count == right.utf8.count && left.withUTF8 { a in right.withUTF8 { b in haveSameBytes(a, b) } }
  }

  /// Whether their bytes differ.
  @inlinable package static func != (left: String, right: String) -> Bool { !(left == right) }

  /// Whether its bytes sort before the other's, which is the order of code points.
  package static func < (left: String, right: String) -> Bool { left.utf8.lexicographicallyPrecedes(right.utf8) }

  /// Whether its bytes sort after the other's.
  package static func > (left: String, right: String) -> Bool { right < left }

  /// Whether its bytes do not sort after the other's.
  package static func <= (left: String, right: String) -> Bool { !(right < left) }

  /// Whether its bytes do not sort before the other's.
  package static func >= (left: String, right: String) -> Bool { !(left < right) }

  /// Whether it begins with these bytes.
  package func hasPrefix(_ prefix: String) -> Bool { utf8.starts(with: prefix.utf8) }

  /// Whether it ends with these bytes.
  package func hasSuffix(_ suffix: String) -> Bool { utf8.reversed().starts(with: suffix.utf8.reversed()) }
}

/// Compares two buffers of the same length.
@usableFromInline func haveSameBytes(_ left: UnsafeBufferPointer<UInt8>, _ right: UnsafeBufferPointer<UInt8>) -> Bool {
  if left.baseAddress == right.baseAddress { return true }
  let (a, b) = (UnsafeRawBufferPointer(left), UnsafeRawBufferPointer(right))
  var place = 0
  while place + 8 <= a.count {
    let word = a.loadUnaligned(fromByteOffset: place, as: UInt64.self)
    guard word == b.loadUnaligned(fromByteOffset: place, as: UInt64.self) else { return false }
    place += 8
  }
  while place < a.count, a[place] == b[place] { place += 1 }
  return place == a.count
}

extension Optional<String> {
  /// Whether both are nil or have the same bytes.
  @inlinable package static func == (left: String?, right: String?) -> Bool {
    switch (left, right) {
    case (.some(let left), .some(let right)): left == right
    case (.none, .none): true
    default: false
    }
  }

  /// The opposite of `==`.
  @inlinable package static func != (left: String?, right: String?) -> Bool { !(left == right) }
}

extension [String] {
  /// Whether the elements have the same bytes.
  package static func == (left: [String], right: [String]) -> Bool { left.elementsEqual(right) { $0 == $1 } }

  /// The opposite of `==`.
  package static func != (left: [String], right: [String]) -> Bool { !(left == right) }
}

extension RandomAccessCollection where Element == String {
  /// Whether an element has these bytes.
  @inlinable package func contains(_ text: String) -> Bool { contains { $0 == text } }

  /// The first element with these bytes.
  @inlinable package func firstIndex(of text: String) -> Index? { firstIndex { $0 == text } }

  /// The last element with these bytes.
  package func lastIndex(of text: String) -> Index? { lastIndex { $0 == text } }
}

/// `String` and `Substring`, searched by bytes. A match of whole code points never starts within another code point.
package protocol ByteSearchable: StringProtocol where SubSequence == Substring {}

extension ByteSearchable {
  /// The first place with these bytes.
  package func firstRange(of part: some StringProtocol) -> Range<String.Index>? {
    self[...].search(String(part))
  }

  /// The places with these bytes that do not overlap, at most `limit`; none for an empty text.
  package func ranges(of part: some StringProtocol, limit: Int = .max) -> [Range<String.Index>] {
    var found: [Range<String.Index>] = []
    while !part.isEmpty, found.count < limit,
      let next = self[(found.last?.upperBound ?? startIndex)...].firstRange(of: part)
    {
      found.append(next)
    }
    return found
  }

  /// The first place with these bytes. Use `firstRange(of:)` for what follows them.
  package func firstIndex(of part: String) -> String.Index? { self[...].search(part)?.lowerBound }

  /// The last place with these bytes.
  package func lastIndex(of part: String) -> String.Index? { ranges(of: part).last?.lowerBound }

  /// Whether it has these bytes somewhere.
  package func contains(_ part: String) -> Bool { self[...].search(part) != nil }

  /// The parts between the places with these bytes.
  package func split(separator: String, maxSplits: Int = .max, omittingEmptySubsequences: Bool = true) -> [Substring] {
    var parts: [Substring] = []
    var rest = self[...]
    while parts.count < maxSplits, !separator.isEmpty, let found = rest.search(separator) {
      let part = rest[..<found.lowerBound]
      if !part.isEmpty || !omittingEmptySubsequences { parts.append(part) }
      rest = rest[found.upperBound...]
    }
    return rest.isEmpty && omittingEmptySubsequences ? parts : parts + [rest]
  }
}

extension String: ByteSearchable {
  /// The text with other bytes in place of these.
  package func replacing(_ part: String, with other: String, maxReplacements: Int = .max) -> String {
    split(separator: part, maxSplits: maxReplacements, omittingEmptySubsequences: false).joined(separator: other)
  }

  /// The text between two of these quotes, with each one in it doubled: a name or a literal in SQL of any dialect.
  package func quoted(with quote: Unicode.Scalar) -> String {
    let mark = String(quote)
    return mark + (unicodeScalars.contains(quote) ? replacing(mark, with: mark + mark) : self) + mark
  }
}

extension Substring: ByteSearchable {
  /// Not generic, because other targets would run it unspecialized.
  fileprivate func search(_ part: String) -> Range<String.Index>? {
    var (text, part) = (self, part)
    let offset = text.withUTF8 { text in
      part.withUTF8 { part -> Int? in
        guard let first = part.first else { return 0 }
        guard part.count <= text.count else { return nil }
        for place in 0...(text.count - part.count) where text[place] == first {
          if haveSameBytes(UnsafeBufferPointer(rebasing: text[place..<(place + part.count)]), part) { return place }
        }
        return nil
      }
    }
    guard let offset else { return nil }
    let start = utf8.index(startIndex, offsetBy: offset)
    return start..<utf8.index(start, offsetBy: part.utf8.count)
  }

  /// Whether it begins with these bytes.
  package func hasPrefix(_ prefix: String) -> Bool { utf8.starts(with: prefix.utf8) }

  /// Whether it ends with these bytes.
  package func hasSuffix(_ suffix: String) -> Bool { utf8.reversed().starts(with: suffix.utf8.reversed()) }
}
