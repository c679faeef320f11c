import SQLTree

extension Expression {
  /// The WHERE of a SELECT that reads these user variables for each row. MariaDB computes a part without columns only once,
  /// such as `@n + 1`, unless it is a bare variable.
  func rereading(_ variables: Set<String>) -> Expression {
    guard !columnNames.isEmpty else { return self }
    return mapOperands { operand in
      guard case .function(let call) = operand, call.name == ["_value"], call.arguments.count >= 2,
        case .constant(.string(let name), _) = call.arguments[1], variables.contains(name)
      else { return operand.rereading(variables) }
      return .presentValue(call.arguments)
    }
  }

  /// Reads a user variable while the statement runs.
  ///
  /// - Parameter arguments: its value at the start, its name, and in a stored program whether it was unset. It stays NULL then.
  static func presentValue(_ arguments: [Expression]) -> Expression {
    let present = Expression.function(FunctionCall(name: ["_variable"], arguments: [arguments[1], arguments[0]]))
    guard arguments.count > 2 else { return present }
    let isSet = Expression.not(arguments[2], location: -1)
    return .caseWhen(
      operand: nil, branches: [CaseBranch(condition: isSet, result: present)], otherwise: nil, location: -1)
  }

  /// The qualified names of the columns outside of subqueries and the lists of IN.
  var columnNames: [[String]] {
    if case .column(let name, _, _) = self { return [name] }
    var found: [[String]] = []
    _ = mapOperands {
      found += $0.columnNames
      return $0
    }
    return found
  }

  /// Leaves out subqueries and the lists of IN.
  private func mapOperands(_ map: (Expression) -> Expression) -> Expression {
    switch self {
    case .binary(let name, let left, let right, let place):
      return .binary(name, left: left.map(map), right: map(right), location: place)
    case .distinct(let left, let right, let isNegated, let place):
      return .distinct(map(left), map(right), isNegated: isNegated, location: place)
    case .between(let value, let low, let high, let isNegated, let isSymmetric, let place):
      return .between(
        map(value), low: map(low), high: map(high), isNegated: isNegated, isSymmetric: isSymmetric, location: place)
    case .like(let kind, let value, let pattern, let isNegated, let place):
      return .like(kind, map(value), pattern: map(pattern), isNegated: isNegated, location: place)
    case .inList(let value, let items, let isNegated, let place):
      return .inList(map(value), items, isNegated: isNegated, location: place)
    case .and(let parts, let place): return .and(parts.map(map), location: place)
    case .or(let parts, let place): return .or(parts.map(map), location: place)
    case .not(let value, let place): return .not(map(value), location: place)
    case .cast(let value, let type, let place): return .cast(map(value), type, location: place)
    case .collate(let value, let name, let place): return .collate(map(value), name, location: place)
    case .isNull(let value, let isNegated, let place): return .isNull(map(value), isNegated: isNegated, location: place)
    case .booleanTest(let value, let test, let place): return .booleanTest(map(value), test, location: place)
    case .caseWhen(let operand, let branches, let otherwise, let place):
      let mapped = branches.map { CaseBranch(condition: map($0.condition), result: map($0.result)) }
      return .caseWhen(operand: operand.map(map), branches: mapped, otherwise: otherwise.map(map), location: place)
    case .function(var call):
      call.arguments = call.arguments.map(map)
      return .function(call)
    default: return self
    }
  }
}

extension [TypedExpression] {
  /// CONCAT stops at its first NULL, so a later `@n := @n + 1` has no effect.
  func skippingEffectsAfterNull(_ typing: TypeResolver) -> [TypedExpression] {
    indices.map { place in
      guard place > 0, self[place].isVolatile,
        case let earlier = self[..<place].filter({ !$0.isVolatile && $0.literal?.isNull != false }), !earlier.isEmpty
      else { return self[place] }
      return typing.unless(typing.disjunction(earlier.map { .isNull($0, isNegated: false) }), self[place])
    }
  }
}
