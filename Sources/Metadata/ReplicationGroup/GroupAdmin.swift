import MetadataRPC
import AccessControl
import EventLoop
import Metadata
import MetadataWire
import ProtocolMetadata
import RPC
import Raft
import Replica
import SQLTypes

/// The gRPC service for operators of a replication group (admin.proto), served by meta and storage nodes alike.
@LoopActor
package final class GroupAdmin<Machine: StateMachine> {
  package typealias ChangeResponse = Kunlog_Metadata_V1_ChangeMembersResponse
  package typealias TransferResponse = Kunlog_Metadata_V1_TransferLeadershipResponse

  private let kind: GroupKind
  private let clusterID: ClusterID
  private let replica: Replica<Machine>
  private let recorder: MembershipRecorder<Machine>
  private let image: @LoopActor () -> Image
  /// Called before the leadership is handed over. Holds new work back, and returns false if work would still be lost.
  package var drain: @LoopActor () async -> Bool = { true }
  /// Called afterwards, however it has ended.
  package var resume: @LoopActor () -> Void = {}
  /// Why a member should not vote or lead yet, although it has the log; nil: it may.
  package var objection: @LoopActor (UInt64) async -> String? = { _ in nil }

  /// - Parameter image: returns this node's image of the metadata log.
  package init(
    _ kind: GroupKind, clusterID: ClusterID, replica: Replica<Machine>, recorder: MembershipRecorder<Machine>,
    image: @escaping @LoopActor () -> Image
  ) {
    self.kind = kind
    self.clusterID = clusterID
    self.replica = replica
    self.recorder = recorder
    self.image = image
  }

  /// Registers the methods.
  package func register(at server: RPCServer) {
    server.handle(AdminMethods.listMembers) { [self] request, _ in
      try check(request.clusterID)
      if request.allowStale { return .with { $0.membership = membership } }
      guard replica.isLeader else { return .with { $0.notLeader = notLeader } }
      do throws(ReplicaError) { try await replica.readIndex() } catch { throw RPCError(error) }
      guard replica.isLeader else { return .with { $0.notLeader = notLeader } }
      return .with { $0.membership = membership }
    }
    server.handle(AdminMethods.changeMembers) { [self] request, context in
      try check(request.clusterID)
      return try await change(request, principal: context.caller?.name ?? "operator")
    }
    server.handle(AdminMethods.transferLeadership) { [self] request, _ in
      try check(request.clusterID)
      return try await transfer(to: request.nodeID, sparesTransactions: request.sparesTransactions)
    }
  }

  private func check<Bytes: Collection>(_ requested: Bytes) throws(RPCError) where Bytes.Element == UInt8 {
    guard requested.isEmpty || clusterID.rawValue.elementsEqual(requested) else {
      throw RPCError(.failedPrecondition, "this node belongs to another cluster")
    }
  }

  // MARK: - Changing the members

  /// Raft presumes that all members are alive after an election or a rest. A quorum must not count on one without a connection.
  private var connectedStatus: ReplicaStatus {
    var status = replica.status
    for (place, member) in status.members.enumerated()
    where member.isAlive == true && member.id != replica.configuration.nodeID {
      status.members[place].isAlive = replica.isConnected(to: member.id)
    }
    return status
  }

  private func change(
    _ request: Kunlog_Metadata_V1_ChangeMembersRequest, principal: String
  ) async throws -> ChangeResponse {
    for case .promote(let node)? in request.changes.map(\.kind) where replica.isLeader {
      if let reason = await objection(node) { return rejected(Rejection(.objectInUse, reason)) }
    }
    // A leader that is new or was delayed has not heard from all members yet.
    for _ in 0..<25 where connectedStatus.members.contains(where: { $0.isAlive == false }) {
      try await loopSleep(milliseconds: 20)
    }
    guard replica.isLeader else { return .with { $0.notLeader = notLeader } }
    let status = connectedStatus
    guard !status.isJoint, status.configurationIndex <= status.commitIndex else {
      return rejected(Rejection(.objectInUse, "another membership change is under way"))
    }
    guard status.configurationIndex == request.configurationIndex else {
      return rejected(
        Rejection(
          .serializationFailure,
          "the members have changed since they were read (entry \(request.configurationIndex), "
            + "now \(status.configurationIndex))"))
    }
    let plan: MembershipPlan
    do throws(Rejection) {
      plan = try MembershipPlan(request.changes, of: kind, status: status, image: image())
    } catch { return rejected(error) }
    if plan.removed.contains(replica.configuration.nodeID), let successor = plan.successor {
      // A leaving node must not lead meanwhile: the successor is up to date and continues the change.
      return try await handOver(to: successor)
    }
    // Record the members first: a node that the metadata log never held cannot be marked as removed there.
    if !plan.removed.isEmpty { await recorder.record(principal: principal, names: [:]) }
    do throws(ReplicaError) {
      try await replica.changeMembers(plan.changes)
    } catch {
      switch error {
      case .notLeader: return .with { $0.notLeader = notLeader }
      case .refused(let refusal): return rejected(Rejection(refusal, of: kind))
      case .overloaded: return rejected(Rejection(.objectInUse, "leadership is being transferred"))
      default: throw RPCError(error)
      }
    }
    await recorder.record(principal: principal, names: plan.names)
    return .with { $0.membership = membership }
  }

  private func handOver(to successor: UInt64) async throws -> ChangeResponse {
    switch try await transfer(to: successor, sparesTransactions: false).kind {
    case .rejected(let rejection): .with { $0.rejected = rejection }
    default: .with { $0.notLeader = notLeader }
    }
  }

  private func rejected(_ rejection: Rejection) -> ChangeResponse { .with { $0.rejected = rejection.wire } }

  // MARK: - Leadership transfer

  /// How long a transfer waits for a follower that is behind or slow. Clients give a call 3 s.
  private static var catchUpNanoseconds: UInt64 { 2_000_000_000 }

  private func transfer(to node: UInt64, sparesTransactions: Bool) async throws -> TransferResponse {
    let status = replica.status
    guard replica.isLeader else { return .with { $0.notLeader = notLeader } }
    if node != 0 {
      guard let member = status.members.first(where: { $0.id == node && $0.isVoter }) else {
        return .with {
          $0.rejected = Rejection(.undefinedObject, "node \(node) is no voter of \(kind.text)").wire
        }
      }
      guard node != replica.configuration.nodeID else {
        return .with { $0.transferred = .with { $0.leaderNodeID = node } }
      }
      guard member.isAlive == true else {
        return .with {
          $0.rejected =
            Rejection(
              .objectNotInPrerequisiteState, "node \(node) at \(member.address) does not answer",
              hint: "Start it, or name another voter."
            ).wire
        }
      }
      if let reason = await objection(node) { return .with { $0.rejected = Rejection(.objectInUse, reason).wire } }
    }
    let deadline = Loop.now + Self.catchUpNanoseconds
    while true {
      await awaitCatchUp(of: node, until: deadline)
      if let response = try await tryTransfer(to: node, sparesTransactions: sparesTransactions) { return response }
      guard Loop.now < deadline else { break }
      // Writes go on meanwhile, and a follower with a slow disk may still win its election.
      try await loopSleep(milliseconds: 300)
      guard replica.isLeader else { return .with { $0.notLeader = notLeader } }
    }
    let reason = "the other voter did not take over in time; this node remains the leader"
    return .with { $0.rejected = Rejection(.objectNotInPrerequisiteState, reason).wire }
  }

  /// Waits, without blocking writes, until the node has the present log. For node 0, any other voter will do.
  private func awaitCatchUp(of node: UInt64, until deadline: UInt64) async {
    let (index, own) = (replica.status.lastIndex, replica.configuration.nodeID)
    while replica.isLeader, Loop.now < deadline, !Task.isCancelled {
      let successors = replica.status.members.filter { node == 0 ? $0.isVoter && $0.id != own : $0.id == node }
      guard let furthest = successors.compactMap(\.matchIndex).max(), furthest < index else { return }
      try? await loopSleep(milliseconds: 10)
    }
  }

  /// nil if the other voter has not taken over within an election timeout, which is as long as writes may be blocked.
  private func tryTransfer(to node: UInt64, sparesTransactions: Bool) async throws -> TransferResponse? {
    defer { resume() }
    guard await drain() || !sparesTransactions else {
      return .with {
        $0.rejected =
          Rejection(
            .objectInUse, "transactions stay open on the leader of \(kind.text)",
            hint: "See kunlog txn list. With kunlog shard transfer --force they are rolled back."
          ).wire
      }
    }
    do throws(ReplicaError) {
      try await replica.transferLeadership(to: node == 0 ? nil : node)
    } catch {
      switch error {
      case .notLeader: return .with { $0.notLeader = notLeader }
      case .refused(let refusal): return .with { $0.rejected = Rejection(refusal, of: kind).wire }
      case .timedOut: return nil
      default: throw RPCError(error)
      }
    }
    return .with { $0.transferred = .with { $0.leaderNodeID = replica.status.leaderID ?? 0 } }
  }

  // MARK: - Status

  private var notLeader: Kunlog_Metadata_V1_NotLeader {
    let status = replica.status
    return .with {
      $0.leaderNodeID = status.role == .leader ? 0 : status.leaderID ?? 0
      $0.leaderAddress = status.role == .leader ? "" : status.leaderAddress ?? ""
    }
  }

  private var membership: Kunlog_Metadata_V1_Membership {
    let status = replica.status
    let image = image()
    let lag = replica.configuration.raft.promotionLagEntries
    return .with {
      $0.clusterID = .init(clusterID.rawValue)
      $0.nodeID = replica.configuration.nodeID
      $0.configurationIndex = status.configurationIndex
      $0.isJoint = status.isJoint
      $0.term = status.term
      $0.leaderNodeID = status.leaderID ?? 0
      $0.commitIndex = status.commitIndex
      $0.lastIndex = status.lastIndex
      $0.members = status.members.map { member in
        .with {
          $0.nodeID = member.id
          $0.name = image.nodes[Metadata.NodeID(rawValue: member.id)]?.name ?? ""
          $0.address = member.address
          $0.standing = member.isLeaving ? .leaving : member.isVoter ? .voter : .learner
          let isAlive =
            member.isAlive ?? (member.id == replica.configuration.nodeID || replica.isConnected(to: member.id))
          $0.isAlive = isAlive
          guard let match = member.matchIndex else { return }
          $0.matchIndex = match
          $0.isCaughtUp = isAlive && match + lag >= status.lastIndex && match >= max(1, status.configurationIndex)
        }
      }
    }
  }
}

extension RPCError {
  /// All of a replica's errors are worth a retry.
  package init(_ error: ReplicaError) {
    switch error {
    case .overloaded, .diskFull: self.init(.resourceExhausted, error.description)
    default: self.init(.unavailable, error.description)
    }
  }
}
