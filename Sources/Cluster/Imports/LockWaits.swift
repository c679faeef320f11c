extension Sockets {
  /// Repeats the body while its lock requests time out. Meanwhile the import's status says what it waits for.
  ///
  /// A waiting request makes the application's statements queue behind it, so the pauses between attempts grow.
  func retryingLocks<Value>(
    for subject: @autoclosure () -> String, attempts: Int = .max, pauses: Bool = true,
    _ body: (_ attempt: Int) throws -> Value
  ) throws -> Value {
    var attempt = 0
    while true {
      do {
        let value = try body(attempt)
        if attempt > 0 { try showWait(nil) }
        return value
      } catch let failure as ImportFailure where failure.cause == .lock {
        attempt += 1
        guard attempt < attempts else { throw ImportFailure("timed out waiting for \(subject())", .retry) }
        try showWait("waiting for \(subject())")
        if pauses { try sleep(milliseconds: min(attempt, 4) * 1000) }
      }
    }
  }
}

extension Database {
  /// For a reader of a snapshot: holds the table's weakest lock while the body runs, and no longer. DDL that waited for the
  /// end of the snapshot would block the application.
  func reading(_ table: ImportedTable, _ body: () throws -> Void) throws {
    try run("SAVEPOINT reading")
    try sockets.retryingLocks(for: "a lock on \(table.text) at \(address.text), to read it") { attempt in
      if attempt > 0 { try run("ROLLBACK TO SAVEPOINT reading") }
      try run("SELECT 1 FROM \(ownRows(of: table)) LIMIT 0")
    }
    try body()
    try run("ROLLBACK TO SAVEPOINT reading")
    try run("RELEASE SAVEPOINT reading")
  }
}
