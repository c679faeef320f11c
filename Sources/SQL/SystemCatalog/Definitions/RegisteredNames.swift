import SQLPlanner
import SQLTypes

/// Names of relations in the texts of definitions: `'orders_id_seq'::regclass`.
enum RegisteredNames {
  private static let suffix = "'::regclass"

  /// The relations that a text names.
  static func relations(in text: String, _ names: SessionNames) -> [UInt32] {
    var found: [UInt32] = []
    _ = rewrite(text, names) { found.append($0) }
    return found
  }

  /// The text with the names as they are found by the session's search path.
  static func text(_ text: String, _ names: SessionNames) -> String { rewrite(text, names) { _ in } }

  private static func rewrite(_ text: String, _ names: SessionNames, _ onRelation: (UInt32) -> Void) -> String {
    guard text.contains(suffix) else { return text }
    var result = ""
    var rest = text[...]
    while let end = rest.firstRange(of: suffix), let start = rest[..<end.lowerBound].lastIndex(of: "'") {
      let name = String(rest[start..<end.lowerBound].unicodeScalars.dropFirst())
      result += rest[..<start]
      let relation = try? RelationNames.parts(name)
      let oid = relation.flatMap { parts in
        parts.count > 1
          ? names.relationOID(schema: parts[parts.count - 2], name: parts[parts.count - 1])
          : names.visibleRelationOID(parts[0]) ?? names.relationOID(schema: "public", name: parts[0])
      }
      if let oid { onRelation(oid) }
      result += "'" + (oid.flatMap(names.displayName) ?? name) + suffix
      rest = rest[end.upperBound...]
    }
    return result + rest
  }
}
