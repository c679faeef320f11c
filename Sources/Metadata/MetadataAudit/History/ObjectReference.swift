import Metadata

/// An object as an operator names it: `table public.t`, `shard 2`, `node compute-1`, `tablet 7`.
package struct ObjectReference: Sendable, Hashable, CustomStringConvertible {
  package var kind: ObjectKind
  /// `public` by default. For a trigger or policy: its table, or empty for any.
  package var schema: String
  /// Without its schema. A number means an id.
  package var name: String
  /// Set only by `init(table:)`. nil: the first database.
  package private(set) var database: String?

  package init(_ kind: ObjectKind, schema: String = "public", name: String) {
    self.kind = kind
    self.schema = schema
    self.name = name
  }

  /// Why the words do not name an object.
  package struct Malformed: Error, Sendable, Equatable, CustomStringConvertible {
    package let description: String
  }

  /// Parses a kind and a name, given as arguments or as one text.
  package init(words: [String]) throws(Malformed) {
    let words = words.joined(separator: " ").split(separator: " ", maxSplits: 1).map(String.init)
    let kinds = ObjectKind.allCases.map(\.rawValue)
    guard let first = words.first?.lowercased(), let kind = ObjectKind(rawValue: first) else {
      let near = words.first.map { NearNames.of($0, in: kinds) } ?? []
      throw Malformed(
        description: (words.isEmpty ? "Name an object" : "'\(words[0])' is no kind of object")
          + (near.isEmpty ? "" : ", did you mean \(near[0])?")
          + ": KIND NAME, where KIND is one of \(kinds.joined(separator: ", ")).")
    }
    guard kind != .cluster else {
      self.init(.cluster, name: "cluster")
      return
    }
    guard words.count == 2 else {
      throw Malformed(description: "Name the \(kind.rawValue): \(kind.rawValue) NAME.")
    }
    switch kind {
    case _ where kind.isInSchema || kind.isAttached:
      let parts = try Self.parts(of: words[1])
      self.init(
        kind, schema: parts.count == 2 ? parts[0] : kind.isAttached ? "" : "public", name: parts[parts.count - 1])
    case .tablet, .migration:
      guard UInt64(words[1]) != nil else {
        throw Malformed(description: "A \(kind.rawValue) is named by its number: \(kind.rawValue) 7.")
      }
      self.init(kind, name: words[1])
    // Settings have dots in their names.
    case .setting, .topic, .node, .slot, .import: self.init(kind, name: words[1])
    default:
      let parts = try Self.parts(of: words[1])
      guard parts.count == 1 else {
        throw Malformed(description: "A \(kind.rawValue) does not belong to a schema: '\(words[1])'.")
      }
      self.init(kind, name: parts[0])
    }
  }

  /// Parses NAME, SCHEMA.NAME or DATABASE.SCHEMA.NAME.
  package init(table text: String) throws(Malformed) {
    var parts = try Self.parts(of: text, allowsDatabase: true)
    let name = parts.removeLast()
    self.init(.table, schema: parts.popLast() ?? "public", name: name)
    database = parts.last
  }

  /// Splits `a.b`; names in double quotes are kept as they are, others are lowercased, as in SQL.
  private static func parts(of text: String, allowsDatabase: Bool = false) throws(Malformed) -> [String] {
    var parts = [""]
    var (isQuoted, previous) = (false, Character?.none)
    for character in text {
      defer { previous = character }
      switch character {
      case "\"":
        if !isQuoted, previous == "\"" { parts[parts.count - 1] += "\"" }
        isQuoted.toggle()
      case " " where !isQuoted: parts += ["", ""]
      case "." where !isQuoted: parts.append("")
      default: parts[parts.count - 1] += isQuoted ? String(character) : character.lowercased()
      }
    }
    guard !isQuoted, parts.count <= (allowsDatabase ? 3 : 2), parts.allSatisfy({ !$0.isEmpty }) else {
      let forms = allowsDatabase ? "NAME, SCHEMA.NAME or DATABASE.SCHEMA.NAME" : "NAME or SCHEMA.NAME"
      throw Malformed(description: "'\(text)' is no name: write \(forms), with double quotes where needed.")
    }
    return parts
  }

  package var description: String {
    "\(kind.rawValue) " + (database.map { $0 + "." } ?? "")
      + (kind.isInSchema || kind.isAttached && !schema.isEmpty ? "\(schema).\(name)" : name)
  }
}

/// Finds names similar to a missing one.
package enum NearNames {
  /// At most three of the names, the most similar first: those within a few typing errors.
  package static func of(_ name: String, in names: some Sequence<String>) -> [String] {
    let wanted = Array(name.lowercased())
    let limit = max(1, min(3, wanted.count / 2))
    let near = names.compactMap { candidate -> (distance: Int, name: String)? in
      let distance = distance(wanted, Array(candidate.lowercased()), limit: limit)
      return distance <= limit ? (distance, candidate) : nil
    }
    return near.sorted { ($0.distance, $0.name) < ($1.distance, $1.name) }.prefix(3).map(\.name)
  }

  /// The Levenshtein distance; only a value above the limit if it exceeds that.
  private static func distance(_ left: [Character], _ right: [Character], limit: Int) -> Int {
    guard abs(left.count - right.count) <= limit else { return limit + 1 }
    var row = Array(0...right.count)
    for (position, character) in left.enumerated() {
      var diagonal = row[0]
      row[0] = position + 1
      for column in right.indices {
        let above = row[column + 1]
        row[column + 1] = min(above + 1, row[column] + 1, diagonal + (character == right[column] ? 0 : 1))
        diagonal = above
      }
    }
    return row[right.count]
  }
}
