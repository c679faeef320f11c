import Metadata
import SQLTypes

/// Automatic mirrors, and the other changes that undo them.
struct AutomaticMirrorDecider {
  let decision: Decision
  private var image: Image { decision.image }

  init(_ decision: Decision) { self.decision = decision }

  /// A table that was split meanwhile has the same state in each piece.
  func decide(_ command: MirrorCommand, _ table: ObjectID) throws(Rejection) {
    for tablet in image.tablets(of: table) {
      var mirror = tablet.automaticMirror ?? AutomaticMirror()
      switch command {
      case .setWanted(true):
        guard tablet.piece == nil, !tablet.isMirror, image.tables[table]?.partition == nil else {
          throw Rejection(.wrongObjectType, "split tables, partitions and mirror tables have no automatic mirror")
        }
        mirror.isWanted = true
        set(mirror, of: tablet)
      case .setWanted(false):
        mirror.isWanted = false
        close(mirror, of: tablet)
      case .close: close(mirror, of: tablet)
      case .lower(let phase, let index):
        guard mirror.phase < .serving, mirror.sinceIndex == index else { continue }
        mirror.phase = min(mirror.phase, phase)
        set(mirror, of: tablet)
      }
    }
  }

  /// Drops the copies of the tables that the decision redefines, moves or splits, and those that are on a departing shard.
  func giveWay(since before: Image) {
    guard !image.mirrors.isEmpty else { return }
    for event in decision.events.flatMap(\.parts) {
      let tablets: [TabletDefinition] =
        switch event {
        case .migration(.planned(let plan)) where !plan.options.addsCopy:
          image.tablets[plan.tabletID].map { [$0] } ?? []
        case .shard(.drainBegun(let shard, _)), .shard(.removed(let shard)):
          image.mirrors.sorted().compactMap { image.tablets[$0] }.filter { $0.isHeld(by: shard) }
        default: event.redefinedTable(before).map { image.tablets(of: $0) } ?? []
        }
      for tablet in tablets {
        guard var mirror = tablet.automaticMirror else { continue }
        if case .migration(.planned(let plan)) = event, !image.capabilities(of: plan.target).holdsCopies {
          mirror.isWanted = false
        }
        close(mirror, of: tablet)
      }
    }
  }

  private func close(_ mirror: AutomaticMirror, of tablet: TabletDefinition) {
    set(mirror.closed, of: tablet)
    guard !tablet.isMirror, let migration = image.migrations.open(of: tablet.id), migration.plan.options.addsCopy,
      migration.phase.isForward
    else { return }
    decision.emit(.migration(.failed(migration.plan.id, reason: "the automatic mirror was undone")))
  }

  private func set(_ mirror: AutomaticMirror, of tablet: TabletDefinition) {
    let kept = mirror.isWanted || mirror.phase > .undone ? mirror : nil
    if kept != tablet.automaticMirror { decision.emit(.mirrorChanged(tablet.id, kept)) }
  }
}
