import SQLPlanner
import SQLTypes
import SQLite
import Synchronization

/// The lookups of one query. The loop fills them, and SQLite reads them on the statement's thread.
package final class SharedLookups: Sendable {
  /// For all who merge fetched rows.
  package static let languages: LanguageOrder = { SQLiteDatabase.compare($0, $1, in: $2) }

  private let rounds: Mutex<LookupRounds>

  package init(_ lookups: BoundLookups) { rounds = Mutex(LookupRounds(lookups, languages: Self.languages)) }

  package func use<Result: Sendable, Failure>(_ body: (inout LookupRounds) throws(Failure) -> Result) throws(Failure)
    -> Result
  {
    try rounds.withLock { (rounds) throws(Failure) in try body(&rounds) }
  }

  static func functions(_ current: @escaping @Sendable () -> SharedLookups?) -> [ScalarFunction] {
    func function(
      _ name: String, _ body: @escaping @Sendable ([StoredValue], inout LookupRounds) throws(SQLError) -> StoredValue
    ) -> ScalarFunction {
      ScalarFunction(name, -1, isStrict: false, isDeterministic: false) { (arguments, _) throws(SQLError) in
        guard let lookups = current() else { throw SQLError(.internalError, "the query has no lookups") }
        return try lookups.use { (rounds) throws(SQLError) in try body(arguments.all, &rounds) }
      }
    }
    return [
      function("pg_lookup") { (arguments, rounds) throws(SQLError) in
        .text(try rounds.rows(of: Int(arguments[0].integerValue ?? 0), Array(arguments.dropFirst())))
      },
      function("pg_lookup_value") { arguments, rounds in
        arguments[0].integerValue.map { rounds.value(at: Int($0)) } ?? .null
      },
      function("pg_page_began") { arguments, rounds in
        rounds.pageBegan(of: Int(arguments[0].integerValue ?? 0))
        return .boolean(false)
      },
      function("pg_page_ended") { (arguments, rounds) throws(SQLError) in
        try rounds.pageEnded(of: Int(arguments[0].integerValue ?? 0))
        return .boolean(false)
      },
      function("pg_before_boundary") { arguments, rounds in
        .boolean(rounds.isBefore(boundary: Int(arguments[0].integerValue ?? 0), Array(arguments.dropFirst())))
      },
      function("pg_boundary_reached") { (arguments, rounds) throws(SQLError) in
        try rounds.boundaryReached(Int(arguments[0].integerValue ?? 0))
        return .boolean(false)
      },
      function("pg_branch_began") { (arguments, rounds) throws(SQLError) in
        try rounds.branchBegan(Int(arguments[0].integerValue ?? 0))
        return .boolean(false)
      },
      function("pg_lookups_fail") { (_, _) throws(SQLError) in throw LookupRounds.changedValue },
      function("pg_lookups_done") { _, rounds in .boolean(rounds.isDone) },
      // The ordinary plan calls this too, and may run without any dry run.
      ScalarFunction("pg_replay", -1, isStrict: false, isDeterministic: false) { (arguments, _) throws(SQLError) in
        let all = arguments.all
        guard let lookups = current() else { return all[0] }
        return try lookups.use { (rounds) throws(SQLError) in try rounds.replay(Array(all.dropFirst()), fresh: all[0]) }
      },
    ]
  }
}
