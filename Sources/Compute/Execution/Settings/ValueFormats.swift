import SQLTypes

extension ValueFormats {
  /// - Parameter settings: values by lower-case name.
  init(_ settings: [ExactText: String]) {
    self.init()
    func value(_ name: String) -> String {
      guard let value = settings[name], value != SettingTable.definitions[name]?.standard else { return "" }
      return value
    }
    dateStyle = value("datestyle")
    intervalStyle = value("intervalstyle")
    byteaOutput = value("bytea_output")
    extraFloatDigits = value("extra_float_digits")
  }

  func apply(to context: inout ConversionContext) {
    let parts = dateStyle.split(separator: ",").map { String($0.filter { $0 != " " }) }
    if let style = parts.first.flatMap({ DateStyle(rawValue: $0) }) { context.dateStyle = style }
    if let order = parts.last.flatMap({ DateOrder(rawValue: $0) }) { context.dateOrder = order }
    if let style = IntervalStyle(rawValue: intervalStyle) { context.intervalStyle = style }
    if let output = ByteaOutput(rawValue: byteaOutput) { context.byteaOutput = output }
    if let digits = Int(extraFloatDigits) { context.extraFloatDigits = digits }
  }
}
