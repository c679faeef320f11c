import Coordination
import EventLoop
import Execution
import Metadata
import PostgresWire
import SQLTypes
import SessionModel
import Testing

@Suite(.stopsClusters) @LoopActor struct SessionStateTests {
  @Test func `Shards whose clocks are behind commit nothing into a snapshot that they were not read at`() async throws {
    let cluster = try await SQLCluster()
    let ahead = Timestamp(metadataIndex: cluster.metadata.image.index, microseconds: .max / 2)
    cluster.shards.observe(ahead)
    // The second snapshot asks for the clocks that the first has left.
    for _ in 1...2 { try await cluster.run("begin isolation level repeatable read; select 1; commit") }
    #expect(cluster.metadata.image.shards.keys.allSatisfy { cluster.shards.askedClock(of: $0) >= ahead })
  }

  @Test func `Settings are shown as PostgreSQL shows them`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("set statement_timeout = 1500; show statement_timeout")
    #expect(cluster.rows == [["1500ms"]])
    try await cluster.run("set statement_timeout to '2min'; show statement_timeout")
    #expect(cluster.rows == [["2min"]])
    try await cluster.run("show transaction isolation level")
    #expect(cluster.rows == [["read committed"]])
    try await cluster.run("set search_path to app, \"Odd Name\", public; show search_path")
    #expect(cluster.rows == [["app, \"Odd Name\", public"]])
  }

  @Test func `Time zones are those of the system`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("set time zone 'Europe/Berlin'; show timezone")
    #expect(cluster.rows == [["Europe/Berlin"]])
    #expect(cluster.client.settings["TimeZone"] == "Europe/Berlin")
    #expect(await cluster.failure("set time zone 'Europe/../Berlin'")?.sqlState == .invalidParameterValue)
    try await cluster.run("reset timezone; show timezone")
    #expect(cluster.rows == [["UTC"]])
  }

  @Test func `An unknown setting is refused, a custom one is kept`() async throws {
    let cluster = try await SQLCluster()
    #expect(
      await cluster.failure("set nonsense = 1")
        == SQLError(.undefinedObject, "unrecognized configuration parameter \"nonsense\""))
    try await cluster.run("set app.name = 'x'; show app.name")
    #expect(cluster.rows == [["x"]])
    #expect(await cluster.failure("set server_version = '9'")?.sqlState == .cantChangeRuntimeParameter)
    #expect(
      await cluster.failure("set max_connections = 5")
        == SQLError(.cantChangeRuntimeParameter, "parameter \"max_connections\" cannot be changed"))
    try await cluster.run("show max_connections")
    #expect(cluster.rows == [["200"]])
  }

  @Test func `The client's encoding is known by all of its names`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("set client_encoding = 'iso-8859-1'; show client_encoding")
    #expect(cluster.rows == [["LATIN1"]])
    #expect(cluster.client.settings["client_encoding"] == "LATIN1")
    #expect(
      await cluster.failure("set client_encoding = 'klingon'")
        == SQLError(.invalidParameterValue, "invalid value for parameter \"client_encoding\": \"klingon\""))
  }

  /// As PostgreSQL 15 answers them one after another.
  @Test func `DateStyle keeps what a new value does not say`() async throws {
    let cluster = try await SQLCluster()
    for (value, shown) in [
      ("german", "German, DMY"), ("iso", "ISO, DMY"), ("default", "ISO, MDY"), ("sql, dmy", "SQL, DMY"),
      ("ymd", "SQL, YMD"),
      ("", "SQL, YMD"), ("Euro,Postgresfoo", "Postgres, DMY"), ("german, mdy", "German, MDY"),
    ] {
      try await cluster.run("set datestyle = '\(value)'; show datestyle")
      #expect(cluster.rows == [[shown]], "after \(value)")
    }
    #expect(await cluster.failure("set datestyle = 'banana'")?.detail == "Unrecognized key word: \"banana\".")
    #expect(
      await cluster.failure("set datestyle = 'iso, sql'")?.detail == "Conflicting \"datestyle\" specifications.")
    try await cluster.run("set intervalstyle = 'ISO_8601'; show intervalstyle")
    #expect(cluster.rows == [["iso_8601"]])
  }

  @Test func `Reported settings reach the client when the session opens and when they change`() async throws {
    let cluster = try await SQLCluster()
    #expect(cluster.client.settings["server_encoding"] == "UTF8")
    #expect(cluster.client.settings["is_superuser"] == "on")
    try await cluster.run("set application_name = 'test'")
    #expect(cluster.client.settings["application_name"] == "test")
  }

  @Test func `A failed block undoes SET, and SET LOCAL ends with its transaction`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("begin; set work_mem = '1MB'; rollback; show work_mem")
    #expect(cluster.rows == [["256MB"]])
    try await cluster.run("begin; set local work_mem = '2MB'")
    try await cluster.run("show work_mem")
    #expect(cluster.rows == [["2MB"]])
    try await cluster.run("commit; show work_mem")
    #expect(cluster.rows == [["256MB"]])
  }

  @Test func `A failed block takes nothing but its end`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("begin")
    #expect(cluster.session.transactionStatus == .inTransaction)
    #expect(await cluster.failure("show nonsense")?.sqlState == .undefinedObject)
    #expect(cluster.session.transactionStatus == .failed)
    #expect(
      await cluster.failure("show work_mem")
        == SQLError(
          .inFailedSQLTransaction, "current transaction is aborted, commands ignored until end of transaction block"))
    #expect(try await cluster.run("commit") == "ROLLBACK")
    #expect(cluster.session.transactionStatus == .idle)
  }

  @Test func `Transaction commands outside and inside of a block warn`() async throws {
    let cluster = try await SQLCluster()
    #expect(try await cluster.run("commit") == "COMMIT")
    #expect(try await cluster.run("begin") == "BEGIN")
    #expect(try await cluster.run("begin") == "BEGIN")
    #expect(
      cluster.client.notices.map(\.fields.message) == [
        "there is no transaction in progress", "there is already a transaction in progress",
      ])
  }

  /// As PostgreSQL 15 answers, whose errors these are.
  @Test func `A transaction's modes change as long as nothing rests on them`() async throws {
    let cluster = try await SQLCluster()
    func shown(_ name: String) async throws -> String? {
      try await cluster.query("show \(name)")[0][0]
    }
    try await cluster.run("begin read only")
    try await cluster.run("set transaction read write; savepoint s; set transaction read only")
    #expect(
      await cluster.failure("set transaction read write")
        == SQLError(.activeSQLTransaction, "cannot set transaction read-write mode inside a read-only transaction"))
    try await cluster.run("rollback to s")
    #expect(try await shown("transaction_read_only") == "off")
    try await cluster.run("set transaction read only; release s")
    #expect(try await shown("transaction_read_only") == "off")
    try await cluster.run("rollback")
    try await cluster.run("begin isolation level repeatable read, deferrable")
    #expect(try await shown("transaction_deferrable") == "on")
    try await cluster.run("commit and chain")
    #expect(try await shown("transaction_deferrable") == "on")
    #expect(try await shown("transaction_isolation") == "repeatable read")
    try await cluster.run("savepoint s")
    #expect(
      await cluster.failure("set transaction isolation level read committed")
        == SQLError(.activeSQLTransaction, "SET TRANSACTION ISOLATION LEVEL must not be called in a subtransaction"))
    try await cluster.run("rollback")
    #expect(try await shown("transaction_deferrable") == "off")
  }

  @Test func `The statements of one query are in a block of their own`() async throws {
    let cluster = try await SQLCluster()
    let vacuum = SQLError(.activeSQLTransaction, "VACUUM cannot run inside a transaction block")
    #expect(await cluster.failure("show work_mem; vacuum") == vacuum)
    #expect(await cluster.failure("show work_mem; commit; vacuum") == vacuum)
    #expect(try await cluster.run("vacuum") == "VACUUM")
    try await cluster.run("set transaction read only; show transaction_read_only")
    #expect(cluster.rows == [["on"]])
    #expect(cluster.client.notices.map(\.fields.message) == ["there is no transaction in progress"])
  }

  @Test func `A failed block goes on from a savepoint, with the settings of that moment`() async throws {
    let cluster = try await SQLCluster()
    #expect(
      await cluster.failure("savepoint a")
        == SQLError(.noActiveSQLTransaction, "SAVEPOINT can only be used in transaction blocks"))
    try await cluster.run("begin; set work_mem = '2MB'; savepoint a; set work_mem = '3MB'")
    #expect(
      await cluster.failure("rollback to b")
        == SQLError(.invalidSavepointSpecification, "savepoint \"b\" does not exist"))
    #expect(cluster.session.transactionStatus == .failed)
    #expect(await cluster.failure("release a")?.sqlState == .inFailedSQLTransaction)
    #expect(try await cluster.run("rollback to a") == "ROLLBACK")
    #expect(cluster.session.transactionStatus == .inTransaction)
    try await cluster.run("show work_mem")
    #expect(cluster.rows == [["2MB"]])
    #expect(try await cluster.run("release a") == "RELEASE")
    #expect(await cluster.failure("rollback to a")?.sqlState == .invalidSavepointSpecification)
  }

  @Test func `A transaction shows its isolation level; one that only reads defines nothing`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("begin isolation level serializable; show transaction_isolation")
    #expect(cluster.rows == [["serializable"]])
    try await cluster.run("rollback")
    try await cluster.run("begin isolation level repeatable read read only; show transaction_isolation")
    #expect(cluster.rows == [["repeatable read"]])
    #expect(
      await cluster.failure("create table t (a int)")
        == SQLError(.readOnlySQLTransaction, "cannot execute CREATE TABLE in a read-only transaction"))
  }

  @Test func `A client that may not log in gets no session`() async throws {
    let cluster = try await SQLCluster()
    let factory = cluster.factory
    await #expect(throws: SQLError(.invalidCatalogName, "database \"x\" does not exist")) {
      _ = try await factory.makeSession(user: "abc", database: "x", parameters: [], client: cluster.client)
    }
    try await cluster.run("create role quiet")
    await #expect(
      throws: SQLError(.invalidAuthorizationSpecification, "role \"quiet\" is not permitted to log in")
    ) {
      _ = try await factory.makeSession(user: "quiet", database: "postgres", parameters: [], client: cluster.client)
    }
  }
}
