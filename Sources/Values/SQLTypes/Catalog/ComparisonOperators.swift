/// The six comparison operators for each pair of types that PostgreSQL can compare. If SQLite orders the stored values
/// correctly, its own operator is used, so that its indexes apply.
package enum ComparisonOperators {
  private static let operators = ["=", "<>", "<", "<=", ">", ">="]

  /// Types whose stored form SQLite orders like PostgreSQL orders the values (text by code point, collation "C").
  private static let native: [(SQLType, SQLType)] =
    [
      (.bool, .bool), (.int2, .int2), (.int2, .int4), (.int2, .int8), (.int4, .int2), (.int4, .int4), (.int4, .int8),
      (.int8, .int2), (.int8, .int4), (.int8, .int8), (.float4, .float4), (.float4, .float8), (.float8, .float4),
      (.float8, .float8), (.oid, .oid), (.text, .text), (.bpchar, .bpchar), (.name, .name), (.name, .text),
      (.text, .name), (.char, .char), (.bytea, .bytea), (.date, .date), (.time, .time), (.timestamp, .timestamp),
      (.timestamptz, .timestamptz), (.uuid, .uuid), (.anyenum, .anyenum), (.inet, .inet), (.macaddr, .macaddr),
      (.macaddr8, .macaddr8), (.tid, .tid), (.bit, .bit), (.varbit, .varbit), (.money, .money), (.ltree, .ltree),
      (.lsn, .lsn), (.xid8, .xid8), (.mysqlUUID, .mysqlUUID),
    ] + SQLType.plainRanges.map { ($0, $0) }

  /// Types that only have `=` and `<>`.
  private static let nativeEquality: [(SQLType, SQLType)] = [(.xid, .xid), (.xid, .int4), (.cid, .cid)]

  /// Pairs of different date types, and the function that converts the first to the second for a comparison.
  package static let mixedDates: [(narrow: SQLType, wide: SQLType, conversion: String)] = [
    (.date, .timestamp, "pg_date_compared"), (.date, .timestamptz, "pg_date_compared_tz"),
    (.timestamp, .timestamptz, "pg_timestamp_to_timestamptz"),
  ]

  /// All operators.
  static func signatures() -> [FunctionSignature] {
    var all: [FunctionSignature] = []
    for name in operators {
      for (left, right) in native { all.append(comparison(name, left, right, "($1 \(name) $2)")) }
      for (narrow, wide, conversion) in mixedDates {
        all.append(comparison(name, narrow, wide, "(\(conversion)($1) \(name) $2)", stable: wide == .timestamptz))
        all.append(comparison(name, wide, narrow, "($1 \(name) \(conversion)($2))", stable: wide == .timestamptz))
      }
      // The scales of the bounds come last and do not matter.
      all.append(comparison(name, .numrange, .numrange, "(pg_numrange_key($1) \(name) pg_numrange_key($2))"))
      all.append(comparison(name, .citext, .citext, "($1 COLLATE PG_CITEXT \(name) $2)"))
      all.append(comparison(name, .numeric, .numeric, "($1 COLLATE PG_NUMERIC \(name) $2)"))
      // Only equality can use indexes: their order is different.
      let isEquality = name == "=" || name == "<>"
      all.append(comparison(name, .jsonb, .jsonb, "($1 COLLATE PG_JSONB\(isEquality ? "" : "_ORDER") \(name) $2)"))
      all.append(comparison(name, .timetz, .timetz, "($1\(isEquality ? "" : " COLLATE PG_TIMETZ") \(name) $2)"))
      all.append(comparison(name, .interval, .interval, "(pg_interval_key($1) \(name) pg_interval_key($2))"))
      all.append(
        FunctionSignature(
          kind: .infixOperator, name: name, argumentTypes: [.anyarray, .anyarray], resultType: .bool,
          implementation: .sqliteTyped("pg_array_\(suffix(name))")))
    }
    for name in ["=", "<>"] {
      for (left, right) in nativeEquality { all.append(comparison(name, left, right, "($1 \(name) $2)")) }
    }
    // The operators of `text_pattern_ops` compare bytes, whatever the collation.
    for name in ["<", "<=", ">", ">="] {
      for type in [SQLType.text, .bpchar] {
        all.append(comparison("~\(name)~", type, type, "(($1) COLLATE BINARY \(name) $2)"))
      }
    }
    return all
  }

  private static func comparison(
    _ name: String, _ left: SQLType, _ right: SQLType, _ sql: String, stable: Bool = false
  ) -> FunctionSignature {
    FunctionSignature(
      kind: .infixOperator, name: name, argumentTypes: [left, right], resultType: .bool,
      volatility: stable ? .stable : .immutable, implementation: .inline(sql))
  }

  private static func suffix(_ name: String) -> String {
    switch name {
    case "=": return "eq"
    case "<>": return "ne"
    case "<": return "lt"
    case "<=": return "le"
    case ">": return "gt"
    default: return "ge"
    }
  }
}
