import SQLTypes

/// The options of a regular expression. The raw value is an argument of `mysql_pcre`.
package struct RegexFlags: OptionSet, Sendable, Hashable {
  package let rawValue: Int
  package init(rawValue: Int) { self.rawValue = rawValue }

  /// The members of `default_regex_flags`, from bit 0 on.
  private static let names = ["DOTALL", "DUPNAMES", "EXTENDED", "EXTENDED_MORE", "EXTRA", "MULTILINE", "UNGREEDY"]
  /// The characters stand for bytes, so only those of ASCII belong to classes.
  package static let binary = RegexFlags(rawValue: 1 << 7)
  package static let caseless = RegexFlags(rawValue: 1 << 8)

  /// Reads a value of `default_regex_flags`; nil if it is not valid.
  package init?(setting: String) {
    let bits = setting.uppercased().split(separator: ",").map { Self.names.firstIndex(of: String($0)) }
    guard !bits.contains(nil) else { return nil }
    rawValue = bits.compactMap { $0 }.reduce(0) { $0 | 1 << $1 }
  }

  /// As a value of `default_regex_flags`.
  package var setting: String {
    Self.names.indices.filter { rawValue >> $0 & 1 == 1 }.map { Self.names[$0] }.joined(separator: ",")
  }
}
