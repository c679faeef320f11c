import SQLTypes

extension SettingDefinition {
  /// Its row of `pg_settings`, by the columns' names. Numbers are in the setting's own unit.
  ///
  /// - Parameter resetValue: the value after RESET; nil if that is the built-in default.
  package func catalogColumns(value: String, resetValue: String?) -> [String: String] {
    var columns = ["setting": value, "reset_val": resetValue ?? standard, "boot_val": standard]
    switch kind {
    case .boolean: columns["vartype"] = "bool"
    case .real: columns["vartype"] = "real"
    case .choice(let choices):
      columns["vartype"] = "enum"
      columns["enumvals"] = ArrayText.text(choices)
    case .integer(let minimum, let maximum, let unit):
      columns = columns.mapValues { Self.scaled($0, unit).map(String.init) ?? $0 }
      columns["vartype"] = "integer"
      columns["unit"] = unit == .none ? nil : unit.rawValue
      columns["min_val"] = String(minimum)
      columns["max_val"] = String(maximum)
    default: break
    }
    columns["name"] = name
    columns["short_desc"] = summary
    columns["context"] = isReadOnly ? "internal" : isForSuperusers ? "superuser" : "user"
    if value == standard, resetValue == nil { columns["source"] = "default" }
    return columns
  }
}
