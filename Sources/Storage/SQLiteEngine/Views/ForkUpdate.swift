import Coordination
import EventLoop
import StorageEngine

/// The work that brings a view's fork up to date.
struct ForkUpdate: Sendable {
  /// Whether it may be tried on the loop.
  let isSmall: Bool
  private let steps: [TabletView.Update.Step]
  private let definitions: [TabletRedefinition]
  private let dropsConstraints: Bool
  private let keepsIdentity: Bool
  /// See `TabletView.overtaken`.
  private let overtaken: Set<Int>

  @LoopActor
  init(_ update: TabletView.Update, of view: TabletView, _ transaction: EngineTransaction) {
    (steps, definitions, dropsConstraints) = (update.steps, view.own.definitions, update.dropsConstraints)
    keepsIdentity = update.keepsIdentity
    overtaken = view.overtaken?.snapshot == transaction.snapshot ? view.overtaken?.rows ?? [] : []
    isSmall =
      definitions.isEmpty && !update.dropsConstraints && update.steps.allSatisfy { $0.changes.inMemory != nil }
      && update.steps.reduce(0) { $0 + $1.changes.count } <= SQLiteEngine.briefChangeBytes
  }

  /// Applies all steps or none.
  func run(on connection: TabletConnection) throws(EngineFailure) {
    try connection.inTransaction { () throws(EngineFailure) in
      connection.definitions = definitions
      if dropsConstraints {
        try connection.dropConstraints(except: keepsIdentity ? connection.identifyingIndex() : nil)
      }
      let applier = try ChangeApplier(connection, allowsAddedColumns: true)
      var kept = overtaken
      for step in steps {
        if !step.isUndone {
          try applier.apply(step.changes)
        } else if step.isForeign, !kept.isEmpty {
          try applier.undo(step.changes, keeping: &kept, on: connection)
        } else {
          for piece in try step.changes.pieces().reversed() {
            try applier.apply(piece.inverse(in: connection.tablet))
          }
        }
      }
    }
  }
}

extension ChangeApplier {
  /// Undoes a commit, except for changes of the kept rows, by the keys that are still unique. What those changes touch is kept too, so that
  /// earlier ones still fit.
  fileprivate func undo(_ commit: LargeBytes, keeping kept: inout Set<Int>, on connection: TabletConnection)
    throws(EngineFailure)
  {
    for piece in try commit.pieces().reversed() {
      for change in try piece.inverse(in: connection.tablet).pieces(ofBytes: 1) {
        let names = try connection.locks(of: change).rows.map(\.name)
        if kept.isDisjoint(with: names) { try apply(change) } else { kept.formUnion(names) }
      }
    }
  }
}
