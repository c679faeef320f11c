/// All that the rest needs to know of a type's values: their text, their binary form, and which older type's stored
/// values they look like. The latter decides how tablets store, compare and index them, alone and in arrays.
///
/// The types of the first versions have none: `TypeInput`, `TypeOutput` and `BinaryFormat` know them by their oids.
package protocol TypeForm: Sendable {
  /// `pg_type.typtype`.
  var typtype: String { get }
  /// A type without a form of its own.
  var storedType: SQLType { get }
  /// Reads a value as users write it.
  func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue
  /// Writes a stored value, which is not NULL, as users see it.
  func text(_ value: StoredValue, _ context: ConversionContext) -> String
  /// Reads the binary form of PostgreSQL's protocol; by default the text.
  func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue
  /// Writes the binary form; by default the text.
  func encode(_ value: StoredValue, _ context: ConversionContext) throws(SQLError) -> [UInt8]
  /// The largest number in parentheses behind the type's name, which is its modifier; nil if it takes none.
  var maximumModifier: Int? { get }
  /// Applies that modifier.
  func fitted(_ value: StoredValue, to modifier: Int, isExplicit: Bool) throws(SQLError) -> StoredValue
}

extension TypeForm {
  package var typtype: String { "b" }
  package var maximumModifier: Int? { nil }

  package func fitted(_ value: StoredValue, to modifier: Int, isExplicit: Bool) throws(SQLError) -> StoredValue {
    value
  }

  package func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    try parse(try BinaryFormat.text(bytes), context)
  }

  package func encode(_ value: StoredValue, _ context: ConversionContext) throws(SQLError) -> [UInt8] {
    Array(text(value, context).utf8)
  }
}

/// A type whose values are texts as they are written.
struct NameForm: TypeForm {
  var storedType: SQLType { .text }
  func parse(_ text: String, _ context: ConversionContext) -> StoredValue { .text(text) }
  func text(_ value: StoredValue, _ context: ConversionContext) -> String { value.textValue ?? "" }
}

extension SQLType {
  /// Applies the modifier of a type with a form.
  package func fitted(_ value: StoredValue, isExplicit: Bool = false) throws(SQLError) -> StoredValue {
    guard modifier >= 0, let form = entry?.form else { return value }
    return try form.fitted(value, to: Int(modifier), isExplicit: isExplicit)
  }
}
