import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import MetadataAudit
import MetadataClient
import Reports

/// The options of a command that reads a cluster's history, or an export of it.
struct HistoryOptions: ParsableArguments {
  @OptionGroup var cluster: ClusterOptions

  @Option(
    name: .long,
    help: "A file from 'kunlog log head --json', with which the history must agree. Offline, pass an export as --data.")
  var head: String?

  /// The verified export that `--data` names; nil if it names no file.
  func export() throws -> HistoryExport? {
    guard let path = cluster.data, cluster.endpoints == nil, !FileSystem.isDirectory(path),
      FileSystem.exists(path) || path.hasSuffix(".jsonl")
    else { return nil }
    let export = try HistoryExport(path: path)
    if let head { try export.check(against: try HeadFile.read(head)) }
    return export
  }

  @LoopActor
  func open() async throws -> HistorySource {
    if let export = try export() { return .export(export) }
    let kept = try head.map(HeadFile.read)
    let client = try await cluster.connect(principal: "operator")
    if let kept, let problem = await kept.difference(from: client) {
      client.stop()
      throw LogDamaged(description: problem)
    }
    return .cluster(client, cluster)
  }
}

/// Where the audit's commands read.
@LoopActor
enum HistorySource {
  case cluster(MetadataClient, ClusterOptions)
  case export(HistoryExport)

  func close() { if case .cluster(let client, _) = self { client.stop() } }

  var lastIndex: UInt64 {
    switch self {
    case .cluster(let client, _): client.image.index
    case .export(let export): export.head.head.recordIndex
    }
  }

  /// Names the objects whose creation is not in the history. Empty if it is not known.
  var names: Image {
    switch self {
    case .cluster(let client, _): client.image
    case .export(let export): (try? export.image(at: nil).image) ?? Image()
    }
  }

  /// - Parameter moment: nil: the latest.
  func image(at moment: Moment?) async throws -> PastImage {
    switch self {
    case .cluster(let client, let cluster):
      guard let moment else { return PastImage(image: client.image) }
      return try await PastImage.read(client, cluster, at: moment)
    case .export(let export):
      try moment?.check(present: lastIndex)
      return try export.image(at: moment)
    }
  }

  /// The verified permanent records in a range.
  func permanentRecords(after first: UInt64, through last: UInt64) async throws -> [Record] {
    switch self {
    case .cluster(let client, _):
      var query = HistoryQuery()
      (query.from, query.to, query.skipsRoutine) = (first + 1, last, true)
      return first < last ? try await client.search(query).found.map(\.record) : []
    case .export(let export): return export.records.filter { $0.index > first && $0.index <= last }.map(\.shown)
    }
  }

  /// See `LogHistory.read`.
  func read(from: UInt64?, isQuiet: Bool = false, _ body: @LoopActor (Record) throws -> Bool) async throws {
    switch self {
    case .cluster(let client, let cluster):
      try await LogHistory.read(client, tls: try cluster.tls(), from: from, isQuiet: isQuiet, body)
    case .export(let export):
      var drops = FormerDrops()
      for record in export.records {
        if record.index >= from ?? 0, try !body(drops.typed(record).shown) { return }
        drops.learn(record)
      }
    }
  }
}

extension HeadFile {
  /// Why the cluster's log does not continue this head; nil if it does.
  @LoopActor
  func difference(from client: MetadataClient) async -> String? {
    func mismatch(_ found: LogHead, _ expected: String) -> String {
      "the log does not match the given head: with \(found.count) records its root is \(found.root), the head says \(expected)"
    }
    do throws(MetadataError) {
      do throws(MetadataError) {
        let found = try await client.head(count: count)
        return hasRecords(of: found) ? nil : mismatch(found, root)
      } catch {
        // The routine records around the head are pruned.
        guard case .compacted = error, let permanentCount, let permanentRoot else { throw error }
        let found = try await client.consistency(from: permanentCount, isPermanent: true).first
        return hasPermanentRecords(of: found) ? nil : mismatch(found, permanentRoot)
      }
    } catch {
      guard let permanentCount, let present = try? await client.head().permanentCount, present < permanentCount else {
        return "cannot check the given head: \(error)"
      }
      return
        "the log has \(present) permanent records, and the head \(permanentCount): it was cut, or rebuilt without its history"
    }
  }
}
