import SQLTypes

/// A path of `FormerJSONFunctions`: `$.a[0]."b c"`, with the wildcards `.*`, `[*]` and `**`.
struct FormerDocumentPath {
  private enum Step: Equatable {
    case member(String)
    /// Negative: from the end.
    case element(Int)
    case anyMember, anyElement, anyDepth
  }

  private var steps: [Step] = []

  init?(_ text: String) {
    var rest = text.unicodeScalars.drop { $0 == " " }
    guard rest.popFirst() == "$" else { return nil }
    while let mark = rest.popFirst() {
      switch mark {
      case "." where rest.first == "\"":
        var isEscaped = false
        let inner = rest.dropFirst().prefix { character in
          defer { isEscaped = !isEscaped && character == "\\" }
          return isEscaped || character != "\""
        }
        guard case .string(let key)? = try? JSONParser.parse("\"\(String(inner))\"") else { return nil }
        steps.append(.member(key))
        rest = rest[inner.endIndex...].dropFirst()
      case ".":
        let key = rest.first == "*" ? rest.prefix(1) : rest.prefix { !".[*".unicodeScalars.contains($0) }
        steps.append(key.first == "*" ? .anyMember : .member(String(key)))
        rest = rest[key.endIndex...]
      case "[":
        let inner = String(rest.prefix { $0 != "]" })
        guard
          let step = inner == "*"
            ? Step.anyElement : inner == "last" ? .element(-1) : Int32(inner).map({ .element(Int($0)) })
        else { return nil }
        steps.append(step)
        rest = rest.drop { $0 != "]" }.dropFirst()
      case "*" where rest.popFirst() == "*" && !steps.contains(.anyDepth): steps.append(.anyDepth)
      default: return nil
      }
    }
    guard steps.count <= 100 else { return nil }
  }

  var hasWildcard: Bool { steps.contains { [.anyMember, .anyElement, .anyDepth].contains($0) } }

  func values(in document: JSONValue) -> [JSONValue] {
    func all(_ value: JSONValue) -> [JSONValue] { [value] + value.children.flatMap(all) }
    return steps.reduce([document]) { values, step in
      values.flatMap { value -> [JSONValue] in
        switch (step, value) {
        case (.member(let key), .object(let members)): members.first { $0.key == key }.map { [$0.value] } ?? []
        case (.element(let place), .array): value.element(place).map { [$0] } ?? []
        case (.element(0), _): [value]
        case (.anyMember, .object), (.anyElement, .array): value.children
        case (.anyDepth, _): all(value)
        default: []
        }
      }
    }
  }

  /// The document with another value at the path. For `change`, nil is a value that is not there.
  func changing(_ value: JSONValue?, from depth: Int = 0, _ change: (JSONValue?) -> JSONValue?) -> JSONValue? {
    guard depth < steps.count else { return change(value) }
    func changed(_ old: JSONValue?) -> [JSONValue] { changing(old, from: depth + 1, change).map { [$0] } ?? [] }
    switch (steps[depth], value) {
    case (.member(let key), .object(var members)?):
      let old = members.drop { $0.key != key }.prefix(1)
      members.replaceSubrange(old.indices, with: changed(old.first?.value).map { .init(key: key, value: $0) })
      return .object(members)
    case (.element(let place), .array(var elements)?) where place >= -elements.count:
      let old = elements.dropFirst(place < 0 ? elements.count + place : place).prefix(1)
      elements.replaceSubrange(old.indices, with: changed(old.first))
      return .array(elements)
    default: return value
    }
  }
}

extension JSONValue {
  /// The elements of an array, or the values of an object.
  var children: [JSONValue] {
    switch self {
    case .array(let elements): elements
    case .object(let members): members.map(\.value)
    default: []
    }
  }
}
