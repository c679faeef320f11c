import BinaryCoding
import Metadata
import MetadataDecisions
import MetadataWire
import SQLTypes

extension Leadership {
  /// Larger record bodies are refused: they would delay all others.
  static let maximumRecordBytes = 8 * 1024 * 1024

  /// See `MetadataState.decide`.
  mutating func decide(_ request: AppendRequest, timeMicroseconds: Int64) -> AppendVerdict {
    if let id = request.requestID {
      switch speculation.requests.lookup(id, knownIndex: request.knownIndex) {
      case .new: break
      case .answered(let index): return .firstResult(index: index, settlement)
      // Deciding a transaction again is harmless, and 08007 would tell the sender that all participants have finished.
      case .forgotten where request.decidesTransactions: break
      case .forgotten: return .settle(.rejected(Leadership.forgotten(id)), settlement)
      }
    }
    switch MetadataDecisions.decide(request, speculation, understanding: understands) {
    case .failure(let rejection): return .settle(.rejected(rejection), settlement)
    case .success(let events) where events.isEmpty:
      // The first decision of a transaction is final: return it, as to a retry.
      let standing = request.decidesTransactions ? request.standingDecisions([], speculation) : nil
      return .settle(
        .appended(
          index: standing?.index ?? speculation.index, events: standing?.events ?? [], areEventsCompacted: false),
        settlement)
    case .success(let events):
      if let basis = request.basis {
        let uses = NameUses(events, speculation)
        let isOutdated = names.conflicts(with: uses, after: basis.index)
        guard replans.admits(uses, basis, isOutdated: isOutdated, atMicroseconds: timeMicroseconds) else {
          return .settle(.rejected(.outdatedPlan), settlement)
        }
      }
      return record(sealed(events), request, timeMicroseconds)
    }
  }

  private var settlement: Settlement { Settlement(term: term, index: speculation.index) }

  /// The events with a seal on each secret that has none.
  private func sealed(_ events: [Event]) -> [Event] {
    var level = speculation.featureLevel
    if case .clusterCreated(_, _, let first)? = events.first { level = first }
    guard level >= FeatureLevel.audits else { return events }
    return events.mappingSecrets { text, role in
      guard !SealedText.isSealed(text) else { return text }
      var salt = SHA256()
      salt.update(saltSeed + speculation.hash.bytes + text.utf8)
      return SealedText.make(
        text, salt: salt.finish(), isExposed: role.flatMap { speculation.roles[$0] }?.verifier == text)
    } ?? events
  }

  private func record(_ events: [Event], _ request: AppendRequest, _ timeMicroseconds: Int64) -> AppendVerdict {
    let (previousIndex, previousHash) = (speculation.index, speculation.hash)
    var content = RecordBody(
      after: previousIndex, previousHash, timeMicroseconds: timeMicroseconds, principal: request.principal,
      requestID: request.requestID, cause: request.cause, events: events
    )
    if speculation.featureLevel >= FeatureLevel.audits { content.requestDigest = request.recordedDigest(events) }
    guard let body = try? content.encoded(), body.count <= Leadership.maximumRecordBytes else {
      return .settle(.rejected(Leadership.tooLarge), settlement)
    }
    return .propose(
      AppendProposal(
        content, body: body, term: term,
        decisions: request.decidesTransactions ? request.standingDecisions(events, speculation)?.events : nil))
  }

  private static var tooLarge: Rejection {
    Rejection(
      .programLimitExceeded, "the change is too large: its record may have \(maximumRecordBytes) bytes at most")
  }

  private static func forgotten(_ id: RequestID) -> Rejection {
    Rejection(
      SQLState(rawValue: "08007"),
      "request \(id.sequence) of \(id.client) is too old: its outcome is no longer known")
  }
}
