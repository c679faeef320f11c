/// Text as the key of a dictionary or a set: equal, hashed and sorted by its bytes. A `String` as key would take `é`
/// and `e` + U+0301 for the same name or value.
///
/// Every statement looks up several such keys. Without `@inlinable`, other targets would call unspecialized dictionaries.
@usableFromInline package struct ExactText: Sendable, Hashable, Comparable {
  @usableFromInline package let text: String

  @inlinable package init(_ text: String) { self.text = text }

  @inlinable package static func == (left: ExactText, right: ExactText) -> Bool { left.text == right.text }

  @usableFromInline package static func < (left: ExactText, right: ExactText) -> Bool { left.text < right.text }

  @inlinable package func hash(into hasher: inout Hasher) {
    var text = text
    text.withUTF8 { hasher.combine(bytes: UnsafeRawBufferPointer($0)) }
    hasher.combine(0xFF as UInt8)
  }

  @usableFromInline package func _rawHashValue(seed: Int) -> Int {
    var text = text
    return text.withUTF8 { QuickHash.of(UnsafeRawBufferPointer($0), seed: seed) }
  }
}

extension Dictionary where Key == ExactText {
  /// The value for the key with these bytes.
  @inlinable package subscript(key: String) -> Value? {
    get { self[ExactText(key)] }
    _modify { yield &self[ExactText(key)] }
  }

  /// The same with a value for a key that it lacks.
  @inlinable package subscript(key: String, default fallback: @autoclosure () -> Value) -> Value {
    get { self[ExactText(key)] ?? fallback() }
    _modify { yield &self[ExactText(key), default: fallback()] }
  }

  /// Removes the value for the key with these bytes and returns it.
  @inlinable @discardableResult package mutating func removeValue(forKey key: String) -> Value? {
    removeValue(forKey: ExactText(key))
  }
}

extension Set<ExactText> {
  /// The set of these texts.
  package init(texts: some Sequence<String>) { self.init(texts.lazy.map(ExactText.init)) }

  /// Whether a member has these bytes.
  package func contains(_ text: String) -> Bool { contains(ExactText(text)) }

  /// Adds the text unless a member has its bytes.
  @discardableResult package mutating func insert(_ text: String) -> (inserted: Bool, memberAfterInsert: ExactText) {
    insert(ExactText(text))
  }

  /// Removes the member with these bytes.
  @discardableResult package mutating func remove(_ text: String) -> ExactText? { remove(ExactText(text)) }
}
