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
}
