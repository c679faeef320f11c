import SQLTypes

// The conversions that depend on a value's declared type.
extension MySQLType {
  /// The value with the scale and the leading zeros that results show.
  package func text(of value: MySQLValue, _ context: ConversionContext) -> String {
    var text = value.text(context)
    if case .real(let real) = value.value, let scale { text = MySQLValue.text(real, scale: scale) }
    guard let filledWidth else { return text }
    return String(repeating: "0", count: max(0, filledWidth - text.count)) + text
  }

  /// A BIT as a string.
  package func bytes(ofBits value: MySQLValue) -> [UInt8] {
    let bits = value.value.textValue.flatMap { UInt64($0) } ?? UInt64(truncatingIfNeeded: value.integer())
    return withUnsafeBytes(of: bits.bigEndian, Array.init).suffix(((length ?? 1) + 7) / 8)
  }

  /// The number of an ENUM's or SET's value.
  func number(ofLabels text: String) -> Int {
    guard name == .set else { return (labels.firstIndex(of: text) ?? -1) + 1 }
    return text.split(separator: ",").compactMap { labels.firstIndex(of: String($0)) }.reduce(0) { $0 | 1 << $1 }
  }

  /// The type through which a column or variable of this type is assigned to the target; nil if it needs none.
  /// A number gets an ENUM's number. TEXT and BLOB, unlike VARCHAR, get a number as results show it.
  package func intermediateType(for target: MySQLType) -> SQLType? {
    if !labels.isEmpty { return MySQLValue.Kind(target.stored).isNumber ? .int8 : nil }
    switch target.name {
    case .tinytext, .text, .mediumtext, .longtext, .tinyblob, .blob, .mediumblob, .longblob:
      return name == .bit ? .bytea : filledWidth != nil || length != nil && scale != nil ? .text : nil
    default: return nil
    }
  }

  /// A value of this type in its `intermediateType`.
  package func copy(_ value: MySQLValue, to target: MySQLType) -> MySQLValue {
    guard !value.value.isNull, let type = intermediateType(for: target) else { return value }
    if type == .int8 { return .integer(number(ofLabels: value.text())) }
    return MySQLValue(type == .bytea ? .blob(bytes(ofBits: value)) : .text(text(of: value, .standard)), type)
  }
}

extension MySQLValue {
  /// For a user variable: keeps an integer's lack of a sign, and a text's character set.
  package func forVariable(declaredAs declared: MySQLType?) -> MySQLValue {
    if Kind(type) == .text, let declared {
      return MySQLValue(value, type.with(collation: type.collation?.with(width: declared.collation?.width ?? 0)))
    }
    guard Kind(type) == .integer, let declared, declared.isUnsigned || declared.name == .bit else { return self }
    return MySQLValue(value, .unsignedBigint)
  }
}
