import ArgumentParser
import BinaryCoding
import CommandSupport
import Deployment
import EventLoop
import FoundationEssentials
import Metadata
import MetadataClient
import MetadataService
import SQLTypes
import SegmentedLog

/// `kunlog log verify`: checks that the history is unchanged.
struct LogVerify: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "verify", abstract: "Check every byte of the log, its snapshots and its archive, on every meta node.",
    discussion: """
      In a running cluster, each meta node checks its own files, and the command compares the results. If the \
      cluster is stopped, or --data is a meta node's own directory, the command reads the files directly. It also \
      verifies an export that --data names, and the files of the access audit. The exit \
      status is 1 if any check fails.
      """)

  @OptionGroup var options: HistoryOptions

  @Option(name: .long, help: "The archive folder of a stopped node, if it is outside the data directory.")
  var archive: String?

  @OptionGroup var audit: AuditVerification

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  @LoopActor
  func run() async throws {
    let cluster = options.cluster
    var report = VerifyReport()
    do {
      if let export = try options.export() { return try show(export) }
    } catch let error as LogDamaged where json {
      report.problems = [error.description]
      print(JSONOutput.text(report))
      throw ExitCode(1)
    }
    let wanted = try options.head.map(HeadFile.read)
    if let data = cluster.data, cluster.endpoints == nil, let stopped = try StoppedLogs.directories(data) {
      report.nodes = try await verifyStopped(stopped)
      report.compareStopped()
      if wanted != nil { report.problems.append("a head can be checked only on a running cluster") }
      audit.skip(data: data, &report)
    } else {
      try await verifyRunning(&report, wanted)
    }
    let passwords = Set(report.nodes.flatMap(\.recordsWithPasswords)).sorted()
    if !passwords.isEmpty { report.remarks.append(LogHistory.passwordAdvice(passwords)) }
    StandardStream.output.write(json ? JSONOutput.text(report) + "\n" : report.text)
    if !report.isGood { throw ExitCode(1) }
  }

  private func show(_ export: HistoryExport) throws {
    var report = VerifyReport()
    report.remarks = [
      "\(export.records.count) permanent records up to \(export.head.head.recordIndex), signed by \(Base64.encode(export.head.publicKey))"
    ]
    if case let unproved = export.records.count(where: \.isUnproved), unproved > 0 {
      report.remarks.append("an older version has kept \(unproved) of them without a proof")
    }
    if options.head == nil { report.remarks.append("without --head, nothing shows that this key is the cluster's") }
    var anchors = AuditVerification.Anchors()
    for record in export.records { anchors.learn(record) }
    try audit.check(anchors, data: nil, cluster: export.head.head.clusterID.hexadecimal, &report)
    let verdict = report.isGood ? "The export is intact.\n" : "The audit files do not match the export.\n"
    StandardStream.output.write(json ? JSONOutput.text(report) + "\n" : report.text + verdict)
    if !report.isGood { throw ExitCode(1) }
  }

  // MARK: - Stopped

  @LoopActor
  private func verifyStopped(_ directories: [(name: String, path: String)]) async throws -> [VerifyReport.Node] {
    var nodes: [VerifyReport.Node] = []
    let worker = WorkerThread(name: "verify")
    defer { worker.shutdown() }
    for (name, path) in directories {
      let bar = ProgressBar("records")
      let collected = Collected()
      let audit = HistoryAudit(
        dataDirectory: path, archiveDirectory: archive, isRunning: false,
        onFinding: { finding in LoopActor.post { collected.findings.append(finding) } },
        onProgress: { progress in
          LoopActor.post {
            bar.update(
              fraction: Double(progress.bytesDone) / Double(max(1, progress.bytesTotal)), count: Int(progress.records))
          }
        })
      let start = Loop.now
      let result: HistoryAudit.Result
      do { result = try await worker.run { try audit.run() } } catch {
        bar.finish()
        throw CommandFailure(description: "\(name): \(error)")
      }
      // Everything that the worker has posted runs before this.
      try await loopSleep(milliseconds: 1)
      bar.finish()
      nodes.append(
        VerifyReport.Node(name, result, collected.findings, seconds: Double(Loop.now - start) / 1_000_000_000))
    }
    return nodes
  }

  @LoopActor
  private final class Collected {
    var findings: [LogFinding] = []
    nonisolated init() {}
  }

  // MARK: - Running

  @LoopActor
  private func verifyRunning(_ report: inout VerifyReport, _ wanted: HeadFile?) async throws {
    let client = try await options.cluster.connect(principal: "operator")
    defer { client.stop() }
    let through = try await client.catchUp()
    if let problem = await wanted?.difference(from: client) {
      report.problems.append(problem)
    } else if let wanted, wanted.clusterID != client.image.clusterID?.hexadecimal {
      report.remarks.append(
        "the head names cluster \(wanted.clusterID); this cluster continues its log, as it does after a restore")
    }
    let members = client.image.nodes.values.filter { $0.role == .meta }.sorted { $0.id < $1.id }
    var endpoints = members.map { (name: $0.name, endpoint: MetadataEndpoint(host: $0.host, port: $0.port)) }
    if endpoints.isEmpty { endpoints = client.configuration.endpoints.map { ($0.description, $0) } }
    let bar = ProgressBar("records")
    for (number, node) in endpoints.enumerated() {
      let start = Loop.now
      do throws(MetadataError) {
        let answer = try await client.verify(node.endpoint, through: through) { done, total, records in
          bar.update(
            fraction: (Double(number) + Double(done) / Double(max(1, total))) / Double(endpoints.count),
            count: Int(records))
        }
        report.nodes.append(
          VerifyReport.Node(node.name, answer, seconds: Double(Loop.now - start) / 1_000_000_000))
      } catch {
        report.problems.append("cannot verify \(node.name) at \(node.endpoint): \(error)")
      }
    }
    bar.finish()
    report.compareRunning()
    try await audit.check(client, data: options.cluster.data, &report)
  }
}

/// Directories of stopped meta nodes: those of a quick start, or a single one.
enum StoppedLogs {
  /// nil if it is the directory of a running quick start.
  static func directories(_ data: String) throws -> [(name: String, path: String)]? {
    let root = ClusterDirectory(path: data).path
    if FileSystem.exists(root + "/metadata/log") {
      return [(root.split(separator: "/").last.map(String.init) ?? root, root)]
    }
    var found: [(name: String, path: String)] = []
    for name in ((try? FileSystem.list(root)) ?? []).sorted() where FileSystem.exists(root + "/\(name)/metadata/log") {
      let path = root + "/" + name
      do throws(DirectoryLockError) { _ = try DirectoryLock(path) } catch {
        if case .inUse = error { return nil }
        throw ValidationError("\(error)")
      }
      found.append((name, path))
    }
    return found.isEmpty ? nil : found
  }
}
