/// A session with Kunlog or with its peer. Calls block.
protocol SQLClient: AnyObject {
  /// Runs one message.
  /// - Parameter mayWait: answers `Answer.waits` if the statement waits for another session.
  func run(_ sql: String, copyLines: [String]?, isPrepared: Bool, mayWait: Bool) throws(ClientFailure) -> Answer
  /// The same, with rows that are ordered if those of `query` are.
  func run(_ sql: String, like query: String) throws(ClientFailure) -> Answer
  /// The answer to the statement that waited.
  func lateAnswer() throws(ClientFailure) -> Answer
  /// The statements that make a table with hash partitions, instead of `sql`.
  func partitioned(_ sql: String, name: String, key: String) -> [String]
  /// Whether definitions are part of an open transaction.
  var isInBlock: Bool { get }
}

extension SQLClient {
  func run(_ sql: String, isPrepared: Bool = false) throws(ClientFailure) -> Answer {
    try run(sql, copyLines: nil, isPrepared: isPrepared, mayWait: false)
  }

  func run(_ sql: String, like query: String) throws(ClientFailure) -> Answer { try run(sql) }

  /// For statements of the runner itself.
  func require(_ sql: String) throws(ClientFailure) {
    let answer = try run(sql)
    if answer.isError { throw ClientFailure("\(sql): \(answer.lines.joined())") }
  }
}

/// The session is lost, or the server does not answer: the file cannot go on.
struct ClientFailure: Error, CustomStringConvertible {
  /// How long any statement may take. It only ends a test that would hang.
  static let timeoutSeconds = 120

  var description: String

  init(_ description: String) { self.description = description }
}

/// Where a server listens.
struct Address {
  var host: String
  var port: Int
}
