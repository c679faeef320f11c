import HashTreeCollections

/// The tables and indexes by the words in their stored expressions. With it, a DROP need not read all of them.
struct ExpressionWords: Sendable, Equatable {
  private(set) var users: PersistentMap<String, TreeSet<ObjectID>> = [:]

  mutating func replace(_ old: [String], with new: [String], of id: ObjectID) {
    guard old != new else { return }
    for word in old.flatMap(NameWords.all) {
      users[word, default: []].remove(id)
      if users[word]?.isEmpty == true { users[word] = nil }
    }
    for word in new.flatMap(NameWords.all) { users[word, default: []].insert(id) }
  }
}

extension TableDefinition {
  var expressionTexts: [String] {
    columns.compactMap(\.defaultExpression) + checks.map(\.expression)
      + (partitioning?.expressions.map(\.expression) ?? [])
  }
}

extension IndexDefinition {
  package var expressionTexts: [String] {
    parts.compactMap(\.expression?.expression) + [options.condition?.expression].compactMap(\.self)
  }
}

/// The first words of some names. Few texts contain one of them; the others need no parsing.
package struct NameWords {
  /// nil: any text may need the names.
  fileprivate var words: Set<String>?

  package static var none: NameWords { NameWords(words: []) }
  package static var any: NameWords { NameWords(words: nil) }

  /// - Parameter name: nil for a cast or an operator, which any text may use.
  package mutating func add(_ name: String?) {
    if let word = name.flatMap({ Self.all(in: $0).first }) { words?.insert(word) } else { words = nil }
  }

  package func occur(in text: String) -> Bool { words?.isDisjoint(with: Self.all(in: text)) != true }

  fileprivate static func all(in text: String) -> [String] {
    text.utf8.split { byte in
      switch Unicode.Scalar(byte) {
      case "a"..."z", "A"..."Z", "0"..."9", "_": false
      default: byte < 0x80
      }
    }.map { String(Substring($0)) }
  }
}

extension Image {
  /// The tables that are no partitions, if they, their partitions or their indexes have an expression with one of the words; ascending.
  package func rootTables(naming names: NameWords) -> [ObjectID] {
    let users = names.words.map { $0.flatMap { expressionWords.users[$0] ?? [] } } ?? Array(tables.keys)
    let found = users.compactMap { tables[indexes[$0]?.tableID ?? $0] }.compactMap { ancestry(of: $0).last?.id }
    return Set(found).sorted()
  }
}
