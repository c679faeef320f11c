import EventLoop
import Logging
import ProtocolRaft
import RPC
import Raft

/// Carries messages between members over gRPC: each member opens one stream to each other member, and accepts theirs at
/// its server. Snapshots use separate streams.
@LoopActor
package final class GRPCTransport: RaftTransport {
  private let clusterID: [UInt8]
  private let groupID: String
  private let nodeID: NodeID
  private let configuredAddress: String
  private let server: RPCServer
  private let tls: TLSConfiguration?
  let logger: Logger
  /// Retained until `stop`.
  private var receiver: (any RaftReceiver)?
  private var members: [Member] = []
  private var links: [NodeID: PeerLink] = [:]
  // Members with a stream to this one, and the addresses that they gave. A caller may be unknown here, because it is
  // new or this member is behind; it must be answered all the same.
  private var callers: [NodeID: [String]] = [:]
  // The latest stream from each member: the end of an earlier one says nothing about the member.
  private var inbound: [NodeID: Int] = [:]
  private var streams: [Int: RPCReader<MessageBatch>] = [:]
  private var lastStream = 0
  private var isStopped = false
  private var isRefused: (@LoopActor (NodeID) -> Bool)?

  /// Makes a transport; it registers its service at the server when it starts. `tls` is for outgoing calls.
  /// - Parameter address: this member's configured address; the log may have a newer one, or none yet.
  package init(
    clusterID: [UInt8], groupID: String, nodeID: NodeID, server: RPCServer, tls: TLSConfiguration? = nil,
    address: String? = nil
  ) {
    self.clusterID = clusterID
    self.groupID = groupID
    self.nodeID = nodeID
    configuredAddress = address ?? ""
    self.server = server
    self.tls = tls
    var logger = Logger(label: "replica")
    logger[metadataKey: "group"] = "\(groupID)"
    logger[metadataKey: "member"] = "\(nodeID)"
    self.logger = logger
  }

  package func start(_ receiver: any RaftReceiver) {
    self.receiver = receiver
    server.addDescriptors(ProtocolRaftDescriptors.fileDescriptorSet)
    server.handleBidirectional(RaftService.exchange, decode: MessageBatch.init) { [weak self] reader, writer, context in
      guard let self else { throw RPCError(.unavailable, "the replica is stopped") }
      try await self.serveExchange(reader, writer, context)
    }
    server.handleBidirectional(RaftService.installSnapshot) { [weak self] reader, writer, context in
      guard let self else { throw RPCError(.unavailable, "the replica is stopped") }
      try await self.serveSnapshot(reader, writer, context)
    }
    setMembers(members)
  }

  package func setMembers(_ members: [Member]) {
    self.members = members
    alignLinks()
  }

  /// Candidate addresses of a member: from the log, and those that it gave when it called. After a change of address,
  /// either may be outdated.
  private func addresses(of id: NodeID) -> [String] {
    let known = members.first { $0.id == id }.map { [$0.address] } ?? []
    return known + (callers[id] ?? []).filter { !known.contains($0) }
  }

  /// Keeps a link to each member, and to each caller not known as one.
  private func alignLinks() {
    guard let receiver, !isStopped else { return }
    let wanted = Set(members.map(\.id)).union(callers.keys).subtracting([nodeID]).sorted()
    for (id, link) in links.sorted(by: { $0.key < $1.key }) {
      let addresses = addresses(of: id)
      // A working link stays if its address is still one of the member's.
      if wanted.contains(id),
        link.isOpen ? addresses.contains(link.member.address) : Set(addresses) == Set(link.addresses)
      {
        // It may only seem to work, if the member has just left its address.
        link.alternatives = addresses.filter { $0 != link.member.address }
        continue
      }
      link.close()
      links[id] = nil
    }
    for id in wanted where links[id] == nil {
      let link = PeerLink(
        id: id, addresses: addresses(of: id),
        hello: { [weak self] in self?.hello(to: id) ?? Kunlog_Raft_V1_Hello() }, tls: tls, receiver: receiver,
        logger: logger)
      links[id] = link
      link.open()
    }
  }

  private func noteCaller(_ hello: Kunlog_Raft_V1_Hello) {
    // The member is back: reconnect now instead of waiting for the retry.
    if let link = links[hello.from], link.isPausing {
      link.close()
      links[hello.from] = nil
      alignLinks()
    }
    // Callers have shown a certificate of the cluster; the limit guards against mistakes.
    guard callers[hello.from] != nil || callers.count < Self.maximumCallers else { return }
    var told: [String] = []
    for address in [hello.address, hello.configuredAddress] where !address.isEmpty && !told.contains(address) {
      told.append(address)
    }
    guard !told.isEmpty else { return }
    callers[hello.from] = told
    alignLinks()
  }

  private static let maximumCallers = 32

  package func refuse(_ isRefused: @escaping @LoopActor (UInt64) -> Bool) { self.isRefused = isRefused }

  package func send(_ message: Message) { links[message.to]?.send(message) }

  package func isConnected(to member: NodeID) -> Bool { links[member]?.isOpen == true }

  package func stop() async {
    isStopped = true
    receiver = nil
    for link in links.values { link.close() }
    links = [:]
    for stream in streams.values { stream.cancel() }
  }

  func channel(to member: NodeID) -> RPCChannel? { links[member]?.channel }

  func hello(to member: NodeID) -> Kunlog_Raft_V1_Hello {
    .with {
      $0.clusterID = .init(clusterID)
      $0.groupID = groupID
      $0.from = nodeID
      $0.to = member
      $0.address = members.first { $0.id == nodeID }?.address ?? ""
      $0.configuredAddress = configuredAddress
      $0.fromDisk = receiver?.disk ?? 0
    }
  }

  /// Refuses callers that do not belong here, with the reason. Returns the receiver of their messages.
  func check(_ hello: Kunlog_Raft_V1_Hello, _ context: RPCContext) throws(RPCError) -> any RaftReceiver {
    guard let receiver, !isStopped else { throw RPCError(.unavailable, "the replica is stopped") }
    if let caller = context.identity?.callerNodeID, caller != hello.from {
      logger.warning("\(context.peerAddress) calls as member \(hello.from) with the certificate of node \(caller)")
      throw RPCError(
        .permissionDenied,
        "node \(caller) cannot call as member \(hello.from): start it with the certificate of its own number")
    }
    guard hello.clusterID == .init(clusterID) else { throw RPCError(.failedPrecondition, "this is another cluster") }
    guard hello.groupID == groupID else {
      throw RPCError(.failedPrecondition, "this is group \(groupID), not \(hello.groupID)")
    }
    guard hello.to == nodeID else {
      throw RPCError(.failedPrecondition, "this is member \(nodeID), not \(hello.to)")
    }
    guard hello.from != 0, hello.from != nodeID else {
      throw RPCError(.failedPrecondition, "member \(hello.from) cannot call member \(nodeID)")
    }
    guard isRefused?(hello.from) != true else {
      throw RPCError(.failedPrecondition, "member \(hello.from) was permanently removed from this group")
    }
    return receiver
  }

  private func serveExchange(
    _ reader: RPCReader<MessageBatch>, _ writer: RPCWriter<Kunlog_Raft_V1_ExchangeResponse>,
    _ context: RPCContext
  ) async throws {
    guard let first = try await reader.next(), let hello = first.hello else {
      throw RPCError(.invalidArgument, "the first message of a stream must be the hello")
    }
    _ = try check(hello, context)
    let (peer, disk) = (hello.from, hello.fromDisk)
    lastStream += 1
    let stream = lastStream
    inbound[peer] = stream
    streams[stream] = reader
    noteCaller(hello)
    // The end of either stream counts as a disconnection. Without this, a follower would go on doubting its leader.
    if isConnected(to: peer) { receiver?.connected(to: peer) }
    defer {
      streams[stream] = nil
      if inbound[peer] == stream {
        inbound[peer] = nil
        callers[peer] = nil
        alignLinks()
        receiver?.disconnected(from: peer)
      }
    }
    try await writer.send(.with { $0.welcome = .with { $0.from = nodeID } })
    try deliver(first, from: peer, disk: disk)
    // Callbacks from here on: there are too many messages for a task each.
    let failure: RPCError? = await withCheckedContinuation { continuation in
      var result: RPCError?
      // The reader drops this closure at its end.
      reader.onMessage = { request in
        do throws(RPCError) { try self.deliver(request, from: peer, disk: disk) } catch {
          result = error
          reader.cancel()
        }
      }
      reader.onEnd = { error in continuation.resume(returning: result ?? error) }
    }
    if let failure { throw failure }
  }

  private func deliver(
    _ request: MessageBatch, from peer: NodeID, disk: UInt64
  ) throws(RPCError) {
    guard let receiver else { throw RPCError(.unavailable, "the replica is stopped") }
    for var message in request.messages {
      (message.from, message.to, message.fromDisk) = (peer, nodeID, disk)
      receiver.receive(message)
    }
  }
}

extension Replica {
  /// Makes a replica that uses gRPC: accepts the other members' calls at the server, and calls them with `tls`.
  package convenience init(
    configuration: ReplicaConfiguration, machine: Machine, server: RPCServer, tls: TLSConfiguration? = nil
  ) {
    self.init(
      configuration: configuration, machine: machine,
      transport: GRPCTransport(
        clusterID: configuration.clusterID, groupID: configuration.groupID, nodeID: configuration.nodeID,
        server: server, tls: tls, address: configuration.members.first { $0.id == configuration.nodeID }?.address))
  }
}
