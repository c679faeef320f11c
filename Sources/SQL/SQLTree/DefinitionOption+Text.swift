extension DefinitionOption.Value {
  /// The value as text.
  package var text: String {
    switch self {
    case .none: ""
    case .string(let text), .decimal(let text): text
    case .integer(let number): String(number)
    case .boolean(let flag): flag ? "true" : "false"
    case .name(let names), .names(let names): names.joined(separator: ".")
    case .star: "*"
    }
  }
}

extension DefinitionOption {
  /// The value as text; without one, it is true.
  package var text: String {
    switch value {
    case .string(let text), .decimal(let text): text
    case .integer(let number): "\(number)"
    case .boolean(let flag): "\(flag)"
    case .name(let words), .names(let words): words.last ?? ""
    case .none, .star: "true"
    }
  }
}
