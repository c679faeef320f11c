import EventLoop
import Execution
import SQLTypes
import SessionModel
import Testing

/// Queries that one request answers run without a task; all others are left to `execute`.
@Suite(.stopsClusters) @LoopActor struct LookUpTests {
  private func cluster() async throws -> SQLCluster {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (id int primary key, name text)")
    try await cluster.run("insert into t values (1, 'Ada'), (2, 'Bo')")
    cluster.shards.forgetRequests()
    return cluster
  }

  /// What `lookUp` finds; nil: the statement is left to `execute`.
  private func lookUp(
    _ sql: String, _ parameters: [StoredValue] = [], _ cluster: SQLCluster, cancels: Bool = false
  ) async throws -> LookUpAnswer? {
    let parsed = try await cluster.session.parse(sql, parameterTypes: [])
    let answer: LookUpAnswer? = await withCheckedContinuation { continuation in
      let isStarted = cluster.session.lookUp(parsed, parameters: parameters) { continuation.resume(returning: $0) }
      if !isStarted { continuation.resume(returning: nil) }
      if cancels { cluster.session.cancel() }
    }
    await expectNothingHeld(cluster.services.counter, isInBlock: cluster.session.transactionStatus != .idle)
    return answer
  }

  @Test func `A row by its key takes one request, outside of any transaction`() async throws {
    let cluster = try await cluster()
    guard
      case .rows(let columns, let rows) = try await lookUp("select name from t where id = $1", [.integer(2)], cluster)
    else { throw SQLError(.internalError, "no rows") }
    #expect(columns.map(\.name) == ["name"])
    #expect(rows.values == [.text("Bo")])
    #expect(cluster.shards.requests.count == 1)
    #expect(cluster.shards.requests[0].transactionID == [])
    #expect(cluster.session.isInTransaction == false)
    guard case .rows(_, let none) = try await lookUp("select name from t where id = 3", [], cluster) else {
      throw SQLError(.internalError, "no rows")
    }
    #expect(none.rowCount == 0)
  }

  @Test func `An error and a cancel request reach the client`() async throws {
    let cluster = try await cluster()
    guard case .failed(let error) = try await lookUp("select id / (id - $1) from t", [.integer(1)], cluster) else {
      throw SQLError(.internalError, "it succeeds")
    }
    #expect(error.sqlState == .divisionByZero)
    guard case .failed(let reason) = try await lookUp("select name from t", [], cluster, cancels: true) else {
      throw SQLError(.internalError, "it succeeds")
    }
    #expect(reason == SQLError(.queryCanceled, "canceling statement due to user request"))
  }

  @Test func `Snapshots, own changes, locks, writes and queries without tables take the long way`() async throws {
    let cluster = try await cluster()
    for sql in ["select * from t for update", "update t set name = 'x'", "select 1", "select * from pg_class"] {
      #expect(try await lookUp(sql, [], cluster) == nil, "\(sql)")
    }
    for sql in ["set transaction isolation level repeatable read", "update t set name = 'x'"] {
      try await cluster.run("begin")
      try await cluster.run(sql)
      #expect(try await lookUp("select name from t where id = 1", [], cluster) == nil, "\(sql)")
      try await cluster.run("commit")
    }
    #expect(try await lookUp("select name from t where id = 1", [], cluster) != nil)
  }

  @Test func `In a block it counts as a query, and keeps its table lock`() async throws {
    let cluster = try await cluster()
    try await cluster.run("begin")
    #expect(try await lookUp("select name from t where id = 1", [], cluster) != nil)
    #expect((cluster.session as? ComputeSession)?.tableLocks.mark == 1)
    let error = await #expect(throws: SQLError.self) {
      try await cluster.run("set transaction isolation level serializable")
    }
    #expect(error?.sqlState == .activeSQLTransaction)
    try await cluster.run("rollback")
  }

  @Test func `A role without rights, and a plan that is out of date, take the long way too`() async throws {
    let cluster = try await cluster()
    let parsed = try await cluster.session.parse("select name from t where id = 1", parameterTypes: [])
    try await cluster.run("alter table t add column age int")
    #expect(cluster.session.lookUp(parsed, parameters: []) { _ in } == false)
    try await cluster.run("create role eve login")
    try await cluster.newSession(user: "eve")
    #expect(try await lookUp("select name from t where id = 1", [], cluster) == nil)
  }
}
