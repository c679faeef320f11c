import EventLoop
import Execution
import PostgresWire
import SQLTypes
import Testing

/// Small things that tools look at, as PostgreSQL 15 has them.
@Suite(.stopsClusters) @LoopActor struct ConformityTests {
  @Test func `EXPLAIN (FORMAT JSON) answers one document of type json`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (a int primary key) with (shard = 2)")
    let rows = try await cluster.query("explain (format json) select a from t where a = 1 for update")
    #expect(
      rows == [
        [
          #"""
          [
            {
              "Plan": {
                "Node Type": "Remote Query",
                "Shard": 2,
                "Tier": 1,
                "Startup Cost": 0.00,
                "Total Cost": 0.05,
                "Plan Rows": 1,
                "Plan Width": 16,
                "Remote SQL": "SELECT r0.\"a\" AS c1, 1 AS c2, r0.\"a\" AS c3 FROM \"t1\" AS r0 WHERE (r0.\"a\" = ?1)",
                "Row Locks": "FOR UPDATE on t",
                "Plans": [
                  {
                    "Node Type": "Index Scan",
                    "Relation Name": "t",
                    "Index Name": "t_pkey",
                    "Startup Cost": 0.00,
                    "Total Cost": 0.05,
                    "Plan Rows": 1,
                    "Plan Width": 16,
                    "Index Cond": "(a=?)"
                  }
                ]
              }
            }
          ]
          """#
        ]
      ])
    let parsed = try await cluster.session.parse("explain (format json) select 1", parameterTypes: [])
    #expect(parsed.columns?.map(\.type) == [.json])
    let unknown = await cluster.failure("explain (format nothing) select 1")
    #expect(unknown?.sqlState == .invalidParameterValue)
    #expect(unknown?.message == "unrecognized value for EXPLAIN option \"format\": \"nothing\"")
    #expect(unknown?.position == 10)
  }

  @Test func `A transaction has a number, which no other has`() async throws {
    let cluster = try await SQLCluster()
    let numbers = try await cluster.query("select txid_current(), txid_current()")[0]
    #expect(numbers[0] == numbers[1])
    let later = try await cluster.query("select txid_current()")[0][0]
    #expect(Int64(later ?? "") ?? 0 > Int64(numbers[0] ?? "") ?? .max)
    try await cluster.run("begin")
    let first = try await cluster.query("select txid_current()")
    #expect(try await cluster.query("select txid_current()") == first)
  }
}
