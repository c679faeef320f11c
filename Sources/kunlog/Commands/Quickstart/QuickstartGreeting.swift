import CommandSupport
import Deployment
import EventLoop

/// The text shown when a quick start is ready.
enum QuickstartGreeting {
  /// - Parameter logsIn: whether the console's link has the token, and a generated password is shown.
  static func text(layout: ClusterLayout, directory: ClusterDirectory, isDetached: Bool, logsIn: Bool) -> String {
    let compute = layout.processes(role: "compute")
    let ports = compute.compactMap(\.postgresPort).map(String.init).joined(separator: ", ")
    let host = compute.first?.host ?? "127.0.0.1"
    let origin = (try? FileSystem.readText(directory.readyFile)).flatMap(QuickstartPassword.Origin.init) ?? .chosen
    let password =
      switch origin {
      case .standard: "password \(Bootstrap.password)"
      case .generated:
        "password " + ((logsIn ? QuickstartPassword.generated(in: directory) : nil) ?? "in \(directory.passwordFile)")
      case .chosen: "with your password"
      }
    var lines = [
      "Kunlog is ready: \(compute.count) compute nodes listen on \(layout.clientHost ?? host), ports \(ports).",
      "  psql -h \(host) -p \(layout.postgresPort) -U abc postgres      # \(password)",
      "  \(directory.command("cluster status"))",
      "  \(directory.command("log tail"))",
    ]
    lines.insert(
      layout.mysqlPort.map {
        "  mysql -h \(host) -P \($0) -u abc -p\(origin == .standard ? Bootstrap.password : "") public"
      }
        ?? "  (MySQL's clients need a start with --mysql-port.)", at: 2)
    if let link = QuickstartConsole(directory: directory).link(logsIn: logsIn) {
      lines.insert("  The console: \(link)", at: 1)
    }
    if let port = layout.metricsPort {
      lines.append("  curl http://\(host):\(port)/metrics      # of meta-1; docs/guides/monitoring.md")
    }
    if isDetached { lines.append("  \(directory.command("quickstart stop"))") }
    lines += mysqlLines(layout, directory)
    if !isDetached { lines.append("Ctrl-C stops everything.") }
    return lines.joined(separator: "\n")
  }

  private static func mysqlLines(_ layout: ClusterLayout, _ directory: ClusterDirectory) -> [String] {
    guard let first = layout.ownMySQLShards.first else { return [] }
    func ports(of shard: UInt32) -> [String] {
      (layout.mysqlServers ?? []).filter { $0.shard == shard }.map { String($0.port) }
    }
    let options = ShellWord.quoted(QuickstartMySQL(directory).readerFile)
    return layout.ownMySQLShards.map {
      "Shard \($0) is a MySQL shard, with servers on: \(ports(of: $0).joined(separator: ", "))."
    } + [
      "  CREATE TABLE t (id int PRIMARY KEY) WITH (shard = \(first));      -- in psql: a table in MySQL",
      "  \(directory.command("table move TABLE --to \(first)"))",
      "  mysql --defaults-file=\(options) -P \(ports(of: first).last ?? "") postgres"
        + "      # reads a server; cluster status says which are replicas",
    ]
  }
}
