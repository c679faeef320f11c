import Testing

/// The files of both dialects with their tables on a MySQL shard.
struct MySQLShardTests {
  private static let files = Case.selected.filter { $0.layout == .mysqlShard }
  /// A new shard mostly waits, for the end of a former primary's lease.
  private static let servers = 4

  @Test(.enabled(if: !files.isEmpty, "only with tools/test-sql --layout mysql-shard"))
  func eachAnswerIsTheSameOrAListedRefusal() async throws {
    let total = try await withThrowingTaskGroup(of: MySQLShardRun.self) { lanes in
      for lane in 0..<min(Self.servers, Self.files.count) {
        lanes.addTask {
          let server = try await MySQLShardRun.newServer()
          defer { server.stop() }
          var run = MySQLShardRun()
          for place in stride(from: lane, to: Self.files.count, by: Self.servers) {
            let known = run.failures.count
            try await run.run(Self.files[place], on: server)
            for failure in run.failures[known...] { Issue.record("\(failure)") }
          }
          return run
        }
      }
      return try await lanes.reduce(into: MySQLShardRun()) { $0.add($1) }
    }
    print(total.summary)
  }
}
