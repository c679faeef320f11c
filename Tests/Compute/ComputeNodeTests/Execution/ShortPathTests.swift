import EventLoop
import Execution
import SQLTypes
import SessionModel
import Testing

/// Statements that are one request run without a task. `execute` runs all others, and takes over what turns out unusual.
@Suite(.stopsClusters) @LoopActor struct ShortPathTests {
  private func cluster() async throws -> SQLCluster {
    let cluster = try await SQLCluster()
    try await cluster.run(
      """
      create table t (id int primary key, name text) with (shard = 1);
      create sequence numbers cache 100;
      create table child (id int primary key default nextval('numbers'), t int references t, made timestamptz default now())
      with (shard = 1)
      """)
    try await cluster.run("insert into t values (1, 'Ada'), (2, 'Bo'); insert into child (t) values (1)")
    cluster.shards.forgetRequests()
    return cluster
  }

  /// Runs a statement as a protocol's session does. Returns the way that it has taken, its tag or error, and its values.
  private func run(_ sql: String, _ cluster: SQLCluster, meanwhile: () -> Void = {}) async throws -> String {
    let (session, parsed) = (cluster.session, try await cluster.session.parse(sql, parameterTypes: []))
    var way = "short"
    let answer: ShortAnswer = await withCheckedContinuation { continuation in
      let known = session.runShort(parsed, parameters: [], endsTransaction: true) { continuation.resume(returning: $0) }
      if case .unfinished? = known { way = "long" }
      if let known { continuation.resume(returning: known) }
      meanwhile()
    }
    var words: [String] = []
    func add(_ rows: RowBatch?) { words += rows?.values.map { $0.textValue ?? "\($0.integerValue ?? -1)" } ?? [] }
    do throws(SQLError) {
      switch answer {
      case .done(let outcome, let result):
        words = [outcome.commandTag]
        add(result?.rows)
      case .failed(let error): throw error
      case .unfinished:
        if way == "short" { way = "taken over" }
        switch try await session.execute(parsed, parameters: [], endsTransaction: true) {
        case .done(let outcome): words = [outcome.commandTag]
        case .rows(let source): while let rows = try await source.nextBatch(maximumRows: 100) { add(rows) }
        default: break
        }
      }
      if !session.commitsAtOnce() { try await session.commitImplicitTransaction() }
    } catch {
      words = [error.sqlState.rawValue]
      await session.transactionFailed()
    }
    await expectNothingHeld(cluster.services.counter, isInBlock: session.transactionStatus != .idle)
    return "\(way): \(words.joined(separator: " "))"
  }

  private func check(_ steps: KeyValuePairs<String, String>, _ cluster: SQLCluster) async throws {
    for (sql, expected) in steps { #expect(try await run(sql, cluster) == expected, "\(sql)") }
  }

  @Test func `A statement by itself is one request, and leaves no transaction`() async throws {
    let cluster = try await cluster()
    try await check(
      [
        "select name from t where id = 2": "short: SELECT 1 Bo", "select name from t where id = 3": "short: SELECT 0",
        "update t set name = 'Cy' where id = 2": "short: UPDATE 1",
        "insert into t values (3, 'Di') returning name": "short: INSERT 0 1 Di",
      ], cluster)
    #expect(cluster.shards.requests.map(\.commits) == [false, false, true, true])
    #expect(cluster.shards.requests[0].transactionID == [])
    #expect(cluster.session.isInTransaction == false)
    #expect(try await cluster.query("select name from t order by id") == [["Ada"], ["Cy"], ["Di"]])
  }

  @Test(arguments: ["read committed", "repeatable read", "serializable"])
  func `A block sees its own writes, and a rollback undoes them`(level: String) async throws {
    let cluster = try await cluster()
    try await cluster.run("set default_transaction_isolation = '\(level)'")
    #expect(try await run("begin", cluster) == "short: BEGIN")
    try await cluster.run("select count(*) from t; savepoint first")
    cluster.shards.forgetRequests()
    try await check(
      [
        "update t set name = 'x' where id = 1 returning id": "short: UPDATE 1 1",
        "select name from t where id = 1": "short: SELECT 1 x",
        "select name from t where id = 2 for update": "short: SELECT 1 Bo",
        "insert into child (t) values (2) returning id": "short: INSERT 0 1 2", "delete from child": "short: DELETE 2",
      ], cluster)
    #expect(cluster.shards.requests.count == 5)
    try await cluster.run("rollback to first; commit")
    #expect(try await cluster.query("select name, child.id from t join child on t.id = t") == [["Ada", "1"]])
  }

  @Test func `An insert locks the row that it refers to`() async throws {
    let cluster = try await cluster()
    try await check(["begin": "short: BEGIN", "insert into child (t) values (2)": "short: INSERT 0 1"], cluster)
    let error = await #expect(throws: SQLError.self) {
      try await cluster.runBeside("select * from t where id = 2 for update nowait")
    }
    #expect(error?.sqlState == .lockNotAvailable)
    try await check(["insert into child (t) values (9)": "taken over: 23503", "commit": "long: ROLLBACK"], cluster)
  }

  @Test func `A deferred key may be missing for a while`() async throws {
    let cluster = try await cluster()
    try await cluster.run("create table late (id serial, t int references t initially deferred) with (shard = 1)")
    try await cluster.run("insert into late (t) values (1); begin")
    try await check(
      [
        "insert into late (t) values (9) returning id": "long: 2", "insert into t values (9)": "short: INSERT 0 1",
        "commit": "long: COMMIT",
      ], cluster)
  }

  @Test func `Errors and a cancel request reach the client`() async throws {
    let cluster = try await cluster()
    try await check(
      ["select id / (id - 1) from t": "short: 22012", "insert into t values (1, 'x')": "taken over: 23505"], cluster)
    #expect(try await run("select name from t", cluster) { cluster.session.cancel() } == "short: 57014")
    try await cluster.run("begin")
    #expect(try await run("update t set name = 'x'", cluster) { cluster.session.cancel() } == "taken over: 57014")
    try await cluster.run("rollback")
    #expect(try await cluster.query("select name from t order by id") == [["Ada"], ["Bo"]])
  }

  @Test func `A write whose confirmation is lost takes effect once, and a refused one is planned again`() async throws {
    let cluster = try await cluster()
    for fault in [ObservedShards.RequestFault.confirmationLost, .notSent(.staleRoute(requiredIndex: 0))] {
      cluster.shards.requestFault = fault
      #expect(try await run("update t set name = name || '!' where id = 1", cluster) == "long: UPDATE 1")
    }
    #expect(try await cluster.query("select name from t where id = 1") == [["Ada!!"]])
  }

  @Test func `In a block it counts as a query, and keeps its table lock`() async throws {
    let cluster = try await cluster()
    try await check(["begin": "short: BEGIN", "select name from t where id = 1": "short: SELECT 1 Ada"], cluster)
    #expect((cluster.session as? ComputeSession)?.tableLocks.mark == 1)
    try await check(
      ["set transaction isolation level serializable": "long: 25001", "rollback": "long: ROLLBACK"], cluster)
  }

  /// ClusterTests has `pipelines.py` for the answers.
  @Test func `The runs of a pipeline are one request`() async throws {
    let cluster = try await cluster()
    let parsed = try await cluster.session.parse("insert into t values ($1)", parameterTypes: [])
    #expect(try await cluster.session.executeTogether(parsed, runs: (3...102).map { [.integer($0)] })?.count == 100)
    #expect(cluster.shards.requests.map { $0.fragments.map(\.parameterRows) } == [[100]])
    #expect(try await cluster.session.executeTogether(parsed, runs: [[.integer(200)], [.integer(3)]]) == nil)
    try await cluster.session.commitImplicitTransaction()
    #expect(try await cluster.query("select count(*) from t") == [["102"]])
  }

  @Test func `What needs more than a request takes the long way`() async throws {
    let cluster = try await cluster()
    try await check(
      [
        "select 1": "long: 1", "select id from t where id = 1 for update": "long: 1",
        "delete from t where id = 2": "long: DELETE 1", "begin read only": "short: BEGIN",
        "update t set name = 'x'": "long: 25006", "rollback": "long: ROLLBACK",
      ], cluster)
    let parsed = try await cluster.session.parse("select name from t where id = 1", parameterTypes: [])
    try await cluster.run("alter table t add column age int; create role eve login")
    guard case .unfinished? = cluster.session.runShort(parsed, parameters: [], endsTransaction: true, then: { _ in })
    else {
      throw SQLError(.internalError, "a plan that is out of date has run")
    }
    // Once it has been made again, it is as good as the first one.
    guard case .rows(let source) = try await cluster.session.execute(parsed, parameters: [], endsTransaction: true)
    else {
      throw SQLError(.internalError, "no rows")
    }
    source.close()
    try await cluster.session.commitImplicitTransaction()
    await withCheckedContinuation { continuation in
      let answer = cluster.session.runShort(parsed, parameters: [], endsTransaction: true) { _ in continuation.resume()
      }
      #expect(answer == nil)
      if answer != nil { continuation.resume() }
    }
    try await cluster.newSession(user: "eve")
    try await check(["select name from t where id = 1": "long: 42501", "update t set age = 1": "long: 42501"], cluster)
  }
}
