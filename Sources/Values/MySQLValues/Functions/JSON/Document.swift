import SQLTypes

/// A JSON value as MariaDB's functions see it: numbers and strings keep their spelling, and members their order.
struct Document {
  enum Kind: String, CaseIterable { case object, array, string, number, boolean, null }

  var kind: Kind
  /// The text that it was read from. That of an array or object does not follow changes.
  var source: ArraySlice<UInt8> = []
  var children: [Document] = []
  /// For each child of an object, its key with the quotes.
  var keys: [ArraySlice<UInt8>] = []

  static let null = Document(kind: .null, source: ArraySlice("null".utf8))
  static func array(_ elements: [Document]) -> Document { Document(kind: .array, children: elements) }
  static func string(_ quoted: ArraySlice<UInt8>) -> Document { Document(kind: .string, source: quoted) }

  var isScalar: Bool { kind != .object && kind != .array }
  var asArray: [Document] { kind == .array ? children : [self] }
  var depth: Int { 1 + (children.map(\.depth).max() ?? 0) }
  var sourceText: String { String(decoding: source, as: UTF8.self) }
  /// A string without its quotes and escapes, or the source of another value.
  var unquoted: String { kind == .string ? String(decoding: Self.content(source), as: UTF8.self) : sourceText }

  /// The value that these indexes of children lead to.
  subscript(position: [Int]) -> Document {
    get { position.reduce(self) { $0.children[$1] } }
    set {
      guard let first = position.first else { return self = newValue }
      children[first][Array(position.dropFirst())] = newValue
    }
  }

  /// These positions and all within them, each once and in the order of the text.
  /// As in MariaDB, nothing is found in a very deep document, whose positions would take too much memory.
  func positions(within starts: [[Int]]) -> [[Int]] {
    guard depth <= 100 else { return [] }
    var found: [[Int]] = []
    func add(_ position: [Int], _ value: Document) {
      found.append(position)
      for (index, child) in value.children.enumerated() { add(position + [index], child) }
    }
    for start in starts.sorted(by: { $0.lexicographicallyPrecedes($1) })
    where found.last?.lexicographicallyPrecedes(start) ?? true {
      add(start, self[start])
    }
    return found
  }

  func index(ofKey key: ArraySlice<UInt8>) -> Int? {
    let wanted = Self.content(key)
    return keys.firstIndex { Self.content($0) == wanted }
  }

  func indexes(ofKey key: ArraySlice<UInt8>) -> [Int] {
    let wanted = Self.content(key)
    return keys.indices.filter { Self.content(keys[$0]) == wanted }
  }

  mutating func append(_ value: Document, key: ArraySlice<UInt8>) {
    keys.append(key)
    children.append(value)
  }

  mutating func remove(at index: Int) {
    children.remove(at: index)
    if kind == .object { keys.remove(at: index) }
  }

  // MARK: Strings

  private static let escapes = Array(zip("\"\\bfnrt".utf8, "\"\\\u{8}\u{c}\n\r\t".utf8))

  static func quoted(_ text: String) -> String {
    var bytes: [UInt8] = [0x22]
    for byte in text.utf8 {
      if byte >= 0x20, byte != 0x22, byte != 0x5c {
        bytes.append(byte)
      } else if let (letter, _) = escapes.first(where: { $1 == byte }) {
        bytes += [0x5c, letter]
      } else {
        bytes += ("\\u00" + ByteaText.hexadecimal([byte]).uppercased()).utf8
      }
    }
    return String(decoding: bytes + [0x22], as: UTF8.self)
  }

  private static func content(_ quoted: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    var rest = quoted.dropFirst().dropLast()
    guard rest.contains(0x5c) else { return rest }
    var bytes: ArraySlice<UInt8> = []
    while !rest.isEmpty {
      if let character = rest.takeEscapedCharacter() {
        bytes += character.utf8
      } else if rest.first == 0x5c, let letter = rest.dropFirst().first {
        bytes.append(escapes.first { $0.0 == letter }?.1 ?? letter)
        rest.removeFirst(2)
      } else {
        bytes.append(rest.removeFirst())
      }
    }
    return bytes
  }

  // MARK: Texts

  private func key(_ index: Int) -> String { String(decoding: keys[index], as: UTF8.self) }
  private func enclosing(_ text: String) -> String { kind == .object ? "{\(text)}" : "[\(text)]" }

  /// - Parameter blank: follows each comma and colon.
  func text(blank: String = " ") -> String {
    if isScalar { return sourceText }
    let parts = children.indices.map {
      (kind == .object ? "\(key($0)):\(blank)" : "") + children[$0].text(blank: blank)
    }
    return enclosing(parts.joined(separator: "," + blank))
  }

  /// The layout of JSON_DETAILED.
  func detailedText(indent: String, lineStart: String = "\n") -> String {
    if kind != .object, children.count < 2, children.allSatisfy(\.isScalar) { return text() }
    let inner = lineStart + indent
    let parts = children.enumerated().map { index, child in
      let label = kind == .object ? "\(key(index)): \(child.isScalar ? "" : inner)" : ""
      return inner + label + child.detailedText(indent: indent, lineStart: inner)
    }
    return enclosing(parts.joined(separator: ",") + lineStart)
  }

  /// With sorted keys, and numbers in the form `1.05E1`.
  var normalized: Document {
    var result = self
    if kind == .number { result.source = ArraySlice(scientificText.utf8) }
    var order = Array(children.indices)
    if kind == .object {
      order.sort { keys[$0].dropLast().lexicographicallyPrecedes(keys[$1].dropLast()) }
      result.keys = order.map { keys[$0] }
    }
    result.children = order.map { children[$0].normalized }
    return result
  }

  /// A `normalized` document in which members with the same key are in the order of their values.
  var withSortedDuplicates: Document {
    var result = self
    result.children = children.map(\.withSortedDuplicates)
    guard kind == .object else { return result }
    result.children = zip(keys, result.children).sorted {
      $0.0 == $1.0 ? $0.1.order($1.1) < 0 : $0.0.dropLast().lexicographicallyPrecedes($1.0.dropLast())
    }.map(\.1)
    return result
  }

  /// By kind, then by size, then by content. Negative if this one comes first.
  private func order(_ other: Document) -> Int {
    func rank(_ value: Document) -> [Int] {
      [Kind.allCases.firstIndex(of: value.kind) ?? 0, value.isScalar ? value.source.count : value.children.count]
    }
    func compare(_ left: ArraySlice<UInt8>, _ right: ArraySlice<UInt8>) -> Int {
      left == right ? 0 : left.lexicographicallyPrecedes(right) ? -1 : 1
    }
    guard rank(self) == rank(other) else { return rank(self).lexicographicallyPrecedes(rank(other)) ? -1 : 1 }
    for index in children.indices {
      let byKey = kind == .object ? compare(keys[index].dropLast(), other.keys[index].dropLast()) : 0
      let result = byKey == 0 ? children[index].order(other.children[index]) : byKey
      if result != 0 { return result }
    }
    return isScalar ? compare(source, other.source) : 0
  }

  private var scientificText: String {
    var rest = source
    let (sign, whole) = (rest.skip("-") ? "-" : "", rest.takeDigits())
    let all = Array(whole) + (rest.skip(".") ? rest.takeDigits() : [])
    guard let first = all.firstIndex(where: { $0 != 0x30 }), let last = all.lastIndex(where: { $0 != 0x30 }) else {
      return "0.0E0"
    }
    let exponent = Int(Int32(String(decoding: rest.dropFirst(), as: UTF8.self)) ?? 0) + whole.count - first - 1
    let digits = String(decoding: all[first...last], as: UTF8.self)
    return "\(sign)\(digits.prefix(1)).\(first == last ? "0" : digits.dropFirst())E\(exponent)"
  }

  // MARK: Two documents

  func equals(_ other: Document) -> Bool {
    guard kind == other.kind, children.count == other.children.count else { return false }
    switch kind {
    case .array: return zip(children, other.children).allSatisfy { $0.equals($1) }
    case .object: return pairs(with: other).allSatisfy { $0?.equals($1) == true }
    case .number: return scientificText == other.scientificText
    default: return unquoted == other.unquoted
    }
  }

  /// Each member of the other object, beside this one's member with the same key.
  private func pairs(with other: Document) -> [(Document?, Document)] {
    zip(other.keys, other.children).map { key, value in (index(ofKey: key).map { children[$0] }, value) }
  }

  func contains(_ other: Document) -> Bool {
    switch (kind, other.kind) {
    case (.array, .array): other.children.allSatisfy(contains)
    case (.array, _): children.contains { $0.contains(other) }
    case (.object, .object): pairs(with: other).allSatisfy { $0?.contains($1) == true }
    default: equals(other)
    }
  }

  func overlaps(_ other: Document) -> Bool {
    if kind == .object, other.kind == .object { return pairs(with: other).contains { $0?.equals($1) == true } }
    return asArray.contains { other.asArray.contains(where: $0.equals) }
  }

  /// All values are kept.
  func merged(with other: Document) -> Document {
    guard kind == .object, other.kind == .object else { return .array(asArray + other.asArray) }
    var result = self
    for (key, value) in zip(other.keys, other.children) {
      if let index = index(ofKey: key) {
        result.children[index] = children[index].merged(with: value)
      } else {
        result.append(value, key: key)
      }
    }
    return result
  }

  /// RFC 7396.
  func patched(with patch: Document) -> Document {
    guard patch.kind == .object else { return patch }
    var result = kind == .object ? self : Document(kind: .object)
    for (key, value) in zip(patch.keys, patch.children) {
      switch (result.index(ofKey: key), value.kind) {
      case (nil, .null): break
      case (let index?, .null): result.remove(at: index)
      case (nil, _): result.append(Self.null.patched(with: value), key: key)
      case (let index?, _): result.children[index] = result.children[index].patched(with: value)
      }
    }
    return result
  }
}
