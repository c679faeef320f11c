import Metadata

// Bodies of routines and defaults are kept as text, and resolved only when they run. So what they call is judged by their words.
extension Image {
  /// The operators and casts that the text may use, and that may read tables. A cast can be implicit.
  package func operatorsAndCasts(in text: String) -> [FunctionDefinition] {
    // In `a=-1`, two operators touch.
    let signs = text.split { !"+-*/<>=~!@#%^&|`?".contains($0) }.map { $0.prefix(63) }
    let names = Set(signs.flatMap { run in run.indices.map { String(run[...$0]) } + [String(run.suffix(1))] })
    return (names.sorted() + [FunctionDefinition.castName]).flatMap { functions(named: $0 == "!=" ? "<>" : $0) }
      .filter { $0.volatility != .immutable && !$0.body.isEmpty && schemas[$0.schemaID] != nil }
  }

  /// The functions, operators and casts that the text may call.
  package func functions(mentionedIn text: String) -> [FunctionDefinition] {
    Self.names(in: text).flatMap { functions(named: $0) } + operatorsAndCasts(in: text)
  }

  /// The function, and those that it may call, also through views. The search stops at VOLATILE ones.
  func functions(reachedFrom function: FunctionDefinition) -> [FunctionDefinition] {
    var (pending, seen) = ([function.id], Set([function.id]))
    while let id = pending.popLast() {
      var next = views[id]?.dependencies ?? []
      if let caller = functions[id], caller.volatility != .volatile, !caller.isMySQL {
        let names = Self.names(in: caller.body)
        next += functions(mentionedIn: caller.body).map(\.id)
        next += schemas.keys.flatMap { schema in names.compactMap { relation(named: $0, in: schema)?.id } }
      }
      pending += next.filter { seen.insert($0).inserted }
    }
    return [function] + seen.subtracting([function.id]).sorted().compactMap { functions[$0] }
  }

  private static func names(in text: String) -> [String] {
    let plain = text.lowercased().split { !$0.isLetter && !$0.isNumber && $0 != "_" && $0 != "$" }
    return Set(plain + text.split(separator: "\"")).map(String.init).sorted()
  }

  /// Whether this is a row trigger whose WHEN calls a function that may read tables.
  package func conditionMayRead(_ attachment: Attachment) -> Bool {
    guard let trigger = attachment.trigger, trigger.kind.contains(.row), attachment.rule == nil else { return false }
    return attachment.dependencies.contains { id in
      id != trigger.functionID && functions[id].map { $0.volatility != .immutable } == true
    }
  }
}
