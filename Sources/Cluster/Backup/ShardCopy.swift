import EventLoop
import FoundationEssentials
import Metadata
import OperationsWire
import ProtocolStorage
import RPC
import StorageWire
import SwiftProtobuf

/// Fetches a shard's snapshot or log for a backup: from a follower if one can give it, else from the leader.
@LoopActor
package struct ShardCopy {
  private let repository: Repository
  private let channels: NodeChannels
  private let replicas: [NodeDefinition]
  private let request: BackupMethods.Request

  /// - Parameter holder: the name under which replicas keep their logs for it.
  package init(
    _ shard: ShardDefinition, _ image: Image, holder: Int64, _ channels: NodeChannels, into repository: Repository
  ) {
    self.repository = repository
    self.channels = channels
    replicas = shard.replicas.compactMap { image.nodes[$0] }
    request = .with {
      ($0.clusterID, $0.shardID, $0.backup) = (Data(image.clusterID?.rawValue ?? []), shard.id.rawValue, holder)
    }
  }

  /// - Parameters:
  ///   - bytesPerSecond: nil: as fast as it comes.
  ///   - progress: is told the length of each part, and that of the whole snapshot.
  package func snapshot(bytesPerSecond: Int?, progress: (Int, UInt64) -> Void) async throws -> BackupStep.Log {
    let (pace, known) = (bytesPerSecond.map(BytePace.init), repository.reusableTablets(ofShard: request.shardID))
    var request = request
    request.knownTablets = known.mapValues(\.stamp)
    return try await fetch(BackupMethods.readSnapshot, request, BackupStep.Log()) { part in
      progress(part.content.count, part.sizeBytes)
      try await pace?.wait(after: part.content.count)
    } add: { part, copy in
      if part.hasTablet { try copy.begin(part.tablet, known: known[part.tablet.id]?.pieces ?? []) }
      try copy.add(snapshot: part.content, at: part.index)
    }
  }

  /// Adds the entries that follow.
  package func entries(after log: BackupStep.Log) async throws -> BackupStep.Log {
    try await fetch(BackupMethods.readLog, request, log, seen: { _ in }) { part, copy in
      for entry in part.entries { try copy.add(entry) }
    }
  }

  /// Tells the replicas that a step is stored. `shard remove` and `meta rebuild` ask them how far the archives reach.
  package func confirm(_ step: BackupStep) async {
    var request = request
    (request.after, request.archivedMetadataIndex) = (step.shards[request.shardID]?.through ?? 0, step.metadata.through)
    request.isBase = step.previous == 0
    _ = await channels.ask(replicas, BackupMethods.keep, request)
  }

  /// Lets the replicas forget their logs, which they have kept for this holder.
  package func release() async {
    var request = request
    request.after = BackupMethods.released
    _ = await channels.ask(replicas, BackupMethods.keep, request)
  }

  private func fetch<Part>(
    _ method: RPCMethod<BackupMethods.Request, Part>, _ request: BackupMethods.Request, _ log: BackupStep.Log,
    seen: @LoopActor (Part) async throws -> Void,
    add: @escaping @Sendable (Part, LogCopy) throws -> Void
  ) async throws -> BackupStep.Log {
    var request = request
    request.after = log.through
    let worker = WorkerThread(name: "backup", isBackground: true)
    defer { worker.shutdown() }
    var reasons: [String] = []
    for node in try await sources(request) {
      let copy = LogCopy(repository, continuing: log)
      let reader = channels[node].serverStream(method, request)
      defer { reader.cancel() }
      do {
        while let part = try await reader.next() {
          try await seen(part)
          try await worker.run { try add(part, copy) }
        }
        return try await worker.run { try copy.finish() }
      } catch let error as RPCError {
        reasons.append("\(node.name): \(error.message)")
      }
    }
    throw BackupError("No replica gives the data of shard \(request.shardID).\n" + reasons.joined(separator: "\n"))
  }

  /// Tells all replicas what to keep, and returns them: followers, the leader, then those that do not answer. The order is
  /// stable, because only the files of one replica give the same pieces again.
  private func sources(_ request: BackupMethods.Request) async throws -> [NodeDefinition] {
    let asked = Loop.wallClockMicroseconds()
    let answers = await channels.ask(replicas, BackupMethods.keep, request)
    for (node, answer) in answers {
      if let problem = ClockCheck.problem(of: node.name, answer.timeMicroseconds, asked: asked) {
        throw BackupError(problem)
      }
    }
    let heard = answers.filter { !$0.answer.isLeader }.map(\.node) + answers.filter(\.answer.isLeader).map(\.node)
    return heard + replicas.filter { !heard.contains($0) }
  }
}
