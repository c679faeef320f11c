import SQLTypes

extension MySQLFunction {
  static let numbers =
    arithmetic + bits
    + table(
      """
      sqrt f>f (CASE WHEN $1 >= 0 THEN pg_float8_sqrt($1) END)
      ln,log f>f pg_float8_ln(nullif(max($1, 0), 0))
      log ff>f (CASE WHEN $1 > 0 AND $2 > 0 THEN pg_float8_ln($2) / pg_float8_ln($1) END)
      log2 f>f (pg_float8_ln(nullif(max($1, 0), 0)) / pg_float8_ln(2.0))
      log10 f>f pg_float8_log10(nullif(max($1, 0), 0))
      asin f>f (CASE WHEN abs($1) <= 1 THEN pg_float8_asin($1) END)
      acos f>f (CASE WHEN abs($1) <= 1 THEN pg_float8_acos($1) END)
      pow,power ff>f pg_float8_power($1, $2)
      atan2,atan ff>f pg_float8_atan2($1, $2)
      sign f>i (($1 > 0) - ($1 < 0))
      """)
    + ["exp", "sin", "cos", "tan", "atan"].flatMap {
      table("\($0) f>f pg_float8_\($0)($1)")
    }

  private static let arithmetic: [MySQLFunction] = [
    // MySQL divides in groups of nine digits, and cuts off the rest. From feature level 29 on, `div_precision_increment` can follow.
    MySQLFunction("_quotient", "nn|i>n") { a throws(SQLError) in
      let (dividend, divisor) = (a.decimal(0), a.decimal(1))
      if dividend.isZero || divisor.isZero { return divisor.isZero ? .null : .text("0") }
      func groups(_ digits: Int) -> Int { (digits + 8) / 9 }
      let needed = groups(dividend.scale + divisor.scale + a.small(2, or: MySQLType.quotientDigits))
      let unit = try NumericValue(
        parsing: "1e-\(9 * min(8, max(needed, groups(dividend.scale) + groups(divisor.scale))))")
      return .text(try dividend.dividedTruncating(by: divisor.multiplied(by: unit)).multiplied(by: unit).text)
    },
    MySQLFunction("_divisor", "n>n") { a throws(SQLError) in
      guard a.double(0) != 0 else { throw SQLError(.divisionByZero, "Division by 0") }
      return a[0]
    },
    // A text that a strict write reads as the named kind of number.
    MySQLFunction("_numeric_text", "tt>t") { a throws(SQLError) in
      let value = MySQLValue(a[0], .text)
      let (digits, isExact) = value.numberText(a.context)
      guard isExact, a.text(1) != "INTEGER" || digits.utf8.dropFirst().allSatisfy(isDigit) else {
        throw SQLError(.invalidDatetimeFormat, "Truncated incorrect \(a.text(1)) value: '\(value.text().prefix(128))'")
      }
      return a[0]
    },
    // Calls one of the two checks above, and warns instead of failing. Only compute nodes run it.
    MySQLFunction("_only_warning", "tt|t>t") { a in
      do throws(SQLError) { _ = try call(a.text(0), Array(a.values.dropFirst()), a.context) } catch {
        a.context.warn?(error)
      }
      return a[1]
    },
    MySQLFunction("_fixed", "fi>t") { a in .text(MySQLValue.text(a.double(0), scale: min(38, max(0, a.small(1))))) },
    // The last argument says whether it truncates.
    MySQLFunction("_round_double", "fii>f") { a in
      let (value, factor) = (a.double(0), Double("1e\(abs(a.small(1)))") ?? .infinity)
      let rule: FloatingPointRoundingRule = a.integer(2) == 0 ? .toNearestOrEven : .towardZero
      if a.small(1) < 0 { return .float(factor.isFinite ? (value / factor).rounded(rule) * factor : 0) }
      return .float((value * factor).isFinite ? (value * factor).rounded(rule) / factor : value)
    },
    // The quotient before feature level 29, which stored checks still call.
    MySQLFunction("_divide", "nn>n") { a throws(SQLError) in
      // Even a large quotient has nine digits more behind the point.
      let dividend = a.decimal(0).rounded(toScale: a.decimal(0).scale + 9)
      return a.decimal(1).isZero ? .null : .text(try dividend.divided(by: a.decimal(1)).text)
    },
    MySQLFunction("_div", "nn>i") { a throws(SQLError) in
      a.decimal(1).isZero ? .null : .integer(try a.decimal(0).dividedTruncating(by: a.decimal(1)).integer(as: .int8))
    },
    MySQLFunction("_within_unsigned", "n>u") { a throws(SQLError) in
      guard a[0].textValue.map({ UInt64($0) != nil }) ?? (a.integer(0) >= 0) else {
        throw SQLError(.numericValueOutOfRange, "BIGINT UNSIGNED value is out of range")
      }
      return a[0]
    },
    MySQLFunction("_within_signed", "n>n") { a throws(SQLError) in
      _ = try a.decimal(0).integer(as: .int8)
      return a[0]
    },
    MySQLFunction("_remainder", "ff>f") { a in
      a.double(1) == 0 ? .null : .float(a.double(0).truncatingRemainder(dividingBy: a.double(1)))
    },
    MySQLFunction("_round,_shown", "ni>n") { a throws(SQLError) in
      .text(try a.decimal(0).rounded(digits: min(38, max(-99, a.small(1)))).text)
    },
    MySQLFunction("_truncate", "ni>n") { a in .text(a.decimal(0).truncated(digits: min(38, max(-99, a.small(1)))).text)
    },
  ]

  static func bitwise(_ name: String, _ operation: @escaping @Sendable (UInt64, UInt64) -> UInt64)
    -> MySQLFunction
  {
    MySQLFunction(name, "n|n>u") { a in .text(String(operation(a.bits(0), a.bits(1)))) }
  }

  private static let bits: [MySQLFunction] = [
    bitwise("_&") { $0 & $1 }, bitwise("_|") { $0 | $1 }, bitwise("_^") { $0 ^ $1 },
    bitwise("_~") { bits, _ in ~bits }, bitwise("_unsigned") { bits, _ in bits },
    MySQLFunction("_signed", "n>i") { a in .integer(Int64(bitPattern: a.bits(0))) },
    MySQLFunction("bit_count", "n>i") { a in StoredValue(a.bits(0).nonzeroBitCount) },
    MySQLFunction("_hex", "n>t") { a in .text(String(a.bits(0), radix: 16, uppercase: true)) },
    MySQLFunction("inet_ntoa", "i>t") { a in
      guard let address = UInt32(exactly: a.integer(0)) else { return .null }
      return .text([24, 16, 8, 0].map { (shift: UInt32) in String(address >> shift & 255) }.joined(separator: "."))
    },
  ]
}
