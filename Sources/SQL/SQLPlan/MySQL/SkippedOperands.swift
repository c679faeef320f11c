import MySQLValues
import SQLTree
import SQLTypes

/// MySQL skips operands, as in `b <> 0 AND a / b > 1`, where SQLite computes all of them. This puts those that may fail or have
/// effects into a CASE.
struct SkippedOperands: AnalyzerPart {
  /// SQLite's parser limits the depth of expressions.
  private static let maximumDepth = 6
  static let keptOperand = "kept operand"
  private static let guardedOperand = "guarded operand"

  private static let stoppingAtNull: Set<String> = [
    "=", "<>", "<", "<=", ">", ">=", "/", "%", "_quotient", "_remainder", "_div", "_&", "_|", "concat", "greatest",
    "least", "log", "atan", "atan2", "replace", "date_format", "week", "timediff", "_add", "_add_time",
    "_add_to_time", "_add_to_text",
  ]
  private static let stoppingAtLeadingNull: Set<String> = [
    "concat_ws", "interval", "nullif", "_nullif", "json_extract", "_all_json_extract", "json_set", "json_insert",
    "json_replace",
    "json_array_append",
  ]

  let analyzer: Analyzer

  func guarded(_ value: TypedExpression) -> TypedExpression {
    switch value {
    case .and: return .and(guarded(conditions: conjuncts(value), while: .isNotFalse))
    case .or: return .or(guarded(conditions: disjuncts(value), while: .isNotTrue))
    case .caseWhen(let branches, let otherwise, let type):
      let own = branches.map { TypedExpression.TypedBranch(condition: test($0.condition), result: guarded($0.result)) }
      return TypedExpression.caseWhen(own, otherwise: otherwise.map(guarded), type).withLateSubqueryChecks
    case .coalesce: return value.mapChildren(guarded).withLateSubqueryChecks
    case .inList(let tested, let items, let isNegated):
      let all = guarded([tested] + items, if: \.hasCheck) {
        let isOpen = TypedExpression.booleanTest(.inList($0[0], Array($0.dropFirst()), isNegated: false), .isNotTrue)
        return [.isNull($0[0], isNegated: true)] + ($0.count > 1 ? [isOpen] : [])
      }
      return .inList(all[0], Array(all.dropFirst()), isNegated: isNegated)
    case .call(var call) where !call.isRoutine:
      guard let conditions = conditions(of: call) else { return value.mapChildren(guarded) }
      // The function's name and collation come before its own arguments.
      let start = call.signature.name == "_nullif" ? 2 : call.signature.implementation == .mysqlCall ? 1 : 0
      call.arguments[start...] =
        guarded(Array(call.arguments[start...]), if: { $0.hasCheck || $0.hasEffect }, by: conditions)[...]
      return .call(call)
    default: return value.mapChildren(guarded)
    }
  }

  /// After WHEN, SQLite itself stops at the operand that decides.
  private func test(_ condition: TypedExpression) -> TypedExpression {
    switch condition {
    case .and, .or: condition.mapChildren(test)
    default: guarded(condition)
    }
  }

  /// Unlike the property, it also splits those that share a volatile call.
  private func conjuncts(_ value: TypedExpression) -> [TypedExpression] {
    if case .and(let items) = value { items.flatMap(conjuncts) } else { [value] }
  }

  private func disjuncts(_ value: TypedExpression) -> [TypedExpression] {
    if case .or(let items) = value { items.flatMap(disjuncts) } else { [value] }
  }

  /// Given the earlier operands: what must hold for the next one to be computed.
  private typealias Conditions = ([TypedExpression]) -> [TypedExpression]

  private func conditions(of call: TypedExpression.Call) -> Conditions? {
    let (full, suffix) = (call.signature.name, MySQLFunction.revisedSuffix)
    let name = full.hasSuffix(suffix) ? String(full.dropLast(suffix.count)) : full
    if Self.stoppingAtNull.contains(name) || ["+", "-", "*"].contains(name) && call.type.base == .numeric {
      return { $0.filter { $0.unwrapped.literal?.isNull != false }.map { .isNull($0, isNegated: true) } }
    }
    if Self.stoppingAtLeadingNull.contains(name) { return { [.isNull($0[0], isNegated: true)] } }
    if name == "locate" { return { $0.count < 3 ? [] : $0.dropFirst().map { .isNull($0, isNegated: true) } } }
    guard let sql = ["elt": "($1 = $2)", "make_set": "($1 >> ($2 - 1) & 1 OR $1 + 0 > 9e18)"][name] else { return nil }
    return { [typing.call("chooses", [$0[0], .integer($0.count)], .bool, .inline(sql))] }
  }

  private func guarded(conditions: [TypedExpression], while test: BooleanTest) -> [TypedExpression] {
    guarded(conditions, if: { $0.hasCheck || $0.hasEffect || $0.mayFail }) { $0.map { .booleanTest($0, test) } }
  }

  private func guarded(_ given: [TypedExpression], if matters: (TypedExpression) -> Bool, by conditions: Conditions)
    -> [TypedExpression]
  {
    var operands = given.map(guarded)
    guard let last = given.dropFirst().lastIndex(where: matters) else { return operands }
    guard operands.allSatisfy({ depth($0) < Self.maximumDepth }) else {
      return [operands[0]] + operands.dropFirst().map(\.withoutChecks)
    }
    var earlier: [TypedExpression] = []
    for place in 0...last {
      if place > 0, matters(given[place]), let condition = TypedExpression.all(conditions(earlier)) {
        operands[place] = typing.call(
          Self.guardedOperand, [condition, operands[place].withLateSubqueryChecks], given[place].type,
          .inline("CASE WHEN $1 THEN $2 END"))
      }
      guard place < last else { break }
      earlier.append(given[place].canBeRepeated ? given[place].withoutChecks : keep(&operands[place]))
    }
    return operands
  }

  /// Makes the operand store its value, and returns a reference to that. The writer's own places are not negative.
  private func keep(_ operand: inout TypedExpression) -> TypedExpression {
    analyzer.checks.keptCount += 1
    let (place, type) = (-analyzer.checks.keptCount, operand.type)
    func call(_ sql: String, _ arguments: [TypedExpression]) -> TypedExpression {
      let signature = FunctionSignature(
        kind: .function, name: Self.keptOperand, argumentTypes: arguments.map(\.type), resultType: type,
        isStrict: false, volatility: .volatile, implementation: .inline(sql))
      return .call(.init(signature: signature, arguments: arguments, type: type))
    }
    operand = call("pg_keep($1, $2)", [.integer(place), operand])
    return call("pg_kept($1)", [.integer(place)])
  }

  private func depth(_ value: TypedExpression) -> Int {
    let inner = value.children.map(depth).max() ?? 0
    guard case .call(let call) = value else { return inner }
    return [Self.keptOperand, Self.guardedOperand].contains(call.signature.name) ? inner + 1 : inner
  }
}

extension TypedExpression {
  fileprivate var hasEffect: Bool { isVolatile || callsRoutine }

  fileprivate var mayFail: Bool {
    contains(intoQueries: false) {
      guard case .call(let call) = $0 else { return false }
      return [.mysqlCall, .mysqlBrief].contains(call.signature.implementation)
    }
  }

  /// Whether a copy without checks and guards is harmless.
  fileprivate var canBeRepeated: Bool {
    !hasEffect
      && !contains {
        switch $0 {
        case .subquery: true
        case .and, .or: $0.mayFail
        default: false
        }
      }
  }
}
