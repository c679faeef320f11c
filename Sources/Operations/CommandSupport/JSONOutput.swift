import Foundation

/// Encodes values as JSON for standard output.
package enum JSONOutput {
  /// One document, indented, with sorted keys.
  package static func text(_ value: some Encodable) -> String {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
    return (try? encoder.encode(value)).map { String(decoding: $0, as: UTF8.self) } ?? "{}"
  }

  /// The same for a value with names in camel case, which the first release has printed as they are. Each member has
  /// that name, for programs that read it, and the one in snake case, as in all other documents.
  package static func textWithFormerNames(_ value: some Encodable, isIndented: Bool = true) -> String {
    func renamed(_ value: Any) -> Any {
      if let array = value as? [Any] { return array.map(renamed) }
      guard var object = (value as? [String: Any])?.mapValues(renamed) else { return value }
      for (name, member) in object {
        object[name.replacing(/[A-Z]+/) { "_" + $0.output.lowercased() }] = member
      }
      return object
    }
    let data = try? JSONSerialization.data(
      withJSONObject: renamed(JSONSerialization.jsonObject(with: Data(text(value).utf8))),
      options: [isIndented ? .prettyPrinted : [], .sortedKeys, .withoutEscapingSlashes])
    return data.map { String(decoding: $0, as: UTF8.self) } ?? "{}"
  }

  /// A quoted JSON string.
  package static func quoted(_ text: String) -> String {
    (try? JSONEncoder().encode(text)).map { String(decoding: $0, as: UTF8.self) } ?? "\"\""
  }
}
