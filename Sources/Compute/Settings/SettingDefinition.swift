import SQLTypes
import SessionModel

/// A session setting ("configuration parameter") and the values that it accepts.
package struct SettingDefinition: Sendable {
  /// As `pg_settings` names it.
  enum Unit: String, Sendable {
    case none = ""
    case milliseconds = "ms"
    case seconds = "s"
    case kilobytes = "kB"
    case blocks = "8kB"
    case megabytes = "MB"
  }
  enum Kind: Sendable {
    case boolean
    case integer(minimum: Int64, maximum: Int64, unit: Unit)
    case real(minimum: Double, maximum: Double)
    case choice([String])
    case text
    case clientEncoding
    /// An output style and an input order; either can be omitted.
    case dateStyle
    case timeZone
    case searchPath
    case searchConfiguration
    /// See `ReplicaReading`.
    case moment
    /// See `AuditRules`.
    case auditClasses
  }
  /// The name as SHOW ALL prints it.
  package var name: String
  var kind: Kind
  var standard: String
  /// Can be shown but not set.
  package var isReadOnly = false
  package var isForSuperusers = false
  var acceptsOnlyDefault = false
  package var summary = ""

  /// The value as it is stored and shown.
  ///
  /// - Parameter present: the current value; the new one may change only a part of it.
  /// - Parameter context: how the session reads dates.
  /// - Throws: 22023 for an invalid value, 0A000 if only the default is supported.
  func normalized(_ value: String, present: String? = nil, context: @autoclosure () -> ConversionContext = .standard)
    throws(SQLError) -> String
  {
    let result = try parsed(value, present: present, context: context)
    guard !acceptsOnlyDefault || result == standard else {
      throw SQLError(
        .featureNotSupported, "value \"\(value)\" of parameter \"\(name)\" is not supported",
        hint: "This version supports \"\(standard)\" only.")
    }
    return result
  }

  private func parsed(_ value: String, present: String?, context: () -> ConversionContext) throws(SQLError) -> String {
    switch kind {
    case .boolean:
      guard let flag = Self.boolean(value) else {
        throw SQLError(.invalidParameterValue, "parameter \"\(name)\" requires a Boolean value")
      }
      return flag ? "on" : "off"
    case .integer(let minimum, let maximum, let unit):
      return try integer(value, minimum, maximum, unit)
    case .real(let minimum, let maximum):
      guard let number = Double(value), !number.isNaN else { throw invalid(value) }
      guard number >= minimum, number <= maximum else {
        throw SQLError(
          .invalidParameterValue,
          "\(value) is outside the valid range for parameter \"\(name)\" (\(minimum) .. \(maximum))")
      }
      return value
    case .choice(let choices):
      let word = Self.boolean(value).map { $0 ? "on" : "off" } ?? value.lowercased()
      guard let choice = choices.first(where: { $0.lowercased() == word }) else {
        throw invalid(value, hint: "Available values: \(choices.joined(separator: ", ")).")
      }
      return choice
    case .text, .searchPath: return value
    case .auditClasses:
      guard AuditRules.classes(value) == nil else { return value }
      let words = (AuditRules.Class.allCases.map(\.rawValue) + ["all", "none"]).joined(separator: ", ")
      throw invalid(value, hint: "Give a list of these, with a minus before those to leave out: \(words).")
    case .searchConfiguration:
      // `SettingCommands` checks a user's configuration, and adds its schema.
      if value.contains("."), !value.lowercased().hasPrefix("pg_catalog.") { return value }
      guard let language = try? SearchLanguage.named(value) else {
        throw invalid(value, hint: "pg_ts_config lists them.")
      }
      return "pg_catalog." + language.name
    case .moment: return try ReplicaReading.normalized(moment: value, context())
    case .clientEncoding:
      return try ClientEncoding(named: value).name
    case .dateStyle: return try dateStyle(value, present: present)
    case .timeZone:
      if let hours = Double(value) {
        guard abs(hours) < 168 else { throw invalid(value, detail: "UTC timezone offset is out of range.") }
        return TimeZoneRule(offsetSeconds: Int(hours * 3600)).name
      }
      guard let zone = TimeZones.rule(named: value) else {
        throw invalid(value, hint: "Zones are known by their full names, such as Europe/Berlin.")
      }
      return zone.name
    }
  }

  private func invalid(_ value: String, detail: String? = nil, hint: String? = nil) -> SQLError {
    SQLError(
      .invalidParameterValue, "invalid value for parameter \"\(name)\": \"\(value)\"", detail: detail, hint: hint)
  }

  /// Normalizes values such as `ISO, DMY`.
  private func dateStyle(_ value: String, present: String?) throws(SQLError) -> String {
    let parts = (present ?? standard).split(separator: ",").map { String($0.filter { $0 != " " }) }
    var (style, order): (String?, String?)
    var isConflicting = false
    for word in SessionSettings.names(in: value) {
      let (newStyle, newOrder): (String?, String?) =
        switch word.lowercased() {
        case "iso": ("ISO", nil)
        case "sql": ("SQL", nil)
        case let text where text.hasPrefix("postgres"): ("Postgres", nil)
        case "german": ("German", nil)
        case "ymd": (nil, "YMD")
        case let text where text == "dmy" || text.hasPrefix("euro"): (nil, "DMY")
        case let text where text == "mdy" || text == "us" || text.hasPrefix("noneuro"): (nil, "MDY")
        case "default": ("ISO", "MDY")
        default: throw invalid(value, detail: "Unrecognized key word: \"\(word)\".")
        }
      if let newStyle {
        isConflicting = isConflicting || style != nil && style != newStyle
        style = newStyle
      }
      if let newOrder {
        isConflicting = isConflicting || order != nil && order != newOrder
        order = newOrder
      }
    }
    guard !isConflicting else { throw invalid(value, detail: "Conflicting \"datestyle\" specifications.") }
    let standardOrder = style == "German" ? "DMY" : parts.last ?? "MDY"
    return "\(style ?? parts.first ?? "ISO"), \(order ?? standardOrder)"
  }

  private func integer(
    _ value: String, _ minimum: Int64, _ maximum: Int64, _ unit: Unit
  ) throws(SQLError) -> String {
    guard let number = Self.scaled(value, unit) else { throw invalid(value) }
    guard number >= minimum, number <= maximum else {
      throw SQLError(
        .invalidParameterValue,
        "\(number) is outside the valid range for parameter \"\(name)\" (\(minimum) .. \(maximum))")
    }
    return Self.shown(number, unit)
  }

  /// Parses `on`, `off` and PostgreSQL's other spellings; nil for anything else.
  package static func boolean(_ value: String) -> Bool? {
    switch value.lowercased() {
    case "on", "true", "t", "yes", "y", "1": true
    case "off", "false", "f", "no", "n", "0": false
    default: nil
    }
  }

  private static let milliseconds: [(name: String, factor: Int64)] = [
    ("d", 86_400_000), ("h", 3_600_000), ("min", 60_000), ("s", 1000), ("ms", 1),
  ]
  private static let kilobytes: [(name: String, factor: Int64)] = [
    ("TB", 1 << 30), ("GB", 1 << 20), ("MB", 1 << 10), ("kB", 1),
  ]

  /// The units that a value may have, and the factor of the setting's own unit.
  private static func factors(_ unit: Unit) -> (all: [(name: String, factor: Int64)], own: Int64) {
    switch unit {
    case .none: ([], 1)
    case .milliseconds: (milliseconds, 1)
    case .seconds: (milliseconds, 1000)
    case .kilobytes: (kilobytes, 1)
    case .blocks: (kilobytes, 8)
    case .megabytes: (kilobytes, 1024)
    }
  }

  /// Converts a number with a unit into the setting's own unit; nil if it is not a number.
  static func scaled(_ value: String, _ unit: Unit) -> Int64? {
    let text = value.drop { $0 == " " }
    let digits = text.prefix { $0.isASCII && ($0.isNumber || $0 == "-" || $0 == "+" || $0 == ".") }
    let suffix = text.dropFirst(digits.count).filter { $0 != " " }
    guard let number = Double(digits), abs(number) < 1e15 else { return nil }
    if suffix.isEmpty { return Int64(number.rounded()) }
    let (all, own) = factors(unit)
    guard let factor = all.first(where: { $0.name == suffix })?.factor else { return nil }
    let product = number * Double(factor) / Double(own)
    return abs(product) < 1e15 ? Int64(product.rounded()) : nil
  }

  /// Prints a number in the largest unit that divides it, as SHOW does.
  static func shown(_ number: Int64, _ unit: Unit) -> String {
    let (all, own) = factors(unit)
    guard number > 0, let best = all.first(where: { number * own % $0.factor == 0 }) else { return String(number) }
    return "\(number * own / best.factor)\(best.name)"
  }
}
