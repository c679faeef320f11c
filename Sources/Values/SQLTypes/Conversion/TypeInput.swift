/// Parses values from their text form, like the input functions of PostgreSQL's types.
package enum TypeInput {
  /// The stored value of a text, with the type's modifier applied as in an assignment.
  /// - Throws: 22P02 and similar errors, in PostgreSQL's words; 0A000 for a type without values.
  package static func parse(
    _ text: String, as type: SQLType, context: ConversionContext
  ) throws(SQLError) -> StoredValue {
    switch type.oid {
    case SQLType.text.oid, SQLType.unknown.oid, SQLType.cstring.oid, SQLType.pgNodeTree.oid: return .text(text)
    case SQLType.void.oid: return .text("")
    case SQLType.int4.oid: return .integer(try integer(text, .int4))
    case SQLType.int8.oid:
      if type == .unsignedBigint, let number = UInt64(text) { return StoredValue(unsigned: number) }
      return .integer(try integer(text, .int8))
    case SQLType.int2.oid: return .integer(try integer(text, .int2))
    case SQLType.bool.oid: return .boolean(try boolean(text))
    case SQLType.numeric.oid:
      return .text(isStoredNumeric(text, type) ? text : try NumericValue(parsing: text).fitted(to: type).text)
    case SQLType.float8.oid: return .float(try FloatText.parseDouble(text))
    case SQLType.float4.oid: return .float(try FloatText.parseFloat(text))
    case SQLType.varchar.oid, SQLType.bpchar.oid:
      return .text(try CharacterLength.fit(text, to: type, isExplicit: false))
    case SQLType.name.oid: return .text(CharacterLength.name(text))
    case SQLType.char.oid: return .text(OneByteText.parse(text))
    case SQLType.bytea.oid: return .blob(try ByteaText.parse(text))
    case SQLType.uuid.oid: return .blob(try ByteaText.parseUUID(text))
    case SQLType.json.oid:
      try JSONParser.check(text)
      return .text(text)
    case SQLType.jsonb.oid: return .text(try JSONParser.parse(text).text)
    case SQLType.date.oid: return .integer(try DateTimeInput.date(text, context: context))
    case SQLType.time.oid:
      return .integer(try DateTimeInput.time(text, digits: type.fractionalSecondDigits, context: context))
    case SQLType.timestamp.oid:
      return .integer(try DateTimeInput.timestamp(text, digits: type.fractionalSecondDigits, context: context))
    case SQLType.timestamptz.oid:
      return .integer(try DateTimeInput.timestamptz(text, digits: type.fractionalSecondDigits, context: context))
    case SQLType.timetz.oid:
      return .text(try DateTimeInput.timetz(text, digits: type.fractionalSecondDigits, context: context).text)
    case SQLType.interval.oid:
      return .blob(try IntervalInput.parse(text, type: type, style: context.intervalStyle).stored)
    case SQLType.oid.oid: return .integer(try objectIdentifier(text, "oid"))
    case SQLType.xid.oid: return .integer(Int64(try TransactionIDForm.number(text, type: "xid") & 0xFFFF_FFFF))
    case SQLType.cid.oid: return .integer(try objectIdentifier(text, "cid"))
    case SQLType.int2vector.oid, SQLType.oidvector.oid: return .text(text)
    default: return try other(text, type, context)
    }
  }

  private static func other(
    _ text: String, _ type: SQLType, _ context: ConversionContext
  ) throws(SQLError) -> StoredValue {
    if type.isRegistered { return .integer(try registered(text, type, context)) }
    let type = context.current(type)
    if let form = type.entry?.form {
      return context.isStored
        ? try parse(text, as: form.storedType, context: context) : try type.fitted(form.parse(text, context))
    }
    if let element = type.elementType {
      let storing = context.forElements
      let elements = try ArrayText.parse(text).mapped { text throws(SQLError) in
        TypeOutput.text(try parse(text, as: element, context: context), as: element, context: storing)
      }
      return .text(ArrayText.text(elements))
    }
    if type.category == .pseudo {
      throw SQLError(.featureNotSupported, "cannot accept a value of type \(type.displayName)")
    }
    if type.entry == nil { throw SQLError(.featureNotSupported, "type with OID \(type.oid) is not supported") }
    return .text(text)
  }

  /// Parses an integer of a type.
  static func integer(_ text: String, _ width: IntegerWidth) throws(SQLError) -> Int64 {
    var scanner = ByteScanner(text)
    scanner.skipWhitespace()
    let negative = scanner.peek == 0x2d
    if negative || scanner.peek == 0x2b { scanner.advance() }
    var value: Int64 = 0
    var overflow = false
    var count = 0
    while let byte = scanner.peek, isDigit(byte) {
      let (product, first) = value.multipliedReportingOverflow(by: 10)
      let (next, second) = product.subtractingReportingOverflow(Int64(byte - 0x30))
      overflow = overflow || first || second
      value = next
      count += 1
      scanner.advance()
    }
    if !negative {
      let (positive, third) = Int64(0).subtractingReportingOverflow(value)
      overflow = overflow || third
      value = positive
    }
    // An overflow takes precedence over invalid characters after the digits.
    guard !overflow, width.range.contains(value) else {
      throw SQLError(.numericValueOutOfRange, "value \"\(text)\" is out of range for type \(width.name)")
    }
    scanner.skipWhitespace()
    guard count > 0, scanner.isAtEnd else {
      throw SQLError(.invalidTextRepresentation, "invalid input syntax for type \(width.name): \"\(text)\"")
    }
    return value
  }

  /// Parses a boolean: any prefix of true, false, yes, no, or on, off, 1, 0.
  static func boolean(_ text: String) throws(SQLError) -> Bool {
    let word = lowercaseASCII(trimSpaces(text))
    switch word {
    case "on", "1": return true
    case "off", "of", "0": return false
    case "": break
    default:
      if "true".hasPrefix(word) || "yes".hasPrefix(word) { return true }
      if "false".hasPrefix(word) || "no".hasPrefix(word) { return false }
    }
    throw SQLError(.invalidTextRepresentation, "invalid input syntax for type boolean: \"\(text)\"")
  }

  private static func objectIdentifier(_ text: String, _ type: String) throws(SQLError) -> Int64 {
    let digits = trimSpaces(text)
    guard let value = Int64(digits) ?? (!digits.isEmpty && digits.utf8.allSatisfy(isDigit) ? .max : nil) else {
      throw SQLError(.invalidTextRepresentation, "invalid input syntax for type \(type): \"\(text)\"")
    }
    guard value >= Int64(Int32.min), value <= Int64(UInt32.max) else {
      throw SQLError(.numericValueOutOfRange, "value \"\(text)\" is out of range for type \(type)")
    }
    return Int64(UInt32(truncatingIfNeeded: value))
  }

  private static func registered(
    _ text: String, _ type: SQLType, _ context: ConversionContext
  ) throws(SQLError) -> Int64 {
    if text == "-" { return 0 }
    if let number = UInt32(text) { return Int64(number) }
    let object = StoredObject(text: text)
    if let object, context.hasCatalog { return Int64(object.oid) }
    return Int64(try context.findObject(type, object?.name ?? text, context.isStored))
  }
}

/// Lengths of `varchar(n)`, `char(n)` and `name`.
package enum CharacterLength {
  /// Fits a text to a type's length. A stored `char(n)` has no trailing blanks.
  /// - Throws: 22001 if anything but blanks would be lost, unless the cast is explicit.
  package static func fit(_ text: String, to type: SQLType, isExplicit: Bool) throws(SQLError) -> String {
    let blankPadded = type.oid == SQLType.bpchar.oid && !type.keepsBlanks
    let body = blankPadded ? trimmingTrailingBlanks(text) : text
    guard let limit = type.characterLength, body.utf8.count > limit else { return body }
    let scalars = body.unicodeScalars
    guard let end = scalars.index(scalars.startIndex, offsetBy: limit, limitedBy: scalars.endIndex),
      end < scalars.endIndex
    else { return body }
    if !isExplicit, scalars[end...].contains(where: { $0 != " " }) {
      throw SQLError(.stringDataRightTruncation, "value too long for type \(type.displayName)")
    }
    let kept = String(scalars[..<end])
    return blankPadded ? trimmingTrailingBlanks(kept) : kept
  }

  /// A `char(n)` with its trailing blanks, as sent to clients.
  package static func padded(_ text: String, to type: SQLType) -> String {
    text + String(repeating: " ", count: padding(of: text, to: type))
  }

  /// The number of trailing blanks that a stored `char(n)` lacks; 0 for other types.
  package static func padding(of text: String, to type: SQLType) -> Int {
    guard type.oid == SQLType.bpchar.oid, let length = type.characterLength else { return 0 }
    return max(0, length - TextFunctions.length(text))
  }

  /// The text without trailing blanks.
  package static func trimmingTrailingBlanks(_ text: String) -> String {
    guard text.utf8.last == 0x20 else { return text }
    var bytes = text.utf8[...]
    while bytes.last == 0x20 { bytes = bytes.dropLast() }
    return String(Substring(bytes))
  }

  /// The first 63 bytes, without splitting a character.
  package static func name(_ text: String) -> String {
    guard text.utf8.count > 63 else { return text }
    var result = ""
    var count = 0
    for scalar in text.unicodeScalars {
      count += String(scalar).utf8.count
      if count > 63 { break }
      result.unicodeScalars.append(scalar)
    }
    return result
  }
}

extension TypeInput {
  /// Whether a short number without a sign is written as the type stores it, as in most files and dumps.
  fileprivate static func isStoredNumeric(_ text: String, _ type: SQLType) -> Bool {
    var (whole, fraction) = (0, -1)
    for byte in text.utf8 {
      if byte == UInt8(ascii: "."), fraction < 0 {
        fraction = 0
      } else if !isDigit(byte) {
        return false
      } else if fraction < 0 {
        whole += 1
      } else {
        fraction += 1
      }
    }
    guard whole > 0, fraction != 0, whole + fraction < 100, whole == 1 || text.utf8.first != UInt8(ascii: "0") else {
      return false
    }
    guard let (precision, scale) = type.numericPrecision else { return true }
    return max(0, fraction) == scale && whole <= precision - scale
  }
}
