import EventLoop
import Execution
import LocalSQL
import PostgresWire
import PreparedStatements
import SQLTypes
import Testing

/// What statements take they give back, and who waits for it can be stopped. The cluster's own SQLite runs one statement at a time.
@Suite(.stopsClusters) @LoopActor struct HoldingTests {
  /// Begins a query of the cluster's present session.
  private func rows(_ cluster: SQLCluster, _ sql: String) async throws -> any RowSource {
    let parsed = try await cluster.session.parse(sql, parameterTypes: [])
    guard case .rows(let rows) = try await cluster.session.execute(parsed, parameters: [], endsTransaction: false)
    else { throw SQLError(.internalError, "no rows") }
    return rows
  }

  @Test func `Statements that fail leave their connection to others`() async throws {
    let cluster = try await SQLCluster()
    for _ in 0..<5 {
      #expect(await cluster.failure("select 1/0")?.sqlState == .divisionByZero)
      #expect(await cluster.failure("select 1/(g - 600) from generate_series(1, 1000) g")?.sqlState == .divisionByZero)
    }
    #expect(try await cluster.query("select 4711") == [["4711"]])
  }

  @Test func `A timeout ends what sleeps, and what waits for its turn`() async throws {
    let cluster = try await SQLCluster()
    let sleeper = cluster.session
    let sleeping = Task { @LoopActor in
      let parsed = try await sleeper.parse("select pg_sleep(60)", parameterTypes: [])
      if case .rows(let rows) = try await sleeper.execute(parsed, parameters: [], endsTransaction: true) {
        _ = try await rows.nextBatch(maximumRows: 1)
      }
    }
    await expectEventually { cluster.services.counter.holdings[.localConnection] > 0 }
    try await cluster.newSession()
    let parsed = try await cluster.session.parse("set statement_timeout = 30", parameterTypes: [])
    _ = try await cluster.session.execute(parsed, parameters: [], endsTransaction: true)
    let timeout = SQLError(.queryCanceled, "canceling statement due to statement timeout")
    await #expect(throws: timeout) { _ = try await rows(cluster, "select 1").nextBatch(maximumRows: 1) }
    #expect(cluster.services.counter.holdings[.localWait] == 0)
    // What `/readyz` looks at: nobody could begin for as long as the timeout took.
    let engine = try #require(cluster.services.local as? SQLiteLocalEngine)
    #expect(engine.silenceMilliseconds >= 30)
    await cluster.session.transactionFailed()
    sleeper.cancel()
    await #expect(throws: SQLError(.queryCanceled, "canceling statement due to user request")) {
      try await sleeping.value
    }
    sleeper.close()
    await expectNothingHeld(cluster.services.counter)
    #expect(engine.silenceMilliseconds == 0)
    #expect(await cluster.failure("select pg_sleep(60)") == timeout)
    try await cluster.run("reset statement_timeout")
    #expect(try await cluster.query("select 4712") == [["4712"]])
  }

  @Test func `A client that goes amid its rows leaves nothing behind`() async throws {
    let cluster = try await SQLCluster()
    let rows = try await rows(cluster, "select * from generate_series(1, 5000)")
    #expect(try await rows.nextBatch(maximumRows: 10)?.rowCount == 10)
    #expect(cluster.services.counter.holdings.description == "1 statement, 1 local_connection, 1 transaction")
    rows.close()
    cluster.session.close()
    await expectNothingHeld(cluster.services.counter)
  }

  @Test func `Between two fetches others run, and neither timeouts nor cancels count`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("set statement_timeout = '2s'")
    let reader = cluster.session
    let rows = try await rows(cluster, "select * from generate_series(1, 2000)")
    #expect(try await rows.nextBatch(maximumRows: 10)?.rowCount == 10)
    try rows.pause()
    reader.cancel()
    #expect(cluster.services.counter.holdings[.timeout] == 0)
    try await cluster.newSession()
    let other = try await self.rows(cluster, "select 4713")
    #expect(try await other.nextBatch(maximumRows: 10)?[0] == [.integer(4713)])
    #expect(try await other.nextBatch(maximumRows: 10) == nil)
    var count = 10
    while let batch = try await rows.nextBatch(maximumRows: 600) { count += batch.rowCount }
    #expect(count == 2000)
    reader.close()
    cluster.session.close()
    await expectNothingHeld(cluster.services.counter)
  }

  @Test func `A query whose rows need the local SQLite twice does not wait for itself`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (a int primary key, b text)")
    #expect(
      try await cluster.run("insert into t select g, md5(g::text) from generate_series(1, 5000) g") == "INSERT 0 5000")
  }
}
