/// The sessions of one file at one server. Each is opened at its first statement.
final class Sessions {
  private let folder: Folder
  private let address: Address
  private let layout: Layout
  private let isPrepared: Bool
  let splitter: Splitter?
  private let detour: Detour?
  private var waiting = 0
  private var clients: [String: any SQLClient] = [:]

  init(
    _ folder: Folder, at address: Address, layout: Layout = .spread, isPrepared: Bool = false,
    splitter: Splitter? = nil,
    detour: Detour? = nil
  ) {
    (self.splitter, self.detour) = (splitter, detour)
    (self.folder, self.address, self.layout, self.isPrepared) = (folder, address, layout, isPrepared)
  }

  func client(of statement: SQLFile.Statement) throws(ClientFailure) -> any SQLClient {
    if let client = clients[statement.session] { return client }
    let client: any SQLClient =
      folder == .mysql
      ? try MySQLClient(address, user: statement.user) : try PostgresClient(address, user: statement.user)
    clients[statement.session] = client
    return client
  }

  /// - Parameter wrapper: with the answer that the statement should have.
  func run(_ statement: SQLFile.Statement, in wrapper: (Wrapper, Answer)? = nil) throws(ClientFailure) -> Answer {
    let client = try client(of: statement)
    defer { waiting += statement.isLateAnswer ? -1 : statement.isExpectedToWait ? 1 : 0 }
    if statement.isLateAnswer { return try client.lateAnswer() }
    if waiting == 0, !["create", "insert"].contains(statement.text.prefix(6).lowercased()),
      !clients.values.contains(where: \.isInBlock)
    {
      try splitter?.splitNewTables()
    }
    if layout == .partitions, !statement.staysUnpartitioned, let answer = try partition(statement.text, client) {
      return answer
    }
    if let (wrapper, expected) = wrapper {
      if let answer = try wrapper.run(statement, expected: expected, on: client) { return answer }
      if waiting == 0, let answer = try detour?.run(statement, in: wrapper, expected: expected, on: client) {
        return answer
      }
    }
    return try client.run(
      statement.text, copyLines: statement.copyLines, isPrepared: isPrepared && !statement.isJoined,
      mayWait: statement.isExpectedToWait)
  }

  /// Makes a table with partitions; nil if the statement makes no table, or none that can have them.
  private func partition(_ sql: String, _ client: any SQLClient) throws(ClientFailure) -> Answer? {
    guard let (name, key) = Layout.createdTable(sql) else { return nil }
    let statements = client.partitioned(sql, name: name, key: key)
    // A refusal must not fail the block. In MySQL's dialect a definition commits first.
    let hasSavepoint = client.isInBlock && folder != .mysql
    if hasSavepoint, try client.run("SAVEPOINT layout").isError { return nil }
    let answer = try client.run(statements[0], isPrepared: isPrepared)
    if answer.isError {
      if hasSavepoint { try client.require("ROLLBACK TO layout") }
      return nil
    }
    for statement in statements.dropFirst() { try client.require(statement) }
    return answer
  }
}
