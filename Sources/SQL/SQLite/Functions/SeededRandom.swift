import CSQLite
import MySQLValues
import SQLTypes

/// MySQL's `RAND(seed)`. A constant seed starts one series for each run of the statement, and any other seed starts one for each row.
/// That is also how long SQLite keeps the first argument's auxiliary data. The seed is the last argument.
enum SeededRandom {
  static let function = ScalarFunction(
    ScalarFunction("mysql_rand", -1, isStrict: false, isDeterministic: false) { a, _ throws(SQLError) in
      var series = RandomSeries(seed: a.integer(a.count - 1))
      return .real(series.next())
    }
  ) { context, count, values in
    let kept = sqlite3_get_auxdata(context, 0)?.assumingMemoryBound(to: RandomSeries.self)
    let series = kept ?? .allocate(capacity: 1)
    if kept == nil { series.initialize(to: RandomSeries(seed: sqlite3_value_int64(values![Int(count) - 1]))) }
    sqlite3_result_double(context, series.pointee.next())
    // SQLite may free it at once.
    if kept == nil { sqlite3_set_auxdata(context, 0, series) { $0?.deallocate() } }
    return true
  }
}
