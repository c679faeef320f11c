import MetadataRPC
import EventLoop
import Metadata
import MetadataWire
import ProtocolMetadata
import RPC

/// A moment of the metadata log.
package enum HistoryMoment: Sendable, Hashable {
  /// After the last record with this index or a lower one.
  case index(UInt64)
  /// Before the first record whose time is later than this.
  case time(microseconds: Int64)

  var wire: Kunlog_Metadata_V1_ImageAtRequest {
    .with {
      switch self {
      case .index(let index): $0.index = index
      case .time(let microseconds): $0.timeMicroseconds = microseconds
      }
    }
  }
}

/// Past states of the metadata.
extension MetadataClient {
  /// The image at a moment, from the first meta node that has it. It needs no permanent records, and so is for recovery, not for audits.
  /// - Throws: `compacted` if no meta node's history goes back that far, `refused` if the moment is in the future.
  package func image(at moment: HistoryMoment, withSecrets: Bool = false, timeoutMilliseconds: Int = 60_000)
    async throws(MetadataError) -> Image
  {
    var request = moment.wire
    request.withSecrets = withSecrets || configuration.readsSecrets
    return try await image(request, timeoutMilliseconds).image
  }

  /// The same after the meta node has compared it with the permanent records. An older version may have kept too few for that.
  /// - Parameter allowsPruned: accepts the result of `Image.applyPermanent`.
  package func auditedImage(at moment: HistoryMoment, allowsPruned: Bool = false, timeoutMilliseconds: Int = 600_000)
    async throws(MetadataError) -> (image: Image, isVerified: Bool)
  {
    var request = moment.wire
    (request.verify, request.allowPruned) = (true, allowsPruned)
    return try await image(request, timeoutMilliseconds)
  }

  /// A table with all open decisions, also those that summaries have left out.
  package func allTransactions() async throws(MetadataError) -> TransactionTable {
    guard image.featureLevel >= FeatureLevel.scaling else { return image.transactions }
    var request = Kunlog_Metadata_V1_ImageAtRequest()
    request.onlyTransactions = true
    return try await image(request, RoundTrip.extend(1000), patienceMilliseconds: 0).image.transactions
  }

  /// The head of the log with this many records; nil: with all committed ones.
  package func head(count: UInt64? = nil, timeoutMilliseconds: Int = 60_000) async throws(MetadataError) -> LogHead {
    let request = Kunlog_Metadata_V1_HeadRequest.with {
      $0.clusterID = .init(configuration.clusterID?.rawValue ?? [])
      $0.count = count ?? 0
    }
    let wire = try await askEach(AuditMethods.head, request, timeoutMilliseconds)
    return try opened { () throws(WireError) in try LogHead(wire: wire) }
  }

  /// The same with a signature, unless the head is older than feature level 30.
  package func signedHead(count: UInt64? = nil) async throws(MetadataError) -> SignedHead {
    let request = Kunlog_Metadata_V1_HeadRequest.with {
      ($0.clusterID, $0.count, $0.isSigned) = (.init(configuration.clusterID?.rawValue ?? []), count ?? 0, true)
    }
    let wire = try await askEach(AuditMethods.head, request, 60_000)
    return try opened { () throws(WireError) in try SignedHead(wire: wire) }
  }

  /// A proof that a record belongs to the head of the log with this many records (nil: all committed ones). Already
  /// checked.
  package func proof(
    of index: UInt64, count: UInt64? = nil, isPermanent: Bool = false, timeoutMilliseconds: Int = 60_000
  ) async throws(MetadataError) -> RecordProof {
    let request = Kunlog_Metadata_V1_ProveRecordRequest.with {
      $0.clusterID = .init(configuration.clusterID?.rawValue ?? [])
      ($0.index, $0.count, $0.isPermanent) = (index, count ?? 0, isPermanent)
    }
    let wire = try await askEach(AuditMethods.proveRecord, request, timeoutMilliseconds)
    let proof = try opened { () throws(WireError) in try RecordProof(wire: wire) }
    guard proof.isValid else { throw .malformed("an invalid proof") }
    return proof
  }

  /// A proof that the log with `first` records is a prefix of the one with `second` (nil: all committed ones). Already
  /// checked.
  package func consistency(
    from first: UInt64, to second: UInt64? = nil, isPermanent: Bool = false, timeoutMilliseconds: Int = 60_000
  ) async throws(MetadataError) -> ConsistencyProof {
    let request = Kunlog_Metadata_V1_ProveConsistencyRequest.with {
      $0.clusterID = .init(configuration.clusterID?.rawValue ?? [])
      ($0.firstCount, $0.secondCount, $0.isPermanent) = (first, second ?? 0, isPermanent)
    }
    let wire = try await askEach(AuditMethods.proveConsistency, request, timeoutMilliseconds)
    let proof = try opened { () throws(WireError) in try ConsistencyProof(wire: wire) }
    guard proof.isValid else { throw .malformed("an invalid proof") }
    return proof
  }

  private func opened<Value>(_ body: () throws(WireError) -> Value) throws(MetadataError) -> Value {
    do throws(WireError) { return try body() } catch { throw .malformed(error.description) }
  }

  private func askEach<Request, Response>(
    _ method: RPCMethod<Request, Response>, _ request: Request, _ timeoutMilliseconds: Int
  ) async throws(MetadataError) -> Response {
    try await askEach { (endpoint) async throws(MetadataError) in
      do throws(RPCError) {
        return try await channels.channel(endpoint).unary(method, request, timeoutMilliseconds: timeoutMilliseconds)
      } catch { throw MetadataError(error) }
    }
  }

  /// Asks the meta nodes one after the other until one has the answer.
  func askEach<Value>(
    forMilliseconds patience: Int? = nil, _ ask: @LoopActor (MetadataEndpoint) async throws(MetadataError) -> Value
  ) async throws(MetadataError) -> Value {
    let deadline = Deadline(milliseconds: patience ?? configuration.historyPatienceMilliseconds)
    while true {
      let first = followed ?? channels.anyone
      var failure = MetadataError.unavailable("no meta node was asked")
      for endpoint in [first] + channels.others(than: first) {
        do throws(MetadataError) { return try await ask(endpoint) } catch {
          switch error {
          // Another node's archive may go back further.
          case .compacted: failure = error
          case .unavailable: if case .unavailable = failure { failure = error }
          default: throw error
          }
        }
      }
      // In a cancelled task, calls and sleeps end at once, so retries would block the loop until the deadline.
      guard case .unavailable = failure, deadline.remainingMilliseconds > 0, !Task.isCancelled else { throw failure }
      try? await loopSleep(milliseconds: 100)
    }
  }

  private func image(
    _ request: Kunlog_Metadata_V1_ImageAtRequest, _ timeoutMilliseconds: Int, patienceMilliseconds: Int? = nil
  ) async throws(MetadataError) -> (image: Image, isVerified: Bool) {
    var request = request
    request.clusterID = .init(configuration.clusterID?.rawValue ?? [])
    return try await askEach(forMilliseconds: patienceMilliseconds) { (endpoint) async throws(MetadataError) in
      try await image(request, at: endpoint, timeoutMilliseconds)
    }
  }

  private func image(
    _ request: Kunlog_Metadata_V1_ImageAtRequest, at endpoint: MetadataEndpoint, _ timeoutMilliseconds: Int
  ) async throws(MetadataError) -> (image: Image, isVerified: Bool) {
    let reader = channels.channel(endpoint).serverStream(AuditMethods.imageAt, request)
    var isLate = false
    let limit = LoopTimer(afterMilliseconds: timeoutMilliseconds) {
      isLate = true
      reader.cancel()
    }
    defer {
      limit.cancel()
      reader.cancel()
    }
    var (decoder, isVerified) = (ImageDecoder(), false)
    do {
      while let response = try await reader.next() {
        try decoder.add([UInt8](response.part))
        isVerified = response.isVerified
      }
    } catch let error as RPCError {
      throw isLate ? .unavailable("\(endpoint) did not answer in time") : MetadataError(error)
    } catch { throw .malformed("\(error)") }
    guard let image = decoder.finished else { throw .malformed("an incomplete image") }
    return (image, isVerified)
  }
}
