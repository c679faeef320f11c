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
    let statuses = await Kunlog_Storage_V1_StatusResponse.ask(
      replicas, timeoutMilliseconds: timeoutMilliseconds, channel: channel)
    for (replica, status) in statuses { spaces[replica] = DiskSpace(status) }
    return spaces
  }
}

extension ShardUsage {
  /// Asks all replicas of a shard for their free space, then only the leader for the sizes of its tablets, which is
  /// expensive with many tablets; nil: no leader answered.
  @LoopActor
  package static func ask(
    replicas: [NodeID], timeoutMilliseconds: Int, graceMilliseconds: Int? = nil, channel: (NodeID) -> RPCChannel?
  ) async -> ShardUsage? {
    let statuses = await Kunlog_Storage_V1_StatusResponse.ask(
      replicas, timeoutMilliseconds: timeoutMilliseconds, graceMilliseconds: graceMilliseconds, channel: channel)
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

extension Kunlog_Storage_V1_StatusResponse {
  /// Asks replicas in parallel for their role and space. Returns those that answer, in their order.
  ///
  /// - Parameter graceMilliseconds: how long the others may take once a leader has answered; nil: until the timeout.
  @LoopActor
  package static func ask(
    _ replicas: [NodeID], withScans: Bool = false, timeoutMilliseconds: Int, graceMilliseconds: Int? = nil,
    channel: (NodeID) -> RPCChannel?
  ) async -> [(NodeID, Self)] {
    let request = Kunlog_Storage_V1_StatusRequest.with { ($0.onlySpace, $0.scans) = (true, withScans) }
    let questions = replicas.map(channel).map { channel in
      Task { @LoopActor in
        try? await channel?.unary(StorageMethods.status, request, timeoutMilliseconds: timeoutMilliseconds)
      }
    }
    let deadlines = questions.map { question in
      Task { @LoopActor in
        guard let graceMilliseconds, await question.value?.role == "leader" else { return }
        try await loopSleep(milliseconds: graceMilliseconds)
        for other in questions { other.cancel() }
      }
    }
    defer { for deadline in deadlines { deadline.cancel() } }
    var answers: [(NodeID, Self)] = []
    for (replica, question) in zip(replicas, questions) {
      if let answer = await question.value { answers.append((replica, answer)) }
    }
    return answers
  }
}
