import EventLoop
import Execution
import Metadata
import PostgresWire
import SQLTypes
import SessionCore
import SessionModel
import StorageModel
import Testing
import TransactionModel

/// The statements of one query are one transaction, whichever of them fails; and a commit that cannot be confirmed is not called
/// undone.
@Suite(.stopsClusters) @LoopActor struct OneTransactionTests {
  @Test(arguments: [
    ("select 1/0", SQLState.divisionByZero), ("select 'x'::int", .invalidTextRepresentation),
    ("select 1/(3 - g) from generate_series(1, 5) g", .divisionByZero),
    ("copy (select 1/(3 - g) from generate_series(1, 5) g) to stdout", .divisionByZero),
  ])
  func `A query without tables that fails last undoes what came before`(last: String, state: SQLState) async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table once (a int primary key)")
    #expect(await cluster.failure("insert into once values (1); \(last)")?.sqlState == state)
    #expect(try await cluster.query("select count(*) from once") == [["0"]])
    try await cluster.run("insert into once values (1); select 1")
    #expect(try await cluster.query("select count(*) from once") == [["1"]])
  }

  @Test func `What a transaction has written is not looked for where its table has moved`() {
    let transaction = SessionTransaction(
      id: [1], TransactionModes(), startMicroseconds: 0, number: 1)
    func fragment(_ tablet: UInt64, epoch: UInt64, isWrite: Bool = false) -> ShardFragment {
      ShardFragment(
        isWrite ? .change : .query, tablets: [ShardFragment.Tablet(id: TabletID(rawValue: tablet), epoch: epoch)],
        sql: "")
    }
    transaction.used([fragment(1, epoch: 3, isWrite: true), fragment(2, epoch: 3)])
    #expect(throws: Never.self) { try transaction.checkNotMoved([fragment(1, epoch: 3)]) }
    #expect(throws: (any Error).self) { try transaction.checkNotMoved([fragment(1, epoch: 4)]) }
    // What it has only read under READ COMMITTED it reads anew wherever it is.
    #expect(throws: Never.self) { try transaction.checkNotMoved([fragment(2, epoch: 4)]) }
  }

  @Test func `A commit that nobody confirms is unknown once the statement's time is over`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (a int primary key) with (shard = 1)")
    try await cluster.run("begin; insert into t values (1); set statement_timeout = 30")
    cluster.shards.delaysCommits = true
    defer { cluster.shards.delaysCommits = false }
    let error = await cluster.failure("commit")
    #expect(error?.sqlState.rawValue == "08007")
    #expect(error?.message == "it is unknown whether the transaction was committed")
    #expect(
      error?.detail
        == "The statement ended (canceling statement due to statement timeout) before shard 1 had confirmed it.")
    #expect(cluster.session.transactionStatus == .idle)
    // The commit may still take effect, so its locks stay until the shard has answered.
    #expect(cluster.holdsTableLocks)
    cluster.shards.delaysCommits = false
    await expectEventually { !cluster.holdsTableLocks }
  }
}
