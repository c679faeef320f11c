import Metadata
import SQLTypes

/// What a text of SQL may call. Bodies of routines, defaults and WHEN conditions are resolved only when they run, so they are judged
/// by their words.
package struct Mentions {
  /// How a built-in function depends on what else the session does.
  package struct State: OptionSet, Sendable {
    package let rawValue: UInt8
    package init(rawValue: UInt8) { self.rawValue = rawValue }

    package static let reads = State(rawValue: 1)
    package static let changes = State(rawValue: 2)
    package static let readsSequence = State(rawValue: 4)
    package static let changesSequence = State(rawValue: 8)
    package static let changesSetting = State(rawValue: 16)
  }

  /// Any other built-in function reads the session's state unless it is IMMUTABLE, and changes it if it is VOLATILE.
  private static let known: [String: State] = {
    let groups: [(State, String)] = [
      ([.reads, .changes, .changesSequence], "nextval setval"),
      ([.reads, .readsSequence], "currval lastval"),
      ([.reads, .changes, .changesSetting], "set_config"),
      (.reads, "current_setting pg_trigger_depth"),
      (
        [],
        """
        now transaction_timestamp statement_timestamp clock_timestamp timeofday current_date current_time current_timestamp
        localtime localtimestamp age date_part date_trunc extract make_timestamptz timezone
        random gen_random_bytes gen_random_uuid gen_salt uuid_generate_v4
        concat concat_ws format quote_literal quote_nullable array_to_string to_char to_date to_number to_timestamp
        to_json to_jsonb array_to_json row_to_json json_build_array json_build_object jsonb_build_array jsonb_build_object
        current_catalog current_database pg_backend_pid pg_column_size pg_typeof txid_current version
        """
      ),
    ]
    return Dictionary(
      uniqueKeysWithValues: groups.flatMap { state, names in
        names.split(whereSeparator: \.isWhitespace).map { (String($0), state) }
      })
  }()

  private let text: String
  private let words: [String]
  private let image: Image

  /// - Parameter words: the text's names and keywords, if a parser has found them. Otherwise strings and comments count too.
  package init(_ text: String, words: Set<String>? = nil, in image: Image) {
    (self.text, self.words, self.image) = (text, (words ?? SQLWords.all(in: text)).sorted(), image)
  }

  /// What its built-in functions do.
  package var state: State { State(words.map(Self.state(of:))) }

  static func state(of name: String) -> State {
    if let state = known[name] { return state }
    let signatures = FunctionCatalog.planning.functions(named: name)
    if signatures.contains(where: { $0.volatility == .volatile }) { return [.reads, .changes] }
    // A function with the name of a type is a cast.
    return signatures.contains { $0.volatility == .stable } && SQLType.named(name) == nil ? .reads : []
  }

  /// The user-defined functions, operators and casts that it may call.
  package var functions: [FunctionDefinition] { words.flatMap { image.functions(named: $0) } + operatorsAndCasts }

  /// The relations that it may name, in any schema.
  package var relations: [ObjectID] {
    image.schemas.keys.flatMap { schema in words.compactMap { image.relation(named: $0, in: schema)?.id } }
  }

  /// Only those that may read tables. A cast can be implicit.
  private var operatorsAndCasts: [FunctionDefinition] {
    // In `a=-1`, two operators touch.
    let signs = text.split { !"+-*/<>=~!@#%^&|`?".contains($0) }.map { $0.prefix(63) }
    let names = Set(signs.flatMap { run in run.indices.map { String(run[...$0]) } + [String(run.suffix(1))] })
    return (names.sorted() + [FunctionDefinition.castName]).flatMap { image.functions(named: $0 == "!=" ? "<>" : $0) }
      .filter { $0.volatility != .immutable && !$0.body.isEmpty && image.schemas[$0.schemaID] != nil }
  }

  /// The function, and those that it may call, also through views. The search stops at VOLATILE ones.
  package static func functions(reachedFrom function: FunctionDefinition, in image: Image) -> [FunctionDefinition] {
    var (pending, seen) = ([function.id], Set([function.id]))
    while let id = pending.popLast() {
      var next = image.views[id]?.dependencies ?? []
      if let caller = image.functions[id], caller.volatility != .volatile, !caller.isMySQL {
        let mentions = Mentions(caller.body, in: image)
        next += mentions.functions.map(\.id) + mentions.relations
      }
      pending += next.filter { seen.insert($0).inserted }
    }
    return [function] + seen.subtracting([function.id]).sorted().compactMap { image.functions[$0] }
  }
}

extension Attachment {
  /// Whether this is a row trigger whose WHEN calls a function that may read tables.
  package func conditionMayRead(in image: Image) -> Bool {
    guard let trigger, trigger.kind.contains(.row) else { return false }
    if let rule {
      // The condition of an INSTEAD rule is tested between the statement's writes.
      return rule.kind.contains(.instead) && !rule.condition.isEmpty && !dependencies.isEmpty
        && !image.isFormerRule(id, rule)
    }
    return dependencies.contains { id in
      id != trigger.functionID && image.functions[id].map { $0.volatility != .immutable } == true
    }
  }
}

extension FunctionDefinition {
  /// VOLATILE functions do not count: `Interpreter.maySee` judges them.
  package var readsSettings: Bool { volatility != .volatile && body.lowercased().contains("current_setting") }
}
