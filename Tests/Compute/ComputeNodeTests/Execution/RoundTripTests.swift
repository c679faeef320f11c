import EventLoop
import Testing

/// Row-by-row work whose requests to shards must not grow with its rows.
@Suite(.stopsClusters) @LoopActor struct RoundTripTests {
  @Test(arguments: [
    ("select sum(by_key(id / 2)) from wallet", 200), ("select sum(by_sum(id)) from wallet", 200),
    ("update wallet set balance = by_key(id / 2 + 1)", 200),
    ("insert into wallet select -g, by_key(g) from generate_series(1, 200) g", 400),
    (
      """
      do $$ begin for g in 1..200 loop
        begin insert into wallet values (2 * g, 0); exception when unique_violation then null; end;
      end loop; end $$
      """, 300
    ),
  ])
  func `It takes a few requests`(sql: String, rows: Int) async throws {
    let cluster = try await SQLCluster()
    try await cluster.run(
      """
      create table wallet (id int primary key, balance bigint);
      insert into wallet select g, g from generate_series(1, 200) g;
      create function by_key(wanted int) returns bigint stable language plpgsql
        as 'begin return (select balance from wallet where id = wanted); end';
      create function by_sum(int) returns bigint stable language sql as 'select sum(balance) from wallet where id = $1'
      """)
    cluster.shards.forgetRequests()
    try await cluster.run(sql)
    #expect(cluster.shards.requests.count < 10)
    #expect(try await cluster.query("select count(*) from wallet") == [["\(rows)"]])
  }

  @Test func `A loop's query shares a request with the write before it`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run(
      "create table wallet (id int primary key, balance bigint); insert into wallet select g, 1 from generate_series(1, 200) g"
    )
    cluster.shards.forgetRequests()
    try await cluster.run(
      """
      do $$ declare v bigint; begin for g in 1..199 loop
        select balance into v from wallet where id = g; update wallet set balance = v + 1 where id = g + 1;
      end loop; end $$
      """)
    #expect(cluster.shards.requests.count < 210)
    #expect(try await cluster.query("select balance from wallet where id = 200") == [["200"]])
  }
}
