import Coordination
import EventLoop
import FoundationEssentials
import Metadata
import OperationsWire
import ProtocolOperations
import RPC
import SQLTypes
import SessionCore
import TableLocking

/// The sessions of all compute nodes: answers for those of this one, and asks the others.
@LoopActor
package final class ClusterActivity {
  var sessions: [SessionReference: ComputeSession] = [:]
  /// The statements that the clients of this loop have sent, by the names of SHOW STATUS.
  package var counters: @LoopActor () -> [String: UInt64] = { [:] }
  /// nil if there is no network, in tests.
  private var channels: NodeChannels?
  let services: ExecutionServices
  private let maintenance: any Maintainer
  private let startedAt = Loop.now

  /// The time since this loop started.
  package var uptimeSeconds: UInt64 { (Loop.now - startedAt) / 1_000_000_000 }

  init(_ services: ExecutionServices, _ maintenance: any Maintainer) {
    (self.services, self.maintenance) = (services, maintenance)
  }

  package func serve(on server: RPCServer, tls: TLSConfiguration?) {
    channels = NodeChannels(tls: tls)
    server.handle(OperationMethods.activity) { [self] request, _ in await own(request) }
    server.handle(OperationMethods.workload) { [self] _, _ in NodeWorkload(services.tallies.workload.all) }
    server.handle(OperationMethods.stopSession) { [self] request, _ in
      if request.hasSecretKey {
        cancelOwn(request.pid, request.secretKey)
      } else {
        stopOwn(request.pid, ends: request.ends)
      }
      return .init()
    }
  }

  package func close() { channels?.close() }

  private func own(_ request: Kunlog_Operations_V1_ActivityRequest) async -> NodeActivity {
    switch request.ranking {
    case .ranksAfter(let id): return .with { $0.rankings = services.tallies.rankings(after: id) }
    case .ranksTotals: return .with { $0.rankings = [services.tallies.rankingOfTotals()] }
    case nil: break
    }
    var views: [UInt32: NodeActivity.View] = [:]
    if request.viewsAt > 0, (try? await services.metadata.wait(for: request.viewsAt)) != nil {
      views = await maintenance.viewStatus()
    }
    if request.resets {
      services.tallies.forget()
      services.tallies.workload.forget()
    }
    return .with {
      ($0.views, $0.counters) = (views, counters())
      $0.sessions = sessions.values.map(\.state.report).sorted { $0.pid < $1.pid }
      $0.lockWaits = services.loop.tableLocks.queue.waits.map { wait in
        .with {
          ($0.waiter, $0.blocker, $0.isBehindRequest) = (
            wait.waiter.message, wait.blocker.message, wait.isBehindRequest
          )
        }
      }
      guard request.withStatements else { return }
      $0.slowStatements = services.tallies.forOlderConsoles.slow
      ($0.statements, $0.tables, $0.databases) = (
        services.tallies.all, services.tallies.tables, services.tallies.databases
      )
    }
  }

  private var others: [NodeDefinition] {
    let image = services.metadata.image
    // Nobody waits for a loop that is fenced.
    return ComputeLoops(image).all.filter {
      $0.id != services.nodeID && (image.featureLevel < FeatureLevel.epochs || image.epochs.liveEpoch(of: $0.id) != nil)
    }
  }

  private func stopOwn(_ pid: Int32, ends: Bool) {
    sessions.values.first { $0.state.client?.processID == pid }?.state.client?.stop(ends: ends)
  }

  private func cancelOwn(_ pid: Int32, _ key: Int32) {
    sessions.values.first { $0.state.client?.processID == pid && $0.state.client?.cancelKey == key }?.state.client?
      .stop(ends: false)
  }

  private var otherLoops: [NodeDefinition] {
    let node = ComputeLoops(services.metadata.image).owner(of: services.nodeID)
    return others.filter { $0.id.belongs(to: node) }
  }

  /// Passes a client's request to cancel to the other loops of this node.
  package func cancelAtOtherLoops(_ pid: Int32, key: Int32) async {
    _ = await channels?.ask(otherLoops, OperationMethods.stopSession, .with { ($0.pid, $0.secretKey) = (pid, key) })
  }

  func ofOtherLoops() async -> [NodeActivity] {
    await channels?.ask(otherLoops, OperationMethods.activity, .init()).map(\.answer) ?? []
  }

  /// One for each loop of this node that answers.
  package func ofThisNode() async -> [NodeActivity] { await [own(.init())] + ofOtherLoops() }

  /// This node's first, without a definition. Nodes that do not answer are left out, and the caller is warned.
  package func all(for caller: ComputeSession?, withStatements: Bool = false, resets: Bool = false, viewsAt: UInt64 = 0)
    async
    -> [(
      node: NodeDefinition?, activity: NodeActivity
    )]
  {
    let request = Kunlog_Operations_V1_ActivityRequest.with {
      ($0.withStatements, $0.resets, $0.viewsAt) = (withStatements, resets, viewsAt)
    }
    let (own, asked) = (await own(request), others)
    guard let answers = await channels?.ask(asked, OperationMethods.activity, request) else { return [(nil, own)] }
    for node in asked where !answers.contains(where: { $0.node.id == node.id }) {
      caller?.report(
        .warning(.connectionFailure, "compute node \(node.name) does not answer, so its sessions are left out"))
    }
    return [(nil, own)] + answers.map { ($0.node, $0.answer) }
  }

  package func allSessions(for caller: ComputeSession) async -> [NodeActivity.Session] {
    await all(for: caller).flatMap(\.activity.sessions)
  }

  /// Whether a session is open. If its node does not answer, it counts as ended.
  package func isOpen(_ session: SessionReference) async -> Bool {
    guard session.nodeID != services.nodeID else { return sessions[session] != nil }
    let answers = await channels?.ask(others.filter { $0.id == session.nodeID }, OperationMethods.activity, .init())
    return answers?.first?.answer.sessions.contains { SessionReference($0.name) == session } == true
  }

  /// Which sessions wait for which: for table locks at these nodes, and for rows at the shards.
  func waits(_ nodes: [NodeActivity]) async -> [TableLockWait<SessionReference>] {
    let sessions = nodes.flatMap(\.sessions)
    func session(_ name: TransactionName) -> SessionReference? {
      sessions.session(of: name).map { SessionReference($0.name) }
    }
    var waits = nodes.flatMap(\.lockWaits).map {
      TableLockWait(SessionReference($0.waiter), for: SessionReference($0.blocker), isBehindRequest: $0.isBehindRequest)
    }
    for transaction in await services.shards.transactions(onlyBlocking: true).values.flatMap(\.transactions) {
      guard let wait = transaction.wait, let waiter = session(transaction.name) else { continue }
      waits += wait.blockers.compactMap(session).filter { $0 != waiter }.map { TableLockWait(waiter, for: $0) }
    }
    return waits
  }

  /// For each session that waits for a lock, those that are in its way.
  package func blockers(_ nodes: [NodeActivity]) async -> [Int32: [Int32]] {
    let pids = Dictionary(nodes.flatMap(\.sessions).map { (SessionReference($0.name), $0.pid) }) { first, _ in first }
    var blockers: [Int32: Set<Int32>] = [:]
    for wait in await waits(nodes) {
      if let pid = pids[wait.waiter], let blocker = pids[wait.blocker] { blockers[pid, default: []].insert(blocker) }
    }
    return blockers.mapValues { $0.sorted() }
  }

  /// Cancels a session's statement, or ends the session; false if there is none. Throws 42501.
  package func stop(_ pid: Int64, ends: Bool, by caller: ComputeSession) async throws(SQLError) -> Bool {
    let isHere = sessions.values.contains { $0.state.client.map { Int64($0.processID) } == pid }
    for (node, activity) in isHere ? [(nil, await own(.init()))] : await all(for: caller) {
      guard let session = activity.sessions.first(where: { $0.pid == pid }) else { continue }
      guard caller.acts(as: session.user, or: .signalBackend),
        caller.isSuperuser || caller.image.role(named: session.user)?.isSuperuser != true
      else {
        throw SQLError(
          .insufficientPrivilege,
          "must be a member of the role whose \(ends ? "process is being terminated" : "query is being canceled")")
      }
      guard let node else {
        stopOwn(session.pid, ends: ends)
        return true
      }
      return await channels?.ask(
        [node], OperationMethods.stopSession, .with { ($0.pid, $0.ends) = (session.pid, ends) }
      ).isEmpty == false
    }
    return false
  }
}

extension [NodeActivity.Session] {
  package func session(of transaction: TransactionName) -> NodeActivity.Session? {
    first { $0.transactions.contains { transaction.bytes.starts(with: $0) } }
  }
}

extension ComputeSession {
  /// Whether it may see what sessions of that role do.
  package func sees(_ role: String) -> Bool { acts(as: role, or: .readAllStatistics) }

  fileprivate func acts(as role: String, or predefined: PredefinedRole) -> Bool {
    image.acts(roleID, as: predefined.id) || image.role(named: role).map { image.acts(roleID, as: $0.id) } == true
  }
}
