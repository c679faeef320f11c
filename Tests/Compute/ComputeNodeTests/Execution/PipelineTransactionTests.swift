import EventLoop
import Execution
import SQLTypes
import SessionModel
import Testing

/// The statements of a pipeline share one transaction, which Sync commits.
@Suite(.stopsClusters) @LoopActor struct PipelineTransactionTests {
  private func cluster() async throws -> SQLCluster {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (id int primary key)")
    try await cluster.run("insert into t values (1)")
    return cluster
  }

  /// Runs statements without a Sync. Returns the code of the error that has ended the pipeline.
  private func send(_ statements: String..., to cluster: SQLCluster) async -> String? {
    do throws(SQLError) {
      for sql in statements {
        let parsed = try await cluster.session.parse(sql, parameterTypes: [])
        _ = try await cluster.session.execute(parsed, parameters: [], endsTransaction: false)
      }
      return nil
    } catch {
      await cluster.session.transactionFailed()
      return error.sqlState.rawValue
    }
  }

  @Test func `SET TRANSACTION READ ONLY holds until Sync`() async throws {
    let cluster = try await cluster()
    #expect(await send("set transaction read only", "insert into t values (2)", to: cluster) == "25006")
    #expect(await send("set transaction read only", to: cluster) == nil)
    try await cluster.session.commitImplicitTransaction()
    #expect(try await cluster.run("insert into t values (2)") == "INSERT 0 1")
  }

  @Test func `SET TRANSACTION gives a pipeline one snapshot`() async throws {
    let cluster = try await cluster()
    let isolation = "set transaction isolation level repeatable read"
    #expect(await send(isolation, "insert into t values (2)", to: cluster) == nil)
    try await cluster.runBeside("insert into t values (3)")
    #expect(await send("delete from t", to: cluster) == nil)
    try await cluster.session.commitImplicitTransaction()
    #expect(try await cluster.query("select id from t") == [["3"]])
    #expect(await send("insert into t values (4)", isolation, to: cluster) == "25001")
  }

  @Test func `A leading TRUNCATE commits or fails with its pipeline`() async throws {
    let cluster = try await cluster()
    #expect(await send("truncate t", "insert into t values (2), (2)", to: cluster) == "23505")
    #expect(try await cluster.query("select id from t") == [["1"]])
    #expect(await send("truncate t", "insert into t values (2)", to: cluster) == nil)
    try await cluster.session.commitImplicitTransaction()
    #expect(try await cluster.query("select id from t") == [["2"]])
  }
}
