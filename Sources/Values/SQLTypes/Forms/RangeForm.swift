/// `int4range` and its kin.
package struct RangeForm: TypeForm {
  package let name: String
  /// The type of the bounds.
  package let subtype: SQLType
  /// Whether bounds can be written in one way only: the lower one inclusive, the upper one exclusive.
  private let isDiscrete: Bool

  /// The types of which users can define ranges: their stored values sort like the values.
  package static let userSubtypes: [SQLType] = [
    .int2, .int4, .int8, .float4, .float8, .date, .time, .timestamp, .timestamptz, .uuid, .bytea,
  ]

  init(name: String, subtype: SQLType) {
    (self.name, self.subtype, isDiscrete) = (name, subtype, [SQLType.int4, .int8, .date].contains(subtype))
  }

  package init(ofUser name: String, subtype: SQLType) {
    (self.name, self.subtype, isDiscrete) = (name, subtype, false)
  }

  package var typtype: String { "r" }
  package var storedType: SQLType { .bytea }

  /// The range with its bounds in order and in their canonical form.
  /// - Throws: 22000 if the lower one is above the upper one.
  package func range(_ lower: RangeValue.Bound, _ upper: RangeValue.Bound) throws(SQLError) -> RangeValue {
    if subtype == .float4 || subtype == .float8, [lower.value, upper.value].contains(.float(.nan)) {
      throw SQLError(.featureNotSupported, "NaN as the bound of a range is not supported")
    }
    if let first = lower.value, let second = upper.value {
      let order = RangeKey.compare(first, second)
      if order > 0 {
        throw SQLError(.dataException, "range lower bound must be less than or equal to range upper bound")
      }
      if order == 0, !lower.isInclusive || !upper.isInclusive { return .empty }
    }
    guard isDiscrete else { return RangeValue(lower: lower, upper: upper) }
    var (lower, upper) = (lower, upper)
    if hasNext(lower.value), !lower.isInclusive { lower = .init(try next(lower.value), isInclusive: true) }
    if hasNext(upper.value), upper.isInclusive { upper = .init(try next(upper.value), isInclusive: false) }
    if let first = lower.value, let second = upper.value, RangeKey.compare(first, second) == 0,
      !lower.isInclusive || !upper.isInclusive
    {
      return .empty
    }
    return RangeValue(lower: lower, upper: upper)
  }

  /// An infinite date has no next one, so its bound keeps its inclusion.
  private func hasNext(_ value: StoredValue?) -> Bool {
    guard case .integer(let integer)? = value else { return false }
    return subtype != .date || !CivilCalendar.isInfinite(date: integer)
  }

  private func next(_ value: StoredValue?) throws(SQLError) -> StoredValue? {
    guard case .integer(let integer)? = value else { return value }
    let limit = subtype == .int8 ? Int64.max : subtype == .int4 ? Int64(Int32.max) : CivilCalendar.dateRange.upperBound
    guard integer < limit else {
      throw subtype == .date
        ? SQLError(.datetimeFieldOverflow, "date out of range")
        : SQLError(.numericValueOutOfRange, "\(subtype == .int8 ? "bigint" : "integer") out of range")
    }
    return .integer(integer + 1)
  }

  // MARK: Text

  package func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    var scanner = ByteScanner(text)
    scanner.skipWhitespace()
    if scanner.accept("empty") {
      scanner.skipWhitespace()
      guard scanner.isAtEnd else { throw malformed(text, "Junk after \"empty\" key word.") }
      return .blob(RangeValue.empty.stored)
    }
    let includesLower = scanner.accept(0x5b)
    guard includesLower || scanner.accept(0x28) else {
      throw malformed(text, "Missing left parenthesis or bracket.")
    }
    let lower = try bound(&scanner, text)
    guard scanner.accept(0x2c) else { throw malformed(text, "Missing comma after lower bound.") }
    let upper = try bound(&scanner, text)
    let includesUpper = scanner.accept(0x5d)
    guard includesUpper || scanner.accept(0x29) else { throw malformed(text, "Too many commas.") }
    scanner.skipWhitespace()
    guard scanner.isAtEnd else { throw malformed(text, "Junk after right parenthesis or bracket.") }
    func value(_ text: String?) throws(SQLError) -> StoredValue? {
      guard let text else { return nil }
      return try TypeInput.parse(text, as: subtype, context: context)
    }
    let range = try range(
      RangeValue.Bound(value(lower), isInclusive: includesLower),
      RangeValue.Bound(value(upper), isInclusive: includesUpper))
    return .blob(range.stored)
  }

  /// The text of a bound; nil if there is none.
  private func bound(_ scanner: inout ByteScanner, _ text: String) throws(SQLError) -> String? {
    let part = QuotedPart.read(&scanner, upTo: [0x2c, 0x29, 0x5d])
    if scanner.isAtEnd { throw malformed(text, "Unexpected end of input.") }
    return part
  }

  private func malformed(_ text: String, _ detail: String) -> SQLError {
    SQLError(.invalidTextRepresentation, "malformed range literal: \"\(text)\"", detail: detail)
  }

  package func text(_ value: StoredValue, _ context: ConversionContext) -> String {
    guard let range = RangeValue(stored: value.blobValue ?? []), !range.isEmpty else { return "empty" }
    return (range.lower.isInclusive ? "[" : "(") + text(range.lower, context) + "," + text(range.upper, context)
      + (range.upper.isInclusive ? "]" : ")")
  }

  private func text(_ bound: RangeValue.Bound, _ context: ConversionContext) -> String {
    guard let value = bound.value, let text = TypeOutput.text(value, as: subtype, context: context) else { return "" }
    return QuotedPart.text(text, special: [0x28, 0x29, 0x5b, 0x5d, 0x2c])
  }

  // MARK: Binary form

  // Bits of the first byte: empty, lower and upper bound inclusive, lower and upper bound infinite.

  package func encode(_ value: StoredValue, _ context: ConversionContext) throws(SQLError) -> [UInt8] {
    guard let range = RangeValue(stored: value.blobValue ?? []), !range.isEmpty else { return [1] }
    var flags: UInt8 = (range.lower.isInclusive ? 2 : 0) | (range.upper.isInclusive ? 4 : 0)
    if range.lower.value == nil { flags |= 8 }
    if range.upper.value == nil { flags |= 16 }
    var bytes = [flags]
    for bound in [range.lower.value, range.upper.value] {
      guard let bound, let encoded = try BinaryFormat.encode(bound, as: subtype, context: context) else { continue }
      bytes += BinaryFormat.bigEndian(Int32(encoded.count)) + encoded
    }
    return bytes
  }

  package func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    guard let flags = bytes.first else { throw BinaryFormat.invalid }
    if flags & 1 != 0 { return .blob(RangeValue.empty.stored) }
    var rest = bytes.dropFirst()
    func bound(_ infinite: UInt8) throws(SQLError) -> StoredValue? {
      guard flags & infinite == 0 else { return nil }
      guard rest.count >= 4 else { throw BinaryFormat.invalid }
      let length = Int(rest.prefix(4).reduce(UInt32(0)) { $0 << 8 | UInt32($1) })
      rest = rest.dropFirst(4)
      guard rest.count >= length else { throw BinaryFormat.invalid }
      let value = try BinaryFormat.decode(Array(rest.prefix(length)), as: subtype, context: context)
      rest = rest.dropFirst(length)
      return value
    }
    let lower = try bound(8)
    let upper = try bound(16)
    guard rest.isEmpty else { throw BinaryFormat.invalid }
    let range = try range(
      RangeValue.Bound(lower, isInclusive: flags & 2 != 0), RangeValue.Bound(upper, isInclusive: flags & 4 != 0))
    return .blob(range.stored)
  }
}
