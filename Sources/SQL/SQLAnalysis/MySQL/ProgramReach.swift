import Metadata

/// What MySQL's stored programs may use, also through their calls and the triggers of their writes. It is judged by their words.
package struct ProgramReach {
  /// User variables, in lower case and with their `@`.
  private(set) var variables: Set<String> = []
  package private(set) var assignedVariables: Set<String> = []
  package private(set) var tables: Set<ObjectID> = []
  private(set) var writtenTables: Set<ObjectID> = []
  /// In lower case; nil if a view, `*` or NATURAL may read columns without naming them.
  private var words: Set<String>? = []

  private static let writingWords: Set = ["insert", "update", "delete", "replace"]

  /// - Parameter areTriggers: leaves out their heads, which name their tables.
  package init(of functions: some Sequence<ObjectID>, in image: Image, areTriggers: Bool = false) {
    var pending = Array(functions)
    var seen = Set(pending)
    let triggers = areTriggers ? seen : []
    while let id = pending.popLast() {
      var next = image.views[id]?.dependencies ?? []
      if image.tables[id] != nil { tables.insert(id) }
      if image.views[id] != nil || image.functions[id]?.isMySQL == false { words = nil }
      var text = Substring(image.functions[id]?.body ?? "")
      if triggers.contains(id), let each = Self.names(in: text).first(where: { $0.lowercased() == "each" }) {
        text = text[each.endIndex...]
      }
      for statement in text.split(separator: ";") { next += read(statement, image) }
      pending += next.filter { seen.insert($0).inserted }
    }
  }

  package func mayRead(column: String) -> Bool {
    words?.isSuperset(of: Self.names(in: column[...]).map { $0.lowercased() }) != false
  }

  private static func names(in text: Substring) -> [Substring] {
    text.split { !$0.isLetter && !$0.isNumber && !"_$@".contains($0) }
  }

  /// Returns the functions and relations that the statement leads to.
  private mutating func read(_ statement: Substring, _ image: Image) -> [ObjectID] {
    let names = Self.names(in: statement)
    let lowered = names.map { $0.lowercased() }
    words?.formUnion(lowered)
    let hasStar = zip(statement, statement.dropFirst()).contains { $0 != "(" && $1 == "*" }
    if hasStar && lowered.contains("from") || lowered.contains("natural") { words = nil }
    var isAmongTargets = false
    for (place, word) in lowered.enumerated() {
      if word == "call" || word == "into" && lowered[..<place].contains("select") { isAmongTargets = true }
      if word == "from" { isAmongTargets = false }
      guard word.hasPrefix("@") else { continue }
      variables.insert(word)
      let rest = statement[names[place].endIndex...].drop(while: \.isWhitespace)
      let mayBeSet = lowered[..<place].contains { $0 == "set" || $0 == "diagnostics" }
      if isAmongTargets || rest.hasPrefix(":=") || rest.hasPrefix("=") && mayBeSet { assignedVariables.insert(word) }
    }
    let writes = !Self.writingWords.isDisjoint(with: lowered)
    let relations = Set(writes || lowered.contains("from") ? names.map(String.init) : []).flatMap { name in
      image.schemas.keys.compactMap { image.relation(named: name, in: $0)?.id }
    }
    let used = lowered.flatMap { image.functions(named: $0) }.map(\.id) + relations
    guard writes else { return used }
    let written = relations + relations.flatMap { image.views[$0]?.dependencies ?? [] }
    writtenTables.formUnion(written)
    return used + image.triggerFunctions(of: written)
  }
}

extension Image {
  package func triggerFunctions(of tables: [ObjectID]) -> [ObjectID] {
    tables.flatMap { triggers(of: $0) }.compactMap(\.trigger?.functionID)
  }
}
