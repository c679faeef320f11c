import SQLTypes

/// Relation names as text: `t`, `public.t`, `"My Table"`, or an oid.
package enum RelationNames {
  /// - Parameter isStored: the name needs no USAGE on its schema.
  /// - Throws: 42P01 if there is no such relation, 42602 if the text is not a valid name.
  package static func oid(_ text: String, _ names: SessionNames, isStored: Bool = false) throws(SQLError) -> UInt32 {
    if let oid = UInt32(text) { return oid }
    let parts = try parts(text)
    if !isStored { try names.checkUsage(of: parts.dropLast().last.flatMap(names.image.schema)) }
    let found =
      parts.count == 1
      ? names.visibleRelationOID(parts[0])
      : names.relationOID(schema: parts[parts.count - 2], name: parts[parts.count - 1])
    guard let found else {
      throw SQLError.missingRelation(parts.joined(separator: "."))
    }
    return found
  }

  /// Splits at dots outside quotes and folds unquoted parts to lower case.
  package static func parts(_ text: String) throws(SQLError) -> [String] {
    var parts: [String] = []
    var current = ""
    var isQuoted = false
    var wasQuoted = false
    var rest = text.unicodeScalars[...]
    while let character = rest.popFirst() {
      if character == "\"" {
        if isQuoted, rest.first == "\"" {
          current.append("\"")
          rest.removeFirst()
        } else {
          isQuoted.toggle()
          wasQuoted = true
        }
      } else if character == ".", !isQuoted {
        parts.append(current)
        (current, wasQuoted) = ("", false)
      } else {
        current += isQuoted || !character.isASCII ? String(character) : String(character).lowercased()
      }
    }
    guard !isQuoted, wasQuoted || !current.isEmpty, parts.allSatisfy({ !$0.isEmpty }), parts.count < 3 else {
      throw SQLError(.invalidName, "invalid name syntax")
    }
    return parts + [current]
  }
}
