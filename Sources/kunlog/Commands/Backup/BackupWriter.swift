import Backup
import CommandSupport
import Coordination
import EventLoop
import FoundationEssentials
import Metadata
import MetadataClient
import MetadataWire
import OperationsWire
import ProtocolStorage
import ReplicationGroup
import Reports

/// Writes the steps of backups. Each reads the clock, then the metadata, then the shards' logs: so it has all that was
/// committed by its time, and all that its metadata rely on.
@LoopActor
final class BackupWriter {
  private let repository: Repository
  private let leftOut: LeftOutOption
  private let client: MetadataClient
  private let tls: TLSConfiguration
  private let channels: NodeChannels

  init(_ cluster: ClusterOptions, _ repository: Repository, _ leftOut: LeftOutOption) async throws {
    (self.repository, self.leftOut) = (repository, leftOut)
    tls = try cluster.tls()
    channels = NodeChannels(tls: tls)
    client = try await cluster.connect(principal: "backup", readsSecrets: true)
  }

  func close() {
    channels.close()
    client.stop()
  }

  /// Throws if a shard would be left out without the operator's consent.
  func requireAllShards() async throws {
    try await client.catchUp()
    _ = try leftOut.shards(of: client.image)
  }

  func requireOwn(_ step: BackupStep) throws {
    guard Array(step.clusterID) == client.image.clusterID?.rawValue else {
      throw CommandFailure(
        description:
          "The backups there are those of another cluster. Give each cluster a place of its own, a restored one too.")
    }
  }

  /// - Parameter bytesPerSecond: the limit for each shard.
  func create(bytesPerSecond: Int?) async throws -> BackupStep {
    try await requireAllShards()
    let holder = Loop.wallClockMicroseconds()
    let progress = ProgressBar("MB")
    var (done, sizes) = (0, [UInt32: UInt64]())
    let snapshots = try await forShards(client.image, holder) { shard, copy in
      try await copy.snapshot(bytesPerSecond: bytesPerSecond) { count, size in
        done += count
        sizes[shard] = size
        progress.update(fraction: Double(done) / Double(sizes.values.reduce(1, +)), count: done >> 20)
      }
    }
    progress.finish()
    let started = Loop.now
    var (step, image) = try await begin()
    step.backup = step.time
    let metadata = LogCopy(repository)
    try await MetaBackup.write(image, withHistory: true, client, tls) { [index = image.index] in
      try metadata.add(snapshot: Data($0), at: index)
    }
    step.metadata = try metadata.finish()
    step.shards = try await forShards(image, step.backup) {
      try await $1.entries(after: snapshots[$0] ?? BackupStep.Log())
    }
    try put(step, started: started)
    try await confirm(step, image)
    await release(holder)
    let note =
      "the backup of \(RecordTime.text(step.time)) is complete: \(ByteText.size(UInt64(done))) of snapshots"
      + LeftOutShards(step.leftOutShards).remark
    // The backup is good without it.
    _ = try? await client.append([.recordNote(topic: BackupNote.topic, content: Array(note.utf8))])
    return step
  }

  /// Adds a step to a backup.
  ///
  /// - Parameter isLast: whether a new backup has replaced it, so that the shards need not hear of the step.
  @discardableResult
  func extend(_ backup: Repository.Backup, isLast: Bool = false) async throws -> BackupStep {
    let last = try repository.step(of: backup, at: backup.last)
    try requireOwn(last)
    let started = Loop.now
    var (step, image) = try await begin()
    step.follow(last)
    step.metadata = try await records(after: last.metadata.through, through: image.index)
    step.shards = try await forShards(image, step.backup) { shard, copy in
      try await copy.entries(after: .with { $0.through = last.shards[shard]?.through ?? 0 })
    }
    try put(step, started: started)
    if !isLast { try await confirm(step, image) }
    return step
  }

  func release(_ holder: Int64) async {
    _ = try? await forShards(client.image, holder) { await $1.release() }
  }

  private func begin() async throws -> (BackupStep, Image) {
    // Whole milliseconds, as times are printed.
    let time = (Loop.wallClockMicroseconds() / 1000 + 1) * 1000
    try await loopSleep(milliseconds: 2)
    try await client.catchUp()
    let image = client.image
    var step = BackupStep.with { ($0.time, $0.clusterID) = (time, Data(image.clusterID?.rawValue ?? [])) }
    step.leftOutShards = try leftOut.shards(of: image).numbers
    return (step, image)
  }

  /// - Parameter started: on the loop's clock.
  private func put(_ step: BackupStep, started: UInt64) throws {
    var step = step
    if client.image.featureLevel >= FeatureLevel.epochs {
      step.durationMicroseconds = Int64((Loop.now - started) / 1000)
    }
    try repository.put(step)
  }

  private func confirm(_ step: BackupStep, _ image: Image) async throws {
    _ = try await forShards(image, step.backup) { await $1.confirm(step) }
  }

  private func records(after first: UInt64, through end: UInt64) async throws -> BackupStep.Log {
    let copy = LogCopy(repository, continuing: .with { $0.through = first })
    var last = first
    try await LogHistory.readLogged(client, tls: tls, from: first + 1) { record in
      guard record.previousIndex == last, record.index <= end else { return false }
      // A lost quorum ends a history: what was archived before may not be part of the one that follows.
      for case .noteRecorded(topic: QuorumRecovery.topic, _) in record.events { return false }
      let body = try RecordBody(record).encoded()
      try copy.add(.with { ($0.index, $0.term, $0.payload) = (record.index, record.term, Data(body)) })
      last = record.index
      return last < end
    }
    guard last == end else {
      throw CommandFailure(
        description:
          "The records after \(last) are not kept, or a lost quorum was recovered since. Create a new backup.")
    }
    return try copy.finish()
  }

  /// Runs the body for all shards that can be backed up, side by side.
  private func forShards<Result: Sendable>(
    _ image: Image, _ holder: Int64, _ body: @escaping @LoopActor (UInt32, ShardCopy) async throws -> Result
  ) async throws -> [UInt32: Result] {
    let tasks = image.shards.values.filter(\.capabilities.isBackedUp).map { shard in
      (
        shard.id.rawValue,
        Task { @LoopActor in
          try await body(shard.id.rawValue, ShardCopy(shard, image, holder: holder, channels, into: repository))
        }
      )
    }
    defer { for (_, task) in tasks { task.cancel() } }
    var results: [UInt32: Result] = [:]
    for (shard, task) in tasks { results[shard] = try await task.value }
    return results
  }
}
