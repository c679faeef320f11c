import EventLoop
import Execution
import Metadata
import SQLTypes
import Testing

/// What writes ask of the shards and of the log, and what the client hears when those fail.
@Suite(.stopsClusters) @LoopActor struct WriteTests {
  private let one = ShardID(rawValue: 1)
  private let two = ShardID(rawValue: 2)

  /// The table `t` has the value 1 on shard 1, and 2 on shard 2.
  private func cluster(hasEpoch: Bool = true) async throws -> SQLCluster {
    let cluster = try await SQLCluster(hasEpoch: hasEpoch)
    try await cluster.run("create table t (a int, b int not null default 0) partition by list (a)")
    try await cluster.run("create table t1 partition of t for values in (1) with (shard = 1)")
    try await cluster.run("create table t2 partition of t for values in (2) with (shard = 2)")
    return cluster
  }

  private func values(_ cluster: SQLCluster) async throws -> [String?] {
    try await cluster.query("select a from t order by a").map { $0[0] }
  }

  @Test func `A write on its own is one request that commits`() async throws {
    let cluster = try await cluster()
    #expect(try await cluster.run("insert into t values (1), (1)") == "INSERT 0 2")
    #expect(cluster.shards.requests.map(\.shardID) == [one])
    #expect(cluster.shards.requests[0].commits)
    #expect(cluster.shards.requests[0].fragments.map(\.parameterRows) == [2])
    #expect(cluster.shards.commits.isEmpty)
    #expect(try await values(cluster) == ["1", "1"])
  }

  @Test func `Statements of one text are one transaction`() async throws {
    let cluster = try await cluster()
    try await cluster.run("insert into t values (1); insert into t values (1)")
    #expect(cluster.shards.requests.map(\.commits) == [false, false])
    #expect(cluster.shards.requests.map(\.isContinuation) == [false, true])
    #expect(cluster.shards.commits == [one])
  }

  @Test func `A text's last statement is committed before it is called done`() async throws {
    let cluster = try await cluster()
    cluster.shards.commitFailure = .transactionLost
    let error = await cluster.failure("insert into t values (1), (1); insert into t values (1)")
    #expect(error?.sqlState == .serializationFailure)
    #expect(cluster.tags == ["INSERT 0 2"])
  }

  @Test func `A block commits on the shard that it wrote`() async throws {
    let cluster = try await cluster()
    try await cluster.run("begin")
    try await cluster.run("insert into t values (2)")
    #expect(cluster.shards.commits.isEmpty)
    #expect(try await cluster.run("commit") == "COMMIT")
    #expect(cluster.shards.commits == [two])
  }

  @Test func `A block that wrote two shards prepares both, asks the log, and tells them what it decided`() async throws
  {
    let cluster = try await cluster()
    try await cluster.run("begin")
    try await cluster.run("insert into t values (1)")
    try await cluster.run("insert into t values (2)")
    #expect(cluster.shards.requests.map(\.shardID) == [one, two])
    #expect(cluster.shards.prepares.isEmpty)
    #expect(try await cluster.run("commit") == "COMMIT")
    #expect(cluster.shards.commits.isEmpty)
    #expect(cluster.shards.prepares.sorted() == [one, two])
    #expect(cluster.metadata.decisions == [.commit])
    await expectEventually { cluster.shards.finishes == [one: .commit, two: .commit] }
    // The log then forgets the decision.
    await expectEventually { cluster.metadata.forgotten == 1 && cluster.metadata.image.transactions.open.isEmpty }
    #expect(try await values(cluster) == ["1", "2"])
  }

  @Test func `One statement for two shards is a transaction of its own`() async throws {
    let cluster = try await cluster()
    #expect(try await cluster.run("insert into t values (1), (2) on conflict do nothing") == "INSERT 0 2")
    #expect(cluster.shards.requests.map(\.commits) == [false, false])
    #expect(cluster.shards.prepares.sorted() == [one, two])
  }

  @Test func `A shard where a write has locked an unchanged row is asked after the others have prepared`() async throws
  {
    let cluster = try await cluster()
    try await cluster.run("create table mutex (id int primary key, n int) with (shard = 1)")
    try await cluster.run("insert into mutex values (1, 0)")
    for (isChanged, rows, asked) in [
      (true, "(2)", [one, two]), (false, "(2)", [two, one]), (false, "(1), (2)", [one, two, one]),
    ] {
      try await cluster.run("begin")
      try await cluster.run("insert into mutex values (1, 0) on conflict (id) do update set n = 1 where \(isChanged)")
      try await cluster.run("insert into t values \(rows)")
      cluster.shards.forgetRequests()
      try await cluster.run("commit")
      #expect(cluster.shards.prepares == asked)
    }
  }

  @Test func `The requests of a plain INSERT also prepare it`() async throws {
    let cluster = try await cluster()
    #expect(
      try await cluster.query("insert into t values (2), (1), (2) returning *").map { $0[0] } == ["2", "1", "2"])
    #expect(cluster.shards.requests.map { $0.preparation != nil } == [true, true])
    #expect(cluster.shards.prepares.isEmpty)
    #expect(cluster.metadata.decisions == [.commit])
    #expect(try await values(cluster) == ["1", "2", "2"])
  }

  @Test func `A shard of an older version is asked to prepare afterwards`() async throws {
    let cluster = try await cluster()
    cluster.shards.requestFault = .preparationIgnored
    #expect(try await cluster.run("insert into t values (1), (2)") == "INSERT 0 2")
    #expect(cluster.shards.prepares == [one])
    #expect(try await values(cluster) == ["1", "2"])
  }

  @Test(arguments: [ObservedShards.RequestFault.confirmationLost, .notSent(.interrupted("broken pipe"))])
  func `If such a request fails, the INSERT is aborted and takes the usual way`(fault: ObservedShards.RequestFault)
    async throws
  {
    let cluster = try await cluster()
    cluster.shards.requestFault = fault
    #expect(try await cluster.run("insert into t values (1), (2)") == "INSERT 0 2")
    #expect(cluster.metadata.decisions == [.abort, .commit])
    #expect(try await values(cluster) == ["1", "2"])
  }

  @Test func `A shard that cannot be found is not looked for a second time`() async throws {
    let cluster = try await cluster()
    cluster.shards.requestFault = .notSent(.unavailable("no replica has answered"))
    #expect(await cluster.failure("insert into t values (1), (2)")?.sqlState.rawValue.hasPrefix("08") == true)
    #expect(cluster.shards.requests.count == 2)
    #expect(try await values(cluster) == [])
  }

  @Test func `A shard that cannot prepare has the transaction aborted everywhere`() async throws {
    let cluster = try await cluster()
    cluster.shards.forgetfulShard = two
    let error = await cluster.failure("insert into t values (1), (2) on conflict do nothing")
    #expect(error?.sqlState == .serializationFailure)
    await expectEventually { cluster.shards.finishes[one] == .abort }
    #expect(cluster.shards.finishes[two] == nil)
    #expect(try await values(cluster) == [])
  }

  @Test func `What the log has decided before stands`() async throws {
    let cluster = try await cluster()
    cluster.metadata.earlierDecision = .abort
    let error = await cluster.failure("insert into t values (1), (2) on conflict do nothing")
    #expect(error?.sqlState == .serializationFailure)
    #expect(error?.message == "the transaction was rolled back because its commit took too long")
    await expectEventually { cluster.shards.finishes == [one: .abort, two: .abort] }
    #expect(try await values(cluster) == [])
  }

  @Test func `A statement that is its own transaction runs again if its commit was too slow`() async throws {
    let cluster = try await cluster()
    (cluster.metadata.earlierDecision, cluster.metadata.earlierDecisionCount) = (.abort, 1)
    #expect(await cluster.failure("insert into t values (1), (2) on conflict do nothing") == nil)
    #expect(cluster.metadata.decisions == [.abort, .commit])
    #expect(try await values(cluster).count == 2)
  }

  @Test func `A log that rejects the decision leaves the outcome to the shards, and says so`() async throws {
    let cluster = try await cluster()
    cluster.metadata.decisionFailure = .refused("another cluster")
    let error = await cluster.failure("insert into t values (1), (2)")
    #expect(error?.sqlState.rawValue == "08007")
    #expect(cluster.shards.finishes.isEmpty)
    // The reader waits until the shards have asked the log to abort.
    #expect(try await values(cluster) == [])
  }

  @Test func `A stale route is planned anew once the image has caught up`() async throws {
    let cluster = try await cluster()
    let next = cluster.metadata.imageIndex + 1
    cluster.shards.requestFault = .notSent(.staleRoute(requiredIndex: next))
    let insert = Task { @LoopActor in try await cluster.run("insert into t values (1)") }
    await expectEventually { cluster.metadata.awaited.contains(next) }
    #expect(cluster.shards.requests.count == 1)
    try await cluster.runBeside("create role next_record")
    #expect(try await insert.value == "INSERT 0 1")
    #expect(cluster.shards.requests.count == 2)
    #expect(try await values(cluster) == ["1"])
  }

  @Test func `A stale route restarts a transaction only in its first statement`() async throws {
    let cluster = try await cluster()
    try await cluster.run("insert into t values (1), (2)")
    try await cluster.run("prepare bump as update t set b = b + 1; prepare one as insert into t values (1)")
    for sql in [
      "insert into t values (1); execute bump", "insert into t values (1); explain analyze execute bump",
      "insert into t values (1); begin; execute bump", "execute one; update t set b = b + 1",
      "explain analyze execute one; update t set b = b + 1", "create table u (a int); update t set b = b + 1",
    ] {
      cluster.shards.staleShard = two
      #expect(await cluster.failure(sql)?.sqlState == .serializationFailure, "\(sql)")
      try await cluster.run("rollback")
    }
    cluster.shards.staleShard = two
    #expect(try await cluster.run("execute bump") == "UPDATE 2")
    #expect(try await cluster.query("select a, b from t order by a") == [["1", "1"], ["2", "1"]])
  }

  @Test(arguments: [true, false])
  func `A commit whose answer is lost takes effect once, and a ticket is not sent again`(hasEpoch: Bool) async throws {
    let cluster = try await cluster(hasEpoch: hasEpoch)
    cluster.shards.requestFault = .confirmationLost
    #expect(try await cluster.run("insert into t values (1)") == "INSERT 0 1")
    #expect(cluster.shards.commits == (hasEpoch ? [] : [one]))
    #expect(try await values(cluster) == ["1"])
  }

  @Test func `A commit without a ticket whose outcome stays unknown says so`() async throws {
    let cluster = try await cluster(hasEpoch: false)
    cluster.shards.requestFault = .notSent(.interrupted("broken pipe"))
    cluster.shards.commitFailure = .interrupted("no leader")
    let error = await cluster.failure("insert into t values (1)")
    #expect(error?.sqlState == SQLState(rawValue: "08007"))
    #expect(error?.message == "it is unknown whether the transaction was committed")
  }

  @Test func `A shard without a leader fails the statement and says that nothing was done`() async throws {
    let cluster = try await cluster()
    cluster.shards.requestFault = .notSent(.unavailable("no replica has answered"))
    let error = await cluster.failure("insert into t values (1)")
    #expect(error?.sqlState == .connectionFailure)
    #expect(error?.message == "shard 1 cannot be reached")
    #expect(try await cluster.run("insert into t values (1)") == "INSERT 0 1")
    #expect(try await values(cluster) == ["1"])
  }

  @Test func `A violated constraint is worded with the catalog's names and the row's values`() async throws {
    let cluster = try await cluster()
    let error = await cluster.failure("insert into t values (1, null)")
    #expect(error?.message == "null value in column \"b\" of relation \"t1\" violates not-null constraint")
    #expect(error?.detail == "Failing row contains (1, null).")
  }
}
