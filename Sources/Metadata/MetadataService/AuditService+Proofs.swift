import EventLoop
import Metadata
import MetadataClient
import MetadataRPC
import MetadataWire
import ProtocolMetadata
import RPC
import Replica

/// Heads and proofs, of the tree of all records and of the permanent tree.
extension AuditService {
  private typealias Proof = Kunlog_Metadata_V1_RecordProof

  func registerProofs(at server: RPCServer) {
    server.handle(AuditMethods.head) { [self] request, _ in
      try service.check(request.clusterID)
      var image = try await treedImage()
      if request.isSigned, image.permanent.firstIndex > 0 { image = try await imageWithKey() }
      let head = try await completed(
        try await tree().head(count: try count(request.count, of: image.tree.count), of: image), image)
      return request.isSigned && head.permanentCount > 0 ? try sign(head, in: image).wire : head.wire
    }
    server.handle(AuditMethods.proveRecord) { [self] request, context in
      try service.check(request.clusterID)
      let image = try await treedImage()
      var proof = try await reporting {
        try await request.isPermanent ? permanentProof(request) : self.proof(request, in: image)
      }
      if context.disclosure() == .withoutPasswords, try proof.record.opened().holdsPassword {
        throw RPCError(
          .permissionDenied,
          "record \(request.index) holds a password, and its proof contains its bytes: use an admin's certificate")
      }
      proof.record = try proof.record.disclosed(context.disclosure())
      return proof
    }
    server.handle(AuditMethods.proveConsistency) { [self] request, _ in
      try service.check(request.clusterID)
      return try await reporting { try await consistency(request, in: try await treedImage()) }
    }
  }

  private func tree() throws(RPCError) -> TreeKeeper {
    guard let tree = service.machine.tree else { throw RPCError(.unavailable, "this meta node is starting") }
    return tree
  }

  /// The image with everything committed; it has a tree.
  private func treedImage(since level: UInt32 = FeatureLevel.recordTree) async throws(RPCError) -> Image {
    try await service.confirm()
    let image = service.machine.image
    guard image.tree.count > 0, image.featureLevel >= level else {
      throw RPCError(
        .failedPrecondition,
        "\(level > FeatureLevel.recordTree ? "signed exports" : "heads and proofs") need feature level \(level), and the "
          + "cluster is at \(image.featureLevel): kunlog cluster upgrade, once every process runs this version")
    }
    return image
  }

  private func count(_ requested: UInt64, of present: UInt64) throws(RPCError) -> UInt64 {
    guard requested <= present else {
      throw RPCError(.invalidArgument, "a head of \(requested) records is still to come: the tree has \(present)")
    }
    return requested == 0 ? present : requested
  }

  /// An earlier head with the permanent tree of that time.
  private func completed(_ head: LogHead, _ image: Image) async throws -> LogHead {
    guard head.permanentCount == 0, (1...head.recordIndex).contains(image.permanent.firstIndex) else { return head }
    var (head, leaves) = (head, try await reporting { try await permanent.leaves().leaves })
    head.permanentCount = leaves.count(through: head.recordIndex)
    head.permanentRoot = try await permanent.compute { [leaves, count = head.permanentCount] in
      leaves.root(count: count)
    }
    return head
  }

  // MARK: Signatures

  /// The image with everything committed, and with a private key. The leader makes the first key.
  func imageWithKey() async throws -> Image {
    let keys = SigningKeys(try await treedImage(since: FeatureLevel.audits))
    if keys.privateKey == nil, replica.isLeader {
      _ = await service.record(keys.rotation(), principal: "meta \(replica.configuration.nodeID)")
    }
    guard SigningKeys(service.machine.image).privateKey != nil else {
      throw RPCError(.unavailable, "the cluster has no signing key yet: ask the leading meta node")
    }
    return service.machine.image
  }

  func sign(_ head: LogHead, older: OlderDigest? = nil, in image: Image) throws(RPCError) -> SignedHead {
    guard let key = SigningKeys(image).privateKey, let signed = SignedHead(signing: head, older: older, privateKey: key)
    else {
      throw RPCError(.failedPrecondition, "the signing key cannot be used: run kunlog log key --rotate")
    }
    return signed
  }

  // MARK: Proofs

  private func proof(_ request: Kunlog_Metadata_V1_ProveRecordRequest, in image: Image) async throws -> Proof {
    guard request.index >= image.tree.firstIndex else {
      throw RPCError(
        .invalidArgument,
        "the tree starts with record \(image.tree.firstIndex): only the chain covers earlier ones "
          + "(kunlog log verify follows it)")
    }
    let found = try await tree().inclusion(
      of: request.index, count: try count(request.count, of: image.tree.count), in: image)
    return try await proof(
      of: request.index, found.hash, leaf: found.leaf, found.path, head: try await completed(found.head, image))
  }

  private func permanentProof(_ request: Kunlog_Metadata_V1_ProveRecordRequest) async throws -> Proof {
    let (leaves, image) = try await permanent.leaves()
    let count = try count(request.count, of: leaves.count)
    guard let leaf = leaves.leaf(ofRecord: request.index), leaf.place < count else {
      throw RPCError(.outOfRange, "record \(request.index) is not among the head's permanent records")
    }
    let (path, head) = try await permanent.compute {
      (TreeProof.inclusion(of: leaf.place, count: count, nodes: leaves.node), Self.head(leaves, count, image))
    }
    return try await proof(of: request.index, leaf.hash, leaf: leaf.place, path, head: head)
  }

  private nonisolated static func head(_ leaves: PermanentLeaves, _ count: UInt64, _ image: Image) -> LogHead {
    LogHead(
      clusterID: image.clusterID ?? ClusterID(rawValue: []), count: count, recordIndex: 0, chainHash: .zero,
      root: leaves.root(count: count), firstIndex: leaves.firstIndex)
  }

  private func proof(of index: UInt64, _ hash: RecordHash, leaf: UInt64, _ path: [RecordHash], head: LogHead)
    async throws -> Proof
  {
    var entry: CommittedEntry?
    do throws(ReplicaError) {
      entry = try await replica.entries(from: index, limitBytes: 1, readsArchive: true).first
    } catch {
      guard case .compacted = error else { throw RPCError(error) }
      try await history.readPermanent(after: index - 1, through: index) { entry = $0.entries.first ?? entry }
      if entry == nil {
        throw RPCError(.outOfRange, "record \(index) is no longer kept by this meta node: ask another one")
      }
    }
    guard let entry, entry.index == index else {
      throw RPCError(.unavailable, "record \(index) is not applied here yet")
    }
    guard RecordHash.of(index: index, term: entry.term, body: entry.payload) == hash else {
      throw RPCError(
        .dataLoss, "record \(index) of this meta node is not the one that its tree knows: run kunlog log verify")
    }
    return .with {
      ($0.head, $0.leaf, $0.path) = (head.wire, leaf, path.map { .init($0.bytes) })
      $0.record = .init(index: index, term: entry.term, hash: hash, body: entry.payload)
    }
  }

  private func consistency(_ request: Kunlog_Metadata_V1_ProveConsistencyRequest, in image: Image) async throws
    -> Kunlog_Metadata_V1_ConsistencyProof
  {
    let leaves = request.isPermanent ? try await permanent.leaves().leaves : nil
    let (first, second) = (request.firstCount, try count(request.secondCount, of: leaves?.count ?? image.tree.count))
    guard first > 0, first <= second else {
      throw RPCError(.invalidArgument, "the first head must have between 1 and \(second) records, not \(first)")
    }
    var proof: (first: LogHead, second: LogHead, path: [RecordHash])
    if let leaves {
      proof = try await permanent.compute {
        (
          Self.head(leaves, first, image), Self.head(leaves, second, image),
          TreeProof.consistency(from: first, to: second, nodes: leaves.node)
        )
      }
    } else {
      proof = try await tree().consistency(from: first, to: second, in: image)
      (proof.first, proof.second) = (try await completed(proof.first, image), try await completed(proof.second, image))
    }
    return .with {
      ($0.first, $0.second, $0.path) = (proof.first.wire, proof.second.wire, proof.path.map { .init($0.bytes) })
    }
  }
}
