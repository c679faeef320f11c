/// A JSON document, normalized like jsonb: exact numbers, and unique keys in each object, in jsonb's order (by length
/// in bytes, then by bytes).
package indirect enum JSONValue: Sendable, Hashable {
  case null
  case boolean(Bool)
  case number(NumericValue)
  case string(String)
  case array([JSONValue])
  case object([Member])

  /// A key with its value.
  package struct Member: Sendable, Hashable {
    package let key: String
    package let value: JSONValue

    package init(key: String, value: JSONValue) {
      self.key = key
      self.value = value
    }
  }

  /// An object from members in any order; the last one of equal keys is kept.
  package static func object(normalizing members: [Member]) -> JSONValue {
    guard members.count > 1 else { return .object(members) }
    let sorted = members.enumerated().sorted { left, right in
      let order = compareKeys(left.element.key, right.element.key)
      return order != 0 ? order < 0 : left.offset < right.offset
    }
    var result: [Member] = []
    result.reserveCapacity(members.count)
    for (_, member) in sorted {
      if result.last?.key == member.key { result.removeLast() }
      result.append(member)
    }
    return .object(result)
  }

  /// jsonb's order of keys.
  static func compareKeys(_ left: String, _ right: String) -> Int {
    let counts = (left.utf8.count, right.utf8.count)
    if counts.0 != counts.1 { return counts.0 < counts.1 ? -1 : 1 }
    return compareBytes(left, right)
  }

  /// Byte order, which equals the order of code points (collation "C").
  static func compareBytes(_ left: String, _ right: String) -> Int {
    for (first, second) in zip(left.utf8, right.utf8) where first != second { return first < second ? -1 : 1 }
    let counts = (left.utf8.count, right.utf8.count)
    return counts.0 < counts.1 ? -1 : counts.0 > counts.1 ? 1 : 0
  }

  /// The value of an object's key.
  package func member(_ key: String) -> JSONValue? {
    guard case .object(let members) = self else { return nil }
    return members.first { $0.key == key }?.value
  }

  /// An element of an array, from the end for a negative index.
  package func element(_ index: Int) -> JSONValue? {
    guard case .array(let elements) = self else { return nil }
    let place = index < 0 ? elements.count + index : index
    return elements.indices.contains(place) ? elements[place] : nil
  }

  /// `jsonb_typeof`.
  package var typeName: String {
    switch self {
    case .null: return "null"
    case .boolean: return "boolean"
    case .number: return "number"
    case .string: return "string"
    case .array: return "array"
    case .object: return "object"
    }
  }

  /// The result of `->>`: a string without quotes, nil for null, else the JSON text.
  package var unquotedText: String? {
    switch self {
    case .null: return nil
    case .string(let text): return text
    default: return text
    }
  }

  /// -1, 0, 1 in jsonb's order: object, array, boolean, number, string, null. Single values are above an empty array.
  ///
  /// - Parameter language: orders strings and keys; nil: by code point.
  package func compare(_ other: JSONValue, language: ((String, String) -> Int)? = nil) -> Int {
    if case .array(let elements) = self, elements.isEmpty, other.rank < rank { return -1 }
    if case .array(let elements) = other, elements.isEmpty, rank < other.rank { return 1 }
    return compare(other, forIndex: false, language)
  }

  /// The order in indexes of stored tables: keys by length first, and empty arrays before everything else. Equality is
  /// the same.
  package func compareForIndex(_ other: JSONValue) -> Int { compare(other, forIndex: true, nil) }

  private func compare(_ other: JSONValue, forIndex: Bool, _ language: ((String, String) -> Int)?) -> Int {
    switch (self, other) {
    case (.null, .null): return 0
    case (.boolean(let left), .boolean(let right)): return left == right ? 0 : left ? 1 : -1
    case (.number(let left), .number(let right)): return left.compare(right)
    case (.string(let left), .string(let right)): return language?(left, right) ?? JSONValue.compareBytes(left, right)
    case (.array(let left), .array(let right)):
      if left.count != right.count { return left.count < right.count ? -1 : 1 }
      for (first, second) in zip(left, right) {
        let order = first.compare(second, forIndex: forIndex, language)
        if order != 0 { return order }
      }
      return 0
    case (.object(let left), .object(let right)):
      if left.count != right.count { return left.count < right.count ? -1 : 1 }
      for (first, second) in zip(left, right) {
        let compareKeys = forIndex ? JSONValue.compareKeys : JSONValue.compareBytes
        let keys = language?(first.key, second.key) ?? compareKeys(first.key, second.key)
        if keys != 0 { return keys }
        let order = first.value.compare(second.value, forIndex: forIndex, language)
        if order != 0 { return order }
      }
      return 0
    default:
      if forIndex {
        if case .array(let elements) = self, elements.isEmpty { return -1 }
        if case .array(let elements) = other, elements.isEmpty { return 1 }
      }
      return rank < other.rank ? -1 : 1
    }
  }

  private var rank: Int {
    switch self {
    case .null: return 0
    case .string: return 1
    case .number: return 2
    case .boolean: return 3
    case .array: return 4
    case .object: return 5
    }
  }
}
