import SQLTypes

/// The structured formats of EXPLAIN: JSON, YAML and XML with the same properties.
extension Explanation {
  package enum Format: String, Sendable {
    case text, json, yaml, xml

    /// The output for a statement without a plan.
    package var utilityStatement: String {
      switch self {
      case .text: "Utility statements have no plan structure"
      case .json: "[\n  \"Utility Statement\"\n]"
      case .yaml: "- \"Utility Statement\""
      case .xml: "<explain xmlns=\"\(Explanation.xmlNamespace)\">\n  <Utility-Statement />\n</explain>"
      }
    }
  }

  /// The plan, then `properties`, whose values are numbers.
  package func text(_ format: Format, _ properties: [(name: String, value: String)] = []) -> String {
    switch format {
    case .text: lines.joined(separator: "\n")
    case .json: json(properties)
    case .yaml: yaml(properties)
    case .xml: xml(properties)
    }
  }

  // MARK: - YAML

  private func yaml(_ properties: [(name: String, value: String)]) -> String {
    var text = "- Plan: "
    append(root, margin: "\n    ", toYAML: &text)
    for property in properties { text += "\n  \(property.name): \(property.value)" }
    return text
  }

  /// - Parameter margin: a line break with the indentation of the node's properties.
  private func append(_ node: Node, margin: String, toYAML text: inout String) {
    let all = node.allProperties.map { "\($0.name): \($0.isNumber ? $0.value : Self.quoted($0.value))" }
    text += margin + all.joined(separator: margin)
    guard !node.children.isEmpty else { return }
    text += margin + "Plans: "
    for child in node.children {
      var item = ""
      append(child, margin: margin + "    ", toYAML: &item)
      // The first property stands beside the dash.
      text += margin + "  - " + item.dropFirst(margin.count + 4)
    }
  }

  // MARK: - XML

  fileprivate static let xmlNamespace = "http://www.postgresql.org/2009/explain"

  private func xml(_ properties: [(name: String, value: String)]) -> String {
    var text = "<explain xmlns=\"\(Self.xmlNamespace)\">\n  <Query>"
    append(root, margin: "\n    ", toXML: &text)
    for property in properties { text += "\n    " + Self.element(property.name, property.value) }
    return text + "\n  </Query>\n</explain>"
  }

  private func append(_ node: Node, margin: String, toXML text: inout String) {
    text += margin + "<Plan>"
    for property in node.allProperties { text += margin + "  " + Self.element(property.name, property.value) }
    if !node.children.isEmpty {
      text += margin + "  <Plans>"
      for child in node.children { append(child, margin: margin + "    ", toXML: &text) }
      text += margin + "  </Plans>"
    }
    text += margin + "</Plan>"
  }

  private static func element(_ name: String, _ value: String) -> String {
    let tag = String(name.map { $0 == " " ? "-" : $0 })
    var escaped = ""
    for scalar in value.unicodeScalars {
      switch scalar {
      case "<": escaped += "&lt;"
      case ">": escaped += "&gt;"
      case "&": escaped += "&amp;"
      case "\r": escaped += "&#x0d;"
      default: escaped.unicodeScalars.append(scalar)
      }
    }
    return "<\(tag)>\(escaped)</\(tag)>"
  }
}

extension Explanation.Node {
  fileprivate var allProperties: [(name: String, value: String, isNumber: Bool)] {
    let own = properties.map { property in
      if case .text(let text) = property.value {
        (property.name, text, false)
      } else {
        (property.name, property.value.text, true)
      }
    }
    return [("Node Type", type, false)] + own + details.map { ($0.name, $0.value, false) }
      + figures.map { ($0.name, $0.value.text, true) }
  }
}

// MARK: - JSON

extension Explanation {
  /// PostgreSQL's JSON format: an array of one object with the plan, then `properties`, whose values are JSON.
  private func json(_ properties: [(name: String, value: String)]) -> String {
    var text = "[\n  {\n    \"Plan\": "
    append(root, indent: 4, to: &text)
    for property in properties { text += ",\n    \(Self.quoted(property.name)): \(property.value)" }
    return text + "\n  }\n]"
  }

  private func append(_ node: Node, indent: Int, to text: inout String) {
    let margin = String(repeating: " ", count: indent + 2)
    let all = node.allProperties.map { "\(Self.quoted($0.name)): \($0.isNumber ? $0.value : Self.quoted($0.value))" }
    text += "{\n" + margin + all.joined(separator: ",\n" + margin)
    if !node.children.isEmpty {
      text += ",\n\(margin)\"Plans\": [\n"
      for (index, child) in node.children.enumerated() {
        text += margin + "  "
        append(child, indent: indent + 4, to: &text)
        text += index < node.children.count - 1 ? ",\n" : "\n"
      }
      text += "\(margin)]"
    }
    text += "\n\(String(repeating: " ", count: indent))}"
  }

  private static func quoted(_ text: String) -> String {
    var result = "\""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"": result += "\\\""
      case "\\": result += "\\\\"
      case "\n": result += "\\n"
      case "\r": result += "\\r"
      case "\t": result += "\\t"
      case _ where scalar.value < 0x20:
        let digits = String(scalar.value, radix: 16)
        result += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
      default: result.unicodeScalars.append(scalar)
      }
    }
    return result + "\""
  }
}
