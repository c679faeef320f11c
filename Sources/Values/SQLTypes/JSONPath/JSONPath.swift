/// A path of SQL/JSON (PostgreSQL 15 manual, 9.16.2). It is stored as its `text`.
package struct JSONPath {
  indirect enum Node {
    case literal(JSONValue)
    /// `$`, `@` or `last`.
    case symbol(String)
    case variable(String)
    case step(Node, Step)
    /// A sign, `!`, `exists` or `is unknown`.
    case unary(String, Node)
    case binary(String, Node, Node)
    case like(Node, RegularExpression, pattern: String, flags: String)
  }

  enum Step {
    /// nil: all.
    case member(String?)
    case elements([(from: Node, to: Node?)]?)
    /// `last` is `Int.max`.
    case descendants(from: Int, to: Int)
    case filter(Node)
    case method(String, template: String?)
  }

  /// The operators with two operands, the weakest first.
  static let levels = [
    ["||"], ["&&"], ["==", "!=", "<=", ">=", "<", ">", "starts with"], ["+", "-"], ["*", "/", "%"],
  ]

  var isStrict: Bool
  var root: Node

  package var text: String { (isStrict ? "strict " : "") + root.text(within: 5) }
}

extension JSONPath.Node {
  private var level: Int {
    switch self {
    case .binary(let name, _, _): JSONPath.levels.firstIndex { $0.contains(name) } ?? 0
    case .like: 2
    case .unary("+", _), .unary("-", _): 5
    default: 6
    }
  }

  var isPredicate: Bool { if case .unary = self { level == 6 } else { level <= 2 } }

  func text(within outer: Int = -1) -> String {
    guard level > outer else { return "(\(text()))" }
    switch self {
    case .literal(let value): return value.text
    case .symbol(let name): return name
    case .variable(let name): return "$" + JSONValue.quoted(name)
    case .step(.literal(.number(let number)), let step): return "(\(number.text))" + step.text
    case .step(let base, let step): return base.text(within: base.isPredicate ? 6 : 5) + step.text
    case .unary("is unknown", let value): return "(\(value.text())) is unknown"
    case .unary(let name, let value): return (name == "exists" ? "exists " : name) + value.text(within: level)
    case .binary(let name, let left, let right):
      return "\(left.text(within: level)) \(name) \(right.text(within: level))"
    case .like(let value, _, let pattern, let flags):
      return "\(value.text(within: 5)) like_regex \(JSONValue.quoted(pattern))"
        + (flags.isEmpty ? "" : " flag \"\(flags)\"")
    }
  }
}

extension JSONPath.Step {
  var text: String {
    switch self {
    case .member(let name): "." + (name.map(JSONValue.quoted) ?? "*")
    case .elements(let parts):
      "[\(parts?.map { $0.text() + ($1.map { " to \($0.text())" } ?? "") }.joined(separator: ",") ?? "*")]"
    case .descendants(0, .max): ".**"
    case .descendants(let from, let to):
      ".**{\((from == to ? [from] : [from, to]).map { $0 == .max ? "last" : "\($0)" }.joined(separator: " to "))}"
    case .filter(let test): "?(\(test.text()))"
    case .method(let name, let template): ".\(name)(\(template.map(JSONValue.quoted) ?? ""))"
    }
  }
}

struct JSONPathForm: TypeForm {
  var storedType: SQLType { .text }
  func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    .text(try JSONPath(text).text)
  }
  func text(_ value: StoredValue, _ context: ConversionContext) -> String { value.textValue ?? "" }
  /// A version, then the text.
  func encode(_ value: StoredValue, _ context: ConversionContext) -> [UInt8] { [1] + text(value, context).utf8 }
  func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    try parse(BinaryFormat.text(Array(bytes.dropFirst())), context)
  }
}
