import MySQLValues
import SQLTree
import SQLTypes

/// MySQL skips operands, as in `b <> 0 AND a / b > 1`, where SQLite computes all of them. This puts those that may fail or have
/// effects into a CASE.
package struct SkippedOperands: AnalyzerPart {
  package static let keptOperand = "kept operand"
  private static let guardedOperand = "guarded operand"

  private static let stoppingAtNull: Set<Substring> = [
    "=", "<>", "<", "<=", ">", ">=", "/", "%", "_quotient", "_remainder", "_div", "_&", "_|", "concat", "greatest",
    "least", "log", "atan", "atan2", "replace", "trim", "crc32", "crc32c", "date_format", "time_format",
    "week", "yearweek", "timediff", "timestampdiff", "_add", "_add_time", "_add_to_time", "_add_to_text",
    "json_extract", "json_remove", "json_contains", "json_contains_path", "json_keys", "json_length", "json_equals",
    "json_overlaps",
  ]

  package let analyzer: Analyzer

  package init(analyzer: Analyzer) { self.analyzer = analyzer }

  package func guarded(_ value: TypedExpression) -> TypedExpression {
    switch value {
    case .and: return .and(guarded(conditions: conjuncts(value), while: .isNotFalse))
    case .or: return .or(guarded(conditions: disjuncts(value), while: .isNotTrue))
    case .caseWhen(let branches, let otherwise, let type):
      let own = branches.map { TypedExpression.TypedBranch(condition: test($0.condition), result: guarded($0.result)) }
      return TypedExpression.caseWhen(own, otherwise: otherwise.map(guarded), type).withLateSubqueryChecks
    case .coalesce: return value.mapChildren(guarded).withLateSubqueryChecks
    case .inList(let tested, let items, let isNegated):
      let all = guarded([tested] + items, if: \.hasCheck) { known, place in
        let earlier = known[..<place].compactMap { $0 }
        guard place > 0 else { return [] }
        let isFound = TypedExpression.inList(earlier[0], Array(earlier.dropFirst()), isNegated: false)
        return [.isNull(earlier[0], isNegated: true)] + (place > 1 ? [.booleanTest(isFound, .isNotTrue)] : [])
      }
      return .inList(all[0], Array(all.dropFirst()), isNegated: isNegated)
    case .call(var call) where !call.isRoutine:
      guard let conditions = conditions(of: call) else { return value.mapChildren(guarded) }
      // These take the function's name before its own arguments.
      let start = [.mysqlCall, .mysqlBrief, .sqlite("mysql_rare")].contains(call.signature.implementation) ? 1 : 0
      call.arguments[start...] =
        guarded(
          Array(call.arguments[start...]), if: { $0.hasCheck || $0.hasEffect }, isChain: call.isDecimalArithmetic,
          isDivision: call.isDivision, by: conditions)[...]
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

  /// What must hold for the operand at a place to be computed. The values of all earlier operands are known.
  private typealias Conditions = (_ known: [TypedExpression?], _ place: Int) -> [TypedExpression]

  private func conditions(of call: TypedExpression.Call) -> Conditions? {
    let full = call.signature.name.prefix { $0 != "@" }
    let name = full.hasPrefix("_all_") ? full.dropFirst("_all_".count) : full
    if let sql = ["elt": "($1 = $2)", "make_set": "($1 >> ($2 - 1) & 1 OR $1 + 0 > 9e18)"][name] {
      return { known, place in
        guard place > 0, let chosen = known[0] else { return [] }
        return [typing.call("chooses", [chosen, .integer(place)], .bool, .inline(sql))]
      }
    }
    guard let skips = Self.skipping(name, call) else { return nil }
    return { known, place in
      known.indices.filter { skips($0, place) }.compactMap { known[$0] }
        .filter { $0.unwrapped.literal?.isNull != false }.map { .isNull($0, isNegated: true) }
    }
  }

  /// Whether NULL at one place makes MariaDB skip the operand at another. Places count the collations and types that the
  /// signature of a `MySQLFunction` adds.
  private static func skipping(_ name: Substring, _ call: TypedExpression.Call) -> (
    (_ null: Int, _ place: Int) -> Bool
  )? {
    if stoppingAtNull.contains(name) || call.isDecimalArithmetic { return (<) }
    switch name {
    case "concat_ws", "interval", "nullif": return { $0 == 0 && $1 > 0 }
    case "_nullif": return { $0 == 1 && $1 > 1 }
    case "locate": return { $0 < 3 && $1 == 3 }
    case "_regexp_replace", "updatexml": return { $0 == 1 && $1 == 3 }
    case "_regexp", "_regexp_like", "_regexp_instr": return { $0 == 2 && $1 == 1 }
    case "format": return { $0 == 3 && $1 == 0 }
    case "export_set": return { $0 != $1 && $1 >= 3 && $0 != 3 }
    case "json_search": return { [1, 3].contains($0) && $1 == 2 }
    case "json_set", "json_insert", "json_replace", "json_array_append", "json_array_insert":
      return { $0 < $1 && ($0 == 0 || !$0.isMultiple(of: 2)) }
    case "_column_create", "_column_add": return { $0 < $1 && $0.isMultiple(of: 2) }
    case "_column_get": return { $0 == 1 && $1 == 0 }
    default: return nil
    }
  }

  private func guarded(conditions: [TypedExpression], while test: BooleanTest) -> [TypedExpression] {
    guarded(conditions, if: { $0.hasCheck || $0.hasEffect || $0.mayFail }) { known, place in
      known[..<place].compactMap { $0 }.map { .booleanTest($0, test) }
    }
  }

  private func guarded(
    _ given: [TypedExpression], if matters: (TypedExpression) -> Bool, isChain: Bool = false,
    isDivision: Bool = false, by conditions: Conditions
  )
    -> [TypedExpression]
  {
    var operands = given.map(guarded)
    guard let last = given.lastIndex(where: matters) else { return operands }
    var known = given.map { $0.canBeRepeated ? $0.withoutChecks : nil }
    for place in 0...last {
      if matters(given[place]), let condition = TypedExpression.all(conditions(known, place)) {
        operands[place] = guarded(operands[place], by: condition, isDivisor: isDivision)
      }
      if place < last, known[place] == nil {
        known[place] = isChain ? keepLastTerm(&operands[place]) : keep(&operands[place])
      }
    }
    return operands
  }

  private func guarded(_ operand: TypedExpression, by condition: TypedExpression, isDivisor: Bool) -> TypedExpression {
    if isDivisor {
      // max() computes both arguments, and is NULL if one is.
      let eager = operand.mapEagerDivisor {
        typing.call("eager operand", [condition, $0], $0.type, .inline("max($2, CASE WHEN $1 THEN -9e999 END)"))
      }
      if eager != operand { return eager }
    }
    return typing.call(
      Self.guardedOperand, [condition, operand.withLateSubqueryChecks], operand.type,
      .inline("CASE WHEN $1 THEN $2 END"))
  }

  /// A sum is NULL exactly if its last, guarded term is. Keeping that term adds no depth to a long sum, which SQLite must parse.
  private func keepLastTerm(_ operand: inout TypedExpression) -> TypedExpression {
    guard case .call(var call) = operand,
      call.signature.implementation == .inline("$1") && call.arguments.count == 1
        || call.isDecimalArithmetic && call.arguments.last?.operands(of: Self.guardedOperand) != nil
    else { return keep(&operand) }
    defer { operand = .call(call) }
    return keepLastTerm(&call.arguments[call.arguments.count - 1])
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
}

extension TypedExpression {
  /// Like `isVolatile`, without the checks and kept operands, which are volatile only to stay in their place.
  package var hasVolatileResult: Bool {
    contains { part in
      switch part {
      case .call(let call)
      where [SkippedOperands.keptOperand, ExpressionConditions.lateCheck].contains(call.signature.name):
        false
      case .subquery(let subquery): subquery.isVolatile && !part.hasCheck
      default: part.volatileSite != nil
      }
    }
  }

  fileprivate var hasEffect: Bool { isVolatile || callsRoutine }

  fileprivate var mayFail: Bool {
    contains(intoQueries: false) {
      guard case .call(let call) = $0 else { return false }
      return [.mysqlCall, .mysqlBrief].contains(call.signature.implementation)
    }
  }

  /// Whether a copy without checks and guards is harmless.
  var canBeRepeated: Bool {
    !withoutChecks.hasEffect
      && !contains {
        switch $0 {
        case .subquery: true
        case .and, .or: $0.mayFail
        default: false
        }
      }
  }
}

extension TypedExpression.Call {
  fileprivate var isDivision: Bool { ["/", "%", "_remainder", "_div"].contains(signature.name) }
  fileprivate var isDecimalArithmetic: Bool { ["+", "-", "*"].contains(signature.name) && type.base == .numeric }
}
