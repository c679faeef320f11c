import CatalogAccess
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
  private let claim: SequenceCache.Claim

  /// The caller must call `end`.
  package init(_ session: SessionState) {
    (self.session, sequences, notices) = (session, session.sequences, session.routines.notices)
    claim = session.services.sequences.newClaim()
    session.sequenceClaims.append(claim)
  }

  package func end() { session.sequenceClaims.removeAll { $0 == claim } }

  /// Lets the next run draw the same values. false: a sequence has been set, or has moved on since.
  @discardableResult
  package func giveBackValues() -> Bool {
    let used = exchange(&session.sequences, with: sequences)
    return session.giveBackValues(of: claim) >= used.changeCount - sequences.changeCount
  }

  /// Warns if the next run will repeat an effect.
  package func prepareRerun(givesBackValues: Bool) {
    let isUndone = givesBackValues ? giveBackValues() : session.sequences.values == sequences.values
    // MySQL's dialect has its own rules for unused values, and its routines send no notices.
    guard session.dialect.generatedKeys == nil, !isUndone || session.routines.notices != notices else { return }
    session.report(
      .warning(
        .warning, "the statement runs again because of a concurrent update",
        detail: "Its writes were undone, but its sequences may skip values and its notices may appear twice."))
  }
}
