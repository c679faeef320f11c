import CSQLite
import SQLTypes
import SQLite
import StorageEngine
import TabletSQL

/// Chooses among the access paths of a prepared statement (`PathChoice`), anew for each row of parameters.
///
/// It advances the probe that has cost least so far, until that one has ended. So the choice follows the present rows and the
/// parameters, needs no statistics, and is the same on all replicas.
///
/// Confined like its connection.
final class PathChooser {
  typealias Bind = (SQLiteStatement) throws(EngineFailure) -> Void

  /// The planner's favourite wins unless another path saves this much, so cheap statements run only one probe.
  private static let headStart: Int64 = 64
  /// A probe runs this far beyond the next cheapest one.
  private static let stride: Int64 = 32
  private static let maximumTexts = 16

  private struct Runner {
    let path: Int
    let probe: SQLiteStatement
    var cost: Int64
    var foundRows: Int64 = 0
    var hasEnded = false
  }

  private let texts: [String]
  private let choices: [PathChoice]
  /// Tests and probes by their SQL; nil for one that this tablet cannot run, as when it lacks the index. A new index
  /// gives the tablet new connections (`ForkSchemas`), and so new choosers.
  private var queries: [ExactText: SQLiteStatement?] = [:]
  /// The whole SQL, by the path of each choice.
  private var chosenTexts: [[Int?]: String] = [:]

  /// nil if the SQL has no choices.
  init?(_ sql: String) {
    (texts, choices) = PathChoice.split(sql)
    if choices.isEmpty { return nil }
  }

  /// The SQL for the parameters that `bind` sets; nil if that is the standard text.
  func sql(on connection: TabletConnection, _ bind: Bind) throws(EngineFailure) -> String? {
    var chosen: [Int?] = []
    for choice in choices { chosen.append(try path(of: choice, connection, bind)) }
    guard chosen.contains(where: { $0 != nil }) else { return nil }
    if let known = chosenTexts[chosen] { return known }
    var sql = texts[0]
    for (place, choice) in choices.enumerated() {
      sql += (chosen[place].map { choice.paths[$0].sql } ?? choice.standard) + texts[place + 1]
    }
    if chosenTexts.count >= Self.maximumTexts { chosenTexts = [:] }
    chosenTexts[chosen] = sql
    return sql
  }

  private func path(of choice: PathChoice, _ connection: TabletConnection, _ bind: Bind) throws(EngineFailure) -> Int? {
    var runners: [Runner] = []
    defer { for runner in runners { runner.probe.release() } }
    for (place, path) in choice.paths.enumerated() {
      guard try passes(path.test, connection, bind) else { continue }
      guard !path.probe.isEmpty else { return place }
      // Two paths with one probe would cost the same, and the first would win.
      guard let probe = try query(path.probe, connection), !runners.contains(where: { $0.probe === probe }) else {
        continue
      }
      runners.append(Runner(path: place, probe: probe, cost: runners.isEmpty ? -Self.headStart : 0))
      try bind(probe)
    }
    while runners.count > 1 {
      let place = runners.indices.min { runners[$0].cost < runners[$1].cost } ?? 0
      if runners[place].hasEnded { return runners[place].path }
      let next = runners.indices.lazy.filter { $0 != place }.map { runners[$0].cost }.min() ?? 0
      let limit = next + Self.stride
      if try attempt(connection, { () throws(SQLiteError) in try Self.advance(&runners[place], to: limit) }) == nil {
        runners.remove(at: place).probe.release()
      }
    }
    return runners.first?.path
  }

  private static func advance(_ runner: inout Runner, to limit: Int64) throws(SQLiteError) {
    let (probe, stopsEarly) = (runner.probe, runner.probe.columnCount > 2)
    while runner.cost <= limit, !runner.hasEnded {
      guard try probe.step() else { return runner.hasEnded = true }
      runner.cost += min(max(1, probe.value(0).integerValue ?? 1), 1 << 48)
      guard stopsEarly, probe.value(1).integerValue == 1 else { continue }
      runner.foundRows += 1
      runner.hasEnded = runner.foundRows >= probe.value(2).integerValue ?? .max
    }
  }

  private func passes(_ test: String, _ connection: TabletConnection, _ bind: Bind) throws(EngineFailure) -> Bool {
    guard !test.isEmpty else { return true }
    guard let statement = try query(test, connection) else { return false }
    defer { statement.release() }
    try bind(statement)
    return try attempt(connection) { () throws(SQLiteError) in try statement.step() } ?? false
  }

  private func query(_ sql: String, _ connection: TabletConnection) throws(EngineFailure) -> SQLiteStatement? {
    if let known = queries[ExactText(sql)] { return known }
    let database = try connection.database()
    let prepared = try attempt(connection) { () throws(SQLiteError) in try database.prepare(sql) }
    let statement = prepared?.isReadOnly == true ? prepared : nil
    queries[ExactText(sql)] = .some(statement)
    return statement
  }

  /// nil if the query is wrong for this tablet or these values. That only rules out its path: if the statement itself meets
  /// such an error, it reports it.
  private func attempt<Value>(_ connection: TabletConnection, _ body: () throws(SQLiteError) -> Value)
    throws(EngineFailure) -> Value?
  {
    try connection.checked { () throws(SQLiteError) in
      do throws(SQLiteError) { return try body() } catch {
        // Brief work fails with the second state, and then runs again on a worker.
        let stops: [SQLState?] = [.queryCanceled, .programLimitExceeded, .outOfMemory]
        guard error.code == SQLITE_ERROR, !stops.contains(error.functionError?.sqlState) else { throw error }
        return nil
      }
    }
  }
}

/// What is kept with a fragment's prepared statement.
final class StatementNotes {
  let chooser: PathChooser?
  /// Those of the scans in its plan; nil until it has run.
  var scanCounters: [ScanCounters.Counter]?

  fileprivate init(_ sql: String) { chooser = PathChooser(sql) }
}

extension SQLiteStatement {
  var notes: StatementNotes {
    if let attachment { return unsafeDowncast(attachment, to: StatementNotes.self) }
    let notes = StatementNotes(sql)
    attachment = notes
    return notes
  }
}

extension TabletConnection {
  /// Prepares a fragment's SQL, without its `OptionalSQL` if the tablet lacks an index.
  func prepareFragment(_ sql: String) throws(EngineFailure) -> SQLiteStatement {
    do throws(EngineFailure) { return try prepare(sql) } catch {
      guard let plain = OptionalSQL.removed(from: sql) else { throw error }
      return try prepare(plain)
    }
  }

  /// The statement with the best access paths for the parameters that `bind` sets. It is not bound yet.
  func choosingPaths(of statement: SQLiteStatement, _ bind: PathChooser.Bind) throws(EngineFailure) -> SQLiteStatement {
    guard let chooser = statement.notes.chooser,
      let sql = try withoutWarnings({ () throws(EngineFailure) in try chooser.sql(on: self, bind) })
    else { return statement }
    // A path may be nested too deeply for SQLite's parser, where the standard text is not.
    return (try? prepareFragment(sql)) ?? statement
  }
}
