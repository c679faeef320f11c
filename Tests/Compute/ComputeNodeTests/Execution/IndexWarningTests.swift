import EventLoop
import SQLTypes
import SessionModel
import Testing

@Suite(.stopsClusters) @LoopActor struct IndexWarningTests {
  @Test func `CREATE INDEX warns about the queries that it will not serve`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run(#"create table t (a int[], r int4range, plain text, word text collate "sv-x-icu")"#)
    try await cluster.run("create table pairs (x int, y int, a int[], primary key (x, y))")
    try await cluster.run(#"create table lists (plain text[], words text[] collate "sv-x-icu")"#)
    let order = "It sorts these values by code point. Searches with = can use the index."
    let cases: [(String, [String?])] = [
      ("t using gin (a)", []), ("t (plain)", []), ("t (word text_pattern_ops)", []), (#"t (word collate "C")"#, []),
      ("t using gin (a) where plain = ''", []),
      ("pairs using gin (a)", []),
      ("t using gist (r)", []),
      (
        "t using spgist (plain)",
        ["Queries use only GIN indexes on jsonb or arrays, and indexes of ranges or for text search."]
      ),
      ("t (word)", []), (#"t (plain collate "sv-x-icu")"#, []),
      ("lists (words)", [order]), (#"lists (plain collate "sv-x-icu")"#, [order]),
    ]
    for (index, details) in cases {
      let known = cluster.client.notices.count
      try await cluster.run("create index on \(index)")
      #expect(cluster.client.notices.dropFirst(known).map(\.fields.detail) == details, "\(index)")
    }
  }
}
