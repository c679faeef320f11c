/// The texts of a JSON document that text search looks at.
extension JSONValue {
  /// - Parameter filter: `"string"`, `"numeric"`, `"boolean"`, `"key"` or `"all"`, or an array of these.
  package func searchedTexts(_ filter: JSONValue = .string("string")) throws(SQLError) -> [String] {
    let flags = if case .array(let items) = filter { items } else { [filter] }
    var kinds: [String] = []
    for flag in flags {
      guard case .string(let name) = flag, ["string", "numeric", "boolean", "key", "all"].contains(name.lowercased())
      else {
        throw SQLError(
          .invalidParameterValue, "wrong flag in flag array: \(flag.text)",
          hint: "Possible values are: \"string\", \"numeric\", \"boolean\", \"key\", and \"all\".")
      }
      kinds.append(name.lowercased())
    }
    return texts { kinds.contains($0) || kinds.contains("all") }
  }

  private func texts(_ wants: (String) -> Bool) -> [String] {
    switch self {
    case .null: []
    case .string(let text): wants("string") ? [text] : []
    case .number: wants("numeric") ? [text] : []
    case .boolean: wants("boolean") ? [text] : []
    case .array(let items): items.flatMap { $0.texts(wants) }
    case .object(let members): members.flatMap { (wants("key") ? [$0.key] : []) + $0.value.texts(wants) }
    }
  }

  /// The same with each string changed, but not the keys.
  package func mapStrings(_ change: (String) throws(SQLError) -> String) throws(SQLError) -> JSONValue {
    switch self {
    case .string(let text): .string(try change(text))
    case .array(let items): .array(try items.map { item throws(SQLError) in try item.mapStrings(change) })
    case .object(let members):
      .object(
        try members.map { member throws(SQLError) in Member(key: member.key, value: try member.value.mapStrings(change))
        })
    default: self
    }
  }
}
