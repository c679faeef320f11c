import Metadata
import SQLTypes

/// Values of partition bounds in messages.
enum BoundText {
  /// As PostgreSQL deparses bounds: numbers unquoted, the rest quoted.
  static func text(_ value: StoredValue, _ type: SQLType) -> String {
    switch value {
    case .null: "NULL"
    case .integer(let integer):
      type.oid == SQLType.bool.oid ? (integer == 0 ? "false" : "true") : integerText(integer, type)
    case .real(let real): "'\(real)'"
    case .text(let text): quotedLiteral(text)
    case .blob(let bytes): "'\(ByteaText.text(bytes))'"
    }
  }

  private static func integerText(_ integer: Int64, _ type: SQLType) -> String {
    switch type.oid {
    case SQLType.int2.oid, SQLType.int4.oid, SQLType.int8.oid, SQLType.oid.oid: String(integer)
    case SQLType.date.oid: quotedLiteral(dateText(integer))
    default: "'\(integer)'"
    }
  }

  /// A day since 2000-01-01 in the proleptic Gregorian calendar (Hinnant, "chrono-compatible low-level date algorithms").
  private static func dateText(_ days: Int64) -> String {
    if days >= Int64(Int32.max) { return "infinity" }
    if days <= Int64(Int32.min) { return "-infinity" }
    let shifted = days + 730_425
    let era = (shifted >= 0 ? shifted : shifted - 146_096) / 146_097
    let dayOfEra = shifted - era * 146_097
    let yearOfEra = (dayOfEra - dayOfEra / 1460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
    let dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
    let monthIndex = (5 * dayOfYear + 2) / 153
    let day = dayOfYear - (153 * monthIndex + 2) / 5 + 1
    let month = monthIndex < 10 ? monthIndex + 3 : monthIndex - 9
    let year = yearOfEra + era * 400 + (month <= 2 ? 1 : 0)
    func padded(_ value: Int64, _ width: Int) -> String {
      let text = String(value)
      return String(repeating: "0", count: max(0, width - text.count)) + text
    }
    return year > 0
      ? "\(padded(year, 4))-\(padded(month, 2))-\(padded(day, 2))"
      : "\(padded(1 - year, 4))-\(padded(month, 2))-\(padded(day, 2)) BC"
  }
}
