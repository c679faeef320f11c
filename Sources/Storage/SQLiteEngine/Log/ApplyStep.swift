import Metadata
import SQLTypes
import StorageEngine

/// Applies logged changes to a tablet's file, or commits the fork that has them.
struct ApplyStep: Sendable {
  let applier: TabletConnection
  let changeset: TabletChangeset
  let index: UInt64
  /// Only a tablet's first step has one.
  let fork: ForkCommit?

  struct Outcome: Sendable {
    /// The number of changes that each tablet could not take.
    var conflicts: [TabletID: Int] = [:]
    /// The changesets that have altered their tables, by the index of their entry.
    var alterations: [UInt64: [TabletID: ShardHistory.Alteration]] = [:]
    /// Appliers whose write-ahead logs a `ForkCommit` has made long.
    var toCheckpoint: [TabletConnection] = []
  }

  /// Commits each tablet once. Blocks.
  static func run(_ steps: [ApplyStep]) throws(EngineFailure) -> Outcome {
    var outcome = Outcome()
    var open: [TabletID: (applier: TabletConnection, index: UInt64)] = [:]
    var changeAppliers: [TabletID: ChangeApplier] = [:]
    var widened: [TabletID: TabletConnection] = [:]
    defer {
      for (applier, _) in open.values { applier.rollBack() }
      for applier in widened.values {
        try? applier.setCache()
        try? applier.execute(["PRAGMA temp_store = FILE"])
      }
    }
    for step in steps {
      let (applier, changeset, index) = (step.applier, step.changeset, step.index)
      if step.fork?.write(through: index, applier) == true {
        if applier.log?.noteCommitOnWorker() == true { outcome.toCheckpoint.append(applier) }
        continue
      }
      // Many rows come back to the same pages of an index. A small cache would write and read those again each time.
      if changeset.bytes.count >= 32 << 10, widened.updateValue(applier, forKey: applier.tablet) == nil {
        try applier.setCache(bytes: 32 << 20)
        // Each `BulkInsert` copies the pages that it changes to a temporary file. Only a definition needs such files to sort.
        if open[applier.tablet] == nil, steps.allSatisfy(\.changeset.definitions.isEmpty) {
          try applier.execute(["PRAGMA temp_store = MEMORY"])
        }
      }
      if open.updateValue((applier, index), forKey: applier.tablet) == nil { try applier.run("BEGIN IMMEDIATE") }
      applier.definitions = changeset.definitions
      let changes: ChangeApplier
      if let known = changeAppliers[applier.tablet] {
        changes = known
      } else {
        changes = try ChangeApplier(applier)
        changeAppliers[applier.tablet] = changes
      }
      let count = try changes.apply(changeset.bytes, at: index)
      if count > 0 { outcome.conflicts[applier.tablet, default: 0] += count }
      guard !changeset.definitions.isEmpty else { continue }
      // Its `effect` is that of this changeset alone.
      changeAppliers[applier.tablet] = nil
      try applier.setDefinitionIndex(changeset.definitionIndex)
      guard let parts = try? changeset.steps() else { continue }
      outcome.alterations[index, default: [:]][applier.tablet] = ShardHistory.Alteration(
        effect: changes.effect, rows: parts.compactMap { if case .rows(let rows) = $0 { rows } else { nil } })
    }
    for (applier, index) in open.values { try applier.commit(through: index) }
    return outcome
  }
}
