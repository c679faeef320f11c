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

  @Option(name: .long, help: "Check only the audit files that were begun at this time or later, such as 90d.")
  var auditSince: String?

  /// An audit file as the log knows it.
  struct Anchored {
    var node: String
    var time: Int64
    var anchors: [AuditAnchor] = []
  }

  /// By the files' names.
  struct Anchors {
    private(set) var files: [String: Anchored] = [:]

    mutating func learn(_ record: Record) {
      // Only a compute node can append under this name.
      guard case let author = ClusterTask.audit.principal + "@", record.principal.hasPrefix(author) else { return }
      let new = Anchored(node: String(record.principal.dropFirst(author.count)), time: record.timeMicroseconds)
      for case .noteRecorded(AuditAnchor.topic, let content) in record.events {
        guard let anchor = AuditAnchor(String(decoding: content, as: UTF8.self)) else { continue }
        files[anchor.file, default: new].anchors.append(anchor)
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

  /// With --audit, every anchored file must be there. Otherwise only those of this cluster's nodes below `data`.
  func check(_ anchors: Anchors, data: String?, cluster: String? = nil, _ report: inout VerifyReport) throws {
    let root = data.map { ClusterDirectory(path: $0).path }
    let (paths, since) = (try paths(below: root), try Moment.time(auditSince) ?? .min)
    var (files, lines, unanchored, elsewhere) = (0, 0, 0, 0)
    for name in Set(paths.keys).union(anchors.files.keys).sorted() {
      let known = anchors.files[name]
      guard known?.time ?? since >= since else { continue }
      let isOwn = !audit.isEmpty || known?.anchors.last?.cluster == cluster
      if isOwn, let known, let lost = known.anchors.last?.lostLines, lost > 0 {
        report.problems.append("\(known.node) could not write \(lost) lines of the audit file \(name); see its log")
      }
      for path in paths[name] ?? [] {
        let check = AuditFileCheck(file: name, try FileSystem.read(path), anchors: known?.anchors ?? [])
        if let problem = check.problem { report.problems.append("\(path): \(problem)") }
        (files, lines, unanchored) = (files + 1, lines + check.lines, unanchored + check.unanchoredLines)
      }
      guard paths[name] == nil, isOwn, let known, known.anchors.last?.lines != 0 else { continue }
      if !audit.isEmpty || root.map({ FileSystem.isDirectory("\($0)/\(known.node)") }) == true {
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
      report.remarks.append("\(elsewhere) audit files are not checked; pass their folders as --audit")
    }
  }

  /// By name. A file may have copies.
  private func paths(below root: String?) throws -> [String: [String]] {
    var folders = audit
    if folders.isEmpty, let root {
      let nodes = [root, root + "/removed"].flatMap { parent in
        ((try? FileSystem.list(parent)) ?? []).map { "\(parent)/\($0)" }
      }
      folders = nodes.map { $0 + "/audit" }.filter(FileSystem.isDirectory)
    }
    var paths: [String: [String]] = [:]
    for folder in folders {
      for name in try FileSystem.list(folder) where name.hasSuffix(".jsonl") {
        paths[name, default: []].append(folder + "/" + name)
      }
    }
    return paths
  }
}
