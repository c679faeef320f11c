import SQLPlanner
import SQLTree
import SQLTypes

// Reads and changes single elements of array variables: see `ElementAccess`.
extension Call {
  /// The value of `ElementAccess.local`. nil, before anything is evaluated, if an array or a subscript needs the usual way.
  func evaluate(_ access: ElementAccess, of expression: RoutineExpression, _ plan: ExpressionPlan) throws(SQLError)
    -> StoredValue?
  {
    var parts: [StoredValue] = []
    for read in access.reads {
      switch read {
      case .count(let slot):
        guard let count = try variables[slot].listElements()?.count else { return nil }
        parts.append(.integer(Int64(count)))
      case .element(let slot, let index):
        guard let index = integer(index), let elements = try variables[slot].listElements() else { return nil }
        parts.append(
          elements.indices.contains(Int(index) - 1) ? .text(ArrayText.text([elements[Int(index) - 1]])) : .null)
      case .jsonCount(let slot):
        guard let count = variables[slot].jsonElements()?.count else { return nil }
        parts.append(.integer(Int64(count)))
      case .jsonElement(let slot, let index):
        guard let index = integer(index), let elements = variables[slot].jsonElements() else { return nil }
        let place = Int(index) + (index < 0 ? elements.count : 0)
        parts.append(.text("[\(elements.indices.contains(place) ? elements[place] ?? "" : "")]"))
      }
    }
    let values = plan.values(of: access.variables, variables) + parts
    return try interpreter.evaluate(access.local, of: expression, values)
  }

  /// Runs `array := array || value` or `array[index] := value`. false: it is another assignment, and nothing was done.
  func changeElement(of target: Program.Target, _ sql: Program.SQL) throws(SQLError) -> Bool {
    let slot = target.slot
    guard target.field == nil, !isOpen[slot], variables[slot].type.isArray, variables[slot].isList else { return false }
    let plan = try plan(sql, as: variables[slot].type)
    guard let expression = plan.expression, let access = expression.elementAccess, let change = access.change,
      change.slot == slot
    else { return false }
    var place: Int?
    if let direct = change.index {
      guard let index = integer(direct).map(Int.init), let count = try variables[slot].listElements()?.count,
        (1...count + 1).contains(index)
      else { return false }
      place = index > count ? nil : index - 1
    }
    guard let element = try evaluate(access, of: expression, plan) else { return false }
    variables[slot].setElement(TypeOutput.text(element, as: change.elementType, context: Value.storing), at: place)
    return true
  }
}
