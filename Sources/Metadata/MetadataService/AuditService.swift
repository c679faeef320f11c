import MetadataRPC
import EventLoop
import Metadata
import MetadataAudit
import MetadataWire
import ProtocolMetadata
import RPC
import Replica

/// The gRPC service for audits: audit.proto.
@LoopActor
final class AuditService {
  let service: MetadataService
  let past: PastImages
  let history: HistoryKeeper
  /// The node's own directory, and that of its archive if it is elsewhere.
  let dataDirectory: String
  let archiveDirectory: String?
  var isVerifying = false

  init(_ service: MetadataService, dataDirectory: String, archiveDirectory: String?) {
    self.service = service
    self.dataDirectory = dataDirectory
    self.archiveDirectory = archiveDirectory
    past = PastImages(service.replica)
    history = HistoryKeeper(service.replica)
  }

  func close() {
    past.close()
    history.close()
  }

  var replica: Replica<MetadataMachine> { service.replica }

  func register(at server: RPCServer) {
    registerVerify(at: server)
    registerStatus(at: server)
    server.handleStream(AuditMethods.imageAt) { [self] request, writer, context in
      try service.check(request.clusterID)
      var image = Image()
      if request.onlyTransactions {
        image.transactions.open = service.machine.image.transactions.open
      } else {
        image = try await past.image(at: try moment(request))
      }
      var encoder = ImageEncoder(image.disclosed(context.disclosure(withSecrets: request.withSecrets)))
      while let part = try encoder.next() {
        try await writer.send(.with { $0.part = .init(part) })
        // Let the loop do other work during a large image.
        try await loopSleep(milliseconds: 0)
      }
    }
    server.handleStream(AuditMethods.chronicle) { [self] request, writer, context in
      try service.check(request.clusterID)
      try await service.machine.archive?.readChronicle { stored in
        var part = stored
        part.records = try stored.records.map { try $0.disclosed(context.disclosure()) }
        try await writer.send(part)
      }
    }
    server.handleStream(AuditMethods.search) { [self] request, writer, context in
      try service.check(request.clusterID)
      guard let query = try? HistoryQuery(wire: request) else {
        throw RPCError(.invalidArgument, "\(request.object.kind) is no kind of object")
      }
      // Without a leader, what this node has is still worth reading.
      if replica.status.leaderID != nil { try? await service.confirm() }
      do {
        try await history.search(query, firstImageIndex: past.firstIndex, context.disclosure()) {
          try await writer.send($0)
        }
      } catch let error as ReplicaError { throw RPCError(.unavailable, "\(error)") }
    }
    server.handle(AuditMethods.head) { [self] request, _ in
      try service.check(request.clusterID)
      let image = try await treedImage()
      let count = try count(request.count, of: image)
      return try await tree().head(count: count, of: image).wire
    }
    server.handle(AuditMethods.proveRecord) { [self] request, context in
      try service.check(request.clusterID)
      let proof = try await proof(of: request.index, count: request.count)
      if context.disclosure() == .withoutPasswords, try proof.record.opened().holdsPassword {
        throw RPCError(
          .permissionDenied,
          "record \(request.index) holds a password, and its proof contains its bytes: use an admin's certificate")
      }
      return proof
    }
    server.handle(AuditMethods.proveConsistency) { [self] request, _ in
      try service.check(request.clusterID)
      let image = try await treedImage()
      let second = try count(request.secondCount, of: image)
      guard request.firstCount > 0, request.firstCount <= second else {
        throw RPCError(
          .invalidArgument, "the first head must have between 1 and \(second) records, not \(request.firstCount)")
      }
      let proof = try await tree().consistency(from: request.firstCount, to: second, in: image)
      return .with {
        $0.first = proof.first.wire
        $0.second = proof.second.wire
        $0.path = proof.path.map { .init($0.bytes) }
      }
    }
  }

  // MARK: - Heads and proofs

  private func tree() throws(RPCError) -> TreeKeeper {
    guard let tree = service.machine.tree else { throw RPCError(.unavailable, "this meta node is starting") }
    return tree
  }

  /// The image with everything committed; it has a tree.
  private func treedImage() async throws(RPCError) -> Image {
    try await service.confirm()
    let image = service.machine.image
    guard image.tree.count > 0 else {
      throw RPCError(
        .failedPrecondition,
        "heads and proofs need feature level \(FeatureLevel.recordTree), and the cluster is at \(image.featureLevel): "
          + "kunlog cluster upgrade, once every process runs this version")
    }
    return image
  }

  private func count(_ requested: UInt64, of image: Image) throws(RPCError) -> UInt64 {
    guard requested <= image.tree.count else {
      throw RPCError(
        .invalidArgument, "a head of \(requested) records is still to come: the tree has \(image.tree.count)")
    }
    return requested == 0 ? image.tree.count : requested
  }

  private func proof(of index: UInt64, count requested: UInt64) async throws(RPCError) -> Kunlog_Metadata_V1_RecordProof
  {
    let image = try await treedImage()
    guard index >= image.tree.firstIndex else {
      throw RPCError(
        .invalidArgument,
        "the tree starts with record \(image.tree.firstIndex): only the chain covers earlier ones "
          + "(kunlog log verify follows it)")
    }
    let found = try await tree().inclusion(of: index, count: try count(requested, of: image), in: image)
    let entries: [CommittedEntry]
    do throws(ReplicaError) {
      entries = try await replica.entries(from: index, limitBytes: 1, readsArchive: true)
    } catch {
      if case .compacted = error {
        throw RPCError(.outOfRange, "record \(index) is no longer kept by this meta node: ask another one")
      }
      throw RPCError(error)
    }
    guard let entry = entries.first, entry.index == index else {
      throw RPCError(.unavailable, "record \(index) is not applied here yet")
    }
    guard RecordHash.of(index: index, term: entry.term, body: entry.payload) == found.hash else {
      throw RPCError(
        .dataLoss, "record \(index) of this meta node is not the one that its tree knows: run kunlog log verify")
    }
    return .with {
      $0.head = found.head.wire
      $0.record = .init(index: index, term: entry.term, hash: found.hash, body: entry.payload)
      $0.leaf = found.leaf
      $0.path = found.path.map { .init($0.bytes) }
    }
  }

  // MARK: - Past states

  private func moment(_ request: Kunlog_Metadata_V1_ImageAtRequest) throws(RPCError) -> PastImages.Moment {
    switch request.moment {
    case .index(let index): return .index(index)
    case .timeMicroseconds(let time): return .time(time)
    case nil: throw RPCError(.invalidArgument, "the request names neither an index nor a time")
    }
  }
}
