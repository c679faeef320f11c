import Metadata
import SQLTypes

/// The values that Kunlog's own cluster settings can have. Other programs may store settings under other prefixes.
enum SettingRules {
  private enum Values {
    case number(ClosedRange<UInt64>)
    case word([String])
    case numbers
  }

  private static let prefixes = ["background.", "failures.", "placement.", "rebalance.", "retention."]
  private static let rules: [String: Values] = [
    BackgroundWork.pausedName: .word(["on"]),
    "failures.mark_seconds": .number(1...86_400),
    "failures.replace_seconds": .number(0...UInt64(UInt32.max)),
    "failures.verify_seconds": .number(0...UInt64(UInt32.max)),
    RebalanceSettings.automaticName: .word(RebalanceSettings.Mode.allCases.map(\.rawValue)),
    RebalanceSettings.crowdedName: .numbers,
    RebalanceSettings.migrationsName: .number(1...64),
    RebalanceSettings.splitBytesName: .number((1 << 20)...UInt64.max),
    RebalanceSettings.splitLoadName: .number(1...100),
    "retention.bytes": .number(0...(256 << 20)),
    "retention.seconds": .number(0...86_400),
  ]

  /// Refuses a value that its readers would ignore, and a misspelled name.
  static func check(_ name: String, _ value: String) throws(Rejection) {
    guard name != ShardClass.defaultSettingName, prefixes.contains(where: name.hasPrefix) else { return }
    guard let values = rules[name] else {
      let known = (rules.keys + [ShardClass.defaultSettingName]).sorted().joined(separator: ", ")
      throw Rejection(.undefinedObject, "there is no cluster setting \"\(name)\"", hint: "There are: \(known).")
    }
    let expected: String
    switch values {
    case .number(let range):
      if let number = UInt64(value), range.contains(number) { return }
      expected = "a whole number from \(range.lowerBound) to \(range.upperBound)"
    case .word(let words):
      if words.contains(value) { return }
      expected = words.joined(separator: " or ")
    case .numbers:
      if value.split(separator: ",").allSatisfy({ UInt32($0) != nil }) { return }
      expected = "numbers with commas between them"
    }
    throw Rejection(
      .invalidParameterValue, "invalid value for cluster setting \"\(name)\": \"\(value)\"",
      hint: "Give \(expected). Omit the value to restore the default.")
  }
}
