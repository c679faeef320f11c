import EventLoop
import Execution
import PostgresWire
import SQLTypes
import Testing

/// Foreign keys between tables of different shards.
@Suite(.stopsClusters) @LoopActor struct ForeignKeyTests {
  private func cluster(_ options: String = "") async throws -> SQLCluster {
    let cluster = try await SQLCluster()
    try await cluster.run(
      """
      create table p (id int primary key, name text) with (shard = 1);
      insert into p values (1, 'one'), (2, 'two'), (3, 'three');
      create table c (id int primary key, a int default 3 references p \(options)) with (shard = 2);
      """)
    return cluster
  }

  private func missing(_ key: Int) -> SQLError {
    SQLError(
      .foreignKeyViolation, "insert or update on table \"c\" violates foreign key constraint \"c_a_fkey\"",
      detail: "Key (a)=(\(key)) is not present in table \"p\".", schema: "public", table: "c", constraint: "c_a_fkey")
  }

  private func referenced(_ key: Int) -> SQLError {
    SQLError(
      .foreignKeyViolation,
      "update or delete on table \"p\" violates foreign key constraint \"c_a_fkey\" on table \"c\"",
      detail: "Key (id)=(\(key)) is still referenced from table \"c\".", schema: "public", table: "c",
      constraint: "c_a_fkey")
  }

  @Test func `Rows need the row to which they refer`() async throws {
    let cluster = try await cluster()
    #expect(try await cluster.run("insert into c values (1, 1), (2, 1), (3, null)") == "INSERT 0 3")
    #expect(await cluster.failure("insert into c values (4, 2), (5, 7)") == missing(7))
    #expect(await cluster.failure("update c set a = 8 where id = 1") == missing(8))
    #expect(try await cluster.query("update c set a = 2 where id = 1 returning id, a") == [["1", "2"]])
    #expect(try await cluster.run("insert into c select id + 10, id from p") == "INSERT 0 3")
    #expect(try await cluster.copyIn("copy c from stdin", [[.integer(20), .integer(3)]]) == "COPY 1")
    #expect(await cluster.failure("insert into c select id + 30, id * 2 from p")?.sqlState == .foreignKeyViolation)
    #expect(try await cluster.query("select count(*) from c") == [["7"]])
  }

  @Test func `A row on the shard of those to which it refers is inserted by one request`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run(
      """
      create table p (id int primary key) with (shard = 1);
      insert into p values (1), (2);
      create table c (id int, a int references p) with (shard = 1);
      """)
    cluster.shards.forgetRequests()
    #expect(
      try await cluster.query("insert into c values (1, 1), (2, 2), (3, null) returning id") == [["1"], ["2"], ["3"]])
    #expect(cluster.shards.requests.count == 1)
    #expect(await cluster.failure("insert into c values (4, 1), (5, 7)") == missing(7))
    #expect(try await cluster.query("select count(*) from c") == [["3"]])
  }

  @Test func `A row to which others refer stays`() async throws {
    let cluster = try await cluster()
    try await cluster.run("insert into c values (1, 1)")
    #expect(await cluster.failure("delete from p where id = 1") == referenced(1))
    #expect(await cluster.failure("update p set id = 9 where id = 1") == referenced(1))
    #expect(try await cluster.run("update p set name = 'x', id = 1 where id = 1") == "UPDATE 1")
    #expect(try await cluster.run("update p set id = 9 where id = 2") == "UPDATE 1")
    #expect(
      try await cluster.query("delete from p where id > 1 returning id, name") == [["3", "three"], ["9", "two"]])
    #expect(try await cluster.query("select id from p") == [["1"]])
  }

  @Test func `Deferred checks wait for the end of the transaction`() async throws {
    let cluster = try await cluster("deferrable initially deferred")
    try await cluster.run("begin; insert into c values (1, 7), (2, 8)")
    try await cluster.run("insert into p values (7, 'seven'); delete from c where id = 2; commit")
    #expect(try await cluster.query("select * from c") == [["1", "7"]])
    try await cluster.run("begin; insert into c values (3, 8)")
    #expect(await cluster.failure("commit") == missing(8))
    #expect(try await cluster.query("select * from c") == [["1", "7"]])
    // What a savepoint takes back needs no check.
    try await cluster.run(
      "begin; savepoint s; insert into c values (3, 8); rollback to s; insert into c values (4, 1); commit")
    try await cluster.run("begin; delete from p where id = 7")
    #expect(await cluster.failure("set constraints all immediate") == referenced(7))
    try await cluster.run("rollback; begin; set constraints c_a_fkey immediate")
    #expect(await cluster.failure("insert into c values (5, 8)") == missing(8))
    try await cluster.run("rollback")
    #expect(await cluster.failure("insert into c values (5, 8)") == missing(8))
    #expect(try await cluster.query("select * from c order by id") == [["1", "7"], ["4", "1"]])
  }

  @Test func `Several columns, all or none of them null`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run(
      """
      create table p (a int, b text, primary key (a, b)) partition by hash (a);
      create table p0 partition of p for values with (modulus 2, remainder 0) with (shard = 1);
      create table p1 partition of p for values with (modulus 2, remainder 1) with (shard = 2);
      insert into p select n, 'k' || n from generate_series(1, 9) n;
      create table c (id int primary key, x int, y text, foreign key (x, y) references p match full);
      insert into c values (1, 1, 'k1'), (2, 2, 'k2'), (3, null, null);
      """)
    #expect(
      await cluster.failure("insert into c values (4, 1, null)")?.detail
        == "MATCH FULL does not allow mixing of null and nonnull key values.")
    #expect(
      await cluster.failure("insert into c values (4, 1, 'k2')")?.detail
        == "Key (x, y)=(1, k2) is not present in table \"p\".")
    #expect(await cluster.failure("delete from p")?.sqlState == .foreignKeyViolation)
    #expect(try await cluster.run("delete from p where a > 2") == "DELETE 7")
  }

  @Test func `ALTER TABLE looks at the rows`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run(
      """
      create table p (id int primary key); insert into p values (1);
      create table c (a int); insert into c values (1), (null), (2);
      """)
    #expect(await cluster.failure("alter table c add foreign key (a) references p") == missing(2))
    try await cluster.run("alter table c add constraint k foreign key (a) references p not valid")
    #expect(await cluster.failure("insert into c values (3)")?.constraint == "k")
    #expect(await cluster.failure("alter table c validate constraint k")?.constraint == "k")
    try await cluster.run("delete from c where a = 2; alter table c validate constraint k")
    #expect(
      try await cluster.query(
        "select conname, convalidated, pg_get_constraintdef(oid) from pg_constraint where contype = 'f'")
        == [["k", "t", "FOREIGN KEY (a) REFERENCES p(id)"]])
    try await cluster.run("alter table c drop constraint k; insert into c values (3)")
  }
}
