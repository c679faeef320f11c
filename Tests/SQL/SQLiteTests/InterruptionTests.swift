import SQLTypes
import SQLite
import Testing

@Suite("Functions whose time grows with the square of their arguments")
struct InterruptionTests {
  private static let letters = "pg_repeat('a', 1500)"
  private static let numbers = (1...300).map(String.init).joined(separator: ",")

  @Test(
    "They give their result, and give up when the statement is interrupted",
    arguments: [
      ("pg_like(after(\(letters)), '%' || pg_repeat('a', 50) || 'b%')", 0),
      ("pg_position(after(\(letters)) || 'b', pg_repeat('a', 50) || 'b')", 1451),
      ("pg_regex(after(pg_repeat('a', 600)), '(?<=b)a')", 0),
      ("pg_regexp_count(after(\(letters)), 'a')", 1500),
      ("pg_array_contains(1007, after('{\(numbers)}'), 1007, '{\(numbers)}')", 1),
      ("pg_jsonb_contains(after('[\(numbers)]'), '[\(numbers)]')", 1),
    ] as [(String, Int64)])
  func interrupted(_ call: String, _ result: Int64) throws {
    for interrupts in [false, true] {
      let (database, context) = (try SQLiteDatabase(.memory), SessionContext())
      try PostgresFunctions.register(on: database, context: context)
      let interrupt = database.interrupt
      let after = ScalarFunction("after", 1, isDeterministic: false) { arguments, _ in
        if interrupts { interrupt.interrupt() }
        return arguments[0]
      }
      try database.register(after, context: context)
      guard interrupts else {
        #expect(try database.query("SELECT \(call)") == [[.integer(result)]])
        continue
      }
      let error = #expect(throws: SQLiteError.self) { try database.query("SELECT \(call)") }
      #expect(error?.sqlError.sqlState == .queryCanceled)
      // The function has noticed it, not SQLite after the call.
      #expect(error?.isInterrupted == false)
    }
  }
}
