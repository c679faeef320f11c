import SQLTypes

/// A value with its type. A row is kept as its fields, so that reading or setting one parses nothing.
package struct Value: Sendable {
  package var type: SQLType
  var scalar = StoredValue.null
  var fields: [StoredValue]?
  /// Of an array in a variable, once one of them has been used.
  private var elements: [String?]?
  /// Whether an element has changed since `scalar` was written.
  private var isTextOld = false

  package init(_ stored: StoredValue, _ type: SQLType) {
    self.type = type
    if !stored.isNull, let form = type.withoutDomain.composite {
      fields = form.fields(stored, keepsNames: true)
    } else {
      scalar = stored
    }
  }

  init(row: [StoredValue]?, _ type: SQLType) { (fields, self.type) = (row, type) }
  init(_ text: String) { self.init(.text(text), .text) }

  var attributes: [CompositeForm.Attribute] { type.withoutDomain.composite?.attributes ?? [] }
  var isNull: Bool { fields == nil && scalar.isNull }

  package var stored: StoredValue {
    if isTextOld, let elements { return .text(ArrayText.text(elements)) }
    guard let fields else { return scalar }
    return .text(
      RecordText.text(zip(fields, attributes).map { TypeOutput.text($0, as: $1.type, context: Self.storing) }))
  }

  /// As an element of an array.
  var storedText: String? { TypeOutput.text(stored, as: type, context: Self.storing) }
  var parts: [Value] { attributes.enumerated().map { Value(self[$0], $1.type) } }
  subscript(field: Int?) -> StoredValue { field.map { fields?[$0] ?? .null } ?? stored }

  static let storing = ConversionContext.standard.forElements
  static let null = Value(.null, .text)
}

// Arrays change in place, so that a loop over one takes linear time.
extension Value {
  /// Whether it is an array with one dimension that starts at 1, and has elements.
  var isList: Bool {
    guard let start = scalar.textValue?.utf8.prefix(2), start.first == UInt8(ascii: "{") else { return false }
    return start.last != UInt8(ascii: "{") && start.last != UInt8(ascii: "}")
  }

  /// nil unless `isList`.
  mutating func listElements() throws(SQLError) -> [String?]? {
    if elements == nil, isList { elements = try ArrayText.parse(scalar.textValue ?? "").texts }
    return elements
  }

  /// The texts of a JSON array's elements; nil if it is no array, or cannot be read.
  mutating func jsonElements() -> [String?]? {
    if elements == nil, let text = scalar.textValue, text.utf8.first == UInt8(ascii: "[") {
      elements = try? JSONDocument(text).parts
    }
    return elements
  }

  /// - Parameter place: from 0, of one of `listElements`; nil appends.
  mutating func setElement(_ text: String?, at place: Int?) {
    if let place {
      elements?[place] = text
      return isTextOld = true
    }
    elements?.append(text)
    guard !isTextOld, var whole = exchange(&scalar, with: .null).textValue else { return }
    whole.unicodeScalars.removeLast()
    whole += "," + String(decoding: ArrayText.text([text]).utf8.dropFirst(), as: UTF8.self)
    scalar = .text(whole)
  }
}

extension SQLType {
  /// `record`, whose fields are those of the value that it is given.
  var isOpenRecord: Bool { oid == SQLType.record.oid && composite == nil }
  var isRow: Bool { oid == SQLType.record.oid || withoutDomain.composite != nil }
}
