/// Keeps rows' values in an import's problem out of the metadata log, which readers can see for ever. The acting manager keeps
/// them, and gives them to operators.
package enum UserData {
  package static let placeholder = "<hidden>"
  /// Unicode's invisible marks for embedded text.
  private static let start: Unicode.Scalar = "\u{2068}"
  private static let end: Unicode.Scalar = "\u{2069}"

  /// The value as a part of a message. The marks survive when callers embed that message in their own.
  package static func marked(_ value: String) -> String {
    "\(start)\(String(value.unicodeScalars.filter { $0 != start && $0 != end }))\(end)"
  }

  /// The message with a placeholder for each marked value, and those values.
  package static func separated(_ message: String) -> (text: String, values: [String]) {
    var (text, values, isInValue) = ("", [String](), false)
    for scalar in message.unicodeScalars {
      if scalar == start {
        text += placeholder
        values.append("")
        isInValue = true
      } else if scalar == end {
        isInValue = false
      } else if isInValue {
        values[values.count - 1].unicodeScalars.append(scalar)
      } else {
        text.unicodeScalars.append(scalar)
      }
    }
    return (text, values)
  }

  /// Reverses `separated`. Placeholders without a value stay.
  package static func joined(_ text: String, _ values: [String]) -> String {
    let parts = text.split(separator: placeholder, omittingEmptySubsequences: false)
    return parts.dropFirst().enumerated().reduce(String(parts[0])) { result, part in
      result + (part.offset < values.count ? values[part.offset] : placeholder) + part.element
    }
  }

  /// The message with its values and without marks, for a place other than the metadata log.
  static func shown(_ message: String) -> String {
    let (text, values) = separated(message)
    return joined(text, values)
  }
}
