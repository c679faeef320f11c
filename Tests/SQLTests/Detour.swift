import TestCluster

/// Runs statements with a stale route at one of their requests. Each must give its answer, or fail with 40001 and leave nothing.
struct Detour {
  let routes: StaleRoutes
  /// The request that is refused first. After each 40001 the statement runs again, and the next one is refused.
  let firstRequest: Int

  /// These end or change a transaction, which a second run cannot repeat.
  private static let controls: Set = [
    "begin", "start", "commit", "end", "rollback", "abort", "savepoint", "release", "transaction", "lock", "unlock",
  ]

  /// nil if the statement cannot run twice.
  func run(_ statement: SQLFile.Statement, expected: Answer, on client: any SQLClient) throws(ClientFailure) -> Answer?
  {
    let verbs = statement.text.split(separator: ";").flatMap { String($0).outline.words.prefix(2) }
    guard Self.controls.isDisjoint(with: verbs), !statement.isExpectedToWait, !expected.asksForRetry,
      !statement.isObserver
    else { return nil }
    let isInBlock = client.isInBlock
    // In MySQL's dialect, 40001 ends the whole block.
    if isInBlock, client is MySQLClient { return nil }
    if isInBlock, try client.run("SAVEPOINT detour").isError { return nil }
    var request = firstRequest
    while true {
      onLoop { [request] in routes.refuse(request: request) }
      let answer = try client.run(statement.text, copyLines: statement.copyLines, isPrepared: false, mayWait: false)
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
