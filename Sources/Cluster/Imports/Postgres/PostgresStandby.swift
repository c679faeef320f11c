import SQLTypes

/// A physical standby, which gives the snapshots instead of its primary.
struct PostgresStandby {
  let database: PostgresDatabase

  init(_ address: ServerAddress, _ sockets: Sockets) throws { database = try PostgresDatabase(address, sockets) }

  func findings(of primary: PostgresDatabase) throws -> [ImportFinding] {
    let (name, identity) = (database.address.text, "SELECT system_identifier FROM pg_control_system()")
    guard try database.text("SELECT pg_is_in_recovery()") == "t", try database.text(identity) == primary.text(identity)
    else { return [.obstacle("\(name) is no standby of the source.")] }
    let needs = [
      (
        "current_setting('hot_standby_feedback') = 'on'",
        "Set hot_standby_feedback = on at \(name), or it ends the copy."
      ),
      (
        "has_function_privilege('pg_wal_replay_pause()', 'EXECUTE') AND has_function_privilege('pg_wal_replay_resume()', 'EXECUTE')",
        "The user needs EXECUTE on pg_wal_replay_pause and pg_wal_replay_resume."
      ),
    ]
    return try needs.filter { try database.text("SELECT " + $0.0) != "t" }.map { .obstacle($0.1) }
  }

  /// A moment that is not before the LSN. The replay stands for some milliseconds, so that its position is the snapshot's.
  func snapshot(after lsn: UInt64) throws -> (name: String, lsn: UInt64, holder: AnyObject) {
    // An earlier attempt may have been interrupted.
    try database.run("SELECT pg_wal_replay_resume()")
    try wait(until: "pg_last_wal_replay_lsn() >= '\(LSNText.text(lsn))'")
    try database.run("SELECT pg_wal_replay_pause()")
    defer { _ = try? PostgresDatabase(database.address, Sockets()).run("SELECT pg_wal_replay_resume()") }
    try wait(until: "pg_get_wal_replay_pause_state() = 'paused'")
    try database.run("BEGIN ISOLATION LEVEL REPEATABLE READ")
    let row = try database.texts("SELECT pg_export_snapshot(), pg_last_wal_replay_lsn()")[0]
    return (row[0], LSNText.value(row[1]) ?? lsn, database)
  }

  private func wait(until condition: String) throws {
    let deadline = nowMilliseconds + 30_000
    while try database.text("SELECT " + condition) != "t" {
      guard nowMilliseconds < deadline else {
        throw ImportFailure("the standby \(database.address.text) is more than 30 s behind", .retry)
      }
      try database.sockets.sleep(milliseconds: 5)
    }
  }
}
