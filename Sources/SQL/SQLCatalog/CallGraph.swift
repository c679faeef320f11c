import Metadata
import SQLTree
import SQLTypes

/// SQL that the catalog keeps as text.
package enum StoredSQL: Hashable, Sendable {
  case body(of: FunctionDefinition)
  case query(String)
  /// A default, a condition or the key of an index.
  case expression(String)
}

/// Reads the SQL of the catalog for the planner, which does not know the C parser.
package protocol StoredSQLParser: Sendable {
  func callAsFunction(_ text: String) throws(SQLError) -> [ParsedStatementText]
  func effects(of sql: StoredSQL) -> RoutineEffects
}

/// Finds the functions and relations that stored SQL may use.
package struct CallGraph {
  package let image: Image
  private let parser: any StoredSQLParser

  package init(_ image: Image, _ parser: any StoredSQLParser) { (self.image, self.parser) = (image, parser) }

  /// The same for another catalog.
  package func on(_ other: Image) -> CallGraph { CallGraph(other, parser) }

  package func effects(of function: FunctionDefinition) -> RoutineEffects {
    function.body.isEmpty ? RoutineEffects() : parser.effects(of: .body(of: function))
  }

  package func effects(ofQuery text: String) -> RoutineEffects { parser.effects(of: .query(text)) }

  package func effects(ofExpression text: String) -> RoutineEffects {
    text.isEmpty ? RoutineEffects() : parser.effects(of: .expression(text))
  }

  /// The user-defined functions that it may call; also the operators and casts that may read tables. A cast can be implicit.
  package func functions(calledBy effects: RoutineEffects) -> [FunctionDefinition] {
    // MySQL's programs have their names in lower case.
    let names = Set(effects.functions.flatMap { [$0.name, $0.name.lowercased()] })
    let hidden = (effects.operators.sorted() + [FunctionDefinition.castName]).flatMap { image.functions(named: $0) }
    return names.sorted().flatMap { image.functions(named: $0) }
      + hidden.filter { $0.volatility != .immutable && !$0.body.isEmpty && image.schemas[$0.schemaID] != nil }
  }

  /// The relations with these names, in any schema. A computed name yields all views; callers learn of other tables from
  /// `runsUnknownSQL`.
  package func relations(_ names: Set<RoutineEffects.Name>) -> [ObjectID] {
    let named = names.flatMap { name in image.schemas.keys.compactMap { image.relation(named: name.name, in: $0)?.id } }
    return (names.contains(.computed) ? named + image.views.keys : named).sorted()
  }

  /// The function, and those that it may call, also through views. The search stops at VOLATILE ones.
  package func functions(reachedFrom function: FunctionDefinition) -> [FunctionDefinition] {
    var (pending, seen) = ([function.id], Set([function.id]))
    while let id = pending.popLast() {
      var next = image.views[id]?.dependencies ?? []
      if let caller = image.functions[id], caller.volatility != .volatile, !caller.isMySQL {
        let effects = effects(of: caller)
        next += functions(calledBy: effects).map(\.id) + relations(effects.relations)
      }
      pending += next.filter { seen.insert($0).inserted }
    }
    return [function] + seen.subtracting([function.id]).sorted().compactMap { image.functions[$0] }
  }

  package func functions(reachedFromExpression text: String) -> [FunctionDefinition] {
    functions(calledBy: effects(ofExpression: text)).flatMap(functions(reachedFrom:))
  }

  /// The settings that a function reads by name; nil if it computes one. VOLATILE functions do not count: `Interpreter.maySee`
  /// judges them.
  package func settings(readBy function: FunctionDefinition) -> Set<String>? {
    function.volatility == .volatile || function.isMySQL ? [] : effects(of: function).readSettings
  }

  package func readsSettings(_ function: FunctionDefinition) -> Bool { settings(readBy: function)?.isEmpty != true }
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
