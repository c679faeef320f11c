import Backup
import CommandSupport
import EventLoop
import Metadata
import MetadataAudit
import MetadataLog
import MetadataService
import MetadataWire
import ProtocolStorage
import Replica
import StorageNode

/// A moment in a backup, from which the data directories of a new cluster are written. Blocks.
@LoopActor
struct RestorePoint {
  private let repository: Repository
  private let target: RestoreTarget
  private var steps: [BackupStep] { target.steps }
  /// The metadata of that moment.
  private(set) var contents: MetadataBackup.Contents
  /// Why notes about the clocks could not be read. A damaged file after the moment does not prevent the restore.
  private(set) var unreadNotes: (any Error)?
  var time: Int64 { target.time }

  /// The last moment that is not after the time, and not after the time at which the metadata were at the index.
  init(_ repository: Repository, time: Int64?, index: UInt64?) throws {
    self.repository = repository
    target = try RestoreTarget.find(in: repository, time: time, index: index)
    var reader = MetadataBackup.Reader()
    var clocks = ClockHistory()
    for piece in target.steps[0].metadata.snapshot {
      try reader.add(try repository.get(piece)) { clocks.add($0.record) }
    }
    contents = try reader.finish()
    if time != nil, !target.isAtStep {
      let replicas = contents.image.shards.values.filter(\.capabilities.isBackedUp).flatMap(\.replicas)
      try addArchivedNotes(to: &clocks)
      try target.refuse(ifMisledBy: clocks, storageNodeCount: replicas.count)
    }
    try advance(to: target.metadataIndex)
    let needed = steps[steps.count - 1]
    if let shard = needed.missingShard(for: contents.image) {
      throw CommandFailure(
        description:
          "Shard \(shard) was removed before its log was archived up to that moment. 'kunlog backup list' shows what can be restored."
      )
    }
  }

  /// A note can come after the jump's step, and its correction in any later backup.
  private mutating func addArchivedNotes(to clocks: inout ClockHistory) throws {
    var needed = steps.count + 1
    for backup in try repository.requireBackups().drop(while: { $0.first != steps[0].backup }) {
      for time in backup.times where needed > 0 || clocks.awaitsCorrection {
        needed -= 1
        do {
          for piece in try repository.step(of: backup, at: time).metadata.entries {
            for sealed in try records(piece) { clocks.add(sealed.record) }
          }
        } catch {
          unreadNotes = unreadNotes ?? error
        }
      }
    }
  }

  private mutating func advance(to index: UInt64) throws {
    for piece in steps.flatMap(\.metadata.entries) where contents.image.index < index {
      for record in try records(piece).map(\.record) {
        guard record.index <= index else { return }
        guard record.continues(contents.image) else {
          throw CommandFailure(
            description: "The archived metadata are broken at record \(record.index). Restore an earlier moment.")
        }
        contents.image = contents.image.applying(record)
        (contents.header.index, contents.header.hash, contents.header.term) = (record.index, record.hash, record.term)
      }
    }
  }

  private func entries(_ bytes: [UInt8]) throws -> [CommittedEntry] {
    try LogEntries(serializedBytes: bytes).entries.map {
      CommittedEntry(index: $0.index, term: $0.term, payload: Array($0.payload))
    }
  }

  private func records(_ piece: BackupStep.Piece) throws -> [MetadataBackup.SealedRecord] {
    try entries(repository.get(piece)).map {
      .init(record: try Record(body: $0.payload, index: $0.index, term: $0.term), body: $0.payload)
    }
  }

  func write(_ restore: MetaRestore, node: NodeID, to directory: String) throws {
    var (base, later) = (steps[0].metadata.snapshot[...], steps.flatMap(\.metadata.entries)[...])
    var reader = MetadataBackup.Reader()
    var waiting: ArraySlice<MetadataBackup.SealedRecord> = []
    try restore.write(directory, node: node) {
      while waiting.isEmpty, let piece = base.popFirst() {
        try reader.add(try repository.get(piece)) { waiting.append($0) }
      }
      while waiting.isEmpty, let piece = later.popFirst() { waiting = try records(piece)[...] }
      return waiting.first?.record.index ?? .max <= contents.header.index ? waiting.popFirst() : nil
    }
  }

  func write(_ node: StorageNodeConfiguration) throws {
    // A shard that the last step lacks was empty at the moment.
    let isArchived = steps.last?.shards[node.shardID.rawValue] != nil
    let logs = isArchived ? steps.compactMap { $0.shards[node.shardID.rawValue] } : [BackupStep.Log()]
    let pieces = logs.flatMap(\.entries)
    var (snapshot, later) = (repository.reader(of: logs[0].snapshot), repository.reader(of: pieces))
    var cut = ShardCut(contents.image, lastInTime: target.shardIndexes[node.shardID.rawValue] ?? .max)
    let (progress, all) = (ProgressBar("pieces for \(node.name)"), logs[0].snapshot.count + pieces.count)
    defer { progress.finish() }
    var done = 0
    func read(_ reader: inout Repository.Reader) throws -> [UInt8]? {
      progress.update(fraction: Double(done) / Double(all + 1), count: done)
      done += 1
      return try reader.next()
    }
    try node.restore(at: logs[0].snapshotIndex) {
      try read(&snapshot)
    } entries: {
      try (cut.isReached ? nil : read(&later)).map { try entries($0).flatMap { try cut.admit($0) } }
    }
    try FileSystem.atomicReplace(node.restoredFeatureLevelPath, Array("\(contents.image.featureLevel)".utf8))
  }
}
