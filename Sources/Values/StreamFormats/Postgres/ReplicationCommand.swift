import SQLTypes

/// A command of a replication connection (PostgreSQL 15 manual, 55.4).
package enum ReplicationCommand: Sendable, Equatable {
  /// What becomes of the snapshot at which a new slot begins.
  package enum Snapshot: String, Sendable { case export, use, nothing }

  package struct Options: Sendable, Equatable {
    package var publications: [String] = []
    package var isBinary = false
    package init(publications: [String] = [], isBinary: Bool = false) {
      (self.publications, self.isBinary) = (publications, isBinary)
    }
  }

  case identifySystem
  case createSlot(String, isTemporary: Bool, plugin: String, Snapshot)
  case dropSlot(String, waits: Bool)
  case start(String, lsn: UInt64, Options)

  /// nil if the text is SQL.
  package init?(_ text: String) throws(SQLError) {
    let first = text.drop(while: \.isWhitespace).prefix { $0.isLetter || $0 == "_" }.uppercased()
    let refused = ["BASE_BACKUP", "TIMELINE_HISTORY", "READ_REPLICATION_SLOT"]
    if refused.contains(first) { throw Self.physical }
    guard ["IDENTIFY_SYSTEM", "CREATE_REPLICATION_SLOT", "DROP_REPLICATION_SLOT", "START_REPLICATION"].contains(first)
    else {
      return nil
    }
    var words = try Words(text)
    _ = try words.next()
    switch first {
    case "IDENTIFY_SYSTEM": self = .identifySystem
    case "DROP_REPLICATION_SLOT": self = .dropSlot(try words.next(), waits: words.skip("wait"))
    case "CREATE_REPLICATION_SLOT": self = try Self.create(&words)
    default:
      guard words.skip("slot"), case let name = try words.next(), words.skip("logical") else { throw Self.physical }
      guard let lsn = LSNText.value(try words.next()) else { throw Words.syntaxError }
      self = .start(name, lsn: lsn, try Options(words.options()))
    }
    _ = words.skip(";")
    guard words.isAtEnd else { throw Words.syntaxError }
  }

  private static let physical = SQLError(
    .featureNotSupported, "physical replication is not supported", hint: "Use logical replication, or kunlog backup.")

  private static func create(_ words: inout Words) throws(SQLError) -> Self {
    let (name, isTemporary) = (try words.next(), words.skip("temporary"))
    guard words.skip("logical") else { throw physical }
    let plugin = try words.next()
    var snapshot = Snapshot.export
    for (word, meaning) in [
      ("export_snapshot", Snapshot.export), ("noexport_snapshot", .nothing), ("use_snapshot", .use),
    ]
    where words.skip(word) {
      snapshot = meaning
    }
    // No transaction of SQL is ever prepared, so two_phase changes nothing.
    _ = words.skip("two_phase")
    for (option, value) in try words.options() where option != "two_phase" {
      guard option == "snapshot", let given = Snapshot(rawValue: value) else {
        throw SQLError(.invalidParameterValue, "unrecognized option of CREATE_REPLICATION_SLOT: \(option) '\(value)'")
      }
      snapshot = given
    }
    return .createSlot(name, isTemporary: isTemporary, plugin: plugin, snapshot)
  }
}

extension ReplicationCommand.Options {
  package init(_ given: [(name: String, value: String)]) throws(SQLError) {
    var version = 0
    for (name, value) in given {
      switch name {
      case "proto_version": version = Int(value) ?? 0
      case "publication_names":
        var words = try Words(value, keepsWords: true)
        repeat { publications.append(try words.next()) } while words.skip(",")
        guard words.isAtEnd else { throw SQLError(.invalidName, "invalid publication_names syntax") }
      case "binary": isBinary = !["false", "off", "0", "no"].contains(value.lowercased())
      // They permit messages that this server has no occasion to send.
      case "messages", "streaming", "two_phase": break
      case "origin" where value == "any": break
      default: throw SQLError(.invalidParameterValue, "unrecognized pgoutput option: \(name)")
      }
    }
    guard (1...4).contains(version) else {
      throw SQLError(.featureNotSupported, "proto_version must be given, from 1 to 4")
    }
    guard !publications.isEmpty else { throw SQLError(.invalidParameterValue, "publication_names parameter missing") }
  }
}

/// The words, quoted texts and signs of a command. Words are in lower case.
private struct Words {
  static let syntaxError = SQLError(.syntaxError, "syntax error in replication command")

  private var rest: ArraySlice<(text: String, isQuoted: Bool)> = []

  /// - Parameter keepsWords: only commas and spaces end a word, as in a list of names.
  init(_ text: String, keepsWords: Bool = false) throws(SQLError) {
    let signs: [Unicode.Scalar] = keepsWords ? [","] : ["(", ")", ",", ";"]
    var input = text.unicodeScalars[...]
    while let first = input.popFirst() {
      var word = String.UnicodeScalarView()
      if first == "'" || first == "\"" {
        while true {
          guard let next = input.popFirst() else { throw Self.syntaxError }
          if next == first, input.first != first { break }
          if next == first { input.removeFirst() }
          word.append(next)
        }
        rest.append((String(word), true))
      } else if !first.properties.isWhitespace {
        word.append(first)
        while !signs.contains(first), let next = input.first, !next.properties.isWhitespace,
          !(signs + ["'", "\""]).contains(next)
        {
          word.append(input.removeFirst())
        }
        rest.append((String(word.map { $0.isASCII ? Character(String($0).lowercased()) : Character($0) }), false))
      }
    }
  }

  var isAtEnd: Bool { rest.isEmpty }

  private func isNext(_ word: String) -> Bool { rest.first.map { $0.text == word && !$0.isQuoted } == true }

  mutating func next() throws(SQLError) -> String {
    guard let word = rest.popFirst() else { throw Self.syntaxError }
    return word.text
  }

  mutating func skip(_ word: String) -> Bool { isNext(word) && rest.popFirst() != nil }

  /// `(name 'value', …)`, if it follows.
  mutating func options() throws(SQLError) -> [(name: String, value: String)] {
    guard skip("(") else { return [] }
    var options: [(name: String, value: String)] = []
    repeat { options.append((try next(), isNext(",") || isNext(")") ? "" : try next())) } while skip(",")
    guard skip(")") else { throw Self.syntaxError }
    return options
  }
}
