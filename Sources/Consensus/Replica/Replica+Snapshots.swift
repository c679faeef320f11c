import EventLoop
import Logging
import Raft
import ReplicaCore
import SegmentedLog

/// Takes, sends and receives snapshots.
extension Replica {
  /// Takes a snapshot now and compacts the log; returns the last entry that the snapshot contains.
  @discardableResult
  package func takeSnapshot() async throws(ReplicaError) -> UInt64 {
    guard log != nil else { throw endedError }
    guard core.beginSnapshot() else { throw .overloaded }
    return try await finishTakingSnapshot()
  }

  /// Takes a snapshot that the core has permitted, and always reports the end to it.
  func finishTakingSnapshot() async throws(ReplicaError) -> UInt64 {
    let path = snapshots.temporaryPath
    let start = Loop.now
    do {
      let index = try await machine.writeSnapshot(to: path)
      guard log != nil else { throw endedError }
      // A replica that does not know any members yet cannot describe a snapshot from which a log could continue.
      guard index > core.raft.snapshot.index, let metadata = core.raft.snapshotMetadata(at: index),
        !metadata.configuration.members.isEmpty
      else {
        await snapshots.discard(path)
        handle(.snapshotTaken(nil))
        return core.raft.snapshot.index
      }
      try await snapshots.adopt(path, metadata: metadata)
      logSnapshot(at: index, since: start)
      let droppable = log?.droppable(before: index, keptBytes: configuration.keptBytes) ?? 0
      core.heldIndex = heldIndex(before: index)
      handle(.snapshotTaken(metadata, droppable: droppable))
      statistics.snapshotTaken(since: start)
      return index
    } catch {
      statistics.snapshotFailed()
      handle(.snapshotTaken(nil))
      // On a full disk every byte counts.
      await snapshots.discard(path)
      if let error = error as? ReplicaError { throw error }
      logger.error("no snapshot was taken: \(error)")
      throw .failed("no snapshot was taken: \(error)")
    }
  }

  /// Another thread writes the line: standard error may be a file on the disk that the compaction is about to keep busy.
  private func logSnapshot(at index: UInt64, since start: UInt64) {
    let fields: Logger.Metadata = [
      "index": .stringConvertible(index), "bytes": .stringConvertible(snapshots.latest?.sizeBytes ?? 0),
      "milliseconds": .stringConvertible((Loop.now - start) / 1_000_000),
    ]
    snapshots.worker.post { [logger] in logger.info("took a snapshot at entry \(index)", metadata: fields) }
  }

  /// The first entry that compaction must not drop; `.max` if none.
  private func heldIndex(before snapshot: UInt64) -> UInt64 {
    guard let held = machine.heldIndex, let log else {
      isHoldOverruled = false
      return .max
    }
    let limit = configuration.heldBytes + machine.expectedBytes
    let bound = log.droppable(before: snapshot, keptBytes: limit)
    isHoldOverruled = bound >= held
    guard isHoldOverruled else { return held }
    logger.error(
      """
      operations under way still need entries from \(held) on, but those exceed \(limit) bytes: \
      the log is compacted up to entry \(bound) anyway
      """)
    return bound + 1
  }

  /// The log's entry range, size and number of files.
  package var logContents: (firstIndex: UInt64, lastIndex: UInt64, bytes: Int, files: Int) {
    log?.contents ?? (0, 0, 0, 0)
  }

  /// Adds archived segments that were found, and forgets those that were removed.
  package func archiveChanged(found: [ArchivedSegment], removed: [ArchivedSegment]) {
    log?.archiveChanged(found: found, removed: removed)
  }

  /// The stored snapshots, oldest first. A file may be deleted before it is opened.
  package var snapshotFiles: [(index: UInt64, path: String, sizeBytes: Int)] {
    snapshots.stored.map { ($0.metadata.index, $0.path, $0.sizeBytes) }
  }

  func sendSnapshot(to member: NodeID, term: UInt64) {
    guard let stored = snapshots.latest, stored.metadata.index >= core.raft.terms.baseIndex else {
      logger.error("member \(member) needs a snapshot, but there is none")
      return handle(.snapshotSent(to: member, term: term, index: nil))
    }
    logger.info("sending the snapshot at entry \(stored.metadata.index) to member \(member)")
    let offer = SnapshotOffer(
      from: configuration.nodeID, term: term, metadata: stored.metadata, sizeBytes: stored.sizeBytes,
      checksum: stored.checksum)
    snapshotsBeingSent += 1
    transport.sendSnapshot(offer, from: stored.path, to: member) { isDone in
      self.snapshotsBeingSent -= 1
      self.handle(.snapshotSent(to: member, term: term, index: isDone ? stored.metadata.index : nil))
    }
  }

  package func beginSnapshot(_ offer: SnapshotOffer) async throws -> Int {
    guard log != nil else { throw endedError }
    guard let isWanted = core.wantsSnapshot(at: offer.metadata.index, term: offer.term) else { throw notLeader }
    // Nothing needs sending: report that all bytes are already here.
    guard isWanted else { return offer.sizeBytes }
    return try await snapshots.beginIncoming(offer)
  }

  package func receiveSnapshot(_ offer: SnapshotOffer, _ bytes: [UInt8], at offset: Int) async throws {
    guard log != nil else { throw endedError }
    try await snapshots.receive(offer, bytes, at: offset)
  }

  package func finishSnapshot(_ offer: SnapshotOffer) async throws {
    guard log != nil else { throw endedError }
    if core.wantsSnapshot(at: offer.metadata.index, term: offer.term) == true {
      try await snapshots.finishIncoming(offer)
    }
    handle(.snapshotReceived(offer.metadata, from: offer.from, term: offer.term))
  }
}
