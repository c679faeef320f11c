/// A value of type json, stored as written: extracted parts keep their blanks, order and digits.
package struct JSONDocument: Sendable {
  /// The text without leading and trailing blanks.
  package let text: String
  /// The parsed value; objects keep the order and duplicates of their members.
  package let value: JSONValue
  /// The texts of the elements or of the members' values.
  package let parts: [String]

  /// Parses a document.
  /// - Throws: 22P02 and similar errors for malformed text.
  package init(_ text: String) throws(SQLError) {
    self.text = trimSpaces(text)
    (value, parts) = try JSONParser.parseWithTexts(text)
  }

  /// `->` with a key: the last member with that name.
  package func member(_ key: String) throws(SQLError) -> JSONDocument? {
    guard case .object(let members) = value, let place = members.lastIndex(where: { $0.key == key }) else { return nil }
    return try JSONDocument(parts[place])
  }

  /// `->` with an index, from the end if negative.
  package func element(_ index: Int) throws(SQLError) -> JSONDocument? {
    guard case .array(let elements) = value else { return nil }
    let place = index < 0 ? elements.count + index : index
    return parts.indices.contains(place) ? try JSONDocument(parts[place]) : nil
  }

  /// The elements of an array, or the values of an object's members.
  package func children() throws(SQLError) -> [JSONDocument] { try parts.map(JSONDocument.init) }

  /// The value at a path of keys and indexes; nil if there is none.
  package func value(at path: [String]) throws(SQLError) -> JSONDocument? {
    var current = self
    for step in path {
      let next: JSONDocument?
      if case .array = current.value {
        guard let index = Int32(step) else { return nil }
        next = try current.element(Int(index))
      } else {
        next = try current.member(step)
      }
      guard let next else { return nil }
      current = next
    }
    return current
  }

  /// The result of `->>`: a string without quotes, nil for null, else the text as written.
  package var unquotedText: String? {
    switch value {
    case .null: return nil
    case .string(let string): return string
    default: return text
    }
  }

  /// `json_strip_nulls`: without null members, at all levels, and without blanks.
  package func strippingNulls() throws(SQLError) -> String { try JSONParser.compacted(text, stripsNulls: true) }
}
