import EventLoop
import Metadata
import SQLTypes
import Testing

/// A cluster that had oid columns before feature level 29. Parameters supply the values as older versions stored them.
@Suite(.stopsClusters) @LoopActor struct FormerOIDTests {
  private func cluster() async throws -> SQLCluster {
    let cluster = try await SQLCluster()
    _ = try await cluster.metadata.append(
      AppendRequest(principal: "test", commands: [.setSetting(name: "sql.former_oids", value: "on")]))
    return cluster
  }

  @Test func `New oids match those that were stored with a sign`() async throws {
    let cluster = try await cluster()
    try await cluster.run("create table old (o oid primary key); create table new (o oid references old)")
    try await cluster.run("insert into old values ($1)", [.integer(-1)])
    #expect(await cluster.failure("insert into old values (-1)")?.sqlState == .uniqueViolation)
    try await cluster.run("insert into new values (-1)")
    #expect(try await cluster.query("select count(*) from old join new using (o)") == [["1"]])
  }

  @Test func `A change of type is refused if shards would look up the names in an array`() async throws {
    let cluster = try await cluster()
    try await cluster.run("create table u (a regclass[], b text[])")
    try await cluster.run("insert into u values ('{u}', '{u}')")
    for change in ["a type oid[]", "a type text using array_to_string(a, '')", "b type regclass[] using b::regclass[]"]
    {
      #expect(await cluster.failure("alter table u alter \(change)")?.sqlState == .featureNotSupported)
    }
  }

  @Test func `A key finds a composite value that was stored with a name`() async throws {
    let cluster = try await cluster()
    try await cluster.run("create type pair as (r regclass, n int)")
    try await cluster.run("create table t (p pair primary key, v int)")
    try await cluster.run("insert into t values ($1, 1)", [.text("(t,1)")])
    try await cluster.run("insert into t values ('(t,2)', 2)")
    #expect(await cluster.failure("insert into t values ('(t,1)', 3)")?.sqlState == .uniqueViolation)
    #expect(await cluster.failure("update t set p = '(t,1)' where v = 2")?.sqlState == .uniqueViolation)
    try await cluster.run("insert into t values ('(t,1)', 4) on conflict (p) do update set v = excluded.v")
    #expect(try await cluster.query("select p::text, v from t order by v") == [["(t,2)", "2"], ["(t,1)", "4"]])
    try await cluster.run("create table child (p pair references t on delete cascade)")
    try await cluster.run("insert into child values ('(t,1)'), ('(t,2)')")
    #expect(await cluster.failure("insert into child values ('(t,3)')")?.sqlState == .foreignKeyViolation)
    try await cluster.run("delete from t where v = 4")
    #expect(try await cluster.query("select p::text from child") == [["(t,2)"]])
  }
}
