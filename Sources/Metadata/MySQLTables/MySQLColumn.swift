import SQLTypes

/// A column of an InnoDB table. It gives each value that it accepts back bit for bit. Its literals and results need
/// `MySQLTable.sessionSettings`.
package struct MySQLColumn: Sendable, Equatable {
  /// Quoted for MySQL.
  package let name: String
  let form: ColumnForm
  let isKey: Bool
  let isVisible: Bool
  /// Kunlog's name, for errors.
  let sourceName: String

  /// A statement must fit into MySQL's default packet of 64 MB, also with the value in hexadecimal digits.
  static let mostValueBytes = 15 << 20

  /// Whether MySQL's `=` on it is exactly the tablet's, under the column's collation. Look for NULL with `<=>`: in a key
  /// column, MySQL's IS NULL also finds the zero date.
  package var isSearchable: Bool { form != .tagged && form.order?.agreement != TextOrder.Agreement.none }

  /// Whether `<` and `>` are the tablet's too.
  package var isComparable: Bool { isSearchable && form.order?.agreement != .equality }

  /// Whether ORDER BY is the tablet's too. MySQL sorts long values only by their beginning.
  package var isOrdered: Bool { isComparable && form.mostBytes ?? .max <= InnoDBLimits.keyBytes }

  /// What to SELECT for `value(from:)`. MySQL prints only six digits of a FLOAT.
  package var selection: String { form == .float ? "CAST(\(name) AS DOUBLE)" : name }

  var definition: String { "\(name) \(form.declaration)\(isKey ? " NOT NULL" : "")\(isVisible ? "" : " INVISIBLE")" }

  package static func == (left: MySQLColumn, right: MySQLColumn) -> Bool {
    left.name == right.name && left.form == right.form && left.isKey == right.isKey && left.isVisible == right.isVisible
  }

  /// Appends the literal that stores the value.
  ///
  /// - Throws: as `check`.
  package func appendLiteral(_ value: StoredValue, to sql: inout [UInt8]) throws(SQLError) {
    try check(value)
    append(value, to: &sql)
  }

  /// - Throws: 0A000 if the column cannot give the value back exactly.
  package func check(_ value: StoredValue) throws(SQLError) {
    guard let reason = objection(to: value) else { return }
    var error = SQLError(
      .featureNotSupported, "a MySQL shard cannot store \(shown(value)) in column \"\(sourceName)\": \(reason)",
      hint: "Change the value, or keep the table on an SQLite shard.")
    error.column = sourceName
    throw error
  }

  /// Appends a literal for `=` and `<`. Returns false, and appends nothing, if MySQL might compare it otherwise than SQLite.
  package func appendSearchLiteral(_ value: StoredValue, to sql: inout [UInt8]) -> Bool {
    guard isSearchable else { return false }
    let literal: StoredValue?
    switch (form, value) {
    case (.boolean, .integer), (.integer, .integer), (.unsignedBigint, .integer), (_, .null): literal = value
    case (.boolean, .real(let number)), (.integer, .real(let number)), (.unsignedBigint, .real(let number)):
      literal = Int64(exactly: number).map(StoredValue.integer)
    case (.float, .integer(let number)), (.double, .integer(let number)):
      return Double(exactly: number).map { appendSearchLiteral(.real($0), to: &sql) } ?? false
    case (.decimal(let precision, let scale), .text(let text)):
      // MySQL cuts a literal to the column's scale, and then takes 0.00 for less than -0.001.
      guard let shape = DecimalText(text), shape.wholeDigits <= precision - scale,
        shape.scale <= scale || text.utf8.suffix(shape.scale - scale).allSatisfy({ $0 == UInt8(ascii: "0") })
      else { return false }
      let extra = max(0, shape.scale - scale)
      sql += text.utf8.dropLast(extra > 0 && scale == 0 ? extra + 1 : extra)
      return true
    case (.text(_, let order), .text(let text)):
      literal = text.utf8.count <= Self.mostValueBytes && order.repertoire.firstMissing(in: text) == nil ? value : nil
    case (.bytes, .blob(let bytes)): literal = bytes.count <= Self.mostValueBytes ? value : nil
    default: literal = objection(to: value) == nil ? value : nil
    }
    guard let literal else { return false }
    append(literal, to: &sql)
    return true
  }

  /// Reads a result of the text protocol.
  ///
  /// - Throws: XX001 for a value that Kunlog cannot have written.
  package func value(from text: UnsafeRawBufferPointer?) throws(SQLError) -> StoredValue {
    guard let text else { return .null }
    if let value = read(text) { return value }
    throw SQLError(
      .dataCorrupted,
      "column \(name) in MySQL has the invalid value '\(String(decoding: text.prefix(40), as: UTF8.self))'",
      hint: "Only Kunlog may write to the tables of a MySQL shard.")
  }

  /// The tablet's order of two values of a searchable column: -1, 0 or 1, with NULL first.
  package func compare(_ a: StoredValue, _ b: StoredValue) -> Int {
    switch (a, b) {
    case (.integer(let a), .integer(let b)): a < b ? -1 : a > b ? 1 : 0
    case (.real(let a), .real(let b)): a < b ? -1 : a > b ? 1 : 0
    case (.integer(let a), .real(let b)): Self.compare(a, b)
    case (.real(let a), .integer(let b)): -Self.compare(b, a)
    case (.text(let left), .text(let right)):
      form.order?.compare(left, right) ?? ValueOrder.compare(a, b, as: .numeric).signum()
    case (.blob(let a), .blob(let b)):
      a.withUnsafeBufferPointer { a in b.withUnsafeBufferPointer { TextOrder.compare(a, $0) } }
    default: (a.storageRank - b.storageRank).signum()
    }
  }

  private static func compare(_ integer: Int64, _ real: Double) -> Int {
    guard let floor = Int64(exactly: real.rounded(.down)) else { return real > 0 ? -1 : 1 }
    return integer != floor ? (integer < floor ? -1 : 1) : real == real.rounded(.down) ? 0 : -1
  }

  /// Why the column cannot hold the value; nil if it can.
  private func objection(to value: StoredValue) -> String? {
    switch (form, value) {
    case (_, .null): return isKey ? "it is part of the primary key" : nil
    case (.boolean, .integer(let number)): return Int8(exactly: number) == nil ? outOfRange : nil
    case (.integer(let bytes), .integer(let number)):
      return (-1...0).contains(number >> (8 * bytes - 1)) ? nil : outOfRange
    case (.unsignedBigint, .integer(let number)): return number < 0 ? outOfRange : nil
    case (.unsignedBigint, .blob(let digits)):
      return digits.count == 20 && digits.number ?? 0 > Int64.max ? nil : outOfRange
    case (.float, .text("NaN")), (.double, .text("NaN")): return notFinite
    case (.float, .real(let number)), (.double, .real(let number)):
      guard number.isFinite else { return notFinite }
      return form == .float && Float(exactly: number) == nil ? "FLOAT would round it" : nil
    case (.decimal(let precision, let scale), .text(let text)):
      guard let shape = DecimalText(text) else { return notFinite }
      if shape.scale != scale { return "\(form.declaration) would change its scale" }
      return shape.wholeDigits > precision - scale ? outOfRange : nil
    case (.date, .integer(let date)): return MomentText.holds(date: date) ? nil : Self.notInCalendar
    case (.datetime, .integer(let moment)): return MomentText.holds(timestamp: moment) ? nil : Self.notInCalendar
    case (.time, .integer(let time)): return MomentText.holds(time: time) ? nil : "TIME ends at 838:59:59"
    case (.text(let length, let order), .text(let text)):
      if let length, text.utf8.count > length, text.unicodeScalars.count > length {
        return tooLong(length, "characters")
      }
      if text.utf8.count > Self.mostValueBytes { return Self.tooLarge }
      return order.repertoire.firstMissing(in: text).map {
        let digits = String($0.value, radix: 16, uppercase: true)
        let point = "U+" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits
        return order.repertoire == .latin1
          ? "latin1 lacks \(point)" : "an index in \(order.name) would sort \(point) otherwise than Kunlog"
      }
    case (.bytes(let length?), .blob(let bytes)): return bytes.count <= length ? nil : tooLong(length, "bytes")
    case (.tagged, .text(let text)):
      return text.utf8.count > Self.mostValueBytes ? Self.tooLarge : nil
    case (.bytes, .blob(let bytes)), (.tagged, .blob(let bytes)):
      return bytes.count > Self.mostValueBytes ? Self.tooLarge : nil
    case (.uuid, .blob(let bytes)) where bytes.count == 16: return nil
    case (.tagged, _): return nil
    default: return "it is not a value of \(form.declaration)"
    }
  }

  private var outOfRange: String { "it is out of range for \(form.declaration)" }
  private var notFinite: String { "\(form.declaration) holds only finite numbers" }
  private static let notInCalendar = "MySQL's calendar has only the years 0 to 9999, without 0000-02-29"
  private static let tooLarge = "it is longer than 15 MB"

  private func tooLong(_ length: Int, _ unit: String) -> String {
    "it is longer than the \(length) \(unit) that \(isKey ? "the key" : "the column") has room for"
  }

  private func shown(_ value: StoredValue) -> String {
    let text: String
    switch (form, value) {
    case (_, .null): return "NULL"
    case (.date, .integer(let date))
    where CivilCalendar.dateRange.contains(date) || CivilCalendar.isInfinite(date: date):
      text = TypeOutput.text(value, as: .date, context: .standard) ?? ""
    case (.datetime, .integer(let moment)) where CivilCalendar.timestampRange.contains(moment) || moment == .max:
      text = TypeOutput.text(value, as: .timestamp, context: .standard) ?? ""
    case (.time, .integer(let time)):
      var bytes: [UInt8] = []
      MomentText.append(time: time, to: &bytes)
      text = String(decoding: bytes, as: UTF8.self)
    case (_, .integer(let number)): text = String(number)
    case (_, .real): text = TypeOutput.text(value, as: .float8, context: .standard) ?? ""
    case (_, .text(let own)): text = own
    case (_, .blob(let bytes)): text = "\\x" + ByteaText.hexadecimal(Array(bytes.prefix(40)))
    }
    let start = text.unicodeScalars.prefix(40)
    return "'\(String(start))\(start.endIndex < text.endIndex ? "..." : "")'"
  }

  private func append(_ value: StoredValue, to sql: inout [UInt8]) {
    switch (form, value) {
    case (_, .null): sql += "NULL".utf8
    case (.date, .integer(let number)), (.datetime, .integer(let number)), (.time, .integer(let number)):
      sql.append(ascii: "'")
      switch form {
      case .date: MomentText.append(date: number, to: &sql)
      case .datetime: MomentText.append(timestamp: number, to: &sql)
      default: MomentText.append(time: number, to: &sql)
      }
      sql.append(ascii: "'")
    case (.tagged, .integer(let number)): sql.append(hexadecimal: String(number).utf8, tag: UInt8(ascii: "i"))
    case (.tagged, .real(let number)): sql.append(hexadecimal: String(number).utf8, tag: UInt8(ascii: "r"))
    case (.tagged, .text(let text)): sql.append(hexadecimal: text.utf8, tag: UInt8(ascii: "t"))
    case (.tagged, .blob(let bytes)): sql.append(hexadecimal: bytes, tag: UInt8(ascii: "b"))
    case (.unsignedBigint, .blob(let digits)): sql.append(digits: digits.number ?? 0)
    case (.decimal, .text(let text)): sql += text.utf8
    case (_, .integer(let number)): sql.append(integer: number)
    case (_, .real(let number)): sql.append(double: number)
    case (_, .text(let text)): sql.append(quoted: text)
    case (_, .blob(let bytes)): sql.append(hexadecimal: bytes)
    }
  }

  private func read(_ text: UnsafeRawBufferPointer) -> StoredValue? {
    switch form {
    case .boolean, .integer: return Self.integer(text[...])
    case .unsignedBigint: return text.number.map(StoredValue.init(unsigned:))
    case .float, .double: return Self.real(text[...])
    case .decimal, .text: return Self.text(text)
    case .date: return MomentText.date(text[...]).map(StoredValue.integer)
    case .datetime: return MomentText.timestamp(text[...]).map(StoredValue.integer)
    case .time: return MomentText.time(text[...]).map(StoredValue.integer)
    case .bytes, .uuid: return .blob(Array(text))
    case .tagged:
      switch text.first.map(Unicode.Scalar.init) {
      case "i": return Self.integer(text.dropFirst())
      case "r": return Self.real(text.dropFirst())
      case "t": return Self.text(UnsafeRawBufferPointer(rebasing: text.dropFirst()))
      case "b": return .blob(Array(text.dropFirst()))
      default: return nil
      }
    }
  }

  private static func integer(_ text: Slice<UnsafeRawBufferPointer>) -> StoredValue? {
    let isNegative = text.first == UInt8(ascii: "-")
    guard let size = text.dropFirst(isNegative ? 1 : 0).number, size <= UInt64(Int64.max) + (isNegative ? 1 : 0) else {
      return nil
    }
    return .integer(Int64(bitPattern: isNegative ? 0 &- size : size))
  }

  private static func real(_ text: Slice<UnsafeRawBufferPointer>) -> StoredValue? {
    Double(String(decoding: UnsafeRawBufferPointer(rebasing: text), as: UTF8.self)).map(StoredValue.real)
  }

  private static func text(_ text: UnsafeRawBufferPointer) -> StoredValue? {
    String(validating: text.assumingMemoryBound(to: UInt8.self), as: UTF8.self).map(StoredValue.text)
  }
}

extension StoredValue {
  /// The order of storage classes in SQLite.
  fileprivate var storageRank: Int {
    switch self {
    case .null: 0
    case .integer, .real: 1
    case .text: 2
    case .blob: 3
    }
  }
}
