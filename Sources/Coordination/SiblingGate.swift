import Metadata

/// Makes the tablets of a table group move at one moment: one record cuts the writes of all, and one changes their routes. Values in,
/// values out.
package struct SiblingGate: Sendable {
  /// Commands for one record, and the migrations whose drivers wait for it.
  package struct Batch: Sendable, Equatable {
    package var migrations: [MigrationID]
    package var commands: [MigrationCommand]

    package init(migrations: [MigrationID], commands: [MigrationCommand]) {
      (self.migrations, self.commands) = (migrations, commands)
    }
  }

  private var held: [MigrationID: (phase: MigrationPhase, attempt: UInt32, commands: [MigrationCommand])] = [:]

  package init() {}

  /// Whether a sibling is not ready for the cut.
  package static func awaitsSiblings(_ migration: Migration, _ image: Image) -> Bool {
    migration.phase == .caughtUp
      && image.siblings(of: migration).contains { $0.phase.isForward && ($0.isPaused || $0.phase != .caughtUp) }
  }

  /// Takes the commands that a driver wants appended. Returns those that are due.
  package mutating func admit(_ commands: [MigrationCommand], of id: MigrationID, _ image: Image) -> [Batch] {
    guard let migration = image.migrations.open[id], case .advance? = commands.first,
      migration.phase == .caughtUp || migration.phase == .writesCut
    else { return [Batch(migrations: [id], commands: commands)] }
    held[id] = (migration.phase, migration.attempt, commands)
    return due(image)
  }

  /// Call it after each change of the migrations. A batch without commands lets its drivers decide again.
  package mutating func due(_ image: Image) -> [Batch] {
    held = held.filter { id, wish in
      image.migrations.open[id].map { $0.phase == wish.phase && $0.attempt == wish.attempt } ?? false
    }
    var batches: [Batch] = []
    for id in held.keys.sorted() where held[id] != nil {
      guard let migration = image.migrations.open[id], let batch = batch(for: migration, image) else { continue }
      for id in batch.migrations { held[id] = nil }
      batches.append(batch)
    }
    return batches
  }

  private func batch(for migration: Migration, _ image: Image) -> Batch? {
    let (id, siblings) = (migration.plan.id, image.siblings(of: migration))
    if let failed = siblings.first(where: { $0.phase == .failed }) {
      return Batch(
        migrations: [id], commands: [.fail(id, reason: "migration \(failed.plan.id) of its group has failed")])
    }
    if Self.awaitsSiblings(migration, image) { return Batch(migrations: [id], commands: []) }
    let forward = siblings.filter(\.phase.isForward)
    if let behind = forward.first(where: { $0.phase != migration.phase }) {
      let reason = "migration \(behind.plan.id) of its group is not ready"
      return Batch(migrations: [id], commands: [.expireCut(id, attempt: migration.attempt, reason: reason)])
    }
    let all = ([id] + forward.map(\.plan.id)).sorted()
    guard all.allSatisfy({ held[$0] != nil }) else { return nil }
    return Batch(migrations: all, commands: all.flatMap { held[$0]?.commands ?? [] })
  }
}
