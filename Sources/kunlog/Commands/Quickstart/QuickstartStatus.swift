import ArgumentParser
import CommandSupport
import Deployment
import EventLoop
import FoundationEssentials

/// `kunlog quickstart status --data DIR [--json]`: the running processes. For their state see `kunlog cluster status`.
struct QuickstartStatus: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status", abstract: "Show the processes of a cluster started by kunlog quickstart.")

  @OptionGroup var location: QuickstartLocation

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  struct Report: Codable {
    struct Process: Codable {
      var role: String
      var name: String
      /// nil if it is not running.
      var pid: Int32?
      var ports: [String: Int]
      /// "running" (it accepts connections), "starting", or "stopped".
      var state: String
    }
    var data: String
    var processes: [Process]
  }

  func run() async throws {
    let directory = location.directory
    let layout = try directory.requireLayout()
    var report = Report(data: directory.path, processes: [])
    for process in layout.supervised {
      let pid = directory.runningProcess(process.name)
      var ports = [process.role == ProcessLayout.serverRole ? "mysql" : "grpc": process.port]
      ports["postgres"] = process.postgresPort
      if let port = process.mysqlPort { ports["mysql"] = port }
      ports["metrics"] = process.metricsPort
      let accepts =
        pid == nil
        ? false : await QuickstartGrowth.accepts(host: process.host, port: process.postgresPort ?? process.port)
      report.processes.append(
        Report.Process(
          role: process.role, name: process.name, pid: pid, ports: ports,
          state: pid == nil ? "stopped" : accepts ? "running" : "starting"))
    }
    if json {
      print(JSONOutput.text(report))
    } else {
      print(Self.table(report))
    }
  }

  static func table(_ report: Report) -> String {
    var table = TextTable(header: ["name", "role", "state", "pid", "ports"])
    for process in report.processes {
      table.add([
        process.name, process.role, process.state, process.pid.map(String.init) ?? "",
        process.ports.sorted { $0.key < $1.key }.map { "\($0.key) \($0.value)" }.joined(separator: ", "),
      ])
    }
    return table.text
  }
}
