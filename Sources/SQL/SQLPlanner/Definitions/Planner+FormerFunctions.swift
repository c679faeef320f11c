import Metadata
import SQLTree
import SQLTypes

extension Planner {
  /// A planner that translates the index's expressions with the functions that its stored keys were computed with.
  package func keepingFunctions(of index: IndexDefinition, on table: TableDefinition) -> Planner {
    guard index.options.condition != nil || index.parts.contains(where: { $0.expression != nil }) else { return self }
    return newest { former in
      func isFormer(_ stored: IndexExpression?, _ place: IndexPlace) -> Bool {
        guard let stored else { return true }
        guard let tree = try? StoredExpression(stored.expression, parse: parse).enclosedTree() else { return false }
        return (try? former.forStoredText.indexExpression(tree, place, of: table, text: nil))?.storageExpression
          == stored.storageExpression
      }
      return isFormer(index.options.condition, .condition) && index.parts.allSatisfy { isFormer($0.expression, .key) }
    }
  }

  /// The same for a check, which the table's rows have passed.
  package func keepingFunctions(of check: CheckDefinition, on table: TableDefinition) -> Planner {
    newest { former in
      let translated = try? former.check(
        StoredExpression(check.expression, parse: parse).enclosedTree(), on: table, text: check.expression)
      return translated?.storageExpression == check.storageExpression
    }
  }

  /// Whether a generated column's expression has other results in a former routine. One of MySQL keeps its own generation.
  package func hasRevisedFunctions(_ text: String, on table: TableDefinition) -> Bool {
    var former = self
    former.formerGeneration = .formerRoutines
    let texts = [former, self].map {
      try? $0.forStoredText.indexExpression(
        StoredExpression(text, parse: parse).enclosedTree(), .key, of: table, text: nil
      ).storageExpression
    }
    return texts[0] != texts[1] && !text.hasPrefix("mysql.")
  }

  /// The newest generation of functions that matches, or else the present one. Generations that agree on an expression may differ
  /// once its column has another type.
  private func newest(where matches: (Planner) -> Bool) -> Planner {
    if matches(self) { return self }
    var former = self
    for generation in FunctionGeneration.allCases.reversed() {
      former.formerGeneration = generation
      if matches(former) { return former }
    }
    return self
  }
}

extension ExpressionAnalyzer {
  /// A key or the condition of an index, with the values that the index has.
  func indexed(_ text: String, by index: IndexDefinition, on table: TableDefinition, _ scope: Scope) throws(SQLError)
    -> TypedExpression
  {
    let outer = analyzer.context.formerGeneration
    analyzer.context.formerGeneration = planner.keepingFunctions(of: index, on: table).formerGeneration
    defer { analyzer.context.formerGeneration = outer }
    return try inStoredText { () throws(SQLError) in try blanks.trimmed(analyze(analyzer.parseExpression(text), scope))
    }
  }
}
