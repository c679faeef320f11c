import Metadata
import SQLTypes

/// What must keep the built-in functions from before feature level 29, because indexes, generated columns or partitions store
/// their results. Meta nodes have no parser, so this goes by words. Finding too much is safe: it keeps the results that it had.
struct FormerFunctionUsers {
  /// The routines that a stored expression may call, directly or not.
  private(set) var routines: Set<ObjectID> = []
  /// The databases where such an expression or routine may use letter case, accents or regular expressions.
  private(set) var databases: Set<ObjectID> = []
  /// Those where it may call a function that follows `citext` or its arguments' collation only from feature level 29.
  private(set) var databasesWithFormerLetters: Set<ObjectID> = []

  private static let textFunctions: Set<String> = [
    "lower", "upper", "initcap", "ilike", "similar", "substring", "unaccent",
  ]

  private static let citextFunctions: Set<String> = ["replace", "split_part", "strpos", "translate"]

  init(_ image: Image) {
    func database(_ schema: ObjectID) -> ObjectID { image.schemas[schema]?.databaseID ?? WellKnown.firstDatabase }
    let functions = Dictionary(grouping: image.functions.values) { database($0.schemaID) }
    for (id, tables) in Dictionary(grouping: image.tables.values, by: { database($0.schemaID) }) {
      var texts = tables.flatMap { Self.storedExpressions(of: $0, in: image) }
      var unreached = (functions[id] ?? []).map { (function: $0, words: SQLWords.all(in: $0.name)) }
      let hasCitext = image.extensions.values.contains { $0.name == "citext" && database($0.schemaID) == id }
      let hasCollations = tables.flatMap(\.columns).contains { image.resolved($0.type).withoutDomain.collation != nil }
      while let text = texts.popLast() {
        let words = SQLWords.all(in: text)
        if text.contains("~") || words.contains(where: { Self.textFunctions.contains($0) || $0.hasPrefix("regexp_") }) {
          databases.insert(id)
        }
        if hasCitext, words.contains(where: { Self.citextFunctions.contains($0) || $0.hasPrefix("regexp_") }) {
          databasesWithFormerLetters.insert(id)
        }
        unreached.removeAll { function, name in
          // A cast can be implicit. The body of an operator or a cast calls its function.
          let isNamed = function.isRoutine ? words.isSuperset(of: name) : text.contains(function.name)
          guard isNamed || function.name == FunctionDefinition.castName else { return false }
          if function.isRoutine { routines.insert(function.id) }
          if hasCollations { databasesWithFormerLetters.insert(id) }
          texts.append(function.body)
          return true
        }
      }
    }
  }

  /// MySQL's expressions are left out, because each carries its own feature level.
  private static func storedExpressions(of table: TableDefinition, in image: Image) -> [String] {
    let indexed = image.indexes(of: table.id).flatMap { $0.parts.map(\.expression) + [$0.options.condition] }
    let keys = indexed.compactMap(\.self) + (table.partitioning?.expressions ?? [])
    let texts = keys.map(\.expression) + table.columns.filter(\.isGenerated).compactMap(\.defaultExpression)
    return texts.filter { !$0.hasPrefix("mysql.") }
  }
}
