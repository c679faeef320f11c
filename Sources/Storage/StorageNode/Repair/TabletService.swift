import EventLoop
import FoundationEssentials
import Metadata
import ProtocolStorage
import RPC
import Replica
import SQLTypes
import StorageEngine
import StorageWire

/// The service `kunlog.storage.v1.Tablets`: gives checksums of this replica's tablets, and repairs them. It decides
/// nothing; see `ShardVerifier`.
@LoopActor
final class TabletService {
  /// A call that waits for its mark.
  private final class Expectation {
    let tablets: [TabletID]
    var result: Result<(index: UInt64, fixed: any FixedTablets), SQLError>?
    init(_ tablets: [TabletID]) { self.tablets = tablets }
  }

  /// How long to wait for a mark.
  private static let patienceMilliseconds: UInt64 = 30_000
  private static let conflictsPerRead = 256
  /// The pace at which a tablet is sent, at most.
  private static let bytesPerSecond = 128 << 20

  private let service: StorageService
  private let replica: Replica<ShardStateMachine>
  private let repair: TabletRepair
  private var expectations: [UInt64: Expectation] = [:]
  private var machine: ShardStateMachine { service.machine }

  init(_ service: StorageService, _ replica: Replica<ShardStateMachine>, _ repair: TabletRepair) {
    (self.service, self.replica, self.repair) = (service, replica, repair)
  }

  func register(on server: RPCServer) {
    machine.onMark = { [weak self] in await self?.reached(mark: $0, at: $1) }
    server.handleStream(TabletMethods.checksums) { [self] request, writer, _ in
      try service.check(request.clusterID, request.shardID)
      try await sendChecksums(request, writer)
    }
    server.handle(TabletMethods.mark) { [self] request, _ in
      try service.check(request.clusterID, request.shardID)
      let index = try await propose(machine.markEntry(request.mark))
      return .with { $0.index = index }
    }
    server.handle(TabletMethods.rebuild) { [self] request, _ in
      try service.check(request.clusterID, request.shardID)
      try await rebuild(request)
      return .init()
    }
    server.handleStream(TabletMethods.read) { [self] request, writer, _ in
      try service.check(request.clusterID, request.shardID)
      try await sendTablet(request, writer)
    }
    server.handleStream(TabletMethods.conflicts) { [self] request, writer, _ in
      try service.check(request.clusterID, request.shardID)
      try await sendConflicts(of: TabletID(rawValue: request.tabletID), writer)
    }
    server.handle(TabletMethods.resume) { [self] request, _ in
      try service.check(request.clusterID, request.shardID)
      let change = TabletChange.dropConflicts(
        TabletID(rawValue: request.tabletID), count: Int(clamping: request.conflicts))
      try await propose(machine.schemaEntry(metadataIndex: 0, [change]))
      return .init()
    }
  }

  @discardableResult
  private func propose(_ payload: [UInt8]) async throws(RPCError) -> UInt64 {
    do throws(ReplicaError) { return try await replica.propose(payload) } catch {
      throw RPCError(.unavailable, "\(error)")
    }
  }

  private func wait(for what: String, until isReached: () -> Bool) async throws {
    let deadline = Loop.now + Self.patienceMilliseconds * 1_000_000
    while !isReached() {
      guard Loop.now < deadline else { throw RPCError(.deadlineExceeded, "its log has not reached \(what)") }
      try await loopSleep(milliseconds: 10)
    }
  }

  // MARK: Checksums

  private func sendChecksums(
    _ request: TabletMethods.ChecksumsRequest, _ writer: RPCWriter<TabletMethods.ChecksumsResponse>
  ) async throws {
    guard machine.lostTablets.isEmpty else {
      throw RPCError(.failedPrecondition, "it still has to fetch tablets from other replicas")
    }
    let expectation = Expectation(request.tabletIds.map { TabletID(rawValue: $0) })
    expectations[request.mark] = expectation
    defer {
      expectations[request.mark] = nil
      if let fixed = try? expectation.result?.get().fixed { LoopActor.start { await fixed.close() } }
    }
    try await writer.send(.init())
    try await wait(for: "the mark") { expectation.result != nil }
    let (index, fixed) = try expectation.result!.get()
    for tablet in expectation.tablets {
      var response = TabletMethods.ChecksumsResponse.with { ($0.index, $0.tabletID) = (index, tablet.rawValue) }
      response.checksum = try await fixed.checksum(of: tablet)
      response.lacksPageChecksums = fixed.lacksPageChecksums(tablet)
      try await writer.send(response)
    }
  }

  private func reached(mark: UInt64, at index: UInt64) async {
    guard let expectation = expectations[mark], expectation.result == nil else { return }
    do throws(SQLError) {
      let fixed = try await service.engine.fix(expectation.tablets)
      if expectations[mark] === expectation {
        expectation.result = .success((index, fixed))
      } else {
        await fixed.close()
      }
    } catch {
      expectation.result = .failure(error)
    }
  }

  // MARK: Rebuilding

  private func rebuild(_ request: TabletMethods.Request) async throws {
    try await repair.fetch(TabletID(rawValue: request.tabletID), from: NodeID(rawValue: request.sourceNodeID))
    // Below feature level 30 the last snapshot may contain the old file, and would bring it back after a crash of the machine.
    guard !service.engine.isDurable, replica.status.snapshotIndex > 0 else { return }
    while true {
      do throws(ReplicaError) {
        try await replica.takeSnapshot()
        return
      } catch {
        // Another one is being written, which may have begun before.
        guard case .overloaded = error else { throw error }
      }
      try await loopSleep(milliseconds: 200)
    }
  }

  private func sendTablet(
    _ request: TabletMethods.Request, _ writer: RPCWriter<Kunlog_Storage_V1_SnapshotBytes>
  ) async throws {
    let tablet = TabletID(rawValue: request.tabletID)
    try await replica.reach(request.minimumIndex)
    guard !service.engine.wantedTablets.contains(tablet) else {
      throw RPCError(.failedPrecondition, "it has to fetch this tablet too")
    }
    let pace = BytePace(bytesPerSecond: Self.bytesPerSecond)
    @LoopActor func send(_ part: Kunlog_Storage_V1_SnapshotBytes) async throws(SQLError) {
      do {
        try await writer.send(part)
        try await pace.wait(after: part.content.count)
      } catch {
        throw SQLError(.connectionFailure, "the other replica takes no more data: \(error)")
      }
    }
    try await machine.pausing { resume in
      let index = machine.appliedIndex
      try await service.engine.readSnapshot(of: [tablet], index: index, nodeState: [], onFixed: resume) {
        (found) async throws(SQLError) in
        try await send(
          .with { ($0.index, $0.tablet.id, $0.tablet.appliedIndex) = (index, tablet.rawValue, found.appliedIndex) })
        return true
      } into: { (bytes) async throws(SQLError) in
        try await send(.with { ($0.index, $0.content) = (index, Data(bytes)) })
      }
    }
  }

  // MARK: Conflicts

  private func sendConflicts(of tablet: TabletID, _ writer: RPCWriter<Kunlog_Storage_V1_TabletConflict>) async throws {
    do throws(ReplicaError) { try await replica.readIndex() } catch { throw RPCError(.unavailable, "\(error)") }
    for skipped in stride(from: 0, to: .max, by: Self.conflictsPerRead) {
      let conflicts = try await service.engine.conflicts(of: tablet, skipped: skipped, limit: Self.conflictsPerRead)
      for conflict in conflicts {
        try await writer.send(
          .with {
            ($0.index, $0.action, $0.problem) = (conflict.index, conflict.kind.map { "\($0)" } ?? "", conflict.problem)
            ($0.row, $0.otherRow) = (Data(conflict.row), Data(conflict.otherRow))
          })
      }
      if conflicts.count < Self.conflictsPerRead { return }
    }
  }
}
