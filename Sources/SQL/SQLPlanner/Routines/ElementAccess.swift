import SQLTree
import SQLTypes

/// An expression of a routine in a form that hands no whole array to SQLite, which would parse it for each element. It holds for
/// arrays of one dimension that start at 1, and for JSON arrays.
package struct ElementAccess: Sendable {
  package enum Read: Sendable {
    /// An array of this one element.
    case element(slot: Int, index: RoutineExpression.Direct)
    case count(slot: Int)
    /// The same for json and jsonb.
    case jsonElement(slot: Int, index: RoutineExpression.Direct)
    case jsonCount(slot: Int)
  }

  /// `array || value`, which has no index, or the assignment `array[index] := value`.
  package typealias Change = (slot: Int, index: RoutineExpression.Direct?, elementType: SQLType)

  /// Their values are parameters after those of the variables.
  package let reads: [Read]
  /// The indexes of the variables that it needs whole.
  package let variables: Set<Int>
  /// If it is set, `local` computes the new element.
  package let change: Change?
  package let local: LocalExpression

  /// nil if the expression has no such use of an array.
  init?(_ value: TypedExpression, _ places: [(slot: Int, field: Int?)], _ planner: Planner, _ writer: SQLWriter) {
    func slot(_ array: TypedExpression) -> Int? {
      guard array.type.isArray, case .variable(let slot, nil)? = planner.direct(array, places) else { return nil }
      return slot
    }
    var (value, found, change) = (value, [Read](), Change?.none)
    if case .call(let call) = value.unwrapped, let array = call.arguments.first.flatMap(slot) {
      if call.signature.implementation == .sqliteTyped("pg_array_append") {
        (change, value) = ((array, nil, call.arguments[1].type.withoutDomain), call.arguments[1])
      } else if case .inline(let sql) = call.signature.implementation, sql.hasPrefix("pg_array_set("),
        call.arguments.count == 3,
        let index = planner.direct(call.arguments[2], places)
      {
        (change, value) = ((array, index, call.arguments[1].type.withoutDomain), call.arguments[1])
      }
    }
    func parameter(_ read: Read, _ type: SQLType) -> TypedExpression {
      found.append(read)
      return .parameter(places.count + found.count, type)
    }
    func rewritten(_ value: TypedExpression) -> TypedExpression {
      if case .element(let array, let index, let type) = value, let slot = slot(array),
        let index = planner.direct(index, places)
      {
        return .element(
          parameter(.element(slot: slot, index: index), array.type), index: .constant(.integer(1), .int4), type)
      }
      if case .call(let call) = value, Self.counts.contains(call.signature.implementation),
        let slot = slot(call.arguments[0]),
        call.arguments.dropFirst().allSatisfy({ $0.unwrapped == .constant(.integer(1), .int4) })
      {
        return parameter(.count(slot: slot), .int4)
      }
      if case .call(var call) = value, let document = call.arguments.first,
        case .variable(let slot, nil)? = planner.direct(document, places)
      {
        if call.signature.implementation == .sqlite("pg_jsonb_array_length") {
          return parameter(.jsonCount(slot: slot), .int4)
        }
        if Self.jsonElements.contains(call.signature.implementation),
          let index = planner.direct(call.arguments[1], places)
        {
          call.arguments = [
            parameter(.jsonElement(slot: slot, index: index), document.type), .constant(.integer(0), .int4),
          ]
          return .call(call)
        }
      }
      return value.mapChildren(rewritten)
    }
    let rest = rewritten(value)
    // The text of a row depends on more than the type of this expression.
    guard change != nil || !found.isEmpty, change?.elementType.composite == nil,
      change?.elementType.category != .pseudo, let local = try? writer.localExpression(rest, isStable: false)
    else { return nil }
    var whole: Set<Int> = []
    rest.visit { if case .parameter(let number, _) = $0, number <= places.count { whole.insert(number - 1) } }
    self.local = local
    (reads, variables, self.change) = (found, whole, change)
  }

  private static let jsonElements: [FunctionImplementation] = [
    "pg_jsonb_element", "pg_jsonb_element_text", "pg_json_element", "pg_json_element_text",
  ].map { .sqlite($0) }

  private static let counts: [FunctionImplementation] = ["pg_cardinality", "pg_array_length", "pg_array_upper"].map {
    .sqlite($0)
  }
}
