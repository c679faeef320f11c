import SQLTypes

/// Gives values that an index takes for equal the same form, such as 1.0 and 1.00.
package enum CollationKey {
  /// Under a collation that has no key here, all texts have the same one.
  package static func key(_ value: StoredValue, collation: String) -> StoredValue {
    // SQLite compares integers with floating-point numbers by value, and 0 with -0.
    if case .real(let number) = value, let whole = Int64(exactly: number) { return .integer(whole) }
    guard case .text(let text) = value else { return value }
    switch collation {
    case "BINARY": return value
    case "RTRIM": return .text(CharacterLength.trimmingTrailingBlanks(text))
    case "PG_CITEXT": return .text(TextFunctions.lower(text))
    case "NOCASE": return KeyOrder.normalized(value, .asciiCitext)
    case "PG_NUMERIC": return .text((try? NumericValue(stored: text)).map(key) ?? text)
    case "PG_JSONB": return .text((try? JSONParser.parse(text)).map(key) ?? text)
    default: return .text(TextCollation(sqliteName: collation)?.key(text) ?? "")
    }
  }

  private static func key(_ number: NumericValue) -> String { number.trimmingScale().text }

  private static func key(_ json: JSONValue) -> String {
    switch json {
    case .null: "null"
    case .boolean(let flag): "\(flag)"
    case .number(let number): key(number)
    case .string(let text): "\"\(text)\""
    case .array(let elements): "[\(elements.map(key).joined(separator: ","))]"
    case .object(let members): "{\(members.map { "\"\($0.key)\":\(key($0.value))" }.joined(separator: ","))}"
    }
  }
}
