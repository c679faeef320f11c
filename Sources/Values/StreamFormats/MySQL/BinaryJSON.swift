import SQLTypes

/// MySQL's stored form of JSON, written as its SELECT writes it.
enum BinaryJSON {
  /// MySQL's own limit.
  private static let maximumDepth = 100

  static func text(_ bytes: ArraySlice<UInt8>) throws(FormatError) -> String {
    guard let type = bytes.first else { return "null" }
    // Offsets could lead to the same value again and again.
    var budget = bytes.count
    return try value(type, bytes.dropFirst(), depth: 0, &budget)
  }

  private static func value(_ type: UInt8, _ bytes: ArraySlice<UInt8>, depth: Int, _ budget: inout Int)
    throws(FormatError)
    -> String
  {
    budget -= 1
    guard depth <= maximumDepth, budget >= 0 else { throw FormatError("a JSON value is damaged") }
    var cursor = ByteCursor(bytes)
    switch type {
    case 0...3: return try container(bytes, isObject: type < 2, width: type & 1 == 0 ? 2 : 4, depth: depth, &budget)
    case 4: return ["null", "true", "false"][min(2, Int(try cursor.byte()))]
    case 5: return "\(Int16(truncatingIfNeeded: try cursor.littleEndian(2)))"
    case 7: return "\(Int32(truncatingIfNeeded: try cursor.littleEndian(4)))"
    case 9: return "\(Int64(truncatingIfNeeded: try cursor.littleEndian(8)))"
    case 6, 8, 10: return "\(try cursor.littleEndian(type == 6 ? 2 : type == 8 ? 4 : 8))"
    case 11: return text(Double(bitPattern: try cursor.littleEndian(8)))
    case 12: return quoted(try counted(&cursor))
    case 15:
      let kind = try cursor.byte()
      return try opaque(kind, counted(&cursor))
    default: throw FormatError("a JSON value has the unknown type \(type)")
    }
  }

  private static func container(_ bytes: ArraySlice<UInt8>, isObject: Bool, width: Int, depth: Int, _ budget: inout Int)
    throws(FormatError) -> String
  {
    var cursor = ByteCursor(bytes)
    let (count, _) = (Int(try cursor.littleEndian(width)), try cursor.take(width))
    var keys = ByteCursor(try cursor.take(isObject ? count * (width + 2) : 0))
    var items: [String] = []
    for _ in 0..<count {
      let key =
        isObject
        ? quoted(try bytes.dropFirst(Int(keys.littleEndian(width))).prefix(Int(keys.littleEndian(2)))) + ": " : ""
      let type = try cursor.byte()
      let isInline = (4...6).contains(type) || width == 4 && (7...8).contains(type)
      let content = isInline ? try cursor.take(width) : bytes.dropFirst(Int(try cursor.littleEndian(width)))
      items.append(key + (try value(type, content, depth: depth + 1, &budget)))
    }
    return (isObject ? "{" : "[") + items.joined(separator: ", ") + (isObject ? "}" : "]")
  }

  /// The shortest digits. Only whole numbers from 1e15 on, and numbers below 1e-15, have an exponent.
  private static func text(_ number: Double) -> String {
    let (sign, parts) = (number < 0 ? "-" : "", "\(number.magnitude)".split(separator: "e"))
    var digits = parts[0].filter { $0 != "." }
    if parts.count == 2, let exponent = Int(parts[1]) {
      guard (-15..<0).contains(exponent) else { return "\(sign)\(parts[0])e\(exponent)" }
      return "\(sign)0.\(String(repeating: "0", count: -exponent - 1))\(digits)"
    }
    guard number.isFinite, number.magnitude >= 1e15, number == number.rounded() else { return "\(number)" }
    let exponent = digits.count - 2
    while digits.last == "0" { digits.removeLast() }
    return "\(sign)\(digits.prefix(1))\(digits.count > 1 ? "." : "")\(digits.dropFirst())e\(exponent)"
  }

  /// A value of a SQL type.
  private static func opaque(_ type: UInt8, _ bytes: ArraySlice<UInt8>) throws(FormatError) -> String {
    var cursor = ByteCursor(bytes)
    if type == 253 { return quoted(bytes) }
    if type == 246 {
      let (precision, scale) = (Int(try cursor.byte()), Int(try cursor.byte()))
      return try BinlogField.decimal(&cursor, precision: precision, scale: scale)
    }
    guard [7, 10, 11, 12].contains(type) else {
      let lines = ((try? BinaryEncoding.encode(Array(bytes), "base64")) ?? "").split(separator: "\n")
      return "\"base64:type\(type):\(lines.joined(separator: "\\n"))\""
    }
    let packed = Int64(bitPattern: try cursor.littleEndian(8))
    let (whole, fraction) = (packed.magnitude >> 24, "." + BinlogField.padded(packed.magnitude & 0xFF_FFFF, 6))
    if type == 10 { return "\"\(BinlogField.datetime(whole).prefix(10))\"" }
    return
      "\"\(packed < 0 ? "-" : "")\(type == 11 ? BinlogField.time(whole) : BinlogField.datetime(whole))\(fraction)\""
  }

  /// Bytes behind their count, which has seven bits in each byte.
  private static func counted(_ cursor: inout ByteCursor) throws(FormatError) -> ArraySlice<UInt8> {
    var count = 0
    for shift in stride(from: 0, to: 35, by: 7) {
      let byte = try cursor.byte()
      count |= Int(byte & 0x7F) << shift
      if byte < 0x80 { break }
    }
    return try cursor.take(count)
  }

  private static func quoted(_ bytes: ArraySlice<UInt8>) -> String {
    let escapes: [UInt8: String] = [8: "\\b", 9: "\\t", 10: "\\n", 12: "\\f", 13: "\\r", 34: "\\\"", 92: "\\\\"]
    let escaped = bytes.flatMap { byte -> [UInt8] in
      if let escape = escapes[byte] { return Array(escape.utf8) }
      return byte >= 32 ? [byte] : Array(((byte < 16 ? "\\u000" : "\\u00") + String(byte, radix: 16)).utf8)
    }
    return "\"" + String(decoding: escaped, as: UTF8.self) + "\""
  }
}
