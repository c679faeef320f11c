import Metadata

/// What a part of a statement does that may depend on its place among the others.
struct PartEffects {
  private let sequences: Set<ObjectID>
  private let (inserted, overwritten, locked): (Set<ObjectID>, Set<ObjectID>, Set<ObjectID>)
  /// Whether it runs triggers or volatile functions, and whether it does so before the end of the statement.
  private let (runsRoutines, runsRoutinesAtOnce): (Bool, Bool)

  init(_ part: AnalyzedStatement, _ image: Image) {
    func tables(_ events: Trigger.Kind) -> Set<ObjectID> {
      Set(part.writes.filter { !$0.events.isDisjoint(with: events) }.flatMap { $0.affectedTables(in: image) })
    }
    func triggers(_ writes: [PlannedWrite]) -> [Trigger] {
      writes.flatMap { write in
        write.affectedTables(in: image).flatMap { image.triggers(of: $0) }.compactMap(\.trigger)
          .filter { !$0.kind.isDisjoint(with: write.events) }
      }
    }
    (inserted, overwritten) = (tables(.insert), tables([.update, .delete]))
    locked = Set(part.lockedTables)
    sequences = part.dependencies.advancedSequences
    runsRoutinesAtOnce =
      !part.dependencies.volatileRoutines.isEmpty
      || triggers(part.writes).contains { !$0.kind.isDisjoint(with: [.before, .instead, .rule]) }
    runsRoutines =
      runsRoutinesAtOnce || !triggers(part.writes + PlannedWrite.actions(following: part.writes, in: image)).isEmpty
  }

  /// Whether the result may change if a later part runs first.
  ///
  /// - Parameter failsOnConflict: this part is an INSERT without ON CONFLICT.
  func mustPrecede(_ later: PartEffects, failsOnConflict: Bool) -> Bool {
    runsRoutinesAtOnce || later.runsRoutinesAtOnce || runsRoutines && later.runsRoutines
      || !sequences.isDisjoint(with: later.sequences)
      || !overwritten.isDisjoint(with: later.overwritten.union(later.inserted).union(later.locked))
      || !inserted.isDisjoint(with: failsOnConflict ? later.inserted : later.inserted.union(later.overwritten))
  }
}
