import SQLTypes

/// Coerces a value to a column. What does not fit is an error in strict mode; otherwise it becomes the nearest value
/// that fits.
package struct ColumnFit: Sendable {
  /// Which values become `implicitDefault` instead of NULL. The raw value shares an argument of `_fit` with
  /// `refusesZeroDates`, which is bit 0, and the `Repertoire`. Older nodes replace nothing.
  package enum Replacement: Int64, Sendable {
    case nothing = 0
    case invalid = 2
    case invalidOrNull = 4
  }

  package var type: MySQLType
  package var column: String
  package var isStrict: Bool
  package var refusesZeroDates: Bool
  /// Whether a `bigint unsigned` or `bit(64)` column takes values from 2^63 on.
  package var takesLargeValues = true
  package var replaces = Replacement.nothing
  /// Whether it follows the rules of feature level 29. Older stored expressions do not.
  package var isRevised = true
  /// MariaDB would store a date such as `2020-00-15`. Kunlog cannot, so that is an error in every mode.
  package var meetsZeroInDate = false
  /// Empty before feature level 29.
  package var dateRules: DateRules = []
  /// Whether a double is rounded to the length of a string column, as it is from feature level 29 on.
  package var shortensDoubles = true
  /// Whether it fails with `valueNeedsWarning` instead of warning.
  private var isProbing = false
  private var throwsNotes = false

  package init(_ type: MySQLType, column: String, isStrict: Bool, refusesZeroDates: Bool = false) {
    self.type = type
    self.column = column
    self.isStrict = isStrict
    self.refusesZeroDates = refusesZeroDates
  }

  /// The arguments of the function `_fit` behind the value and its type.
  package var arguments: [StoredValue] {
    [
      .text(type.name.rawValue), .integer(Int64(type.length ?? -1)), .integer(Int64(type.scale ?? -1)),
      .integer(variant), .text(column), .boolean(isStrict),
      .integer(flags | Int64(dateRules.rawValue) << 16),
      .text(type.labels.isEmpty ? "" : type.encoded),
    ]
  }

  /// 1: unsigned; 2: also with large values; 3: a UUID in MariaDB's order.
  private var variant: Int64 {
    type.hasUUIDOrder ? 3 : !type.isUnsigned && type.name != .bit ? 0 : takesLargeValues ? 2 : 1
  }

  private var flags: Int64 {
    (meetsZeroInDate ? 64 : 0) | (isRevised ? 32 : 0) | type.repertoire.rawValue << 3 | replaces.rawValue
      | (shortensDoubles ? 128 : 0) | (refusesZeroDates ? 1 : 0)
  }

  /// Stands for the column in a CAST.
  package static let cast = "CAST"

  /// The third last argument of `_fit` is 0 to warn, 1 for strict mode, or this. Since feature level 17.
  package static let probing: Int64 = 2

  /// All arguments of `_fit`, as they would be in strict mode.
  package static func strict(_ arguments: [StoredValue]) -> [StoredValue] {
    arguments.dropLast(3) + [.boolean(true)] + arguments.suffix(2)
  }

  /// Whether `_fit` replaces NULL, given its second last argument.
  package static func replacesNull(_ flags: Int64) -> Bool { flags & Replacement.invalidOrNull.rawValue != 0 }

  init(_ a: MySQLArguments, from first: Int) {
    let name = MySQLType.Name(rawValue: a.text(first)) ?? .longtext
    func optional(_ place: Int) -> Int? { name.validLength(a.small(place)) }
    let labelled = a.text(first + 7).isEmpty ? nil : MySQLType(encoded: a.text(first + 7))
    type =
      labelled
      ?? MySQLType(
        name, length: optional(first + 1), scale: optional(first + 2),
        isUnsigned: (1...2).contains(a.integer(first + 3)))
    (column, isStrict, refusesZeroDates) = (a.text(first + 4), a.integer(first + 5) == 1, a.integer(first + 6) & 1 != 0)
    replaces = Replacement(rawValue: a.integer(first + 6) & 6) ?? .nothing
    type.repertoire = Repertoire(rawValue: a.integer(first + 6) >> 3 & 3) ?? .unicode
    (isRevised, meetsZeroInDate) = (a.integer(first + 6) & 32 != 0, a.integer(first + 6) & 64 != 0)
    dateRules = DateRules(rawValue: a.small(first + 6) >> 16)
    shortensDoubles = a.integer(first + 6) & 128 != 0
    isProbing = a.integer(first + 5) == Self.probing
    (takesLargeValues, type.hasUUIDOrder) = (a.integer(first + 3) == 2, a.integer(first + 3) == 3)
  }

  /// What a column without a default has if it cannot be NULL.
  package var implicitDefault: StoredValue {
    switch type.name {
    case .json: return .text("null")
    case .uuid: return .blob([UInt8](repeating: 0, count: 16))
    case .enumeration: return .text(type.labels.first ?? "")
    default: return (try? ColumnFit(type, column: column, isStrict: false).fitted(.text(""), .standard)) ?? .null
    }
  }

  package func fitted(_ source: MySQLValue, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    if source.value.isNull {
      guard replaces == .invalidOrNull else { return .null }
      try report(SQLError(nullIn: column), context)
      return implicitDefault
    }
    if source.type == .hexadecimalString, type.name != .bit, MySQLValue.Kind(type.stored).isNumber {
      throw MySQLValue.ambiguousNumber
    }
    if let range = type.range { return try integer(source, range, context) }
    switch type.name {
    case .decimal, .float, .double: return try fraction(source, context)
    case .date, .time, .datetime, .timestamp: return try temporal(source, context)
    case .enumeration, .set: return .text(try labels(source, context))
    case .json:
      guard (try? JSONParser.parseAcceptingZero(source.text(context))) != nil else {
        throw SQLError(.invalidJSONText, "Invalid JSON text for column '\(column)'")
      }
      return .text(source.text(context))
    case .uuid:
      if type.hasUUIDOrder, source.type.base == .bytea, source.bytes(context).count == 16 {
        return source.value.convertingUUID(to: .mysqlUUID)
      }
      let uuid =
        isRevised && type.hasUUIDOrder
        ? MySQLValue.uuid(source.text(context)) : try? source.converted(to: type.stored, context)
      if let uuid { return uuid }
      let message = "Incorrect uuid value: '\(source.text(context).prefix(128))' for column '\(column)'"
      try report(SQLError(.invalidDatetimeFormat, message), context)
      return replaces == .nothing ? .null : implicitDefault
    default:
      let string = try shortened(source, context)
      return type.isText ? .text(try text(string, context)) : .blob(try bytes(string, context))
    }
  }

  private func shortened(_ source: MySQLValue, _ context: ConversionContext) throws(SQLError) -> MySQLValue {
    guard case .real(let real) = source.value, shortensDoubles, real.isFinite, real != 0,
      let width = type.maximumLength, source.text().count > width
    else { return source }
    let short = try ShortenedDouble(real, written: source.text(), width: width)
    if short.isCut, short.text.count <= width { try refuse(context, .stringDataRightTruncation, "Data too long") }
    return .text(short.text)
  }

  /// The notes about a value that fits without a warning.
  package func notes(for source: MySQLValue) -> [SQLError] {
    guard type.name == .decimal || type.name == .date || source.value.textValue?.utf8.last ?? .max <= 0x20 else {
      return []
    }
    var trial = self
    trial.throwsNotes = true
    do { _ = try trial.fitted(source, .standard) } catch { return error.cause == .allowedTruncation ? [error] : [] }
    return []
  }

  private func refuse(_ context: ConversionContext, _ state: SQLState, _ message: String) throws(SQLError) {
    let cause: SQLError.Cause? = state == .numericValueOutOfRange ? .columnRange : nil
    let isCut = !isStrict && [.stringDataRightTruncation, .invalidDatetimeFormat].contains(state)
    let error = SQLError(isCut ? .dataException : state, "\(isCut ? "Data truncated" : message) for column '\(column)'")
    try report(error.caused(by: cause), context)
  }

  private func report(_ error: SQLError, _ context: ConversionContext) throws(SQLError) {
    if isStrict { throw error }
    if isProbing { throw SQLError(.valueNeedsWarning, error.message) }
    context.warn?(error)
  }

  /// Reports a loss that even strict mode allows.
  private func noteTruncation(_ context: ConversionContext) throws(SQLError) {
    guard column != Self.cast else { return }
    let note = SQLError(mysql: 1265, "Data truncated for column '\(column)'").caused(by: .allowedTruncation)
    if throwsNotes { throw note }
    context.warn?(note)
  }

  private func number(_ source: MySQLValue, _ context: ConversionContext) throws(SQLError) -> NumericValue {
    let (number, isExact) = source.decimal(context)
    if isExact { return number }
    if source.numberText(context).text.isEmpty {
      try refuse(
        context,
        .invalidTextRepresentation,
        "Incorrect \(type.range == nil ? type.name.rawValue : "integer") value: '\(source.text(context).prefix(128))'")
    } else {
      try refuse(context, .dataException, "Data truncated")
    }
    return number
  }

  /// The cases in which an integer column does not get the nearest integer.
  private func adaptedToInteger(_ source: MySQLValue, _ context: ConversionContext) throws(SQLError) -> MySQLValue {
    switch (type.name, MySQLValue.Kind(source.type)) {
    case (.bit, .integer):
      guard let number = source.value.integerValue, number < 0 else { return source }
      return MySQLValue(.text(String(UInt64(bitPattern: number))), .numeric)
    case (.bit, .double), (.year, .double):
      guard let whole = Int64(exactly: source.double(context).rounded(.towardZero)) else { return source }
      return try adaptedToInteger(.integer(whole), context)
    case (.bit, let kind):
      return !kind.isNumber && source.bytes(context).drop { $0 == 0 }.count > 8
        ? MySQLValue(.real(0x1p65), .float8) : source
    case (.year, .text):
      // Only `0000` is the year zero.
      let isZero = !source.numberText(context).text.isEmpty && abs(source.double(context)) < 0.5
      return isZero && source.text(context).utf8.count != 4 && source.decimal(context).isExact ? .integer(2000) : source
    case (.year, .date), (.year, .moment):
      try refuse(context, .dataException, "Data truncated")
      return .integer(source.moment(context)?.year ?? 0)
    case (_, .time), (_, .moment):
      return MySQLValue(.text(String(source.decimal(context).0.text.prefix { $0 != "." })), .numeric)
    default: return source
    }
  }

  private func integer(_ source: MySQLValue, _ range: ClosedRange<Int64>, _ context: ConversionContext) throws(SQLError)
    -> StoredValue
  {
    var source = try isRevised ? adaptedToInteger(source, context) : source
    let kind = MySQLValue.Kind(source.type)
    if type.name == .bit, !kind.isNumber { source = MySQLValue(.blob(source.bytes(context)), .hexadecimalLiteral) }
    // A float is rounded to the even integer; a decimal and a text are rounded away from zero.
    if case .real(let real) = source.value { source = MySQLValue(.real(real.rounded(.toNearestOrEven)), .float8) }
    var whole =
      kind == .integer ? source.value.integerValue : try number(source, context).rounded(toScale: 0).int64Value
    if type.name == .year, let year = whole, (1..<1901).contains(year) {
      whole = year < 70 ? year + 2000 : year < 100 ? year + 1900 : nil
    }
    if let whole, range.contains(whole) { return .integer(whole) }
    let isWide = type.stored == .unsignedBigint
    if whole == nil, isWide, let large = UInt64(try number(source, .standard).rounded(toScale: 0).text) {
      guard !takesLargeValues else { return StoredValue(unsigned: large) }
      throw SQLError(
        .featureNotSupported,
        "Column '\(column)' ends at \(Int64.max), because it is AUTO_INCREMENT or an older version has made it. Use decimal(20)"
      )
    }
    try refuse(context, type.name == .bit ? .stringDataRightTruncation : .numericValueOutOfRange, "Out of range value")
    if type.name == .year || source.double(context) < 0 { return .integer(range.lowerBound) }
    return isWide && takesLargeValues ? StoredValue(unsigned: .max) : .integer(range.upperBound)
  }

  private func fraction(_ source: MySQLValue, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    let given = try number(source, context)
    var number = given
    var largest = type.name == .float ? "3.4028234663852886e38" : "1.7976931348623157e308"
    if type.name == .decimal || type.scale != nil {
      number = number.rounded(toScale: type.scale ?? 0)
      largest = String(repeating: "9", count: type.length ?? 10) + "e-\(type.scale ?? 0)"
    }
    let highest = try NumericValue(parsing: largest)
    let fitting = min(max(number, type.isUnsigned ? .zero : highest.negated()), highest)
    if fitting != number {
      try refuse(context, .numericValueOutOfRange, "Out of range value")
    } else if type.name == .decimal, number != given {
      try noteTruncation(context)
    }
    return try MySQLValue(.text(fitting.text), .numeric).converted(to: type.stored, context)
  }

  private func converted(_ source: MySQLValue, _ context: ConversionContext) throws(SQLError) -> DateRules.Conversion {
    let (stored, kind) = (type.stored, MySQLValue.Kind(source.type))
    guard dateRules.contains(.revised) else {
      let overflows = type.name == .time && source.time(context).map { MySQLTime.clamped($0) != $0 } == true
      return DateRules.Conversion(
        value: try source.converted(to: stored, context),
        isTruncated: overflows || source.isTruncated(as: stored, context))
    }
    var result = try dateRules.converted(source, to: stored, context)
    if type.name == .time, !kind.isNumber, !kind.isTemporal {
      switch DateOrTime(source, .time, context, .revised) {
      case nil: break
      case .time(let time):
        let scanned = MySQLTime.scan(source.text(context))
        if let scanned, scanned.isTruncated || scanned.time != time { result.isTruncated = true }
      case .date(let date):
        // Unlike a cast, a column checks the date before a time. Days without a month count as hours.
        let days = date.year + date.month == 0 ? Int64(date.day) * MySQLMoment.dayLength : 0
        result.value = StoredValue(date.isPossible ? result.value.integerValue.map { $0 + days } : nil)
        result.isTruncated = date.isTruncated || date.moment == nil
      }
    }
    guard dateRules.contains(.limited), let instant = result.value.integerValue, instant != .min,
      !MySQLMoment.instants.contains(instant)
    else { return result }
    // A value that is already a timestamp is kept, so that a row of a PostgreSQL client or a dump can be copied and updated.
    return DateRules.Conversion(
      value: source.type.oid == stored.oid ? try source.converted(to: stored, context) : .null)
  }

  private func temporal(_ source: MySQLValue, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    let (result, zero) = (try converted(source, context), StoredValue.zero(of: type.stored))
    var value = result.value
    let date =
      !value.isNull ? nil : dateRules.isEmpty ? source.writtenDate(context) : source.fields(context, dateRules)
    if type.name == .date, date?.moment?.isZero == true {
      value = zero
    } else if meetsZeroInDate, let date, date.month == 0 || date.day == 0 {
      throw SQLError(
        .featureNotSupported, "The date '\(source.text(context).prefix(128))' for column '\(column)' is not supported",
        hint: "With NO_ZERO_IN_DATE in sql_mode, it becomes 0000-00-00.")
    }
    let isRefused = refusesZeroDates && value == zero && type.name != .time
    if value.isNull || isRefused || result.isTruncated || result.isSkipped {
      try refuse(
        context,
        .invalidDatetimeFormat,
        "Incorrect \(type.name == .timestamp ? "datetime" : type.name.rawValue) value: '\(source.text(context).prefix(128))'"
      )
    } else if type.name == .date, source.type != .date, throwsNotes || context.warn != nil,
      source.moment(context)?.time ?? 0 != 0
    {
      try noteTruncation(context)
    }
    return value.isNull ? zero : value
  }

  private func labels(_ source: MySQLValue, _ context: ConversionContext) throws(SQLError) -> String {
    let text = source.text(context)
    func key(_ label: String) -> String { (type.collation?.order.former ?? .folded).key(label) }
    let isSet = type.name == .set
    // A blank before a comma counts.
    let members = (isRevised && isSet ? text.replacing(" ,", with: " ?,") : text).split(separator: ",")
    let wanted = Set(texts: isSet ? members.map { key(String($0)) } : [key(text)])
    let found = MySQLValue.Kind(source.type).isNumber ? [] : type.labels.filter { wanted.contains(key($0)) }
    if found.count == wanted.count { return found.joined(separator: ",") }
    if let number = isRevised ? labelNumber(source, text) : UInt64(text) {
      if !isSet, number >= 1, number <= type.labels.count { return type.labels[Int(number) - 1] }
      if isSet, isRevised || number >> type.labels.count == 0 {
        if number >> type.labels.count != 0 { try refuse(context, .dataException, "Data truncated") }
        return type.labels.enumerated().filter { number >> $0.offset & 1 == 1 }.map(\.element).joined(separator: ",")
      }
    }
    try refuse(context, .dataException, "Data truncated")
    return found.joined(separator: ",")
  }

  /// A label's number, or the bits of a SET.
  private func labelNumber(_ source: MySQLValue, _ text: String) -> UInt64? {
    var digits = text.drop { $0 == " " }
    while type.name == .enumeration, digits.last == " " { digits.removeLast() }
    let truncated = MySQLValue.Kind(source.type).isNumber ? Int64(exactly: source.double().rounded(.towardZero)) : nil
    return UInt64(digits) ?? (Int64(digits) ?? truncated).map(UInt64.init(bitPattern:))
  }

  private func text(_ source: MySQLValue, _ context: ConversionContext) throws(SQLError) -> String {
    var text = source.text(context)
    if source.type.base == .bytea, String(validating: source.bytes(context), as: UTF8.self) == nil {
      try refuse(context, .invalidTextRepresentation, "Incorrect string value: bytes that are not UTF-8")
      text = Self.repaired(source.bytes(context))
    }
    if let replaced = type.repertoire.replacingMissing(in: text) {
      try refuse(
        context, .invalidTextRepresentation, "Incorrect string value: a character outside of \(type.repertoire)")
      text = replaced
    }
    if type.name == .char { text = CharacterLength.trimmingTrailingBlanks(text) }
    guard var room = type.maximumLength, text.utf8.count > room else { return text }
    let countsBytes = type.name != .char && type.name != .varchar && type.repertoire != .latin1
    let kept = text.unicodeScalars.prefix {
      room -= countsBytes ? UTF8.width($0) : 1
      return room >= 0
    }
    // Blanks, tabs and line ends are cut without an error.
    if text.unicodeScalars[kept.endIndex...].contains(where: { $0 != " " && !(9...13).contains($0.value) }) {
      try refuse(context, .stringDataRightTruncation, "Data too long")
    } else if type.name != .char, kept.endIndex < text.endIndex {
      try noteTruncation(context)
    }
    return type.name == .char ? CharacterLength.trimmingTrailingBlanks(String(kept)) : String(kept)
  }

  /// The text with a question mark for each byte that begins no character.
  package static func repaired(_ bytes: [UInt8]) -> String {
    var (text, rest) = ("", bytes[...])
    while !rest.isEmpty {
      let character = (1...4).lazy.compactMap { String(validating: rest.prefix($0), as: UTF8.self) }.first
      text += character ?? "?"
      rest = rest.dropFirst(character?.utf8.count ?? 1)
    }
    return text
  }

  private func bytes(_ source: MySQLValue, _ context: ConversionContext) throws(SQLError) -> [UInt8] {
    let (bytes, limit) = (source.bytes(context), type.maximumLength ?? .max)
    guard bytes.count > limit else {
      return type.name == .binary ? bytes + repeatElement(0, count: limit - bytes.count) : bytes
    }
    try refuse(context, .stringDataRightTruncation, "Data too long")
    return Array(bytes.prefix(limit))
  }
}
