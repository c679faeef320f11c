import EventLoop
import Execution
import Metadata
import SQLOptimizer
import SQLTypes
import Testing

@Suite(.stopsClusters) @LoopActor struct StatisticsTests {
  @Test func `A table is analysed by itself after many changes, unless that is switched off`() async throws {
    let cluster = try await SQLCluster()
    let keeper = cluster.maintenance.statistics
    keeper.delayMilliseconds = 10
    keeper.start(cluster.host, dialect: .postgres)
    defer { keeper.stop() }
    try await cluster.run("create table few (n int); create table off (n int) with (autovacuum_enabled = off)")
    try await cluster.run("create table many (n int)")
    for (table, rows) in [("few", 100), ("off", 900), ("many", 900)] {
      try await cluster.run("insert into \(table) select g from generate_series(1, \(rows)) g")
    }
    let sql = "select relname, n_live_tup from pg_stat_user_tables where last_autoanalyze is not null"
    for _ in 0..<3000 where cluster.metadata.image.allAttachments.isEmpty { try await loopSleep(milliseconds: 10) }
    #expect(try await cluster.query(sql) == [["many", "900"]])
    // Its session has let go of the table.
    try await cluster.run("set lock_timeout = '30s'; drop table many")
  }

  @Test func `A sample tells a key from a column of few values`() {
    var (key, kind) = (ColumnSample(), ColumnSample())
    for row in 0..<1000 {
      key.add(.integer(Int64(row)))
      kind.add(row % 4 == 0 ? .null : .text("kind\(row % 3)"))
    }
    #expect(
      key.statistics(of: ColumnDefinition(name: "id", type: .int4), tableRows: 1_000_000)
        == .init(name: "id", distinctCount: 1_000_000, nullCount: 0, widthBytes: 4))
    #expect(
      kind.statistics(of: ColumnDefinition(name: "kind", type: .text), tableRows: 1_000_000)
        == .init(name: "kind", distinctCount: 3, nullCount: 250_000, widthBytes: 6))
  }

  @Test func `Statistics are read as they were written, and other texts are none`() {
    let column = TableStatistics.Column(name: " a b é", distinctCount: 3, nullCount: 0, widthBytes: 8)
    let statistics = TableStatistics(rowCount: 7, timeMicroseconds: -1, isAutomatic: true, columns: [column])
    #expect(statistics.text == "7 -1 automatic\n3 0 8  a b é")
    #expect(TableStatistics(text: statistics.text) == statistics)
    for text in ["", "7", "-7 1 manual", "7 1 manual\n3 0 8", "7 1 manual\nx 0 8 a"] {
      #expect(TableStatistics(text: text) == nil)
    }
  }
}
