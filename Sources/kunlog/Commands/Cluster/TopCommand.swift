import ArgumentParser
import CommandSupport
import EventLoop
import Glibc
import Metadata
import OperationsWire
import ProtocolOperations

/// `kunlog top`.
struct TopCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "top", abstract: "Show the sessions of all compute nodes, and the statements that take the most time.")

  @OptionGroup var cluster: ClusterOptions
  @Option(name: .long, help: "Seconds between refreshes.")
  var every: UInt8 = 1
  @Option(name: .long, help: "Exit after this many refreshes (default: unlimited in a terminal, otherwise 1).")
  var count: UInt?

  private static let rows = 12

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    let channels = NodeChannels(tls: try cluster.tls())
    defer {
      client.stop()
      channels.close()
    }
    var before: (statements: [[String]: NodeActivity.Statement], at: UInt64)?
    for _ in 0...(count ?? (isatty(1) == 1 ? .max : 1)) {
      if before != nil { try await loopSleep(milliseconds: max(1, Int(every)) * 1000) }
      let nodes = ComputeLoops(client.image).all
      let answers = await channels.ask(nodes, OperationMethods.activity, .with { $0.withStatements = true }).map(
        \.answer)
      guard before != nil || !answers.isEmpty else {
        throw CommandFailure(description: "No compute node tells its sessions. They tell only admins.")
      }
      let statements = NodeActivity.statements(of: answers)
      defer { before = (statements, Loop.now) }
      guard let before else { continue }
      let sessions = answers.flatMap(\.sessions)
      let head =
        "\(answers.count) of \(nodes.count) compute nodes, \(sessions.count) sessions, \(sessions.count { $0.state == "active" }) active"
      let parts = [
        head, table(sessions), table(statements, since: before.statements, seconds: Double(Loop.now - before.at) / 1e9),
      ]
      StandardStream.output.write((isatty(1) == 1 ? "\u{1b}[H\u{1b}[J" : "") + parts.joined(separator: "\n\n") + "\n")
    }
  }

  @LoopActor
  private func table(_ sessions: [NodeActivity.Session]) -> String {
    var table = TextTable(header: ["pid", "user", "state", "for ms", "statement"])
    for session in sessions.filter({ $0.state != "idle" }).sorted(by: { $0.stateChange < $1.stateChange }).prefix(
      Self.rows)
    {
      table.add([
        "\(session.pid)", line(session.user), session.state,
        "\(max(0, Loop.wallClockMicroseconds() - session.stateChange) / 1000)", line(session.query),
      ])
    }
    return table.text
  }

  private func table(
    _ now: [[String]: NodeActivity.Statement], since before: [[String]: NodeActivity.Statement], seconds: Double
  ) -> String {
    let changes = now.map { key, sum in
      (
        query: sum.query, calls: Double(sum.calls) - Double(before[key]?.calls ?? 0),
        time: sum.total - (before[key]?.total ?? 0)
      )
    }
    var table = TextTable(header: ["ms/s", "calls/s", "mean ms", "statement"])
    for change in changes.filter({ $0.calls > 0 }).sorted(by: { $0.time > $1.time }).prefix(Self.rows) {
      table.add(
        [change.time / seconds, change.calls / seconds, change.time / change.calls].map {
          "\(($0 * 10).rounded() / 10)"
        } + [line(change.query)])
    }
    return table.text
  }

  /// Clients' text must not control the terminal.
  private func line(_ text: String) -> String {
    String(
      text.unicodeScalars.split { $0.properties.generalCategory == .control || $0 == " " }.map(String.init).joined(
        separator: " "
      ).prefix(80))
  }
}
