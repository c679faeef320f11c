import ArgumentParser
import CommandSupport
import Coordination
import EventLoop
import Imports
import Metadata
import MetadataClient

/// `kunlog import check`.
struct ImportCheck: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "check",
    abstract: "Rehearse an import without its rows, and list what is in the way. The source is not changed.",
    discussion:
      "The definitions are tried in a scratch database of the cluster. Without a cluster they are only parsed.")

  @OptionGroup var options: ImportOptions

  // Those of `ClusterOptions`, which requires a cluster.
  @Option(name: .long, help: "The cluster's directory (default: KUNLOG_DATA, or ~/.kunlog/cluster).") var data: String?
  @Option(name: .long, help: "Addresses of meta nodes: host:port,host:port,…") var endpoints: String?
  @Option(name: .long, help: "Certificate that proves who you are (PEM).") var certificate: String?
  @Option(name: .long, help: "Private key of the certificate (PEM).") var key: String?
  @Option(name: .long, help: "The cluster's CA certificate (PEM).") var authority: String?
  @Option(name: .long, help: "File with an access token, to use instead of a certificate.") var tokenFile: String?

  @LoopActor
  func run() async throws {
    let given = zip(
      ["data", "endpoints", "certificate", "key", "authority", "token-file"],
      [data, endpoints, certificate, key, authority, tokenFile]
    ).compactMap { name, value in value.map { "--\(name)=\($0)" } }
    var cluster: (options: ClusterOptions, client: MetadataClient)?
    do {
      let options = try ClusterOptions.parse(given)
      cluster = (options, try await options.connect(principal: "operator"))
    } catch {
      if !given.isEmpty { print("note: \(ClusterOptions.message(for: error))") }
    }
    defer { cluster?.client.stop() }
    try await cluster?.client.catchUp()
    try await Self.check(options.plan(in: cluster?.client.image), in: cluster)
    print("Nothing is in the way. Next: kunlog import start")
  }

  /// Prints the findings, and throws if one is an obstacle.
  ///
  /// - Parameter maximumTables: the objects of a larger source are only parsed. With a limit, it reads no rows either.
  @LoopActor
  static func check(
    _ plan: ImportPlan, in cluster: (options: ClusterOptions, client: MetadataClient)?, maximumTables: Int = .max
  )
    async throws
  {
    let thread = WorkerThread(name: "check")
    defer { thread.shutdown() }
    var (findings, tables, bytes) = try await thread.run {
      try ImportFinding.all(of: plan, readsRows: maximumTables == .max)
    }
    print("\(tables) table\(tables == 1 ? "" : "s"), about \(ByteText.size(bytes))")
    var omission: String? = "Name a running cluster with --data or --endpoints"
    if findings.contains(where: \.isObstacle) {
      omission = "Remove the obstacles first"
    } else if let cluster {
      let rehearsed = try await Rehearsal.findings(
        of: plan, withObjects: tables <= maximumTables, cluster.client, tls: cluster.options.tls())
      findings += rehearsed ?? []
      omission = tables > maximumTables ? "For so many tables, only kunlog import check does that" : nil
      if rehearsed == nil {
        omission = "That needs an admin's credential, and the SQL port of a compute node of this version"
      }
    }
    for finding in findings { print("\(finding.isObstacle ? "obstacle" : "note"): \(finding.text)") }
    if let omission {
      print(
        "note: Could not rehearse the definitions, roles and grants\(plan.keepsSource ? ", nor the way back," : "") in a cluster. \(omission)."
      )
    }
    guard findings.contains(where: \.isObstacle) else { return }
    throw CommandFailure(description: "The import cannot work until the obstacles are removed.")
  }
}
