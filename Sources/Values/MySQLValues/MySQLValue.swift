import SQLTypes

/// A value with its type. MySQL converts each type to each other one: what is no number is 0, what is no date is NULL.
package struct MySQLValue: Sendable, Hashable {
  /// The families of types that MySQL's rules tell apart.
  package enum Kind: Sendable {
    case integer, decimal, double, text, bytes, date, time, moment
    /// A type of PostgreSQL's dialect that is used by its text.
    case other

    package init(_ type: SQLType) {
      switch type.base {
      case .int4, .int8, .int2, .bool, .oid, .xid8: self = .integer
      case .text, .varchar, .unknown, .bpchar, .name, .json: self = .text
      case .numeric: self = .decimal
      case .float4, .float8: self = .double
      case .bytea: self = .bytes
      case .date: self = .date
      case .time: self = .time
      case .timestamp, .timestamptz: self = .moment
      default: self = .other
      }
    }

    package var isNumber: Bool { self == .integer || self == .decimal || self == .double }
    package var isTemporal: Bool { self == .date || self == .time || self == .moment }
  }

  package var value: StoredValue
  package var type: SQLType

  package init(_ value: StoredValue, _ type: SQLType) {
    let digits = type.oid == SQLType.int8.oid ? value.largeUnsignedDigits : nil
    (self.value, self.type) = digits.map { (.text($0), .unsignedInteger) } ?? (value, type)
  }

  package static let null = MySQLValue(.null, .unknown)
  package static func integer(_ value: some BinaryInteger) -> MySQLValue {
    MySQLValue(.integer(Int64(clamping: value)), .int8)
  }
  /// A text that, like a literal, takes the type of what it meets.
  package static func text(_ value: String?) -> MySQLValue { MySQLValue(value.map { .text($0) } ?? .null, .unknown) }

  /// The value of a `Constant.bitString`. A capital X marks the form `x'41'`.
  package init(bitString digits: String) throws(SQLError) {
    self.init(
      .blob(try ByteaText.parseHexadecimal(Array(digits.utf8).dropFirst())),
      digits.hasPrefix("X") ? .hexadecimalString : .hexadecimalLiteral)
  }

  /// MySQL and MariaDB read different numbers from `x'41'`.
  static let ambiguousNumber = SQLError(
    .featureNotSupported, "a string such as x'41' as a number is not supported", hint: "Write 0x41 for the number 65.")

  package func converted(to target: SQLType, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    if value.isNull { return .null }
    if type == .hexadecimalString, Kind(target).isNumber { throw Self.ambiguousNumber }
    switch Kind(target) {
    case .integer where target == .bool: return .boolean(double(context) != 0)
    case .integer:
      let whole = integer(context)
      guard whole == .max, target == .unsignedBigint else { return .integer(whole) }
      return StoredValue(unsigned: UInt64(decimal(context).value.rounded(toScale: 0).text) ?? .max)
    case .decimal:
      let number = decimal(context).value
      return .text((target.numericPrecision.map { number.rounded(toScale: max(0, $0.scale)) } ?? number).text)
    case .double: return .float(target == .float4 ? Double(Float(double(context))) : double(context))
    case .text: return .text(text(context))
    case .bytes: return .blob(bytes(context))
    case .date: return moment(context).map { .integer($0.days) } ?? .null
    case .time:
      return time(context).map(MySQLTime.clamped).map { .integer($0 - $0 % Self.step(target)) } ?? .null
    case .moment:
      let isSameType = type.oid == target.oid
      guard var stamp = isSameType ? value.integerValue : moment(context)?.timestamp else { return .null }
      guard MySQLMoment.range.contains(stamp) else { return .integer(stamp) }
      if !isSameType, target.base == .timestamptz { stamp = context.timeZone.instant(wallClock: stamp) }
      return .integer(stamp - CivilCalendar.split(stamp).microseconds % Self.step(target))
    case .other: return try TypeInput.parse(text(context), as: target, context: context)
    }
  }

  /// A text as a value of the type; nil if that would lose something.
  package func exactly(as target: SQLType, _ context: ConversionContext) -> StoredValue? {
    guard type == .unknown, case .text(let text) = value else { return value }
    switch Kind(target) {
    case .text: return value
    case .integer where target == .unsignedBigint:
      return UInt64(text).map(StoredValue.init(unsigned:)) ?? Int64(text).map { .integer($0) }
    case .integer: return target == .int8 ? Int64(text).map { .integer($0) } : nil
    case .decimal where !decimal(context).isExact, .double where !numberText(context).isExact: return nil
    case .date where moment(context)?.time != 0: return nil
    case .date, .time, .moment:
      guard !WrittenDate.dependsOnRules(text), !isTruncated(as: target, context),
        let stored = (try? converted(to: target, context))?.integerValue
      else { return nil }
      let (leapDay, step) = (MySQLMoment.leapDayOfYearZero, target == .date ? 1 : MySQLMoment.dayLength)
      if (leapDay * step..<(leapDay + 1) * step).contains(stored) { return nil }
      return target.base == .timestamptz && context.timeZone.hasJustChanged(at: stored) ? nil : .integer(stored)
    case .other where target == .mysqlUUID: return Self.uuid(text)
    default: return try? converted(to: target, context)
    }
  }

  /// Reads 32 digits with any hyphens between them as a `SQLType.mysqlUUID`; nil for other texts.
  static func uuid(_ text: String) -> StoredValue? {
    let digits = text.utf8.filter { $0 != UInt8(ascii: "-") }
    guard digits.count == 32, digits.first == text.utf8.first, digits.last == text.utf8.last else { return nil }
    return try? StoredValue.blob(ByteaText.parseUUID(String(decoding: digits, as: UTF8.self))).convertingUUID(
      to: .mysqlUUID)
  }

  /// The microseconds between two values of the type.
  static func step(_ type: SQLType) -> Int64 {
    ((type.fractionalSecondDigits ?? 6)..<6).reduce(1) { step, _ in step * 10 }
  }

  // MARK: Texts

  package func text(_ context: ConversionContext = .standard) -> String {
    switch (Kind(type), value) {
    case (.other, _): TypeOutput.text(value, as: type, context: context) ?? ""
    case (_, .text(let text)): text
    case (_, .null): ""
    case (_, .blob(let bytes)): String(decoding: bytes, as: UTF8.self)
    case (_, .real(let real)): Self.text(real, isSingle: type == .float4)
    case (.time, .integer(let time)): MySQLTime.text(time, digits: type.fractionalSecondDigits)
    case (.date, _): moment(context)?.dateText ?? ""
    case (.moment, _): moment(context)?.text(digits: type.fractionalSecondDigits) ?? ""
    case (_, .integer(let integer)): String(integer)
    }
  }

  package func bytes(_ context: ConversionContext) -> [UInt8] {
    if case .blob(let bytes) = value, type.base == .bytea { return bytes }
    return type == .latin1Literal ? MySQLLatin1.bytes(text(context)) : Array(text(context).utf8)
  }

  /// Without an exponent between 1e-15 and 1e15. A FLOAT has six digits.
  private static func text(_ real: Double, isSingle: Bool) -> String {
    // MariaDB prints negative zero without its sign.
    if real == 0 { return "0" }
    let text = FloatText.text(real, isSingle: isSingle, extraDigits: isSingle ? 0 : 1)
    let parts = text.split(separator: "e")
    guard parts.count == 2, let exponent = Int(parts[1]) else { return text }
    guard (-15..<15).contains(exponent), let number = try? NumericValue(parsing: text) else {
      return "\(parts[0])e\(exponent)"
    }
    return number.text
  }

  /// A double with a fixed number of digits behind the point.
  package static func text(_ real: Double, scale: Int) -> String {
    guard real.isFinite, var number = try? NumericValue(parsing: text(abs(real), isSingle: false)) else {
      return text(real, isSingle: false)
    }
    if number.scale == scale + 1, number.text.hasSuffix("5") {
      // The binary value decides, and a true tie goes to the even digit.
      let (exact, lower) = (NumericValue(exactly: abs(real)), number.truncated(toScale: scale))
      number = exact == number && lower.text.utf8.last?.isMultiple(of: 2) == true ? lower : exact
    }
    return (real < 0 ? "-" : "") + number.rounded(toScale: scale).text
  }

  // MARK: Numbers

  package func integer(_ context: ConversionContext = .standard) -> Int64 {
    if case .integer(let integer) = value, Kind(type) == .integer { return integer }
    let number = decimal(context).value
    let whole = Kind(type).isNumber ? number.rounded(toScale: 0) : number.truncated(toScale: 0)
    return whole.int64Value ?? (number.isNegative ? .min : .max)
  }

  package func double(_ context: ConversionContext = .standard) -> Double {
    if case .real(let real) = value { return real }
    if case .integer(let integer) = value, Kind(type) == .integer { return Double(integer) }
    return min(max(Double(numberText(context).text) ?? 0, -.greatestFiniteMagnitude), .greatestFiniteMagnitude)
  }

  /// - Returns: also whether all of a text was a number.
  func decimal(_ context: ConversionContext) -> (value: NumericValue, isExact: Bool) {
    let (text, isExact) = numberText(context)
    if let number = try? NumericValue(parsing: text) { return (number, isExact) }
    // Its exponent is out of range, or there is no number.
    return (text.isEmpty ? .zero : NumericValue(rounding: double(context)), false)
  }

  /// The number with which the text begins; empty if there is none.
  func numberText(_ context: ConversionContext) -> (text: String, isExact: Bool) {
    if type == .hexadecimalLiteral { return (String(bytes(context).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }), true) }
    if type == .float4 { return MySQLValue(value, .float8).numberText(context) }
    var bytes = Array(text(context).utf8)[...]
    if Kind(type).isTemporal { bytes = bytes.prefix(1) + bytes.dropFirst().filter { isDigit($0) || $0 == 0x2e } }
    if type == .json { bytes = bytes.elementsEqual("true".utf8) ? [0x31] : bytes.filter { $0 != 0x22 }[...] }
    bytes = bytes.drop { $0 <= 0x20 }
    func unsigned(_ rest: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
      rest.first == 0x2b || rest.first == 0x2d ? rest.dropFirst() : rest
    }
    var rest = unsigned(bytes).drop(while: isDigit)
    if rest.first == 0x2e { rest = rest.dropFirst().drop(while: isDigit) }
    guard bytes[..<rest.startIndex].contains(where: isDigit) else { return ("", false) }
    if rest.first == 0x65 || rest.first == 0x45, unsigned(rest.dropFirst()).first.map(isDigit) == true {
      rest = unsigned(rest.dropFirst()).drop(while: isDigit)
    }
    return (String(decoding: bytes[..<rest.startIndex], as: UTF8.self), rest.allSatisfy { $0 == 0x20 })
  }

  // MARK: Dates and times

  /// In the session's time zone.
  package func moment(_ context: ConversionContext) -> MySQLMoment? {
    switch (Kind(type), value) {
    case (.moment, .integer(let stamp)):
      let isZoned = type.base == .timestamptz && MySQLMoment.range.contains(stamp)
      return MySQLMoment(timestamp: isZoned ? context.timeZone.wallClock(at: stamp) : stamp)
    case (.date, .integer(let days)):
      return MySQLMoment(timestamp: CivilCalendar.timestamp(days: days, microseconds: 0) ?? (days < 0 ? .min : .max))
    case (.time, .integer(let time)):
      let today = CivilCalendar.split(context.timeZone.wallClock(at: context.transactionTimestamp)).days
      return MySQLMoment(timestamp: today * MySQLMoment.dayLength + MySQLTime.clamped(time))
    default: return writtenDate(context)?.moment
    }
  }

  func time(_ context: ConversionContext) -> Int64? {
    switch Kind(type) {
    case .time: value.integerValue
    case .date, .moment: moment(context)?.time
    default: MySQLTime.read(text(context))
    }
  }
}
