import EventLoop
import Execution
import SQLTypes
import SessionModel
import Testing

@Suite(.stopsClusters) @LoopActor struct CommittedStatementTests {
  @Test(arguments: ["insert into t values (1), (2) returning a", "insert into t values (1) returning a"])
  func `A timeout or a cancel after the commit does not tell the client that nothing happened`(sql: String) async throws
  {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (a int); set statement_timeout = '1h'")
    let statement = try await cluster.session.parse(sql, parameterTypes: [])
    let result = try await cluster.session.execute(statement, parameters: [], endsTransaction: true)
    guard case .rows(let rows) = result else { throw SQLError(.internalError, "no rows") }
    #expect(cluster.services.counter.holdings[.timeout] == 0)
    cluster.session.cancel()
    #expect(try await rows.nextBatch(maximumRows: 10)?[0] == [.integer(1)])
    rows.close()
  }

  @Test func `COMMIT succeeds although its advisory lock cannot be released`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (a int) with (shard = 2)")
    try await cluster.run("begin; select pg_advisory_xact_lock(1); insert into t values (1)")
    cluster.shards.requestFault = .notSent(.unavailable("no leader"))
    #expect(try await cluster.run("commit") == "COMMIT")
    cluster.shards.requestFault = nil
    #expect(try await cluster.query("select a from t") == [["1"]])
  }

  @Test func `ON COMMIT actions that fail are carried out before the next statement`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (a int); create temp table pad (a int) on commit delete rows")
    try await cluster.run("begin; insert into t values (1); insert into pad values (2)")
    cluster.metadata.appendFailure = SQLError(.connectionFailure, "no majority")
    #expect(try await cluster.run("commit") == "COMMIT")
    #expect(cluster.client.notices.last?.fields.detail == "no majority")
    #expect(try await cluster.query("select a from t union all select a from pad") == [["1"]])
  }

  @Test func `A session that is ended during its commit is told that the outcome is unknown`() async throws {
    let cluster = try await SQLCluster()
    let shutdown = SQLError(.adminShutdown, "the node stops")
    try await cluster.run("create table t (a int)")
    try await cluster.run("begin; insert into t values (1)")
    #expect(cluster.session.commitProgress.terminationError(shutdown).sqlState == .adminShutdown)
    cluster.shards.delaysCommits = true
    let commit = Task { @LoopActor in try await cluster.run("commit") }
    await expectEventually { !cluster.shards.commits.isEmpty }
    #expect(cluster.session.commitProgress.terminationError(shutdown).sqlState == .transactionResolutionUnknown)
    cluster.shards.delaysCommits = false
    #expect(try await commit.value == "COMMIT")
  }
}
