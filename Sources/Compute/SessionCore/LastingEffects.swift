import EventLoop
import Metadata
import SQLTypes
import SessionModel

/// Watches what a rollback does not undo in a statement that may run again: its use of sequences, and its routines' notices.
@LoopActor
package struct LastingEffects {
  private let session: SessionState
  private let sequences: SessionSequences
  private let notices: Int
  /// The number of values that an outer statement had taken; nil if none is watched.
  private let outerCount: Int?

  /// The caller must call `end`.
  package init(_ session: SessionState) {
    let taken = session.sequences.taken.take()
    (self.session, sequences, notices, outerCount) = (
      session, session.sequences, session.routines.notices, taken?.count
    )
    session.sequences.taken = taken ?? []
  }

  package func end() {
    if outerCount == nil { session.sequences.taken = nil }
  }

  /// Lets the next run draw the same values. false: a sequence has been set, or has moved on since.
  @discardableResult
  package func giveBackValues() -> Bool {
    let used = exchange(&session.sequences, with: sequences)
    let (taken, start) = (used.taken ?? [], outerCount ?? 0)
    session.sequences.taken = Array(taken.prefix(start))
    let own = Dictionary(grouping: taken.dropFirst(start), by: \.sequence).mapValues { $0.map(\.value) }
    var isUndone = used.values.allSatisfy { $0.value == (own[$0.key]?.last ?? sequences.values[$0.key]) }
    for (id, values) in own where !session.services.sequences.giveBack(taken: values, id) {
      isUndone = false
    }
    return isUndone
  }

  /// Warns if the next run will repeat an effect.
  package func prepareRerun(givesBackValues: Bool) {
    // MySQL's dialect has its own rules for unused values, and its routines send no notices.
    guard session.dialect.generatedKeys == nil else { return }
    let isUndone = givesBackValues ? giveBackValues() : session.sequences.values == sequences.values
    guard !isUndone || session.routines.notices != notices else { return }
    session.report(
      .warning(
        .warning, "the statement runs again because of a concurrent update",
        detail: "Its writes were undone, but its sequences may skip values and its notices may appear twice."))
  }
}
