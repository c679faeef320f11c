import Coordination
import EventLoop
import SQLTypes
import StorageEngine

/// The work that brings a view's fork up to date.
struct ForkUpdate: Sendable {
  /// Whether it may be tried on the loop.
  let isSmall: Bool
  private let steps: [TabletView.Update.Step]
  private let definitions: [TabletRedefinition]
  private let dropsConstraints: Bool
  private let keepsIdentity: Bool
  /// See `TabletView.newerRows`.
  private let newerRows: Set<Int>

  @LoopActor
  init(_ update: TabletView.Update, of view: TabletView, _ transaction: EngineTransaction) {
    (steps, definitions, dropsConstraints) = (update.steps, view.own.definitions, update.dropsConstraints)
    keepsIdentity = update.keepsIdentity
    newerRows = view.newerRows(than: transaction.snapshot)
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
      var undo = PartialUndo(kept: newerRows, renumbers: dropsConstraints)
      for step in steps {
        if !step.isUndone {
          try applier.apply(step.changes)
        } else if step.isForeign, !newerRows.isEmpty {
          try undo.apply(step.changes, by: applier, on: connection)
        } else {
          for piece in try step.changes.pieces().reversed() {
            try applier.apply(piece.inverse(in: connection.tablet))
          }
        }
      }
    }
  }
}

/// Undoes commits, the newest first, except for changes of the kept rows, by the keys that are still unique. What those changes touch is
/// kept too, so that earlier ones still fit.
private struct PartialUndo {
  /// More than any hidden key.
  private static let step: Int64 = 1 << 44

  var kept: Set<Int>
  /// A kept row may have reused the hidden key of a deleted row. In a fork that is never written, that row returns with another key.
  let renumbers: Bool
  /// What is added to such keys, by `Row.name`.
  var distances: [Int: Int64] = [:]

  mutating func apply(_ commit: LargeBytes, by applier: ChangeApplier, on connection: TabletConnection)
    throws(EngineFailure)
  {
    for piece in try commit.pieces().reversed() {
      for var change in try piece.inverse(in: connection.tablet).pieces(ofBytes: 1) {
        var (rows, insertedKey) = try connection.locks(of: change)
        if renumbers, insertedKey > 0, kept.contains(rows[0].name) { distances[rows[0].name, default: 0] &-= Self.step }
        if let distance = rows.compactMap({ distances[$0.name] }).first {
          let bytes = try change.loaded()
          do throws(ChangeReader.Failure) {
            change = LargeBytes(try RowLocking.renumbered(bytes, 1...Self.step, by: distance))
          } catch {
            throw .damagedChanges(error, connection.tablet)
          }
          rows = try connection.locks(of: change).rows
        }
        let names = rows.map(\.name)
        if kept.isDisjoint(with: names) { try applier.apply(change) } else { kept.formUnion(names) }
      }
    }
  }
}
