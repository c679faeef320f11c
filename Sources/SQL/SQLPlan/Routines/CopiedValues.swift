import Metadata
import SQLTypes

/// Values of NEW that may draw from a sequence, as expressions. They take the place of their columns in `RuleRows`, so that a rule's
/// command computes them only for the rows that it uses.
///
/// Unchecked because of `CallSite`, which has no state.
package struct CopiedValues: Hashable, @unchecked Sendable {
  /// By the field of NEW. A column in them is the field of OLD with that index.
  private var values: [Int: TypedExpression] = [:]

  /// nil if a value needs more than the statement's parameters and the old row, which is `relation`.
  init?(_ byColumn: [Int: TypedExpression], of table: TableDefinition, relation: Int) {
    let order = table.declaredOrder
    var isComplete = true
    func overFields(_ part: TypedExpression) -> TypedExpression {
      guard case .column(let id, let index, let type) = part else { return part.mapChildren(overFields) }
      if id == relation, let field = order.firstIndex(of: index) { return .column(relation: id, index: field, type) }
      isComplete = false
      return part
    }
    for (field, column) in order.enumerated() { values[field] = byColumn[column].map(overFields) }
    guard isComplete, !values.isEmpty, !values.values.contains(where: \.hasSubquery) else { return nil }
  }

  package var readsOldRow: Bool { values.values.contains { !$0.relations.isEmpty } }

  package var callsNextValue: Bool {
    values.values.contains { value in
      value.contains {
        if case .nextValue = $0 { return true }
        return if case .call(let call) = $0 { call.signature.name == "nextval" } else { false }
      }
    }
  }

  /// The routines that they may call.
  package func routines(in image: Image) -> [FunctionDefinition] {
    var found: [FunctionDefinition] = []
    for value in values.values {
      value.visit {
        if case .call(let call) = $0, call.isRoutine { found += image.functions(named: call.signature.name) }
      }
    }
    return found
  }

  /// The same with the values of the statement's parameters.
  package func bound(_ parameters: [StoredValue]) -> CopiedValues {
    func bind(_ part: TypedExpression) -> TypedExpression {
      guard case .parameter(let number, let type) = part else { return part.mapChildren(bind) }
      return .constant(parameters[number - 1], type)
    }
    var copy = self
    copy.values = values.mapValues(bind)
    return copy
  }

  /// The values for the command's analysis, which then depends on their sequences and routines.
  func expressions(over ruleRows: Int, firstOld: Int, _ analyzer: Analyzer) -> [Int: TypedExpression] {
    let image = analyzer.planner.image
    for function in routines(in: image) { analyzer.dependencies.runs(function, in: image) }
    func adopt(_ part: TypedExpression) -> TypedExpression {
      switch part {
      case .column(_, let field, let type): .column(relation: ruleRows, index: firstOld + field, type)
      case .nextValue(let id, _): analyzer.writes.sequenceValue(ObjectID(rawValue: id))
      default: part.mapChildren(adopt)
      }
    }
    return values.mapValues(adopt)
  }
}
