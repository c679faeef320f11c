import RareFunctions
import SQLTypes

/// Functions of sizes and of positions in the log.
enum SizeFunctions {
  static let all: [ScalarFunction] = [
    ScalarFunction("pg_size_pretty", 1) { a, _ throws(SQLError) in .text(try SizeText.text(a.numeric(0))) },
    ScalarFunction("pg_size_bytes", 1) { a, _ throws(SQLError) in .integer(try SizeText.bytes(a.text(0))) },
    ScalarFunction("pg_lsn_add", 2) { a, _ throws(SQLError) in
      // A position is stored with an offset, so that it sorts as a signed integer.
      let sum = try NumericValue(a.integer(0)).subtracting(NumericValue(Int64.min)).adding(a.numeric(1))
      guard let position = UInt64(sum.rounded(toScale: 0).text) else {
        throw SQLError(.invalidParameterValue, "pg_lsn out of range")
      }
      return .lsn(position)
    },
  ]
}
