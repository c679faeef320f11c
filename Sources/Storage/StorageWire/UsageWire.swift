import Coordination
import EventLoop
import Metadata
import ProtocolStorage
import RPC

extension DiskSpace {
  /// The space of the replica's file system; nil: unknown.
  package init?(_ status: Kunlog_Storage_V1_StatusResponse) {
    guard status.diskTotalBytes > 0 else { return nil }
    self.init(freeBytes: status.diskFreeBytes, totalBytes: status.diskTotalBytes)
  }

  /// Asks replicas in parallel. Those without an answer are left out.
  @LoopActor
  package static func ask(
    replicas: [NodeID], timeoutMilliseconds: Int, channel: (NodeID) -> RPCChannel?
  ) async -> [NodeID: DiskSpace] {
    var spaces: [NodeID: DiskSpace] = [:]
    for (replica, status) in await statuses(of: replicas, timeoutMilliseconds, channel) {
      spaces[replica] = DiskSpace(status)
    }
    return spaces
  }
}

extension ShardUsage {
  /// Asks all replicas of a shard for their free space, then only the leader for the sizes of its tablets, which is
  /// expensive with many tablets; nil: no leader answered.
  @LoopActor
  package static func ask(
    replicas: [NodeID], timeoutMilliseconds: Int, channel: (NodeID) -> RPCChannel?
  ) async -> ShardUsage? {
    let statuses = await statuses(of: replicas, timeoutMilliseconds, channel)
    var usage = ShardUsage(tablets: [:])
    for (replica, status) in statuses { usage.spaces[replica] = DiskSpace(status) }
    // Older versions do not report their role, so such a replica may lead.
    for (replica, status) in statuses where status.role == "leader" || status.role.isEmpty {
      guard let channel = channel(replica),
        let answer = try? await channel.unary(
          StorageMethods.status, Kunlog_Storage_V1_StatusRequest.with { $0.usage = true },
          timeoutMilliseconds: timeoutMilliseconds), answer.role == "leader"
      else { continue }
      for tablet in answer.usage {
        var one = TabletUsage(sizeBytes: tablet.sizeBytes, operations: tablet.reads &+ tablet.writes)
        one.writes = tablet.writes
        one.withPartner = tablet.withPartner
        one.partner = tablet.partnerID == 0 ? nil : TabletID(rawValue: tablet.partnerID)
        usage.tablets[TabletID(rawValue: tablet.tabletID)] = one
      }
      usage.leader = replica
      usage.processorMicroseconds = [answer.loopMicroseconds, answer.microsecondsPerCore]
      return usage
    }
    return nil
  }
}

/// The role and space of the replicas that answer, in their order.
@LoopActor
private func statuses(
  of replicas: [NodeID], _ timeoutMilliseconds: Int, _ channel: (NodeID) -> RPCChannel?
) async -> [(NodeID, Kunlog_Storage_V1_StatusResponse)] {
  let questions = replicas.compactMap { replica in
    channel(replica).map { channel in
      (
        replica,
        Task { @LoopActor in
          try? await channel.unary(
            StorageMethods.status, Kunlog_Storage_V1_StatusRequest.with { $0.onlySpace = true },
            timeoutMilliseconds: timeoutMilliseconds)
        }
      )
    }
  }
  var answers: [(NodeID, Kunlog_Storage_V1_StatusResponse)] = []
  for (replica, question) in questions {
    if let answer = await question.value { answers.append((replica, answer)) }
  }
  return answers
}
