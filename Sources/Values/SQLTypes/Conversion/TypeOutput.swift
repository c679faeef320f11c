/// Formats values as text, like the output functions of PostgreSQL's types.
package enum TypeOutput {
  /// The text of a stored value, nil for NULL. A value of an unexpected storage class is printed unchanged.
  package static func text(
    _ value: StoredValue, as type: SQLType, context: ConversionContext
  ) -> String? {
    switch value {
    case .null: return nil
    case .text(let text):
      guard type.hasContextualText else { return text }
      if type.oid == SQLType.bpchar.oid { return CharacterLength.padded(text, to: type) }
      return type.isArray ? array(text, type, context) : formed(value, type, context) ?? text
    case .integer(let integer): return self.text(integer, type, context)
    case .real(let real):
      return FloatText.text(real, isSingle: type.oid == SQLType.float4.oid, extraDigits: context.extraFloatDigits)
    case .blob(let bytes):
      if type.oid == SQLType.int8.oid { return value.largeUnsignedDigits }
      if type.oid == SQLType.uuid.oid { return ByteaText.uuid(bytes) }
      if type.oid == SQLType.interval.oid, let interval = try? IntervalValue(stored: bytes) {
        return interval.text(style: context.intervalStyle)
      }
      if type.oid != SQLType.bytea.oid, let text = formed(value, type, context) { return text }
      return context.byteaOutput == .escape ? BinaryEncoding.escape(bytes) : ByteaText.text(bytes)
    }
  }

  private static func text(_ integer: Int64, _ type: SQLType, _ context: ConversionContext) -> String {
    switch type.oid {
    case SQLType.int4.oid, SQLType.int8.oid, SQLType.int2.oid: return String(integer)
    // The bits of a negative integer are an oid.
    case SQLType.oid.oid: return String(UInt32(truncatingIfNeeded: integer))
    case SQLType.bool.oid: return integer != 0 ? "t" : "f"
    case SQLType.date.oid: return DateTimeText.date(integer, style: context.dateStyle, order: context.dateOrder)
    case SQLType.time.oid: return DateTimeText.time(integer)
    case SQLType.timestamp.oid:
      return DateTimeText.timestamp(integer, style: context.dateStyle, order: context.dateOrder)
    case SQLType.timestamptz.oid:
      return DateTimeText.timestamptz(
        integer, in: context.timeZone, style: context.dateStyle, order: context.dateOrder)
    case SQLType.float8.oid, SQLType.float4.oid:
      return FloatText.text(
        Double(integer), isSingle: type.oid == SQLType.float4.oid, extraDigits: context.extraFloatDigits)
    default:
      guard type.isRegistered else { return formed(.integer(integer), type, context) ?? String(integer) }
      if integer == 0 { return "-" }
      let oid = UInt32(truncatingIfNeeded: integer)
      guard let name = context.nameObject(type, oid) else { return String(integer) }
      guard context.isStored else { return context.quoting(name) }
      return context.storesOIDs && oid >= SQLType.firstUserOID
        ? StoredObject(oid: oid, name: name).text : storedName(name, type)
    }
  }

  /// Stored names of relations, schemas and roles have no quotes around keywords, and unique keys compare their bytes.
  private static func storedName(_ name: String, _ type: SQLType) -> String {
    guard [.regclass, .regnamespace, .regrole].contains(type.base) else { return name }
    return name.split(separator: ".", omittingEmptySubsequences: false).map { part in
      let word = String(part.dropFirst().dropLast())
      return part.first == "\"" && part.last == "\"" && SQLKeywords.reserved.contains(word) ? word : String(part)
    }.joined(separator: ".")
  }

  /// The text of a type that has a form of its own; nil for the others.
  private static func formed(_ value: StoredValue, _ type: SQLType, _ context: ConversionContext) -> String? {
    guard let form = type.entry?.form else { return nil }
    return context.isStored ? text(value, as: form.storedType, context: context) : form.text(value, context)
  }

  /// An array whose elements are printed with the session's time zone and styles.
  private static func array(_ text: String, _ type: SQLType, _ context: ConversionContext) -> String {
    guard let element = type.elementType, !context.isStored else { return text }
    let storing = context.forElements
    let elements = try? ArrayText.parse(text).mapped { text throws(SQLError) in
      guard let value = try? TypeInput.parse(text, as: element, context: storing) else {
        return StoredObject(text: text)?.name ?? text
      }
      return self.text(value, as: element, context: context)
    }
    return elements.map(ArrayText.text) ?? text
  }

  /// The text of a cast to text: like the output function's, but a boolean is spelled out, `char(n)` is not padded,
  /// and `xml` keeps its declaration.
  package static func castText(
    _ value: StoredValue, as type: SQLType, context: ConversionContext
  ) -> String? {
    if type.oid == SQLType.bool.oid, case .integer(let integer) = value { return integer != 0 ? "true" : "false" }
    if type.oid == SQLType.bpchar.oid || type.oid == SQLType.xml.oid, case .text(let text) = value { return text }
    return text(value, as: type, context: context)
  }
}
