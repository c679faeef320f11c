/// The rarely changed settings that affect results; empty for their defaults. The bits are sent to shards, and logged.
package struct SessionModes: OptionSet, Sendable, Hashable {
  package let rawValue: UInt32

  package init(rawValue: UInt32) { self.rawValue = rawValue }

  package static let quotesAllIdentifiers = SessionModes(rawValue: 1)
  package static let transformsNullEquals = SessionModes(rawValue: 2)
  /// `xmloption` is `document`.
  package static let xmlDocuments = SessionModes(rawValue: 4)
  /// `lc_monetary` is `en_US`, which differs from C only in the pattern L.
  package static let dollars = SessionModes(rawValue: 8)
  /// `lc_monetary`, `lc_numeric` or `lc_time` names a locale whose formats Kunlog lacks.
  package static let otherMoney = SessionModes(rawValue: 16)
  package static let otherNumbers = SessionModes(rawValue: 32)
  package static let otherTimes = SessionModes(rawValue: 64)

  /// - Parameter settings: values by lower-case name.
  package init(settings: [ExactText: String]) {
    func isOther(_ name: String, than known: String) -> Bool {
      guard let locale = settings[name]?.prefix(while: { $0 != "." }), !["", "C", "POSIX"].contains(locale) else {
        return false
      }
      return !known.split(separator: " ").contains { locale.hasPrefix($0) }
    }
    self = []
    if settings["quote_all_identifiers"] == "on" { insert(.quotesAllIdentifiers) }
    if settings["transform_null_equals"] == "on" { insert(.transformsNullEquals) }
    if settings["xmloption"] == "document" { insert(.xmlDocuments) }
    if isOther("lc_monetary", than: "") { insert(isOther("lc_monetary", than: "en_US") ? .otherMoney : .dollars) }
    if isOther("lc_numeric", than: Self.withDecimalPoint) { insert(.otherNumbers) }
    if isOther("lc_time", than: "en_ English") { insert(.otherTimes) }
  }

  private static let withDecimalPoint = "en_US en_GB en_AU en_CA en_IE en_IN en_NZ English_United ja_ ko_ zh_"

  /// Throws 0A000 if the session has the mode, which is one of the three for other locales.
  package func refuse(_ mode: SessionModes, _ subject: String) throws(SQLError) {
    guard contains(mode) else { return }
    let name = mode == .otherMoney ? "lc_monetary" : mode == .otherNumbers ? "lc_numeric" : "lc_time"
    throw SQLError(
      .featureNotSupported, "\(subject) is not supported with this value of \(name)",
      hint: "Set \(name) to 'C' or 'en_US.UTF-8'.")
  }
}
