import MetadataRPC
import EventLoop
import Metadata
import MetadataAudit
import MetadataClient
import MetadataLog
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
  let permanent: PermanentHistory
  private let replayed: ReplayedImages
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
    permanent = PermanentHistory(service.replica, history)
    replayed = ReplayedImages(permanent)
  }

  func close() {
    past.close()
    history.close()
    permanent.close()
  }

  var replica: Replica<MetadataMachine> { service.replica }

  func register(at server: RPCServer) {
    registerVerify(at: server)
    registerStatus(at: server)
    registerProofs(at: server)
    server.handleStream(AuditMethods.imageAt) { [self] request, writer, context in
      try service.check(request.clusterID)
      var (image, isVerified) = (Image(), false)
      if request.onlyTransactions {
        image.transactions.open = service.machine.image.transactions.open
      } else {
        (image, isVerified) = try await reporting { try await self.image(request) }
      }
      var encoder = ImageEncoder(image.disclosed(context.disclosure(withSecrets: request.withSecrets)))
      while let part = try encoder.next() {
        try await writer.send(.with { ($0.part, $0.isVerified) = (.init(part), isVerified) })
        // Let the loop do other work during a large image.
        try await loopSleep(milliseconds: 0)
      }
    }
    server.handleStream(AuditMethods.chronicle) { [self] request, writer, context in
      try service.check(request.clusterID)
      try await reporting { try await sendChronicle(request, writer, context.disclosure()) }
    }
    server.handleStream(AuditMethods.search) { [self] request, writer, context in
      try service.check(request.clusterID)
      guard let query = try? HistoryQuery(wire: request) else {
        throw RPCError(.invalidArgument, "\(request.object.kind) is no kind of object")
      }
      // Without a leader, what this node has is still worth reading.
      if replica.status.leaderID != nil { try? await service.confirm() }
      try await reporting {
        try await history.search(query, firstImageIndex: past.firstIndex, context.disclosure(), verifier: permanent) {
          try await writer.send($0)
        }
      }
    }
  }

  /// Gives the errors of the node's files their codes.
  func reporting<Value>(_ body: @LoopActor () async throws -> Value) async throws -> Value {
    do { return try await body() } catch let error as ReplicaError {
      throw RPCError(.unavailable, "\(error)")
    } catch let error where error is Chronicle.Damaged || error is WireError || error is ApplyError {
      throw RPCError(.dataLoss, "\(error). Run kunlog log verify")
    }
  }

  private func sendChronicle(
    _ request: Kunlog_Metadata_V1_ChronicleRequest, _ writer: RPCWriter<Chronicle.Part>, _ disclosure: Disclosure
  ) async throws {
    var (first, last) = (request.afterIndex, request.throughIndex)
    if last == 0 { last = max(1, try replica.historyFirstIndex()) - 1 }
    if last > replica.machine.image.index { try await service.confirm() }
    let image = request.isExport ? try await imageWithKey() : replica.machine.image
    if request.isExport { (first, last) = (0, image.index) }
    var older = OlderDigest(treeCount: image.permanent.olderCount)
    try await permanent.read(after: first, through: last) { verified in
      var part = verified
      for record in part.records where record.index < image.permanent.firstIndex {
        older.add(
          RecordHash.of(index: record.index, term: record.term, body: [UInt8](record.body)),
          isProved: !record.isUnproved)
      }
      part.records = try part.records.map { try $0.disclosed(disclosure) }
      if request.isExport, let masked = part.records.first(where: \.isMasked) {
        throw RPCError(
          .permissionDenied, "record \(masked.index) holds a password, so only an admin can export the history")
      }
      if !part.records.isEmpty { try await writer.send(part) }
    }
    guard request.isExport, let head = image.head else { return }
    let signed = try sign(head, older: older, in: image)
    try await writer.send(
      .with {
        ($0.end.head, $0.end.tree, $0.end.keys) = (
          signed.wire, image.permanent.wire, SigningKeys(image).all.map(\.text)
        )
      })
  }

  // MARK: - Past states

  private func image(_ request: Kunlog_Metadata_V1_ImageAtRequest) async throws -> (Image, isVerified: Bool) {
    let moment = try moment(request)
    let image: Image
    do throws(RPCError) { image = try await past.image(at: moment) } catch {
      guard error.code == .outOfRange, request.allowPruned,
        let image = try await replayed.image(at: moment, present: replica.machine.image)
      else { throw error }
      return (image, true)
    }
    return (image, request.verify ? try await replayed.verifies(image, present: replica.machine.image) : false)
  }

  private func moment(_ request: Kunlog_Metadata_V1_ImageAtRequest) throws(RPCError) -> PastImages.Moment {
    switch request.moment {
    case .index(let index): return .index(index)
    case .timeMicroseconds(let time): return .time(time)
    case nil: throw RPCError(.invalidArgument, "the request names neither an index nor a time")
    }
  }
}
