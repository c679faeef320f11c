/// The rarely changed settings that affect results; empty for their defaults. The bits are sent to shards, and logged.
package struct SessionModes: OptionSet, Sendable, Hashable {
  package let rawValue: UInt32

  package init(rawValue: UInt32) { self.rawValue = rawValue }

  package static let quotesAllIdentifiers = SessionModes(rawValue: 1)
  package static let transformsNullEquals = SessionModes(rawValue: 2)
  /// `xmloption` is `document`.
  package static let xmlDocuments = SessionModes(rawValue: 4)
  /// `lc_monetary` is like `en_US`, which differs from C only in the pattern L.
  package static let dollars = SessionModes(rawValue: 8)
  /// `lc_monetary`, `lc_numeric` or `lc_time` names a locale whose formats Kunlog lacks.
  package static let otherMoney = SessionModes(rawValue: 16)
  package static let otherNumbers = SessionModes(rawValue: 32)
  package static let otherTimes = SessionModes(rawValue: 64)
  /// What such a locale shares with C: money has two decimals; money has a decimal point too; numbers have a decimal point.
  package static let moneyInCents = SessionModes(rawValue: 128)
  package static let moneyWithPoint = SessionModes(rawValue: 256)
  package static let numbersWithPoint = SessionModes(rawValue: 512)
  /// `timezone_abbreviations` is `Australia` or `India`.
  package static let australianZones = SessionModes(rawValue: 1024)
  package static let indianZones = SessionModes(rawValue: 2048)

  /// - Parameter settings: values by lower-case name.
  package init(settings: [ExactText: String]) {
    func isOther(_ name: String, than known: String) -> Bool {
      guard let locale = settings[name]?.prefix(while: { $0 != "." }), !["", "C", "POSIX"].contains(locale) else {
        return false
      }
      return !known.split(separator: " ").contains { locale.hasPrefix($0) || locale.hasSuffix("_" + $0) }
    }
    self = []
    if settings["quote_all_identifiers"] == "on" { insert(.quotesAllIdentifiers) }
    if settings["transform_null_equals"] == "on" { insert(.transformsNullEquals) }
    if settings["xmloption"] == "document" { insert(.xmlDocuments) }
    if let zones = settings["timezone_abbreviations"]?.lowercased(), zones != "default" {
      insert(zones == "india" ? .indianZones : .australianZones)
    }
    if isOther("lc_monetary", than: "") {
      insert(isOther("lc_monetary", than: Self.withDollars) ? .otherMoney : .dollars)
    }
    if contains(.otherMoney) {
      if isOther("lc_monetary", than: Self.withoutCents) { insert(.moneyInCents) }
      if !isOther("lc_monetary", than: Self.withMoneyPoint) { insert(.moneyWithPoint) }
    }
    if isOther("lc_numeric", than: Self.withPointAndComma) {
      insert(isOther("lc_numeric", than: "CH LI MU MX") ? .otherNumbers : [.otherNumbers, .numbersWithPoint])
    }
    if isOther("lc_time", than: "en_ English") { insert(.otherTimes) }
  }

  // Territories, or the beginnings of names, as in the GNU C Library's locales.
  private static let withDollars = "AG AU NU NZ ZW en_CA en_US es_US"
  private static let withoutCents = """
    AE AF AL BH BT DZ EG ER IQ IR IS JO JP KR KW LB LY MA OM QA SD SS SY TN VN YE Arabic Japanese Korean
    """
  private static let withMoneyPoint = """
    AM AZ BD BW BY CH CN DJ DO ET FJ GB GH GT HK HN IE IL IN KE KG KH LA LI LK MM MN MT MU MV MX MY NG NI NP PA PE PG PH \
    PK PR SA SC SG SO SV TH TJ TM TO TW TZ UG US UZ VU WS ZA ZM
    """
  private static let withPointAndComma = """
    AE AG AM AU BD BH BT BW CN DJ DO EG ER ET FJ GB GH GT HK HN IE IL IN IQ IR JO JP KE KH KR KW LA LB LK LY MA MM MT MV \
    MY NG NI NP NU NZ OM PA PG PH PK PR QA SA SC SD SG SO SS SV SY TH TM TN TO TW TZ UG UZ VU WS YE ZA ZM ZW ar_ en_CA \
    en_US es_US English_United ja_ ko_ zh_
    """

  /// Throws 0A000 if the session has the mode, which is one of the three for other locales.
  package func refuse(_ mode: SessionModes, _ subject: String) throws(SQLError) {
    guard contains(mode) else { return }
    let name = mode == .otherMoney ? "lc_monetary" : mode == .otherNumbers ? "lc_numeric" : "lc_time"
    throw SQLError(
      .featureNotSupported, "\(subject) is not supported with this value of \(name)",
      hint: "Set \(name) to 'C' or 'en_US.UTF-8'.")
  }
}
