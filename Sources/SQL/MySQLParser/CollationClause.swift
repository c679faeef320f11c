import MySQLValues
import SQLTypes

/// CHARACTER SET, COLLATE and BINARY at a database, a table or a column. They can come in any order, but must agree.
package struct CollationClause: Sendable, Hashable {
  package enum Choice: Sendable, Hashable {
    case named(MySQLCollation)
    /// The default or the `_bin` collation of the character set.
    case standard, binary
  }

  /// The default collation of each named character set; nil for DEFAULT.
  package private(set) var characterSets: [MySQLCollation?] = []
  package internal(set) var choices: [Choice] = []

  package init() {}

  package var isEmpty: Bool { characterSets.isEmpty && choices.isEmpty }

  package mutating func append(_ other: CollationClause) {
    characterSets += other.characterSets
    choices += other.choices
  }

  /// Adds the clauses that follow, if any.
  mutating func read(_ parser: inout MySQLParser) throws(SQLError) {
    while true {
      if ["character", "charset", "collate"].contains(parser.peek().key) { parser.take("default") }
      let isSet = parser.take("character", "set") || parser.take("charset")
      guard isSet || parser.take("collate") else { return }
      parser.take("=")
      if isSet {
        characterSets.append(parser.take("default") ? nil : try .of(characterSet: parser.word()))
      } else {
        choices.append(parser.take("default") ? .standard : .named(try .named(parser.word())))
      }
    }
  }

  /// For a variable, a cast or LOAD DATA, whose stored texts may have clauses that disagree.
  var lastNamed: MySQLCollation? {
    if choices.contains(.binary) { return .byCodePoint }
    if case .named(let collation)? = choices.last { return collation }
    return characterSets.first ?? nil
  }

  /// The same, but BINARY keeps the named character set, or else that of `outer`.
  func lastNamed(in outer: MySQLCollation) -> MySQLCollation? {
    guard choices.contains(.binary) else { return lastNamed }
    return (try? .named(((characterSets.first ?? nil) ?? outer).characterSet + "_bin")) ?? lastNamed
  }
}

extension MySQLDefinition.DatabaseOptions {
  init(_ parser: inout MySQLParser) throws(SQLError) {
    try collation.read(&parser)
    while parser.take("comment") {
      parser.take("=")
      comment = try parser.string()
      try collation.read(&parser)
    }
  }
}
