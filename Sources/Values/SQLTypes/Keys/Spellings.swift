/// The stored forms of values that are equal, such as `(1.0)` and `(1.00)`, for a type that `hasSpellings`.
package struct Spellings {
  /// The same for all of them.
  package private(set) var identity: [StoredValue] = []
  /// Whether an equal value can have other bytes.
  package private(set) var areSeveral = false

  package init(of value: StoredValue, as type: SQLType) { add(value, type.withoutDomain) }

  private mutating func add(_ value: StoredValue, _ type: SQLType) {
    if let form = type.composite, !value.isNull {
      let fields = form.fields(value, keepsNames: true)
      // A value from before ADD ATTRIBUTE lacks the last field.
      if fields.last == .null { areSeveral = true }
      for (field, attribute) in zip(fields, form.attributes) { add(field, attribute.type.withoutDomain) }
    } else if let element = type.elementType?.withoutDomain, let array = try? value.textValue.map(ArrayText.parse) {
      identity.append(.text(array.boundsText))
      for text in array.texts {
        add(text.map { (try? TypeInput.parse($0, as: element, context: .stored)) ?? .text($0) } ?? .null, element)
      }
    } else {
      if !Self.isOnlySpelling(value, type) { areSeveral = true }
      let range = type.isNumericRange ? value.blobValue : nil
      identity.append(range.map { .blob(Multirange(stored: $0).numericKey) } ?? KeyOrder.normalized(value, type))
    }
  }

  /// For a field or an element that is neither composite nor an array.
  private static func isOnlySpelling(_ value: StoredValue, _ type: SQLType) -> Bool {
    if value.isNull { return true }
    guard type.sqliteCollation == nil, type.sqliteKeyFunction == nil, !type.isNumericRange else { return false }
    switch type.oid {
    case SQLType.float8.oid: return value != .real(0)
    // Under a domain, it may have the digits of a double.
    case SQLType.float4.oid: return false
    case SQLType.bpchar.oid: return value.textValue?.unicodeScalars.count == type.characterLength
    default: return true
    }
  }

  /// The part of an index that has all spellings of a composite value or a numeric range: from `start`, and before `end`.
  package static func bounds(of value: StoredValue, as type: SQLType) -> (start: StoredValue, end: StoredValue) {
    if let form = type.composite {
      let (start, end) = bounds(of: value, form)
      return (.text(start), .text(end))
    }
    // The first scales follow the bounds of the first range. A multirange has its tag and a length before those.
    let bytes = value.blobValue ?? []
    let header = type.oid == SQLType.numrange.oid ? 0 : 5
    let start = Array(bytes.prefix(header + (Multirange(stored: bytes).ranges.first ?? .empty).numericKey.count))
    return (.blob(start), .blob(start + [0xFF]))
  }

  /// All spellings agree up to the first field that has several. In ASCII, `)` and `,` come before `-`, `.` and the digits.
  private static func bounds(of value: StoredValue, _ form: CompositeForm) -> (String, String) {
    var texts = (try? RecordText.parse(value.textValue ?? "")) ?? []
    while texts.last == .some(nil) { texts.removeLast() }
    var shared: [String?] = []
    var start: String { String(RecordText.text(shared).unicodeScalars.dropLast()) }
    for (text, (field, attribute)) in zip(texts, zip(form.fields(value), form.attributes)) {
      if attribute.type.oid == SQLType.numeric.oid, let digits = KeyOrder.normalized(field, .numeric).textValue {
        shared.append(digits)
        return (start, start + (digits.utf8.contains(UInt8(ascii: ".")) ? "1" : ".1"))
      }
      if Spellings(of: field, as: attribute.type).areSeveral { break }
      shared.append(text)
    }
    return shared.isEmpty ? ("(", ")") : (start, start + "-")
  }
}

extension SQLType {
  /// Whether indexes compare the bytes of its values, although equal values can differ in them.
  package var hasSpellings: Bool {
    let base = withoutDomain
    guard let element = base.elementType else { return base.isNumericRange || base.composite != nil }
    return element.hasSpellings || element.sqliteCollation != nil || element.sqliteKeyFunction != nil
      || element.sqliteColumnType == "REAL"
  }

  var isNumericRange: Bool { oid == SQLType.numrange.oid || oid == SQLType.nummultirange.oid }
}
