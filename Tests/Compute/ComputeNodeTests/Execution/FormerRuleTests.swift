import EventLoop
import Metadata
import SQLTypes
import Testing

@Suite(.stopsClusters) @LoopActor struct FormerRuleTests {
  @Test func `A rule from before feature level 29 runs for each row and reads its serial key, also after a dump`()
    async throws
  {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (id serial, v int); create table total as select 0 as n")
    try await cluster.run("create rule added as on insert to t do update total set n = n + new.id")
    let id = try #require(try await cluster.query("select oid from pg_rewrite where rulename = 'added'").first?[0])
    _ = try await cluster.metadata.append(
      AppendRequest(principal: "test", commands: [.setSetting(name: "sql.former_rules", value: id)]))
    // A definition makes the session catch up with the metadata log.
    try await cluster.run("create table other (id int)")
    try await cluster.run("insert into t (v) values (0), (0), (0)")
    #expect(try await cluster.query("select n from total") == [["6"]])

    let dumped = try #require(try await cluster.query("select pg_get_ruledef(\(id))").first?[0])
    #expect(dumped.contains(" DO /* kunlog: for each row */ update "))
    try await cluster.run("drop rule added on t")
    try await cluster.run(dumped)
    try await cluster.run("insert into t (v) values (0), (0)")
    #expect(try await cluster.query("select n from total") == [["15"]])
  }
}
