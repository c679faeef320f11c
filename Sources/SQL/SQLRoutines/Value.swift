import SQLTypes

/// A value with its type. A row is kept as its fields, so that reading or setting one parses nothing.
package struct Value: Sendable {
  package var type: SQLType
  var scalar = StoredValue.null
  var fields: [StoredValue]?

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

extension SQLType {
  /// `record`, whose fields are those of the value that it is given.
  var isOpenRecord: Bool { oid == SQLType.record.oid && composite == nil }
  var isRow: Bool { oid == SQLType.record.oid || withoutDomain.composite != nil }
}
