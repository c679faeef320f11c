import SQLTypes

/// What a session reads if it lets followers answer: the settings `kunlog.max_staleness` and `kunlog.as_of`.
package enum ReplicaReading: Equatable {
  /// Any moment that is at most so old.
  case staleness(milliseconds: Int)
  /// In microseconds since 1970.
  case moment(Int64)
  /// So long before each transaction.
  case ago(microseconds: Int64)

  static let stalenessName = "kunlog.max_staleness"
  package static let momentName = "kunlog.as_of"

  /// nil: the session reads the present, at the leaders.
  init?(_ settings: SessionSettings) {
    if case let text = settings.known(Self.momentName), !text.isEmpty, let moment = try? Self(moment: text, .standard) {
      self = moment
    } else if case let milliseconds = settings.milliseconds(Self.stalenessName), milliseconds > 0 {
      self = .staleness(milliseconds: milliseconds)
    } else {
      return nil
    }
  }

  private init(moment text: String, _ context: ConversionContext) throws(SQLError) {
    if text.hasPrefix("-"), let milliseconds = SettingDefinition.scaled(text, .milliseconds),
      text.last?.isLetter == true
    {
      self = .ago(microseconds: -milliseconds * 1000)
    } else if text.first?.isNumber == true,
      let time = try? TypeInput.parse(text, as: .timestamptz, context: context).integerValue, abs(time / 2) < .max / 4
    {
      self = .moment(time + postgresEpochMicroseconds)
    } else {
      throw SQLError(
        .invalidParameterValue, "invalid value for parameter \"\(Self.momentName)\": \"\(text)\"",
        hint: "Give a moment such as '2026-12-25 10:14:59', a time before now such as '-10s', or '' for the present.")
    }
  }

  /// A value of `kunlog.as_of` that means the same under any time zone and date style.
  static func normalized(moment text: String, _ context: ConversionContext) throws(SQLError) -> String {
    guard !text.isEmpty, case .moment(let time) = try Self(moment: text, context) else { return text }
    return TypeOutput.text(.integer(time - postgresEpochMicroseconds), as: .timestamptz, context: .standard)
      ?? text
  }

  package var settingName: String { if case .staleness = self { Self.stalenessName } else { Self.momentName } }

  /// The moment to read, in microseconds since 1970; nil: any recent one.
  package func time(now: Int64) -> Int64? {
    switch self {
    case .staleness: nil
    case .moment(let time): time
    case .ago(let microseconds): now - microseconds
    }
  }
}
