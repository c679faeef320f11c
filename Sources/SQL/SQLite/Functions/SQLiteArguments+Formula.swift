import CSQLite
import SQLTypes

// The value of a call that has either one numeric, or a `NumericFormula` and its operands.
extension SQLiteArguments {
  /// nil if an operand is NULL, or a value is no small numeric.
  var smallValue: SmallDecimal? {
    guard count > 1 else { return smallOperand(0) }
    return withUnsafeTemporaryAllocation(of: SmallDecimal.self, capacity: NumericFormula.maximumOperands) { stack in
      var (formula, depth, next) = (NumericFormula(packed: integer(0)), 0, 1)
      while let step = formula.next() {
        let value: SmallDecimal?
        if case .operand = step {
          guard next < count, depth < NumericFormula.maximumOperands else { return nil }
          (value, next) = (smallOperand(next), next + 1)
        } else {
          guard depth >= 2 else { return nil }
          depth -= 2
          let (left, right) = (stack[depth], stack[depth + 1])
          // `==` on another module's enum would be a call.
          switch step {
          case .multiply: value = left.multiplied(by: right)
          case .subtract: value = left.adding(right, sign: -1)
          default: value = left.adding(right, sign: 1)
          }
        }
        guard let value else { return nil }
        stack.initializeElement(at: depth, to: value)
        depth += 1
      }
      return depth == 1 ? stack[0] : nil
    }
  }

  /// No operand may be NULL.
  var numericValue: NumericValue {
    get throws(SQLError) {
      guard count > 1 else { return try numeric(0) }
      var (formula, stack, next) = (NumericFormula(packed: integer(0)), [NumericValue](), 1)
      while let step = formula.next() {
        if step == .operand, next < count {
          stack.append(try numeric(next))
          next += 1
          continue
        }
        guard step != .operand, let right = stack.popLast(), let left = stack.popLast() else { throw Self.malformed }
        stack.append(
          try step == .multiply
            ? left.multiplied(by: right) : step == .add ? left.adding(right) : left.subtracting(right))
      }
      guard stack.count == 1 else { throw Self.malformed }
      return stack[0]
    }
  }

  @inline(__always)
  private func smallOperand(_ index: Int) -> SmallDecimal? {
    switch sqlite3_value_type(values![index]) {
    case SQLITE_TEXT: SmallDecimal(utf8(index))
    case SQLITE_INTEGER: SmallDecimal(integer(index))
    default: nil
    }
  }

  private static let malformed = SQLError(.internalError, "a formula does not fit its operands")
}
