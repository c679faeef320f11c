import SQLTypes

/// The keys of a document or an array in a GIN index: hashes of 32 bits. Tablets store them, so they must never change.
///
/// Different keys may have equal hashes. Whoever finds rows by them tests the condition itself again.
///
/// Definition: FNV-1a (64 bits) over the parts listed at each function, whose halves are combined by exclusive or.
package enum IndexKeys {
  fileprivate static let seed: UInt64 = 0xCBF2_9CE4_8422_2325

  fileprivate static func hash(_ bytes: some Sequence<UInt8>, after state: UInt64, tag: UInt8) -> UInt64 {
    var hash = (state ^ UInt64(tag)) &* 0x0000_0100_0000_01B3
    for byte in bytes { hash = (hash ^ UInt64(byte)) &* 0x0000_0100_0000_01B3 }
    return hash
  }

  fileprivate static func key(_ hash: UInt64) -> UInt32 { UInt32(truncatingIfNeeded: hash ^ (hash >> 32)) }

  /// The keys of a jsonb document, given as its canonical text.
  ///
  /// Each scalar has one: of the names of the objects around it (tag 1 each), and of itself: a string (tag 2), or
  /// another value (tag 3). Arrays add nothing, because `[1, 2] @> [1]`. So if a document contains another one, it has
  /// all its keys.
  ///
  /// - Parameter withNames: adds a key for all that `?` finds, see `name`: the operator class `jsonb_ops`.
  package static func document(_ text: String, withNames: Bool) -> [UInt32] {
    var text = text
    return text.withUTF8 { bytes in
      var scanner = DocumentScanner(bytes: bytes, withNames: withNames)
      scanner.value(seed, depth: 0)
      return distinct(scanner.keys)
    }
  }

  /// The key of a name that `?` looks for: a key of the outermost object, or a string of the outermost array (tag 4).
  package static func name(_ text: String) -> UInt32 {
    key(hash(JSONValue.quoted(text).utf8.dropFirst().dropLast(), after: seed, tag: 4))
  }

  /// The keys of an array's elements (tag 5), except NULL.
  ///
  /// Elements of a type that may have several texts for one value all have the key 0.
  package static func array(_ text: String, _ type: SQLType) throws(SQLError) -> [UInt32] {
    let element = type.elementType ?? .text
    let isExact = exactTypes.contains(element.oid)
    guard isExact || element.oid == SQLType.numeric.oid else { return text == "{}" ? [] : [0] }
    var keys: [UInt32] = []
    for case let text? in try ArrayText.parse(text).texts {
      keys.append(key(hash(isExact ? Array(text.utf8) : withoutTrailingZeros(Array(text.utf8)), after: seed, tag: 5)))
    }
    return distinct(keys)
  }

  private static let exactTypes: Set<UInt32> = Set(
    [SQLType.int2, .int4, .int8, .oid, .xid8, .text, .varchar, .name, .uuid, .date].map(\.oid))

  /// 1.50 and 1.5 are equal.
  fileprivate static func withoutTrailingZeros(_ number: some BidirectionalCollection<UInt8>) -> [UInt8] {
    var digits = Array(number)
    guard digits.contains(UInt8(ascii: ".")) else { return digits }
    while digits.last == UInt8(ascii: "0") { digits.removeLast() }
    if digits.last == UInt8(ascii: ".") { digits.removeLast() }
    return digits
  }

  private static func distinct(_ keys: [UInt32]) -> [UInt32] {
    guard keys.count > 1 else { return keys }
    var result: [UInt32] = []
    result.reserveCapacity(keys.count)
    for key in keys.sorted() where result.last != key { result.append(key) }
    return result
  }
}

/// Reads jsonb's canonical text without making values of it: an index of a large table has millions of documents.
private struct DocumentScanner {
  let bytes: UnsafeBufferPointer<UInt8>
  let withNames: Bool
  private var place = 0
  private(set) var keys: [UInt32] = []

  init(bytes: UnsafeBufferPointer<UInt8>, withNames: Bool) {
    self.bytes = bytes
    self.withNames = withNames
  }

  private mutating func skip(_ skipped: (UInt8) -> Bool) {
    while place < bytes.count, skipped(bytes[place]) { place += 1 }
  }

  /// Blanks, and the commas and colons between values.
  private mutating func skipSeparators() { skip { $0 <= 0x20 || $0 == UInt8(ascii: ",") || $0 == UInt8(ascii: ":") } }

  private func isAt(_ character: Unicode.Scalar) -> Bool {
    place < bytes.count && bytes[place] == UInt8(ascii: character)
  }

  mutating func value(_ path: UInt64, depth: Int) {
    skipSeparators()
    if isAt("{") {
      members(path, depth: depth)
    } else if isAt("[") {
      place += 1
      skipSeparators()
      while place < bytes.count, !isAt("]") {
        value(path, depth: depth + 1)
        skipSeparators()
      }
      place += 1
    } else if isAt("\"") {
      let content = string()
      keys.append(IndexKeys.key(IndexKeys.hash(content, after: path, tag: 2)))
      // `?` also finds strings of the outermost array, and a string that is the whole document.
      if depth <= 1 { addName(content, isOutermost: depth == 0 || bytes.first == UInt8(ascii: "[")) }
    } else {
      let start = place
      skip { $0 > 0x20 && $0 != UInt8(ascii: ",") && $0 != UInt8(ascii: "]") && $0 != UInt8(ascii: "}") }
      // A damaged text must not stop the scan.
      if place == start { place += 1 }
      let word = bytes[start..<min(place, bytes.count)]
      keys.append(IndexKeys.key(IndexKeys.hash(IndexKeys.withoutTrailingZeros(word), after: path, tag: 3)))
    }
  }

  private mutating func members(_ path: UInt64, depth: Int) {
    place += 1
    skipSeparators()
    while isAt("\"") {
      let name = string()
      addName(name, isOutermost: depth == 0)
      value(IndexKeys.hash(name, after: path, tag: 1), depth: depth + 1)
      skipSeparators()
    }
    place += 1
  }

  private mutating func addName(_ content: Slice<UnsafeBufferPointer<UInt8>>, isOutermost: Bool) {
    guard withNames, isOutermost else { return }
    keys.append(IndexKeys.key(IndexKeys.hash(content, after: IndexKeys.seed, tag: 4)))
  }

  /// The content of a string, with its escapes: each string has only one canonical text.
  private mutating func string() -> Slice<UnsafeBufferPointer<UInt8>> {
    place += 1
    let start = place
    while place < bytes.count, bytes[place] != UInt8(ascii: "\"") {
      place += bytes[place] == UInt8(ascii: "\\") ? 2 : 1
    }
    let end = min(place, bytes.count)
    place += 1
    return bytes[start..<end]
  }
}
