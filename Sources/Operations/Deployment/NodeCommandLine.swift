import EventLoop
import Metadata
import MetadataClient

/// The command line of a supervised process, as an operator would type it.
package struct NodeCommandLine {
  package var layout: ClusterLayout
  var directory: ClusterDirectory

  package init(layout: ClusterLayout, directory: ClusterDirectory) {
    self.layout = layout
    self.directory = directory
  }

  /// The nodes of a quick start share one machine, and more processes than cores are slower.
  private static var quickstartLoops: Int { min(max(1, Cores.count / 4), NodeID.maximumLoops) }

  package func arguments(for process: ProcessLayout, parent: Int32) -> [String] {
    if process.role == ProcessLayout.serverRole {
      return ["quickstart", "mysqld", "--parent", "\(parent)", "--", layout.mysqld ?? "mysqld"]
        + QuickstartMySQL(directory).arguments(for: process)
    }
    var line = [
      process.role, "--name", process.name, "--node-id", "\(process.nodeID)", "--cluster-id", layout.clusterID,
      "--listen", "\(process.host):\(process.port)",
      "--certificate", directory.certificateFile(process.name), "--key", directory.keyFile(process.name),
      "--authority", directory.authorityFile, "--parent", "\(parent)",
    ]
    if let port = process.metricsPort { line += ["--metrics-port", "\(port)", "--metrics-host", process.host] }
    if directory.hasBegun(process), process.replicates { line.append("--existing") }
    switch process.role {
    case "meta":
      line += ["--data", directory.dataDirectory(process.name)] + members(of: process)
    case "storage":
      line += ["--data", directory.dataDirectory(process.name), "--shard", "\(process.shard ?? 0)"] + metadata
      line +=
        process.mysqlServer == nil
        ? members(of: process) : ["--mysql-server-file", directory.mysqlServerFile(process.name)]
      if let timeout = layout.failoverTimeoutMilliseconds { line += ["--failover-timeout-ms", "\(timeout)"] }
    case "compute":
      line += ["--data", directory.dataDirectory(process.name)] + metadata
      let host = layout.clientHost ?? process.host
      line += ["--postgres", "\(host):\(process.postgresPort ?? 0)"]
      if let port = process.mysqlPort { line += ["--mysql", "\(host):\(port)"] }
      if let maximum = layout.maxConnections { line += ["--max-connections", "\(maximum)"] }
      if process.machine == nil { line += ["--loops", "\(layout.computeLoops ?? Self.quickstartLoops)"] }
    default:
      line += metadata + (process.machine == nil ? ["--quickstart", directory.path] : [])
    }
    return line + (process.options ?? [])
  }

  private var metadata: [String] {
    let began = layout.processes(role: "meta").map { MetadataEndpoint(host: $0.host, port: $0.port) }
    let endpoints = (try? directory.metaEndpoints()) ?? began
    return ["--metadata", endpoints.map(\.description).joined(separator: ",")]
  }

  private func members(of process: ProcessLayout) -> [String] {
    guard process.joins != true else { return ["--join"] }
    return layout.processes.filter { $0.role == process.role && $0.shard == process.shard && $0.joins != true }.flatMap
    { ["--member", "\($0.nodeID)=\($0.host):\($0.port)"] }
  }
}
