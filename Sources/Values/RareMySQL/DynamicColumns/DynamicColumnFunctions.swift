import MySQLValues
import SQLTypes

/// COLUMN_CREATE, COLUMN_GET and the other functions of dynamic columns.
enum DynamicColumnFunctions {
  private static let maximumDepth = 32

  static let all: [MySQLFunction] = [
    // A value, a `DynamicValue.Kind`, a collation and `DateRules`. The result is the kind and the encoded value.
    MySQLFunction("_column_value", "viii>b") { a throws(SQLError) in
      guard let kind = DynamicValue.Kind(rawValue: UInt8(clamping: a.integer(3))) else { return .null }
      var value = a.value(0)
      if [.date, .time, .datetime].contains(kind) {
        value = try temporal(value, as: kind == .time ? .time : .timestamp, rules: a[5], a.context)
      }
      return .blob(try [kind.rawValue] + DynamicValue(value, as: kind, collation: a.small(4), a.context).bytes)
    },
    MySQLFunction("_column_create", "bi*tb>b", acceptsNull: true) { a throws(SQLError) in try updated(a, isNew: true) },
    MySQLFunction("_column_add", "bi*tb>b", acceptsNull: true) { a throws(SQLError) in try updated(a, isNew: false) },
    // A record, a name, the oid and modifier of the result, `DateRules`, and whether `sql_mode` has ALLOW_INVALID_DATES.
    MySQLFunction("_column_get", "bviii|i>t") { a throws(SQLError) in
      guard let name = name(a), let value = try DynamicRecord(a.bytes(0)).value(named: name) else { return .null }
      if a.integer(7) != 0, [.date, .timestamp].contains(a.type(4).base), value.kind != .time,
        let text = try value.text()
      {
        _ = try MySQLFunction.call(
          "_existing_date", [.text(text), .integer(Int64(SQLType.text.oid)), .integer(-1)], a.context)
      }
      return try converted(value, to: a.type(4), rules: a[6], a.context)
    },
    MySQLFunction("column_exists", "bv>i") { a throws(SQLError) in
      guard let name = name(a), MySQLValue.Kind(a.type(2)) != .integer || UInt16(name) != nil else { return .null }
      return .boolean(try DynamicRecord(a.bytes(0)).value(named: name) != nil)
    },
    MySQLFunction("column_check", "b>i") { a in
      .boolean((try? DynamicRecord(a.bytes(0)).columns.map { try $0.value.decoded() }) != nil)
    },
    MySQLFunction("column_list", "b>t") { a throws(SQLError) in
      let names = try DynamicRecord(a.bytes(0)).columns.map { String(decoding: $0.name, as: UTF8.self) }
      return .text(names.map { "`\($0.replacing("`", with: "``"))`" }.joined(separator: ","))
    },
    MySQLFunction("column_json", "b>t") { a throws(SQLError) in .text(try json(a.bytes(0), depth: 1)) },
  ]

  /// The second argument; nil if it is a negative number.
  private static func name(_ a: MySQLArguments) -> String? {
    MySQLValue.Kind(a.type(2)) == .integer && a.integer(1) < 0 ? nil : a.value(1).text(a.context)
  }

  /// The arguments are a record, whether some name is not an integer, and names with results of `_column_value`.
  private static func updated(_ a: MySQLArguments, isNew: Bool) throws(SQLError) -> StoredValue {
    let places = stride(from: 2, to: a.count, by: 2)
    if a[0].isNull || places.contains(where: { a[$0].isNull }) { return .null }
    let changes = places.map { place in
      let bytes = a.bytes(place + 1)
      return (a.text(place), bytes.first.flatMap(DynamicValue.Kind.init).map { DynamicValue($0, bytes.dropFirst()) })
    }
    var record = try DynamicRecord(a.bytes(0))
    let wasEmpty = record.columns.isEmpty
    try record.update(changes, areNamed: a.integer(1) != 0)
    return !isNew && wasEmpty && record.columns.isEmpty ? a[0] : .blob(try record.encoded())
  }

  private static func temporal(_ value: MySQLValue, as type: SQLType, rules: StoredValue, _ context: ConversionContext)
    throws(SQLError) -> MySQLValue
  {
    if MySQLValue.Kind(value.type).isTemporal { return MySQLValue(try value.converted(to: type, context), type) }
    let types = [value.type, type].flatMap { [StoredValue.integer(Int64($0.oid)), .integer(Int64($0.modifier))] }
    return MySQLValue(try MySQLFunction.call("_temporal@24", [value.value] + types + [rules], context), type)
  }

  private static func converted(
    _ column: DynamicValue, to type: SQLType, rules: StoredValue, _ context: ConversionContext
  )
    throws(SQLError) -> StoredValue
  {
    var value = try column.decoded()
    let target = MySQLValue.Kind(type)
    if target == .bytes { return .blob(value.bytes(context)) }
    if target == .text { return .text(try column.text() ?? ColumnFit.repaired(value.bytes(context))) }
    switch column.kind {
    case .record: return .null
    case .string: value = .text(try column.text() ?? value.text())
    case .date where target.isTemporal: value = .text(value.text() + " 00:00:00")
    case .date, .datetime: if target.isNumber { value = .text(value.text().filter { $0.isNumber || $0 == "." }) }
    default: break
    }
    if target.isTemporal { return try temporal(value, as: type, rules: rules, context).value }
    guard type == .int8 || type == .unsignedInteger else { return try value.converted(to: type, context) }
    // Decimals and doubles stop at the limits of the type. Other values keep their 64 bits.
    if column.kind == .double { value.value = .float(value.double().rounded(.toNearestOrEven)) }
    if column.kind == .double || column.kind == .decimal {
      return try type == .int8
        ? .integer(value.integer()) : MySQLFunction.call("_not_negative@24", [.text(value.text())], context)
    }
    let digits = column.kind == .time ? String(value.integer()) : value.text()
    let bits = try MySQLFunction.call("_text_bits@24", [.text(digits)], context).integerValue ?? 0
    return type == .int8 ? .integer(bits) : .text(String(UInt64(bitPattern: bits)))
  }

  private static func json(_ bytes: [UInt8], depth: Int) throws(SQLError) -> String {
    guard depth <= maximumDepth else {
      throw SQLError(mysql: 1920, "COLUMN_JSON reads at most \(maximumDepth) levels of dynamic columns")
    }
    let members = try DynamicRecord(bytes).columns.map { name, value throws(SQLError) in
      let key = quoted(String(decoding: name, as: UTF8.self)) + ":"
      if value.kind == .record { return try key + json(Array(value.bytes), depth: depth + 1) }
      let decoded = try value.decoded()
      let text = try value.text() ?? String(String.UnicodeScalarView(decoded.bytes(.standard).map(Unicode.Scalar.init)))
      return key + (MySQLValue.Kind(decoded.type).isNumber ? text : quoted(text))
    }
    return bytes.isEmpty ? "" : "{\(members.joined(separator: ","))}"
  }

  /// Unlike JSON_QUOTE, it writes all control characters by their numbers.
  private static func quoted(_ text: String) -> String {
    let escaped = text.utf8.flatMap { (byte: UInt8) -> [UInt8] in
      if byte < 0x20 { return Array("\\u00\(ByteaText.hexadecimal([byte]).uppercased())".utf8) }
      return byte == 0x22 || byte == 0x5c ? [0x5c, byte] : [byte]
    }
    return "\"\(String(decoding: escaped, as: UTF8.self))\""
  }
}
