import EventLoop
import LogStore
import Logging
import Metadata
import MetadataLog
import RPC
import Replica
import SegmentedLog

/// Keeps the record tree's nodes in files as records are applied, and creates proofs from them. A separate thread
/// accesses the file; the loop only collects the hashes that the image has computed.
@LoopActor
final class TreeKeeper {
  private static let flushEntries = 2048
  private static let flushMilliseconds = 50
  private static let rebuildAfterMilliseconds = 2_000
  private static let rebuildBatchBytes = 256 * 1024

  private let directory: String
  private let worker = WorkerThread(name: "metadata-tree", isBackground: true)
  private let logger = Logger(label: "metadata-history")
  private let file: TreeFiles
  private let fileRecords: UInt64
  /// Whether no older version can use the directory, so that there may be several files.
  private var isDivided = false
  /// The leaves and inner nodes that the file lacks, and the tree with them.
  private var entries: [TreeFile.Leaf] = []
  private var reached = RecordTree()
  private var timer: LoopTimer?
  private var rebuildTimer: LoopTimer?
  private var isRebuilding = false
  private var prunedIndex: UInt64 = 0
  /// Records before this position are not in the file.
  private var baseCount: UInt64 = 0
  private weak var replica: Replica<MetadataMachine>?

  /// - Parameter directory: the replica's; it must exist when the first record arrives.
  nonisolated init(directory: String, fileRecords: UInt64) throws(LogStoreError) {
    (self.directory, self.fileRecords) = (directory, fileRecords)
    file = TreeFiles(on: try FileDisk(path: directory))
  }

  /// Sets the replica from which the tree can be rebuilt.
  func begin(_ replica: Replica<MetadataMachine>) {
    self.replica = replica
    if reached.count == 0 { reset(to: Image()) }
    wantRebuild()
  }

  func close() {
    timer?.cancel()
    rebuildTimer?.cancel()
    replica = nil
    flush()
    worker.shutdown()
  }

  // MARK: - Records

  /// Adds the next applied record, with the inner nodes that it has completed. Call `reach` in the same turn.
  func add(index: UInt64, hash: RecordHash, nodes: [RecordHash]) {
    entries.append(TreeFile.Leaf(index: index, hash: hash))
    for node in nodes { entries.append(TreeFile.Leaf(index: index, hash: node)) }
  }

  /// The added records have led to this image.
  func reach(_ image: Image) {
    (reached, isDivided) = (image.tree, image.featureLevel >= FeatureLevel.audits)
    if entries.count >= Self.flushEntries {
      flush()
    } else if timer == nil {
      timer = LoopTimer(afterMilliseconds: Self.flushMilliseconds) { [weak self] in self?.flush() }
    }
  }

  /// Deletes the nodes that only earlier records need.
  func prune(before index: UInt64) {
    guard isDivided, index > prunedIndex else { return }
    prunedIndex = index
    worker.post { [file, logger] in
      do { try file.prune(before: index) } catch { logger.error("the record tree could not be pruned: \(error)") }
    }
  }

  /// The state was replaced by this image.
  func reset(to image: Image) {
    (entries, reached, isDivided) = ([], image.tree, image.featureLevel >= FeatureLevel.audits)
    let (file, tree, isDivided) = (file, reached, isDivided)
    worker.run(
      { () -> Result<UInt64, LogStoreError> in
        do throws(LogStoreError) {
          try file.reset(to: tree, isDivided: isDivided)
          return .success(file.baseCount)
        } catch { return .failure(error) }
      },
      then: { [weak self] result in
        guard let self else { return }
        switch result {
        case .success(let base):
          self.baseCount = base
          self.wantRebuild()
        case .failure(let error): self.report(error)
        }
      })
  }

  private func flush() {
    timer?.cancel()
    timer = nil
    guard !entries.isEmpty else { return }
    let (taken, reached, file, fileRecords) = (entries, reached, file, isDivided ? fileRecords : .max)
    entries.removeAll(keepingCapacity: true)
    worker.run(
      { () -> LogStoreError? in
        do throws(LogStoreError) {
          // Records that do not follow come after a failed write: everything is then rebuilt.
          try file.append(entries: taken, reaching: reached, fileRecords: fileRecords)
          return nil
        } catch { return error }
      },
      then: { [weak self] error in if let error { self?.report(error) } })
  }

  private func report(_ error: LogStoreError) {
    logger.error("the record tree's file could not be written and will be rebuilt: \(error)")
    baseCount = .max
    wantRebuild()
  }

  // MARK: - Proofs

  /// The head with this many records, at most those of the image.
  func head(count: UInt64, of image: Image) async throws(RPCError) -> LogHead {
    if count == image.tree.count, let head = image.head { return head }
    return try await prove(image) { (file) throws(TreeFile.Failure) in try Self.head(file, count, image) }
  }

  /// The position of a record, and its path to the root of the tree with `count` records.
  func inclusion(
    of index: UInt64, count: UInt64, in image: Image
  ) async throws(RPCError) -> (leaf: UInt64, hash: RecordHash, path: [RecordHash], head: LogHead) {
    let found = try await prove(image) {
      (file) throws(TreeFile.Failure) -> (leaf: UInt64, hash: RecordHash, path: [RecordHash], head: LogHead)? in
      guard let place = try file.place(ofRecord: index), place < count else { return nil }
      let path = try TreeProof.inclusion(of: place, count: count) { (level, place) throws(TreeFile.Failure) in
        try file.node(level: level, place)
      }
      let head = try Self.head(file, count, image)
      let hash = try file.leaf(place).hash
      guard TreeProof.root(of: hash, leaf: place, count: count, path: path) == head.root else {
        throw .damaged(path: file.path, offset: 0)
      }
      return (place, hash, path, head)
    }
    guard let found else {
      throw RPCError(.invalidArgument, "index \(index) is no record of the first \(count) of the tree")
    }
    return found
  }

  /// The path that proves that the tree with `second` records continues the one with `first`.
  func consistency(
    from first: UInt64, to second: UInt64, in image: Image
  ) async throws(RPCError) -> (first: LogHead, second: LogHead, path: [RecordHash]) {
    try await prove(image) { (file) throws(TreeFile.Failure) in
      let heads = (try Self.head(file, first, image), try Self.head(file, second, image))
      return (heads.0, heads.1, try Self.path(file, first, second))
    }
  }

  private func prove<Value: Sendable>(
    _ image: Image, _ body: @escaping @Sendable (TreeFiles) throws(TreeFile.Failure) -> Value
  ) async throws(RPCError) -> Value {
    flush()
    let file = file
    do {
      return try await worker.run {
        defer { file.closeAllButLast() }
        return try body(file)
      }
    } catch let failure as TreeFile.Failure {
      switch failure {
      case .missing where hasWholeHistory:
        wantRebuild()
        throw RPCError(.unavailable, "this meta node is still building its record tree: ask again in a moment")
      case .missing:
        throw RPCError(
          .outOfRange,
          "this meta node has pruned such early records, or joined the group later and has no proofs for them: "
            + "ask another one")
      case .damaged, .disk:
        logger.error("the record tree cannot be used, it will be rebuilt: \(failure)")
        baseCount = .max
        wantRebuild()
        throw RPCError(.unavailable, "the record tree of this meta node is being rebuilt: \(failure)")
      }
    } catch { throw RPCError(.unavailable, "this meta node is shutting down") }
  }

  /// The head with this many records, checked to be a prefix of the image's tree.
  private nonisolated static func head(
    _ file: TreeFiles, _ count: UInt64, _ image: Image
  ) throws(TreeFile.Failure) -> LogHead {
    if count == image.tree.count, let head = image.head { return head }
    let root = try TreeProof.root(0, count, file.node)
    let last = try file.leaf(count - 1)
    guard
      TreeProof.isConsistent(
        (count, root), (image.tree.count, image.tree.root), path: try path(file, count, image.tree.count))
    else { throw .damaged(path: file.path, offset: 0) }
    return LogHead(
      clusterID: image.clusterID ?? ClusterID(rawValue: []), count: count, recordIndex: last.index,
      chainHash: last.hash, root: root, firstIndex: image.tree.firstIndex)
  }

  private nonisolated static func path(
    _ file: TreeFiles, _ first: UInt64, _ second: UInt64
  ) throws(TreeFile.Failure) -> [RecordHash] {
    try TreeProof.consistency(from: first, to: second) { (level, place) throws(TreeFile.Failure) in
      try file.node(level: level, place)
    }
  }

  /// The first record with a proof here; 0 if there is none.
  func firstProvableIndex() async -> UInt64 {
    flush()
    let file = file
    return (try? await worker.run { file.firstIndex }) ?? 0
  }

  /// See `TreeFiles.verdict`.
  func verdicts(on records: [TreeFile.Leaf], in image: Image) async throws -> [TreeFiles.Verdict] {
    flush()
    return try await worker.run { [file] in records.map { file.verdict(on: $0, in: image) } }
  }

  // MARK: - Rebuilding

  /// Whether archive and log have every record, so that the file can be rebuilt from the first one.
  private var hasWholeHistory: Bool {
    guard let replica, let first = try? replica.historyFirstIndex() else { return false }
    return first <= replica.machine.image.tree.firstIndex
  }

  private func wantRebuild() {
    guard baseCount > 0, rebuildTimer == nil, !isRebuilding, replica != nil else { return }
    rebuildTimer = LoopTimer(afterMilliseconds: Self.rebuildAfterMilliseconds) { [weak self] in
      guard let self else { return }
      self.rebuildTimer = nil
      LoopActor.start { await self.rebuild() }
    }
  }

  /// Rebuilds the whole file from the records, if archive and log have all of them; otherwise starts at the present.
  private func rebuild() async {
    guard let replica, !isRebuilding else { return }
    let tree = replica.machine.image.tree
    guard tree.count > 0 else { return }
    guard hasWholeHistory else {
      // Cover only future records.
      if baseCount == .max { reset(to: replica.machine.image) }
      return
    }
    isRebuilding = true
    defer { isRebuilding = false }
    do {
      let fresh = TreeFile(TreeFiles.rebuiltName, on: try FileDisk(path: directory))
      try await worker.run { try fresh.begin(after: RecordTree()) }
      var count: UInt64 = 0
      var next = tree.firstIndex
      while count < replica.machine.image.tree.count {
        let entries = try await replica.entries(from: next, limitBytes: Self.rebuildBatchBytes, readsArchive: true)
        guard let last = entries.last else { break }
        count = try await worker.run {
          let leaves = entries.map {
            TreeFile.Leaf(
              index: $0.index, hash: RecordHash.of(index: $0.index, term: $0.term, body: $0.payload))
          }
          try fresh.append(leaves)
          return fresh.tree.count
        }
        next = last.index + 1
      }
      let image = replica.machine.image
      guard count == image.tree.count else { return wantRebuild() }
      // The rest runs in one turn: no record can be added in between.
      flush()
      let file = file
      worker.run(
        { () -> String? in
          guard fresh.tree.peaks == image.tree.peaks else { return "the records do not match the image's tree" }
          do {
            try file.takeRebuilt(reaching: image.tree)
            return nil
          } catch { return "\(error)" }
        },
        then: { [weak self] problem in
          if let problem {
            self?.logger.error("the record tree could not be rebuilt: \(problem)")
          } else {
            self?.baseCount = 0
          }
        })
      logger.info("the record tree was rebuilt from \(count) records")
    } catch {
      logger.error("the record tree could not be rebuilt: \(error)")
      wantRebuild()
    }
  }
}
