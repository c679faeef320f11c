/// The settings on which the text forms of values and text search depend, except the time zone: as printed by SHOW, empty for the
/// default value.
package struct ValueFormats: Sendable, Hashable {
  package var dateStyle = ""
  package var intervalStyle = ""
  package var byteaOutput = ""
  package var extraFloatDigits = ""
  /// See `SearchSettings`.
  package var search = ""
  package var modes: SessionModes = []

  package init() {}

  /// - Parameter settings: values by lower-case name.
  package init(_ settings: [ExactText: String]) {
    func value(_ name: String, unless standard: String) -> String {
      settings[name].flatMap { $0 == standard ? nil : $0 } ?? ""
    }
    (dateStyle, intervalStyle) = (value("datestyle", unless: "ISO, MDY"), value("intervalstyle", unless: "postgres"))
    (byteaOutput, extraFloatDigits) = (value("bytea_output", unless: "hex"), value("extra_float_digits", unless: "1"))
    modes = SessionModes(settings: settings)
    guard SearchSettings.defaults.contains(where: { !value($0.name, unless: $0.value).isEmpty }) else { return }
    search = SearchSettings.defaults.map { settings[$0.name] ?? $0.value }.joined(separator: " ")
  }
}
