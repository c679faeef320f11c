import EventLoop
import Metadata
import MetadataLog
import Replica
import ReplicationGroup

/// The state replicated by the meta nodes (`MetadataState`), as a replica's state machine.
///
/// It is in memory; a restart loads the replica's snapshot and replays the log after it.
@LoopActor
final class MetadataMachine: StateMachine {
  private(set) var state: MetadataState
  let labels: LabelClock
  /// Called when the image or the leadership has changed. See `MetadataState.urgentIndex`.
  var onChange: (@LoopActor (_ isUrgent: Bool) -> Void)?
  /// Receives each applied record; nil: the tree's nodes are not kept.
  var tree: TreeKeeper?
  /// Called after each applied batch; nil: no images are kept along the archive.
  var images: ImageArchive?
  /// Keeps what the log drops.
  var archive: ArchiveKeeper?
  /// Set when permanent records may not have reached this node's files; see `PermanentHistory`.
  var mayLackHistory = true
  private let worker = WorkerThread(name: "metadata-snapshot", isBackground: true)
  private let decoder = WorkerThread(name: "metadata-decode")
  /// The batch size from which two threads decode faster than one.
  private static let sharedBatch = 512

  var image: Image { state.image }

  /// The state is only in memory: it is rebuilt from the replica's snapshot and log.
  var appliedIndex: UInt64 { 0 }

  /// - Parameter recentBytes: how many bytes of records are kept in memory for subscribers that keep up.
  nonisolated init(node: Metadata.NodeID, recentBytes: Int) {
    var state = MetadataState(recentBytes: recentBytes)
    state.saltSeed = (0..<32).map { _ in UInt8.random(in: 0...255) }
    self.state = state
    labels = LabelClock(node: node.rawValue, isMeta: true)
  }

  func apply(_ entries: [CommittedEntry]) async throws -> [UInt64] {
    var position = 0
    let urgent = state.urgentIndex
    if entries.count >= Self.sharedBatch, !state.isLeading {
      // After a restart, or far behind: another thread decodes the later entries meanwhile.
      let split = entries.count / 3
      let rest = DecodedEntries(Array(entries[split...]), on: decoder)
      try fold(entries[..<split])
      for (entry, record) in zip(entries[split...], try await rest.records()) {
        try state.apply(record, body: entry.payload)
        noteLeaf()
      }
      position = entries.count
    }
    try fold(entries[position...])
    images?.applied(state.image, sizeBytes: entries.reduce(0) { $0 + $1.payload.count })
    onChange?(state.urgentIndex != urgent)
    return entries.map { $0.index }
  }

  private func fold(_ entries: ArraySlice<CommittedEntry>) throws {
    for entry in entries {
      try state.apply(index: entry.index, term: entry.term, body: entry.payload)
      noteLeaf()
    }
    tree?.reach(state.image)
  }

  private func noteLeaf() {
    guard state.image.tree.count > 0 else { return }
    tree?.add(index: state.image.index, hash: state.image.hash, nodes: state.treeNodes)
  }

  /// Decides a request; see `MetadataState.decide`.
  func decide(_ request: AppendRequest) -> AppendVerdict {
    state.decide(request, timeMicroseconds: labels.label())
  }

  /// Records a proposal's index.
  func appended(_ proposal: AppendProposal, at index: UInt64) { state.appended(proposal, at: index) }

  func leadershipChanged(isLeader: Bool, term: UInt64) {
    state.leadershipChanged(isLeader: isLeader, term: term)
    changed()
  }

  func writeSnapshot(to path: String) async throws -> UInt64 {
    let image = image
    try await worker.run { try ImageFile.write(image, to: path) }
    return image.index
  }

  func restoreSnapshot(from path: String, index: UInt64) async throws {
    try state.restore(try await worker.run { try ImageFile.read(path) })
    tree?.reset(to: state.image)
    mayLackHistory = true
    changed()
  }

  /// Open operations that keep their history in the log, the oldest first.
  var holds: [CompactionHold] { image.compactionHolds }

  var heldIndex: UInt64? { image.oldestHeldIndex }

  func close() {
    worker.shutdown()
    decoder.shutdown()
  }

  private func changed() { onChange?(true) }
}

/// Entries being decoded on a worker's thread.
@LoopActor
private final class DecodedEntries {
  private var result: Result<[Record], any Error>?
  private var continuation: UnsafeContinuation<Void, Never>?

  init(_ entries: [CommittedEntry], on worker: WorkerThread) {
    let isTaken = worker.run(
      {
        Result<[Record], any Error> {
          try entries.map { try MetadataState.decode(index: $0.index, term: $0.term, body: $0.payload) }
        }
      }, then: { [self] in finish($0) })
    if !isTaken { result = .failure(CancellationError()) }
  }

  func records() async throws -> [Record] {
    if result == nil { await withUnsafeContinuation { continuation = $0 } }
    return try result?.get() ?? []
  }

  private func finish(_ result: Result<[Record], any Error>) {
    self.result = result
    continuation?.resume()
    continuation = nil
  }
}
