import SQLTypes

/// Arithmetic of `money`.
enum MoneyFunctions {
  private static let outOfRange = SQLError(.numericValueOutOfRange, "money out of range")
  private static let byZero = SQLError(.divisionByZero, "division by zero")

  static let all: [ScalarFunction] = [
    exact("add") { $0 + $1 }, exact("subtract") { $0 - $1 }, exact("multiply") { $0 * $1 },
    exact("divide") { $1 == 0 ? nil : $0 / $1 },
    // (money, factor, divisor)
    ScalarFunction("pg_money_scale", 3) { a, _ throws(SQLError) in
      guard a.double(2) != 0 else { throw byZero }
      guard let cents = Int64(exactly: (Double(a.integer(0)) * a.double(1) / a.double(2)).rounded(.toNearestOrEven))
      else { throw outOfRange }
      return .integer(cents)
    },
    ScalarFunction("pg_money_ratio", 2) { a, _ throws(SQLError) in
      guard a.integer(1) != 0 else { throw byZero }
      return .float(Double(a.integer(0)) / Double(a.integer(1)))
    },
  ]

  private static func exact(_ name: String, _ body: @escaping @Sendable (Int128, Int128) -> Int128?) -> ScalarFunction {
    ScalarFunction("pg_money_\(name)", 2) { a, _ throws(SQLError) in
      guard let result = body(Int128(a.integer(0)), Int128(a.integer(1))) else { throw byZero }
      guard let cents = Int64(exactly: result) else { throw outOfRange }
      return .integer(cents)
    }
  }
}
