/// The settings on which the text forms of values depend, except the time zone: as printed by SHOW, empty for the
/// default value.
package struct ValueFormats: Sendable, Hashable {
  package var dateStyle = ""
  package var intervalStyle = ""
  package var byteaOutput = ""
  package var extraFloatDigits = ""
  package init() {}
}
