/// A composite type, or the type of a record. A value is stored as a record literal with its fields' stored texts, like the elements of an array.
package struct CompositeForm: TypeForm {
  package struct Attribute: Sendable, Hashable {
    package var name: String
    package var type: SQLType
    package init(name: String, type: SQLType) {
      self.name = name
      self.type = type
    }
  }

  package let attributes: [Attribute]
  /// Whether the scales of numeric ranges in its fields do not matter. Checks, indexes and partitions on older types rely on them.
  let comparesByValue: Bool
  /// The table or view whose row type it is.
  package fileprivate(set) var relationOID: UInt32?

  package init(attributes: [Attribute], comparesByValue: Bool = false) {
    (self.attributes, self.comparesByValue) = (attributes, comparesByValue)
  }

  package var typtype: String { "c" }
  package var storedType: SQLType { .text }

  package func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    let fields = try RecordText.parse(text)
    guard fields.count == attributes.count || fields.count == 1 && fields[0] == nil && attributes.isEmpty else {
      throw RecordText.malformed(text, fields.count < attributes.count ? "Too few columns." : "Too many columns.")
    }
    let storing = context.forElements
    var stored: [String?] = []
    for (field, attribute) in zip(fields, attributes) {
      guard let field else {
        stored.append(nil)
        continue
      }
      let value = try TypeInput.parse(field, as: attribute.type, context: context)
      stored.append(Self.text(ofField: value, attribute.type, storing: storing))
    }
    return .text(RecordText.text(stored))
  }

  package func text(_ value: StoredValue, _ context: ConversionContext) -> String {
    let texts = zip(fields(value, context), attributes).map { field, attribute in
      TypeOutput.text(field, as: attribute.type, context: context)
    }
    return RecordText.text(texts)
  }

  /// The fields of a stored value; those that were added since it was stored are null.
  ///
  /// - Parameter keepsNames: whether a field with the name of an unknown object stays a text. Otherwise it is null.
  package func fields(_ value: StoredValue, keepsNames: Bool = false) -> [StoredValue] {
    fields(value, storing: .stored, keepsNames: keepsNames)
  }

  /// The same, with the names that the session's catalog knows.
  func fields(_ value: StoredValue, _ context: ConversionContext) -> [StoredValue] {
    guard context.hasCatalog, attributes.contains(where: { $0.type.hasPart(where: \.isRegistered) }) else {
      return fields(value)
    }
    return fields(value, storing: context.forElements, keepsNames: true)
  }

  /// The stored text of a field. An object is stored as its oid, which follows renames.
  package static func text(ofField value: StoredValue, _ type: SQLType, storing: ConversionContext) -> String? {
    TypeOutput.text(value, as: type, context: type.withoutDomain.isRegistered ? .stored : storing)
  }

  private func fields(_ value: StoredValue, storing: ConversionContext, keepsNames: Bool) -> [StoredValue] {
    let texts = (try? RecordText.parse(value.textValue ?? "()")) ?? []
    return attributes.enumerated().map { place, attribute in
      guard place < texts.count, let text = texts[place] else { return .null }

      return (try? TypeInput.parse(text, as: attribute.type, context: storing))
        ?? (keepsNames && attribute.type.hasPart(where: \.isRegistered) ? .text(text) : .null)
    }
  }

  /// Compares two stored values field by field; null fields are equal, and come last.
  func compare(_ left: StoredValue, _ right: StoredValue) -> Int {
    for (attribute, (left, right)) in zip(attributes, zip(fields(left), fields(right))) {
      let order =
        comparesByValue
        ? ValueOrder.compareByValue(left, right, as: attribute.type.withoutDomain)
        : ValueOrder.compare(left, right, as: attribute.type)
      if order != 0 { return order }
    }
    return 0
  }

  /// The number of fields, then for each its type's oid, its length and its bytes.
  package func encode(_ value: StoredValue, _ context: ConversionContext) throws(SQLError) -> [UInt8] {
    var bytes = BinaryFormat.bigEndian(Int32(attributes.count))
    for (field, attribute) in zip(fields(value, context), attributes) {
      bytes += BinaryFormat.bigEndian(attribute.type.forClients.oid)
      bytes += BinaryFields.counted(try BinaryFormat.encode(field, as: attribute.type, context: context))
    }
    return bytes
  }

  package func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    var reader = BinaryFields(rest: bytes[...])
    let count = try reader.word()
    guard count == attributes.count else {
      throw SQLError(
        .datatypeMismatch, "wrong number of columns: \(count), expected \(attributes.count)")
    }
    var texts: [String?] = []
    for attribute in attributes {
      _ = try reader.word()
      guard let field = try reader.counted() else {
        texts.append(nil)
        continue
      }
      let value = try BinaryFormat.decode(field, as: attribute.type, context: context)
      texts.append(Self.text(ofField: value, attribute.type, storing: context.forElements))
    }
    guard reader.rest.isEmpty else { throw BinaryFormat.invalid }
    return .text(RecordText.text(texts))
  }
}

/// PostgreSQL's record literals (manual, 8.16.2): the fields' texts in parentheses, nothing for NULL.
package enum RecordText {
  /// Formats a record.
  package static func text(_ fields: [String?]) -> String {
    let parts = fields.map { $0.map { QuotedPart.text($0, special: [0x28, 0x29, 0x2c]) } ?? "" }
    return "(" + parts.joined(separator: ",") + ")"
  }

  /// The fields' texts; nil for NULL.
  /// - Throws: 22P02 for a malformed literal.
  package static func parse(_ text: String) throws(SQLError) -> [String?] {
    var scanner = ByteScanner(text)
    scanner.skipWhitespace()
    guard scanner.accept(0x28) else { throw malformed(text, "Missing left parenthesis.") }
    var fields: [String?] = []
    while true {
      fields.append(QuotedPart.read(&scanner, upTo: [0x2c, 0x29]))
      if scanner.accept(0x2c) { continue }
      guard scanner.accept(0x29) else { throw malformed(text, "Unexpected end of input.") }
      break
    }
    scanner.skipWhitespace()
    guard scanner.isAtEnd else { throw malformed(text, "Junk after right parenthesis.") }
    return fields
  }

  static func malformed(_ text: String, _ detail: String) -> SQLError {
    SQLError(.invalidTextRepresentation, "malformed record literal: \"\(text)\"", detail: detail)
  }
}

extension SQLType {
  /// The type `record` of rows with these fields.
  package static func record(of attributes: [CompositeForm.Attribute], relationOID: UInt32? = nil) -> SQLType {
    var form = CompositeForm(attributes: attributes)
    form.relationOID = relationOID
    return UserType(
      oid: record.oid, arrayOID: recordArray.oid, name: "record", displayName: "record", category: .composite,
      form: form
    ).type
  }

  /// Unlike `==`, it tells records with different fields apart.
  package func isSame(as other: SQLType) -> Bool {
    guard self == other else { return false }
    return definition === other.definition
      || definition?.composite?.relationOID == other.definition?.composite?.relationOID
        && (definition?.composite?.attributes ?? []).elementsEqual(other.definition?.composite?.attributes ?? []) {
          $0.name == $1.name && $0.type.isSame(as: $1.type)
        }
  }

  /// The form of a composite type or record; nil for other types, and for arrays.
  package var composite: CompositeForm? { definition == nil || isArray ? nil : definition?.composite }
}
