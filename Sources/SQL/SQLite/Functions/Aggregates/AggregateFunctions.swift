import SQLTypes

/// PostgreSQL's aggregates. All of them work with OVER and any frame.
enum AggregateFunctions {
  static let all: [AggregateFunction] =
    sums + extremes + moments("numeric") { NumericMoments() } + moments("float8") { FloatMoments() } + collections
    + RegressionState.aggregates + OrderedSetState.aggregates

  private static let sums: [AggregateFunction] = [
    AggregateFunction("pg_sum_int", 1) { _ in IntegerSum(isWide: false, emptyIsZero: false) },
    AggregateFunction("pg_combine_count", 1) { _ in IntegerSum(isWide: false, emptyIsZero: true) },
    AggregateFunction("pg_sum_int8", 1) { _ in IntegerSum(isWide: true, emptyIsZero: false) },
    AggregateFunction("pg_sum_numeric", -1) { _ in NumericSum() },
    AggregateFunction("pg_sum_float8", 1) { _ in FloatSum { $0 } },
    AggregateFunction("pg_sum_float4", 1) { _ in FloatSum { Double(Float($0)) } },
    AggregateFunction("pg_sum_interval", 1) { _ in IntervalSum(isAverage: false) },
    AggregateFunction("pg_avg_interval", 1) { _ in IntervalSum(isAverage: true) },
    AggregateFunction("pg_bit_and", 1) { _ in BitCounts { set, count in set == count } },
    AggregateFunction("pg_bit_or", 1) { _ in BitCounts { set, _ in set > 0 } },
    AggregateFunction("pg_bit_xor", 1) { _ in BitCounts { set, _ in set % 2 == 1 } },
  ]

  private static let extremes: [AggregateFunction] = [
    AggregateFunction("pg_min_numeric", 1) { _ in Extreme(NumericKey.init, keepsGreatest: false) },
    AggregateFunction("pg_max_numeric", 1) { _ in Extreme(NumericKey.init, keepsGreatest: true) },
    AggregateFunction("pg_min_interval", 1) { _ in Extreme(IntervalKey.init, keepsGreatest: false) },
    AggregateFunction("pg_max_interval", 1) { _ in Extreme(IntervalKey.init, keepsGreatest: true) },
    AggregateFunction("pg_min_timetz", 1) { _ in Extreme(TimeWithZoneKey.init, keepsGreatest: false) },
    AggregateFunction("pg_max_timetz", 1) { _ in Extreme(TimeWithZoneKey.init, keepsGreatest: true) },
  ]

  /// Average, variance and standard deviation. Each can also be computed from the partial results of `pg_moments_…`.
  private static func moments(
    _ type: String, _ make: @escaping @Sendable () -> any Moments
  ) -> [AggregateFunction] {
    var list = [
      AggregateFunction("pg_moments_\(type)", -1) { _ in
        MomentsState(make(), combines: false) { moments throws(SQLError) in try moments.encoded }
      }
    ]
    let results: [(String, @Sendable (any Moments) throws(SQLError) -> StoredValue)] = [
      ("avg", { moments throws(SQLError) in try moments.average() }),
      ("var_samp", { moments throws(SQLError) in try moments.variance(isSample: true) }),
      ("var_pop", { moments throws(SQLError) in try moments.variance(isSample: false) }),
      ("stddev_samp", { moments throws(SQLError) in try moments.deviation(isSample: true) }),
      ("stddev_pop", { moments throws(SQLError) in try moments.deviation(isSample: false) }),
    ]
    for (name, result) in results {
      list.append(
        AggregateFunction("pg_\(name)_\(type)", -1) { _ in MomentsState(make(), combines: false, result) })
      list.append(
        AggregateFunction("pg_combine_\(name)_\(type)", 1) { _ in MomentsState(make(), combines: true, result) })
    }
    return list
  }

  private static let collections: [AggregateFunction] =
    [
      AggregateFunction("pg_string_agg", 2) { _ in StringAggregate() },
      AggregateFunction("pg_string_agg_bytea", 2) { _ in BytesAggregate() },
      AggregateFunction("pg_array_agg", 2) { context in
        ElementList(context) { [elements = context.elements] arguments, _ throws(SQLError) in
          TypeOutput.text(arguments[1], as: arguments.type(0), context: elements)
        } finish: {
          .text(ArrayText.text($0))
        }
      },
      AggregateFunction("pg_array_agg_array", 2) { context in ArrayList() },
    ] + [false, true].flatMap(json)

  /// - Parameter isStrict: whether they leave out NULLs.
  private static func json(isStrict: Bool) -> [AggregateFunction] {
    let suffix = isStrict ? "_strict" : ""
    let objects = [("json", false), ("json", true), ("jsonb", false), ("jsonb", true)].map { type, isUnique in
      AggregateFunction("pg_\(type)_object_agg\(isUnique ? "_unique" : "")\(suffix)", 4) { context in
        ObjectAggregate(context, isBinary: type == "jsonb", isStrict: isStrict, isUnique: isUnique)
      }
    }
    let binary = AggregateFunction("pg_jsonb_agg" + suffix, 2) { context in
      ElementList(context) { arguments, context throws(SQLError) in
        try JSONConversion.value(arguments[1], arguments.type(0), context.conversion).text
      } finish: {
        .text("[" + $0.compactMap { $0 ?? (isStrict ? nil : "null") }.joined(separator: ", ") + "]")
      }
    }
    return objects + [
      binary, jsonList("pg_json_agg" + suffix, isStrict: isStrict) { $0.isArray || $0.composite != nil },
    ]
  }

  /// `json_agg`, which puts arrays and rows on separate lines.
  private static func jsonList(
    _ name: String, isStrict: Bool = false, breaksLines: @escaping @Sendable (SQLType) -> Bool
  ) -> AggregateFunction {
    AggregateFunction(name, 2) { context in
      ElementList(context) { arguments, context throws(SQLError) in
        try (breaksLines(arguments.type(0)) ? "\n " : "")
          + JSONConversion.jsonText(arguments[1], arguments.type(0), context.conversion)
      } finish: { elements in
        let text = elements.compactMap { $0 ?? (isStrict ? nil : "null") }.joined(separator: ", ")
        return .text("[" + (text.hasPrefix("\n ") ? String(text.dropFirst(2)) : text) + "]")
      }
    }
  }
}
