import TestCluster

/// Runs statements with a stale route at one of their requests. Each must give its answer, or fail with 40001 and leave nothing.
struct Detour {
  let routes: StaleRoutes
  /// The request that is refused first. After each 40001 the statement runs again, and the next one is refused.
  let firstRequest: Int

  /// The second request of a statement that follows a write of one request.
  static let secondAfterWrite = 3

  /// These end or change a transaction, which a second run cannot repeat.
  private static let controls: Set = [
    "begin", "start", "commit", "end", "rollback", "abort", "savepoint", "release", "transaction", "lock", "unlock",
  ]

  /// nil if the statement cannot run twice.
  func run(_ statement: SQLFile.Statement, in wrapper: Wrapper, expected: Answer, on client: any SQLClient)
    throws(ClientFailure) -> Answer?
  {
    let verbs = statement.text.split(separator: ";").flatMap { String($0).outline.words.prefix(2) }
    guard Self.controls.isDisjoint(with: verbs), !statement.isExpectedToWait, !expected.asksForRetry,
      !statement.isObserver
    else { return nil }
    guard wrapper == .afterWrite else {
      return try repeating(on: client) { () throws(ClientFailure) in
        try client.run(statement.text, copyLines: statement.copyLines, isPrepared: false, mayWait: false)
      }
    }
    guard ["insert", "update", "delete", "merge"].contains(verbs.first), !statement.isJoined, !expected.isErrorOfText,
      !client.isInBlock
    else { return nil }
    return try runAfterWrite(statement.text, on: client)
  }

  /// nil if the session may not create a table.
  private func runAfterWrite(_ sql: String, on client: any SQLClient) throws(ClientFailure) -> Answer? {
    guard try !client.run("CREATE TABLE public.witness (n int)").isError else { return nil }
    defer { _ = try? client.run("DROP TABLE public.witness") }
    let prepared = try client.run("PREPARE after_write AS \(sql)")
    guard !prepared.isError else { return prepared }
    let both = try repeating(on: client) { () throws(ClientFailure) in
      try client.run("INSERT INTO public.witness VALUES (1); EXECUTE after_write", like: sql)
    }
    try client.require("DEALLOCATE after_write")
    guard let both else { return nil }
    let count = try client.run("SELECT count(*) FROM public.witness").lines.last ?? ""
    guard count == (both.isError ? "0" : "1") else {
      return Answer(lines: both.lines + ["rows of the earlier write: \(count)"])
    }
    return Answer(lines: Array(both.lines.dropFirst()))
  }

  private func repeating(on client: any SQLClient, _ send: () throws(ClientFailure) -> Answer) throws(ClientFailure)
    -> Answer?
  {
    let isInBlock = client.isInBlock
    // In MySQL's dialect, 40001 ends the whole block.
    if isInBlock, client is MySQLClient { return nil }
    if isInBlock, try client.run("SAVEPOINT detour").isError { return nil }
    var request = firstRequest
    while true {
      onLoop { [request] in routes.refuse(request: request) }
      let answer = try send()
      guard onLoop({ routes.stop() }), answer.asksForRetry else {
        if isInBlock, !answer.isError { _ = try client.run("RELEASE SAVEPOINT detour") }
        return answer
      }
      if isInBlock { try client.require("ROLLBACK TO detour") }
      request += 1
    }
  }
}

extension Answer {
  fileprivate var asksForRetry: Bool { isError && lines.last?.prefix { $0 != ":" }.hasSuffix("40001") == true }
}
