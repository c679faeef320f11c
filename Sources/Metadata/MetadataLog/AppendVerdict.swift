import Metadata
import MetadataWire

/// The decision on an append request: what the driver of the state must do.
package enum AppendVerdict: Sendable {
  /// This replica is not the leader: the request must go there.
  case notLeader
  /// Propose the body as an entry now, before deciding anything else, and pass its index to `appended`. Answer with
  /// `proposal.answer(index:)` once the entry is applied.
  case propose(AppendProposal)
  /// Nothing is recorded. The answer is final, and can be sent, once the settlement is reached.
  case settle(AppendAnswer, Settlement)
  /// A retry: once the settlement is reached, answer with the record at the index.
  case firstResult(index: UInt64, Settlement)
}

/// The answer to an append request.
package enum AppendAnswer: Sendable, Equatable {
  /// The record's index; if nothing had to change, that of the state checked, without events. A retry whose record has
  /// been compacted gets only its index. A request that decides transactions gets the valid decisions, one per command,
  /// even if they were made earlier.
  case appended(index: UInt64, events: [Event], areEventsCompacted: Bool)
  case rejected(Rejection)
}

/// A record to be proposed: everything but its index. A class, because it is large and waits in a closure.
package final class AppendProposal: Sendable {
  /// The bytes to log.
  package let body: [UInt8]
  let content: RecordBody
  let term: UInt64
  /// Set if the request decides transactions: the valid decisions.
  private let decisions: [Event]?

  init(_ content: RecordBody, body: [UInt8], term: UInt64, decisions: [Event]?) {
    (self.content, self.body, self.term, self.decisions) = (content, body, term, decisions)
  }

  package var events: [Event] { content.events }

  /// The answer once the entry at the index is applied.
  package func answer(index: UInt64) -> AppendAnswer {
    .appended(index: index, events: decisions ?? events, areEventsCompacted: false)
  }

  func record(at index: UInt64) -> Record {
    Record(content, index: index, term: term, hash: RecordHash.of(index: index, term: term, body: body))
  }
}

/// When an answer that records nothing is final. Two things must have happened, in any order: the state it was based on
/// is committed, and a linearizable read that started after the decision is confirmed. This replica must then still be
/// leader in the same term: otherwise another leader may have overwritten that state before.
package struct Settlement: Sendable, Equatable {
  package let term: UInt64
  /// The last record on which the decision was based.
  package let index: UInt64

  package enum Progress: Sendable, Equatable {
    /// Some of the state it was based on is still in flight.
    case waiting
    /// Final, if the read has been confirmed.
    case reached
    /// The leadership was lost: the outcome is unknown, and the client must retry.
    case lost
  }
}
