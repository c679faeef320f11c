import SQLTypes
import SessionCore

extension TransactionControl {
  /// What comes before a commit, in this order.
  package enum Duty: CaseIterable {
    case triggersAndCursors, deferredKeys, alteredTablets, announcement
  }

  package func owes(_ duty: Duty, _ transaction: SessionTransaction) -> Bool {
    switch duty {
    case .triggersAndCursors: !transaction.pending.triggers.isEmpty || cursors.hasUnfinishedHolds
    case .deferredKeys: !transaction.references.isEmpty
    case .alteredTablets: transaction.definitions != nil
    case .announcement: !transaction.pending.isSilent
    }
  }

  /// Whether `TransactionCommands.complete` has nothing to do, so that a write may commit with its own requests.
  package func owesNothing(_ transaction: SessionTransaction) -> Bool {
    !Duty.allCases.contains { owes($0, transaction) }
  }
}
