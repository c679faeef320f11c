import SQLTypes

/// Sizes with a unit, such as `10 kB`.
package enum SizeText {
  private static let units = ["bytes", "kB", "MB", "GB", "TB", "PB"]

  /// `pg_size_pretty`: the size in the unit that leaves two to five digits, rounded half away from zero.
  package static func text(_ bytes: NumericValue) throws(SQLError) -> String {
    if bytes.absolute() < NumericValue(10 * 1024) { return "\(bytes.text) bytes" }
    var (halves, unit) = (try bytes.dividedTruncating(by: NumericValue(512)), 1)
    while unit < units.count - 1, halves.absolute() >= NumericValue(20 * 1024 - 1) {
      (halves, unit) = (try halves.dividedTruncating(by: NumericValue(1024)), unit + 1)
    }
    return "\(try halves.adding(halves.sign()).dividedTruncating(by: NumericValue(2)).text) \(units[unit])"
  }

  /// `pg_size_bytes`.
  package static func bytes(_ text: String) throws(SQLError) -> Int64 {
    let suffix = String(text.reversed().prefix { $0.isLetter || $0.isWhitespace }.reversed())
    let unit = suffix.split(whereSeparator: \.isWhitespace).joined(separator: " ").lowercased()
    guard let number = try? NumericValue(parsing: String(text.dropLast(suffix.count))),
      let power = unit.isEmpty ? 0 : units.firstIndex(where: { $0.lowercased() == unit })
    else {
      throw SQLError(
        .invalidParameterValue, "invalid size: \"\(text)\"", hint: "Valid units are \(units.joined(separator: ", ")).")
    }
    return try number.multiplied(by: NumericValue(Int64(1) << (10 * power))).integer(as: .int8)
  }
}
