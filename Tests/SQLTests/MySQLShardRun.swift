import EventLoop
import MySQLServers
import TestAddresses
import TestMySQL

/// The answers of files whose tables are on a MySQL shard, counted by kind.
///
/// A refused statement changes later answers. So such a file runs again on an SQLite shard, with another error in the place of each
/// refusal. An answer follows from a refusal only if it is the same there.
struct MySQLShardRun {
  /// What the shard may refuse, by words of the message. docs/guides/mysql-shards.md lists the same.
  static let listedRefusals = [
    "InnoDB has no", "MySQL cannot compute", "MySQL cannot compare", "InnoDB allows at most", "InnoDB has room for",
    "only a prefix of column", "holds only finite numbers", "MySQL's calendar has only", "TIME ends at", "has room for",
    "is longer than 15 MB", "otherwise than Kunlog", "undo log has no room", "is too large for a MySQL shard",
    "cannot include table", "cannot hold mirror table", "cannot hold global index",
  ]

  private(set) var same = 0
  /// Marked `-- differs in mysql-shard`.
  private(set) var known = 0
  private(set) var refusals: [String: Int] = [:]
  private(set) var following = 0
  /// Different answers and unlisted refusals.
  private(set) var failures: [String] = []

  static func newServer() async throws -> TestMySQLServer {
    let port = await TestAddress.newPort()
    return try await onThread {
      try TestMySQLServer(host: TestAddress.host, port: port, options: ServerRequirements.optionLines)
    }
  }

  mutating func run(_ source: Case, on server: TestMySQLServer) async throws {
    let statements = try source.read().statements
    try await Self.onThread { try server.reset() }
    let found = try await source.onCluster(isPrepared: false, server: server) { Self.answers(to: statements, $0) }
    let refused = Set(found.indices.filter { found[$0].errorMessage?.contains("MySQL shard") == true })
    var onSQLite: [Answer]?
    for (place, statement) in statements.enumerated() {
      let difference = statement.difference(in: .mysqlShard, isPrepared: false)
      let (expected, answer) = (difference?.answer ?? statement.answer, found[place])
      func report(_ remark: String) -> String {
        source.report(statement, expected: expected, found: answer.lines, remark)
      }
      if difference?.condition != nil, answer.matches(statement.answer) {
        failures.append(report("simple: the difference is gone; remove its lines"))
      } else if answer.matches(expected) {
        if difference?.condition == nil { same += 1 } else { known += 1 }
      } else if refused.contains(place), let message = answer.errorMessage {
        let listed = Self.listedRefusals.first { message.contains($0) }
        if let listed {
          refusals[listed, default: 0] += 1
        } else {
          failures.append(report("unlisted refusal: \(message)"))
        }
      } else {
        if onSQLite == nil, refused.contains(where: { $0 < place }) {
          onSQLite = try await Self.answersOnSQLite(source, statements, failing: refused)
        }
        if onSQLite?[place].matches(answer) == true { following += 1 } else { failures.append(report("simple")) }
      }
    }
  }

  mutating func add(_ other: MySQLShardRun) {
    (same, known, following) = (same + other.same, known + other.known, following + other.following)
    refusals.merge(other.refusals, uniquingKeysWith: +)
    failures += other.failures
  }

  var summary: String {
    let counts = [
      (same, "statements have the same answer"), (refusals.values.reduce(0, +), "get a listed refusal"),
      (following, "follow from a refusal"), (known, "differ as their files say"), (failures.count, "differ otherwise"),
    ]
    return
      (counts.map { "\($0) \($1)" } + ["Refusals:"]
      + Self.listedRefusals.compactMap { words in refusals[words].map { "  \($0) \(words)" } }).joined(separator: "\n")
  }

  /// One for each statement. Once a session is lost, the rest have none.
  private static func answers(to statements: [SQLFile.Statement], _ sessions: Sessions) -> [Answer] {
    var answers: [Answer] = []
    do {
      for statement in statements { answers.append(try sessions.run(statement)) }
    } catch {
      answers.append(Answer(lines: [error.description]))
    }
    return answers + repeatElement(Answer(lines: ["not run"]), count: statements.count - answers.count)
  }

  private static func answersOnSQLite(_ source: Case, _ statements: [SQLFile.Statement], failing: Set<Int>) async throws
    -> [Answer]
  {
    let replaced = statements.enumerated().map { place, statement in
      guard failing.contains(place), !statement.isLateAnswer else { return statement }
      var failure = statement
      // In MySQL's dialect, a definition commits first, and no error ends the transaction.
      let isDefinition = ["create", "alter"].contains(statement.text.lowercased().words.first)
      failure.lines = [source.folder == .postgresql ? "SELECT 1 / 0" : isDefinition ? "COMMIT" : "DO 0"]
      return failure
    }
    var twin = source
    twin.layout = .oneShard
    let answers = try await twin.onCluster(isPrepared: false) { Self.answers(to: replaced, $0) }
    // A lost session proves nothing.
    return answers.contains { $0.lines == ["not run"] } ? answers.map { _ in Answer(lines: ["no twin"]) } : answers
  }

  private static func onThread<Value: Sendable>(_ body: @escaping @Sendable () throws -> Value) async throws -> Value {
    let thread = WorkerThread(name: "server")
    defer { thread.shutdown() }
    return try await thread.run(body)
  }
}
