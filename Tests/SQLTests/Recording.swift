import Foundation
import Testing

/// Writes the answers into a file. `tools/test-sql --record` starts an empty peer and passes its port.
struct Recording {
  static let port = ProcessInfo.processInfo.environment["KUNLOG_SQL_PEER_PORT"].flatMap { Int($0) }

  @Test(.enabled(if: port != nil, "only with tools/test-sql --record"))
  func record() async throws {
    if Case.selected.isEmpty, !RuleFiles.selected.isEmpty {
      for failure in try await RuleFiles.failures(isRecording: true) { Issue.record("\(failure)") }
      return
    }
    var source = try #require(Case.selected.first)
    var file = try source.read()
    for condition in Set(file.statements.flatMap(\.differences).map(\.condition)) {
      source.layout = condition.flatMap(Layout.init) ?? .spread
      let answers = try await Self.ownAnswers(file, source, isPrepared: condition == "prepared")
      for (index, statement) in file.statements.enumerated() {
        for (place, difference) in statement.differences.enumerated() where difference.condition == condition {
          file.statements[index].differences[place].answer = answers[index]
        }
      }
    }
    source.layout = .spread
    let answers =
      source.folder == .kunlog
      ? try await Self.ownAnswers(file, source, isPrepared: false) : try Self.peerAnswers(file, source.folder)
    for index in answers.indices { file.statements[index].answer = answers[index] }
    try file.text.write(toFile: source.path, atomically: true, encoding: .utf8)
  }

  private static func ownAnswers(_ file: SQLFile, _ source: Case, isPrepared: Bool) async throws -> [Answer] {
    let server = source.layout == .mysqlShard ? try await MySQLShardRun.newServer() : nil
    defer { server?.stop() }
    return try await source.onCluster(isPrepared: isPrepared, server: server) { sessions in
      try file.statements.map { try sessions.run($0) }
    }
  }

  private static func peerAnswers(_ file: SQLFile, _ folder: Folder) throws -> [Answer] {
    let sessions = Sessions(folder, at: Address(host: "127.0.0.1", port: port ?? 0))
    return try file.statements.map { statement in
      // What Kunlog refuses must leave nothing in PostgreSQL either, or later answers would differ too.
      let client = try sessions.client(of: statement)
      let isRefused = statement.differences.contains { $0.condition == nil && $0.answer.isError }
      let isUndone = isRefused && folder == .postgresql && !client.isInBlock
      if isUndone { try client.require("BEGIN") }
      let answer = try sessions.run(statement)
      if isUndone { try client.require("ROLLBACK") }
      return answer
    }
  }
}
