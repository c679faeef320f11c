import EventLoop
import Logging
import Metadata
import MetadataClient
import MetadataWire
import ProtocolMetadata
import RPC
import Replica

/// Verifies this node's permanent records against the image's `PermanentTree` before anybody sees them, and fetches missing ones from
/// other meta nodes.
@LoopActor
final class PermanentHistory {
  private static let checkMilliseconds = 2_000

  private let replica: Replica<MetadataMachine>
  private let history: HistoryKeeper
  private let worker = WorkerThread(name: "metadata-permanent", isBackground: true)
  private let logger = Logger(label: "metadata-history")
  private let gate = SerialGate()
  /// Those that have matched an image.
  private var known: PermanentLeaves?
  private var timer: LoopTimer?
  private var isChecking = false
  private var pauseMilliseconds = 0

  init(_ replica: Replica<MetadataMachine>, _ history: HistoryKeeper) {
    (self.replica, self.history) = (replica, history)
  }

  func start(tls: TLSConfiguration?) {
    timer = LoopTimer(everyMilliseconds: Self.checkMilliseconds) { [weak self] in
      guard let self, replica.machine.mayLackHistory, !isChecking else { return }
      (isChecking, replica.machine.mayLackHistory) = (true, false)
      LoopActor.start {
        if await self.complete(tls: tls) {
          self.pauseMilliseconds = 0
        } else {
          // Each attempt hashes the whole history.
          try? await loopSleep(milliseconds: self.pauseMilliseconds)
          (self.pauseMilliseconds, self.replica.machine.mayLackHistory) = (
            min(2 * self.pauseMilliseconds + 500, 60_000), true
          )
        }
        self.isChecking = false
      }
    }
  }

  func close() {
    timer?.cancel()
    worker.shutdown()
  }

  /// The leaves of the present image's tree, computed from the stored records.
  /// - Throws: UNAVAILABLE if records are missing, DATA_LOSS if one was changed.
  func leaves() async throws -> (leaves: PermanentLeaves, image: Image) {
    await gate.enter()
    defer { gate.leave() }
    let image = replica.machine.image
    let fresh = PermanentLeaves(beginning: image.permanent)
    var leaves = known.take().flatMap { $0.firstIndex == fresh.firstIndex ? $0 : nil } ?? fresh
    if leaves.count < image.permanent.tree.count {
      try await history.readPermanent(after: max(leaves.lastIndex, leaves.firstIndex - 1), through: image.index) {
        part in
        for leaf in try await worker.run({ part.leaves }) { leaves.add(index: leaf.index, hash: leaf.hash) }
      }
    }
    if let difference = leaves.difference(from: image.permanent) {
      guard leaves.count < image.permanent.tree.count else { throw damaged(difference) }
      replica.machine.mayLackHistory = true
      throw RPCError(
        .unavailable,
        "\(difference) at this meta node. It fetches them from the others; if none has them, run kunlog log restart")
    }
    known = leaves
    return (leaves, image)
  }

  /// The same records, with proofs or marks for those from before the permanent tree.
  /// - Throws: DATA_LOSS if one is not genuine.
  func verify(_ stored: Chronicle.Part) async throws -> Chronicle.Part {
    guard !stored.records.isEmpty else { return stored }
    let (leaves, image) = try await leaves()
    var (part, older) = (Chronicle.Part(), [TreeFile.Leaf]())
    part.records = stored.records
    for record in try await worker.run({ stored.leaves }) {
      guard leaves.firstIndex == 0 || record.index < leaves.firstIndex else {
        guard leaves.leaf(ofRecord: record.index)?.hash == record.hash else { throw forged(record.index) }
        continue
      }
      older.append(record)
    }
    guard !older.isEmpty, let verdicts = try await replica.machine.tree?.verdicts(on: older, in: image) else {
      return part
    }
    var unproved: Set<UInt64> = []
    for (record, verdict) in zip(older, verdicts) {
      switch stored.verdict(on: record, in: image.permanent) ?? verdict {
      case .forged: throw forged(record.index)
      case .unproved: unproved.insert(record.index)
      case .proved(let leaf, let path):
        part.proofs.append(.with { ($0.index, $0.leaf, $0.path) = (record.index, leaf, path.map { .init($0.bytes) }) })
      }
    }
    for place in part.records.indices { part.records[place].isUnproved = unproved.contains(part.records[place].index) }
    return part
  }

  /// Passes on the verified permanent records in a range, in order. None is left out.
  func read(after first: UInt64, through last: UInt64, _ take: @LoopActor (Chronicle.Part) async throws -> Void)
    async throws
  {
    let last = min(last, try await leaves().image.index)
    guard first < last else { return }
    var indexes: [UInt64] = []
    try await history.readPermanent(after: first, through: last) { stored in
      indexes += stored.records.map(\.index)
      try await take(try await verify(stored))
    }
    try await checkNoneIsMissing(from: indexes, in: [first + 1...last])
  }

  /// Files may have been removed since the leaves were computed.
  /// - Parameter indexes: of the permanent records that were read from the ranges, which begin above 0.
  func checkNoneIsMissing(from indexes: [UInt64], in ranges: [ClosedRange<UInt64>]) async throws {
    let leaves = try await leaves().leaves
    let expected = ranges.reduce(0) {
      $0 + leaves.count(through: $1.upperBound) - leaves.count(through: $1.lowerBound - 1)
    }
    let found = indexes.filter { leaves.leaf(ofRecord: $0) != nil }
    guard found.count != expected || !zip(found, found.dropFirst()).allSatisfy(<) else { return }
    replica.machine.mayLackHistory = true
    throw RPCError(
      .unavailable, "permanent records have disappeared from this meta node, which fetches them from the others")
  }

  /// Runs work that grows with the number of leaves beside the loop.
  func compute<Value: Sendable>(_ body: @escaping @Sendable () throws -> Value) async throws -> Value {
    try await worker.run(body)
  }

  private func forged(_ index: UInt64) -> RPCError { damaged("record \(index) is not the one that was committed") }

  func damaged(_ reason: String) -> RPCError {
    RPCError(
      .dataLoss, "the history of meta node \(replica.configuration.nodeID) is damaged: \(reason). Run kunlog log verify"
    )
  }

  // MARK: Fetching

  /// Fetches the records that this node lacks. Returns false if it must be tried again.
  private func complete(tls: TLSConfiguration?) async -> Bool {
    await gate.enter()
    known = nil
    gate.leave()
    do {
      _ = try await leaves()
      return true
    } catch let error as RPCError where error.code == .unavailable {
      for member in replica.status.members where member.id != replica.configuration.nodeID {
        guard let endpoint = MetadataEndpoint(member.address) else { continue }
        do {
          try await fetch(from: endpoint, tls: tls)
          break
        } catch { logger.info("\(endpoint) did not give the permanent records that this node lacks: \(error)") }
      }
      return false
    } catch {
      if replica.isRunning { logger.error("\(error)") }
      return !(error is ReplicaError)
    }
  }

  /// Replaces the chronicle with another node's records, if they complete the tree.
  private func fetch(from endpoint: MetadataEndpoint, tls: TLSConfiguration?) async throws {
    let channel = RPCChannel(host: endpoint.host, port: endpoint.port, tls: tls)
    defer { channel.close() }
    let (image, last) = (replica.machine.image, max(2, try replica.historyFirstIndex()) - 1)
    var parts = try await MetadataClient.chronicleParts(.with { $0.throughIndex = last }, on: channel)
    var leaves = PermanentLeaves(beginning: image.permanent)
    func add(_ part: Chronicle.Part) async throws {
      for leaf in try await worker.run({ part.leaves }) { leaves.add(index: leaf.index, hash: leaf.hash) }
    }
    for part in parts { try await add(part) }
    try await history.readPermanent(after: last, through: image.index, add)
    if let difference = leaves.difference(from: image.permanent) { throw RPCError(.unavailable, difference) }
    // No tree shows whether older records are missing, so the longer list stays.
    var own: [Chronicle.Part] = []
    try await history.readPermanent(after: 0, through: min(last, leaves.firstIndex - 1)) { own.append($0) }
    if own.flatMap(\.records).count >= parts.flatMap(\.records).count(where: { $0.index < leaves.firstIndex }) {
      for place in parts.indices { parts[place].records.removeAll { $0.index < leaves.firstIndex } }
      parts = own + parts
    }
    try await replica.machine.archive?.withChronicle { [parts] in try $0.replace(with: parts) }
    await history.forget()
    logger.notice("the permanent records up to \(last) were fetched from \(endpoint)")
  }
}
