import EventLoop
import Logging
import Metadata
import MySQLClient
import MySQLServers
import MySQLStore
import Replica
import SQLiteEngine
import StorageEngine
import StorageNode

/// The log of a MySQL shard, at one of its wrappers. Only the wrapper of the primary has any state: it reads that from its server
/// when it begins to lead, and forgets it when it stops.
@LoopActor
final class MySQLLog: ShardLog, PrimaryService {
  private struct Serving {
    let leadership: Leadership
    let lease: ReadLease
    let housekeeping: Housekeeping
    let watch: LoopTimer
  }

  private enum State {
    case following
    case recovering(StoreConnections)
    case serving(StoreConnections, Serving)
  }

  /// Without acknowledgements for this long, it stops leading, so that no client waits for ever.
  private static let silenceNanoseconds: UInt64 = 10_000_000_000

  private let configuration: StorageNodeConfiguration
  private let address: MySQLAddress
  private let machine: ShardStateMachine
  private let engine: SQLiteEngine
  private let feed: any MetadataFeed
  private let logger = Logger(label: "wrapper")
  private let thread = WorkerThread(name: "log")
  private let reader = WorkerThread(name: "log reader")
  private var state = State.following
  /// Held while the state machine is loaded or emptied.
  private let gate = SerialGate()
  /// The last one, until it has ended.
  private var former: Leadership?

  init(
    _ configuration: StorageNodeConfiguration, _ address: MySQLAddress, _ machine: ShardStateMachine,
    _ engine: SQLiteEngine,
    _ feed: any MetadataFeed
  ) {
    (self.configuration, self.address, self.machine, self.engine, self.feed) = (
      configuration, address, machine, engine, feed
    )
    feed.observe { [self] in
      serving?.leadership.store.rows.follow(feed.image)
      serving?.housekeeping.catalogChanged()
    }
  }

  private var serving: Serving? { if case .serving(_, let serving) = state { serving } else { nil } }

  private var connections: StoreConnections? {
    switch state {
    case .following: nil
    case .recovering(let connections), .serving(let connections, _): connections
    }
  }

  // MARK: PrimaryService

  var isLeading: Bool { serving != nil }

  func lead(term: UInt64, acknowledgements: Int) async throws {
    stepDown()
    let loss = Loss()
    let connections = StoreConnections(address) { reason in LoopActor.post { loss.handle?(reason) } }
    let fail: @LoopActor (String) -> Void = { [self, weak connections] reason in
      guard let connections, self.connections === connections else { return }
      logger.warning("stops leading: \(reason)")
      stepDown()
    }
    (loss.handle, state) = (fail, .recovering(connections))
    await gate.enter()
    defer { gate.leave() }
    do {
      let leadership = try await recover(connections, term: term, hasReplicas: acknowledgements > 0, fail: fail)
      guard self.connections === connections else { throw ReplicaError.lostLeadership }
      serve(leadership, connections, hasReplicas: acknowledgements > 0, fail: fail)
    } catch {
      if self.connections === connections { stepDown() }
      throw (error as? RowStoreFailure)?.error ?? error
    }
  }

  /// Lets the connections' callback refer to them.
  @LoopActor
  private final class Loss {
    var handle: (@LoopActor (String) -> Void)?
  }

  private func recover(
    _ connections: StoreConnections, term: UInt64, hasReplicas: Bool, fail: @escaping @LoopActor (String) -> Void
  )
    async throws -> Leadership
  {
    await former.take()?.ended()
    let store = try await thread.run { [configuration] in
      try PrimaryStore(
        connections, shard: configuration.shardID, cluster: configuration.clusterID, term: term,
        hasReplicas: hasReplicas)
    }
    store.rows.follow(feed.image)
    try await machine.reload {
      try await StoredTablets.load(store.rows, into: engine)
      return store.checkpoint
    }
    machine.onFailure = fail
    let leadership = Leadership(store, machine, thread: thread, fail: fail)
    try await leadership.recover()
    try await engine.settle(nil)
    return leadership
  }

  private func serve(
    _ leadership: Leadership, _ connections: StoreConnections, hasReplicas: Bool,
    fail: @escaping @LoopActor (String) -> Void
  ) {
    let (store, lease) = (leadership.store, ReadLease(leadership.store, hasReplicas: hasReplicas))
    var committed: UInt64 = 0
    let watch = LoopTimer(everyMilliseconds: 1000) {
      // A large commit may take long, but renewals of the lease pass it.
      let isStalled = exchange(&committed, with: leadership.commitIndex) == committed && leadership.isWriting
      if hasReplicas, isStalled { lease.renew() }
      if let since = lease.renewingSince, Loop.now - since > Self.silenceNanoseconds {
        fail("the replicas acknowledge no writes")
      }
    }
    store.rows.follow(feed.image)
    let housekeeping = Housekeeping(store, machine, engine, logger: logger)
    state = .serving(
      connections, Serving(leadership: leadership, lease: lease, housekeeping: housekeeping, watch: watch))
    machine.leadershipChanged(isLeader: true, term: store.leadership)
  }

  func resign() async {
    stepDown()
    await gate.enter()
    gate.leave()
  }

  private func stepDown() {
    guard let connections else { return }
    let serving = serving
    state = .following
    connections.close()
    machine.leadershipChanged(isLeader: false, term: 0)
    if let serving {
      former = serving.leadership
      serving.watch.cancel()
      serving.housekeeping.stop()
      serving.lease.stop()
      serving.leadership.end()
    }
    LoopActor.start { await self.forgetState() }
  }

  private func forgetState() async {
    await gate.enter()
    defer { gate.leave() }
    guard serving == nil else { return }
    await former.take()?.ended()
    do {
      try await machine.reload {
        try await engine.discard()
        return EngineState(index: 0, nodeState: [])
      }
    } catch {
      logger.warning("cannot empty \(configuration.engineDirectory): \(error)")
    }
  }

  // MARK: ShardLog

  func propose(
    _ payload: [UInt8], onAppended: @LoopActor (UInt64) -> Void,
    then: @escaping @LoopActor (Result<UInt64, ReplicaError>) -> Void
  ) {
    guard let serving else { return then(.failure(notLeader)) }
    serving.leadership.propose(payload, onAppended: onAppended, then: then)
  }

  func mayRead() -> Bool { serving?.lease.isValid() == true }

  func readIndex() async throws(ReplicaError) {
    guard let serving else { throw notLeader }
    try await serving.lease.confirm()
  }

  func entries(from index: UInt64, limitBytes: Int, readsArchive: Bool) async throws(ReplicaError) -> [CommittedEntry] {
    guard let serving else { throw notLeader }
    guard case let (first, last) = (max(1, index), appliedIndex), first <= last else { return [] }
    let store = serving.leadership.store
    if first >= serving.housekeeping.firstIndex {
      let entries = try await read { try store.entries(in: first...last, limitBytes: limitBytes) }
      // The table may have been trimmed meanwhile.
      if first >= serving.housekeeping.firstIndex { return entries }
    }
    guard let entries = try await read({ try store.history.entries(in: first...last, limitBytes: limitBytes) }) else {
      throw .compacted(firstIndex: serving.housekeeping.firstIndex)
    }
    return entries
  }

  private func read<Value: Sendable>(_ body: @escaping @Sendable () throws -> Value) async throws(ReplicaError) -> Value
  {
    do { return try await reader.run(body) } catch RowStoreFailure.lost {
      throw .lostLeadership
    } catch {
      throw isLeading
        ? .failed("cannot read the shard's log: \((error as? RowStoreFailure)?.error ?? error)") : .lostLeadership
    }
  }

  /// No replication slot reads this log.
  func logBytes(after index: UInt64) -> Int { 0 }

  /// The manager watches the primary, whether there is work or not.
  func wake() {}

  var commitIndex: UInt64 { serving?.leadership.commitIndex ?? 0 }

  var appliedIndex: UInt64 { machine.appliedIndex }

  var standing: LogStanding {
    let image = feed.image
    let replication = image.shards[configuration.shardID]?.mysql
    let primary = replication?.primary.flatMap { image.nodes[$0] }
    var standing = LogStanding(
      role: isLeading ? "leader" : "follower", term: replication?.term ?? 0, leaderID: primary?.id.rawValue,
      leaderAddress: primary.map { "\($0.host):\($0.port)" })
    (standing.firstIndex, standing.lastIndex) = (
      serving?.housekeeping.firstIndex ?? 0, serving?.leadership.lastIndex ?? 0
    )
    return standing
  }

  private var notLeader: ReplicaError { .notLeader(leaderID: nil, leaderAddress: nil) }
}
