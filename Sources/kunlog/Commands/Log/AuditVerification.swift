import ArgumentParser
import AuditFiles
import CommandSupport
import Deployment
import EventLoop
import Metadata
import MetadataAudit
import MetadataClient
import Reports

/// The part of `kunlog log verify` that checks the files of the access audit against their anchors.
struct AuditVerification: ParsableArguments {
  @Option(
    name: .long,
    help: "A folder with files of the access audit; repeat it for each node (default: the folders below --data).")
  var audit: [String] = []

  @Option(name: .long, help: "Accept missing audit files and lost lines from before this time, such as 90d.")
  var auditSince: String?

  /// An audit file as the log knows it.
  struct Anchored {
    var node: String
    /// Of the last anchor.
    var time: Int64 = 0
    var anchors: [AuditAnchor] = []
  }

  /// By the files' names.
  struct Anchors {
    private(set) var files: [String: Anchored] = [:]

    mutating func learn(_ record: Record) {
      // Only a compute node can append under this name.
      guard case let author = ClusterTask.audit.principal + "@", record.principal.hasPrefix(author) else { return }
      let new = Anchored(node: String(record.principal.dropFirst(author.count)))
      for case .noteRecorded(AuditAnchor.topic, let content) in record.events {
        guard let anchor = AuditAnchor(String(decoding: content, as: UTF8.self)) else { continue }
        files[anchor.file, default: new].anchors.append(anchor)
        files[anchor.file]?.time = record.timeMicroseconds
      }
    }
  }

  func validate() throws { _ = try Moment.time(auditSince) }

  /// - Parameter data: the value of --data.
  @LoopActor
  func check(_ client: MetadataClient, data: String?, _ report: inout VerifyReport) async throws {
    var (anchors, query) = (Anchors(), HistoryQuery())
    (query.selection.kinds, query.selection.principal) = (["noterecorded"], ClusterTask.audit.principal + "*")
    if client.image.notes[AuditAnchor.topic] != nil {
      do { _ = try await client.search(query) { for found in $0 { anchors.learn(found.record) } } } catch {
        return report.problems.append("cannot read the anchors of the access audit: \(error)")
      }
    }
    try check(anchors, data: data, cluster: client.image.clusterID?.hexadecimal, &report)
  }

  /// For a stopped cluster.
  func skip(data: String, _ report: inout VerifyReport) {
    let text = "the access audit is not checked: that needs a running cluster or an export"
    if !audit.isEmpty { return report.problems.append(text) }
    if !folders(below: ClusterDirectory(path: data).path).isEmpty { report.remarks.append(text) }
  }

  /// With --audit, every file that this cluster has anchored must be there. Otherwise only those of the nodes below `data`.
  func check(_ anchors: Anchors, data: String?, cluster: String?, _ report: inout VerifyReport) throws {
    let root = data.map { ClusterDirectory(path: $0).path }
    let (paths, since) = (try paths(below: root), try Moment.time(auditSince) ?? .min)
    var (files, lines, unanchored, elsewhere) = (0, 0, 0, 0)
    for name in Set(paths.keys).union(anchors.files.keys).sorted() {
      let known = anchors.files[name]
      for path in paths[name] ?? [] {
        let check = AuditFileCheck(file: name, try FileSystem.read(path), anchors: known?.anchors ?? [])
        if let problem = check.problem { report.problems.append("\(path): \(problem)") }
        (files, lines, unanchored) = (files + 1, lines + check.lines, unanchored + check.unanchoredLines)
      }
      guard let known, known.time >= since else { continue }
      let isOwn = known.anchors.last?.cluster == cluster
      if isOwn, let lost = known.anchors.map(\.lostLines).max(), lost > 0 {
        report.problems.append("\(known.node) could not write \(lost) lines of the audit file \(name); see its log")
      }
      guard paths[name] == nil, known.anchors.last?.lines != 0 else { continue }
      if isOwn, !audit.isEmpty || root.map({ FileSystem.isDirectory("\($0)/\(known.node)") }) == true {
        report.problems.append(
          "the audit file \(name) of \(known.node) is missing; if old files were deleted, pass --audit-since")
      } else {
        elsewhere += 1
      }
    }
    if files > 0 {
      report.remarks.append("access audit: \(lines) intact lines in \(files) files; \(unanchored) have no anchor yet")
    }
    if elsewhere > 0 {
      report.remarks.append(
        "\(elsewhere) audit files of other machines or an earlier cluster are not checked; see --audit")
    }
  }

  private func folders(below root: String) -> [String] {
    [root, root + "/removed"].flatMap { parent in
      ((try? FileSystem.list(parent)) ?? []).map { "\(parent)/\($0)/audit" }
    }.filter(FileSystem.isDirectory)
  }

  /// By name. A file may have copies.
  private func paths(below root: String?) throws -> [String: [String]] {
    var paths: [String: [String]] = [:]
    for folder in audit.isEmpty ? root.map(folders) ?? [] : audit {
      for name in try FileSystem.list(folder) where name.hasSuffix(".jsonl") {
        paths[name, default: []].append(folder + "/" + name)
      }
    }
    return paths
  }
}
