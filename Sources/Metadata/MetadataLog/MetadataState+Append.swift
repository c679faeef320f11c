import Metadata
import SQLTypes

/// Decides append requests, based on what is committed and in flight.
extension MetadataState {
  /// Whether this replica decides.
  package var isLeading: Bool { leadership != nil }

  /// The last record included in the next decision: committed or in flight. nil if this replica is not the leader.
  package var speculativeIndex: UInt64? { leadership?.speculation.index }

  /// Decides a request. After a proposal, nothing else may be decided until its index was passed to `appended`, or it
  /// has been abandoned.
  /// - Parameter timeMicroseconds: the wall clock, since 1970-01-01 UTC; for people only.
  package mutating func decide(_ request: AppendRequest, timeMicroseconds: Int64) -> AppendVerdict {
    leadership?.decide(request, timeMicroseconds: timeMicroseconds) ?? .notLeader
  }

  /// Records the index of a proposal's entry: later decisions are based on the image that includes it.
  package mutating func appended(_ proposal: AppendProposal, at index: UInt64) {
    // Bound to a variable, the leadership would be shared, and everything in flight copied at each append.
    guard leadership?.term == proposal.term, leadership?.speculation.index == proposal.content.previousIndex else {
      assertionFailure("entry \(index) was decided against another state")
      return
    }
    leadership?.append(proposal.record(at: index), body: proposal.body)
  }

  /// The progress of an answer that records nothing.
  package func progress(of settlement: Settlement) -> Settlement.Progress {
    if mutants.contains(.refusesBeforeFinal) { return .reached }
    guard leadership?.term == settlement.term else { return .lost }
    return image.index >= settlement.index ? .reached : .waiting
  }

  /// The first result of a request, from the latest records; nil: read the log (`AppendAnswer.init(firstResult:)`).
  package func firstResult(at index: UInt64) -> AppendAnswer? {
    recent.element(at: index).map { AppendAnswer(firstResult: $0.record) }
  }
}

extension MetadataState {
  /// Completes the first result found for a retry, once it is applied here: if the request decides transactions, its
  /// own record does not contain all the valid decisions.
  package func completed(_ answer: AppendAnswer, _ request: AppendRequest) -> AppendAnswer {
    guard request.decidesTransactions, case .appended(let index, let events, _) = answer else { return answer }
    guard let standing = request.standingDecisions(events, image) else {
      return .rejected(
        Rejection(
          SQLState(rawValue: "08007"),
          "the transactions of this request were decided and are complete: their outcomes are no longer known",
          detail: "Record \(index) decided some of them.", hint: "Look at the record: kunlog log show."))
    }
    return .appended(index: index, events: standing.events, areEventsCompacted: false)
  }
}

extension AppendAnswer {
  /// The answer to a retry, from the record of the first attempt.
  package init(firstResult record: Record) {
    self = .appended(index: record.index, events: record.events, areEventsCompacted: false)
  }

  /// The answer to a retry whose record has been compacted.
  package init(compactedResultAt index: UInt64) {
    self = .appended(index: index, events: [], areEventsCompacted: true)
  }
}
