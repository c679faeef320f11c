/// The result of `.datetime()`: a date, a time or both, perhaps with an offset.
struct JSONPathMoment {
  var days: Int64?
  var time: Int64?
  var offsetSeconds: Int?

  private static let forms = ["yyyy-mm-dd", "hh24:mi:ss", ".us", "tzh", ":tzm"]
  private static let shape = try? RegularExpression(
    #"^(\d+-\d\d?-\d\d?[ T]?)?(?:(\d\d?:\d\d?:\d\d?)(\.\d+)?(?:( ?[-+]\d\d?)(:\d\d)?)?)?$"#)

  init(_ text: String, template: String?) throws(SQLError) {
    if let template {
      (days, time, offsetSeconds) = try DateTimeTemplate(template).parts(text)
      return
    }
    guard !text.isEmpty, let groups = try Self.shape?.find(in: RegexText(text), from: 0) else {
      throw SQLError(
        SQLState(rawValue: "22031"), "datetime format is not recognized: \"\(text)\"",
        hint: "Give .datetime() a template.")
    }
    let found = zip(groups.dropFirst(), Self.forms).filter { $0.0 != nil }.map {
      ($1.first?.isLetter == true ? " " : "") + $1
    }
    (days, time, offsetSeconds) = try DateTimeTemplate(found.joined()).parts(text.replacing("T", with: " "))
  }

  var typeName: String {
    time == nil
      ? "date" : "\(days == nil ? "time" : "timestamp") \(offsetSeconds == nil ? "without" : "with") time zone"
  }

  var text: String {
    let parts = [
      days.flatMap { TypeOutput.text(.integer($0), as: .date, context: .standard) },
      time.flatMap { TypeOutput.text(.integer($0), as: .time, context: .standard) },
    ]
    let zone = offsetSeconds.map {
      ($0 < 0 ? "-" : "+") + String(DateTimeText.time(Int64(abs($0)) * 1_000_000).prefix(5))
    }
    return parts.compactMap { $0 }.joined(separator: "T") + (zone ?? "")
  }

  /// nil if they cannot be compared.
  func compare(_ other: JSONPathMoment, in context: ConversionContext?) throws(SQLError) -> Int? {
    guard (days == nil) == (other.days == nil) else { return nil }
    guard (offsetSeconds == nil) == (other.offsetSeconds == nil) || context != nil else {
      throw SQLError(
        .featureNotSupported, "cannot compare \(typeName) and \(other.typeName) without time zone usage",
        hint: "Use a function whose name ends in _tz.")
    }
    let (left, right) = (key(context ?? .standard), other.key(context ?? .standard))
    return left < right ? -1 : left == right ? 0 : 1
  }

  private func key(_ context: ConversionContext) -> (Int128, Int) {
    let wallClock = Int128(days ?? 0) * 86_400_000_000 + Int128(time ?? 0)
    let offset =
      offsetSeconds
      ?? context.timeZone.offsetSeconds(
        wallClock: days == nil ? context.transactionTimestamp : Int64(min(wallClock, 1 << 62)))
    return (wallClock - Int128(offset) * 1_000_000, days == nil ? -offset : 0)
  }
}
