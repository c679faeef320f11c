import Metadata
import SQLTypes

/// Migrations: a plan, then one step after another.
struct MigrationDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  func decide(_ command: MigrationCommand) throws(Rejection) {
    switch command {
    case .plan(let tablet, let target, let epoch, let retries, let reason, let options):
      try planMigration(tablet, target, epoch, retries, reason, options)
    case .advance(let id, let attempt, let step): try advance(id, attempt, step)
    case .pause(let id, let reason): try pause(id, reason)
    case .resume(let id):
      if try migration(id).isPaused { decision.emit(.migration(.resumed(id))) }
    case .retry(let id, let attempt, let phase, let reason): try retry(id, attempt, phase, reason)
    case .fail(let id, let reason): try fail(id, reason)
    case .reverse(let id, let reason): try reverse(id, reason)
    case .giveUpReverse(let id, let attempt, let isLost, let reason): try giveUpReverse(id, attempt, isLost, reason)
    case .globalIndex(let id, let command): try GlobalIndexDecider(decision).decide(command, of: id)
    case .mirror(let table, let command): try AutomaticMirrorDecider(decision).decide(command, table)
    case .complete(let id): try complete(id)
    case .expireCut(let id, let attempt, let reason): try expireCut(id, attempt, reason)
    case .report(let id, let attempt, let progress):
      let migration = try migration(id)
      try checkAttempt(attempt, migration)
      if migration.progress != progress { decision.emit(.migration(.progressed(id, progress))) }
    }
  }

  private func planMigration(
    _ tabletID: TabletID, _ target: ShardID, _ epoch: UInt64?, _ maximumRetries: UInt32?, _ reason: String,
    _ asked: MigrationOptions
  ) throws(Rejection) {
    guard let tablet = decision.image.tablets[tabletID] else {
      throw Rejection(.undefinedObject, "tablet \(tabletID) does not exist")
    }
    _ = try decision.shard(target)
    try decision.checkRemark(reason)
    try checkEpoch(epoch ?? tablet.epoch, tablet)
    var options = asked
    if let reshaping = asked.reshaping {
      options.reshaping = try PieceDecider(decision).checked(reshaping, tablet, asked)
    }
    let sides = try PlacementDecider(decision).sides(of: tablet, target, options)
    guard tablet.shardID != target || options.dropsCopy || options.reshaping != nil else {
      throw Rejection(.objectNotInPrerequisiteState, "tablet \(tabletID) is on shard \(target) already")
    }
    if !tablet.isMirror, !options.addsCopy, let table = decision.image.tables[tablet.tableID] {
      try PlacementDecider(decision).checkClass(of: table, on: try decision.shard(target), from: tablet.shardID)
    }
    if let known = decision.image.migrations.open(of: tabletID) {
      throw Rejection(
        .objectInUse, "tablet \(tabletID) is being migrated", detail: "It is \(known.text).",
        hint: known.phase == .routed
          ? "Complete or reverse it first." : "Wait until that has ended, or let it fail.")
    }
    guard decision.image.migrations.open.count < MigrationTable.maximumOpen else {
      throw Rejection(
        .configurationLimitExceeded, "there are \(MigrationTable.maximumOpen) migrations under way",
        hint: "Wait until some have ended.")
    }
    decision.emit(
      .migration(
        .planned(
          MigrationPlan(
            id: decision.image.migrations.nextID, tabletID: tabletID, source: sides.source, target: sides.target,
            epoch: tablet.epoch, maximumRetries: maximumRetries ?? MigrationPlan.standardRetries, reason: reason,
            options: options))))
  }

  // Steps.

  private func advance(_ id: MigrationID, _ attempt: UInt32, _ step: MigrationStep) throws(Rejection) {
    if let ended = decision.image.migrations.ended[id], ended.outcome.map({ step.ends(with: $0) }) ?? false { return }
    let migration = try migration(id)
    try checkAttempt(attempt, migration)
    if isLast(step, of: migration) { return }
    guard !migration.isPaused else {
      throw Rejection(
        .objectNotInPrerequisiteState, "migration \(id) is paused", detail: nonempty(migration.remark),
        hint: "Resume it first.")
    }
    // A copy to be dropped needs neither copying nor catching up.
    let isCut = step == .cutWrites && migration.phase == .planned && migration.plan.options.dropsCopy
    guard step.follows(migration.phase) || isCut else {
      throw Rejection(
        .objectNotInPrerequisiteState,
        "\"\(step.text)\" does not come next in migration \(id), which is: \(migration.phase.text)",
        hint: "Read its state and continue from there.")
    }
    switch step {
    case .snapshotTaken(let snapshot):
      try check(snapshot, migration)
      decision.emit(.migration(.snapshotTaken(id, snapshot)))
    case .transferred: decision.emit(.migration(.transferred(id)))
    case .loaded: decision.emit(.migration(.loaded(id)))
    case .caughtUp(let index): decision.emit(.migration(.caughtUp(id, shardIndex: index)))
    case .cutWrites: decision.emit(.migration(.writesCut(id)))
    case .route(let epoch, let index, let checksum, let followFrom):
      try route(migration, epoch, index, checksum, followFrom)
    case .cutTarget:
      guard migration.wayBack?.isRequested == true else {
        throw Rejection(
          .objectNotInPrerequisiteState, "nobody has asked for the way back of migration \(id)",
          hint: "Reverse it first; writes are then cut at the target.")
      }
      decision.emit(.migration(.reversed(id, reason: migration.remark)))
    case .finish: decision.emit(.migration(.finishing(id)))
    case .sourceDropped: decision.emit(.migration(.sourceDropped(id)))
    case .rolledBack: decision.emit(.migration(.rolledBack(id)))
    }
  }

  /// Whether the step led to the migration's current phase: a new manager may report it again.
  private func isLast(_ step: MigrationStep, of migration: Migration) -> Bool {
    switch (step, migration.phase) {
    case (.snapshotTaken(let snapshot), .snapshotTaken): snapshot == migration.snapshot
    case (.transferred, .transferred), (.loaded, .loaded), (.caughtUp, .caughtUp), (.cutWrites, .writesCut),
      (.finish, .finishing), (.cutTarget, .reversing):
      true
    case (.route(let epoch, _, _, _), .routed), (.route(let epoch, _, _, _), .routedBack):
      decision.image.tablets[migration.plan.tabletID].map { $0.epoch == epoch &+ epochStep($0, migration.plan) } == true
    default: false
    }
  }

  /// The copy of an automatic mirror leaves the route as it is, so that open transactions and snapshots go on.
  private func epochStep(_ tablet: TabletDefinition, _ plan: MigrationPlan) -> UInt64 {
    plan.options.addsCopy && !tablet.isMirror ? 0 : 1
  }

  private func route(
    _ migration: Migration, _ epoch: UInt64, _ shardIndex: UInt64, _ rowsChecksum: [UInt8],
    _ followFrom: UInt64
  ) throws(Rejection) {
    let plan = migration.plan
    guard let tablet = decision.image.tablets[plan.tabletID] else {
      throw Rejection(.undefinedObject, "tablet \(plan.tabletID) does not exist")
    }
    try checkEpoch(epoch, tablet)
    guard rowsChecksum.count <= 64 else {
      throw Rejection(.invalidParameterValue, "a checksum of rows has at most 64 bytes, not \(rowsChecksum.count)")
    }
    let target = migration.phase == .reversing ? plan.source : plan.target
    let isKept = plan.options.keepsSource && target == plan.target
    guard !isKept || followFrom > 0 else {
      throw Rejection(
        .invalidParameterValue, "the route of migration \(plan.id) lacks where the source, which is kept, follows from")
    }
    decision.emit(
      .migration(
        .routed(
          TabletRoute(
            migrationID: plan.id, tabletID: tablet.id, shardID: target, epoch: tablet.epoch + epochStep(tablet, plan),
            shardIndex: shardIndex, rowsChecksum: rowsChecksum, followFrom: isKept ? followFrom : 0))))
    if let reshaping = plan.options.reshaping { PieceDecider(decision).replace(reshaping, on: target) }
  }

  private func check(_ snapshot: MigrationSnapshot, _ migration: Migration) throws(Rejection) {
    let source = try decision.shard(migration.plan.source)
    guard source.replicas.contains(snapshot.nodeID) else {
      throw Rejection(
        .invalidParameterValue,
        "node \(snapshot.nodeID) is no replica of shard \(source.id), the source of migration "
          + "\(migration.plan.id)")
    }
    guard snapshot.checksum.count == 32 else {
      throw Rejection(
        .invalidParameterValue, "a snapshot's checksum has 32 bytes, not \(snapshot.checksum.count)")
    }
  }

  // Exceptions.

  private func pause(_ id: MigrationID, _ reason: String) throws(Rejection) {
    let migration = try migration(id)
    try decision.checkRemark(reason)
    guard !migration.isPaused else { return }
    guard migration.phase != .writesCut, migration.phase != .reversing else {
      throw Rejection(
        .objectNotInPrerequisiteState, "migration \(id) cannot pause while writes are cut",
        hint: migration.phase == .writesCut ? "Let it be routed, or let it fail." : "Let it be routed.")
    }
    decision.emit(.migration(.paused(id, reason: reason)))
  }

  private func retry(
    _ id: MigrationID, _ attempt: UInt32, _ resumesAt: MigrationPhase, _ reason: String
  ) throws(Rejection) {
    let migration = try migration(id)
    try checkAttempt(attempt, migration)
    try decision.checkRemark(reason)
    guard resumesAt.isRetried(from: migration.phase) else {
      throw Rejection(
        .objectNotInPrerequisiteState,
        "migration \(id), which is \(migration.phase.text), cannot go on from: \(resumesAt.text)")
    }
    let isBounded = migration.phase.isForward
    guard !isBounded || migration.attempt < migration.plan.maximumRetries, migration.attempt < .max else {
      throw Rejection(
        .programLimitExceeded, "migration \(id) has been retried \(migration.attempt) times",
        hint: "Let it fail: the tablet stays where it is.")
    }
    decision.emit(.migration(.retried(id, attempt: migration.attempt + 1, resumesAt: resumesAt, reason: reason)))
  }

  private func fail(_ id: MigrationID, _ reason: String) throws(Rejection) {
    let migration = try migration(id)
    try decision.checkRemark(reason)
    guard migration.phase != .failed else { return }
    guard migration.phase.isForward else {
      throw Rejection(
        .objectNotInPrerequisiteState, "migration \(id) cannot fail any more: it is \(migration.phase.text)",
        hint: migration.wayBack != nil ? "Reverse it instead." : "Let it complete.")
    }
    decision.emit(.migration(.failed(id, reason: reason)))
  }

  private func reverse(_ id: MigrationID, _ reason: String) throws(Rejection) {
    let migration = try migration(id)
    try decision.checkRemark(reason)
    guard migration.phase != .reversing, migration.phase != .routedBack else { return }
    guard migration.phase == .routed else {
      throw Rejection(
        .objectNotInPrerequisiteState, "migration \(id) cannot be reversed: it is \(migration.phase.text)",
        hint: migration.phase == .finishing
          ? "The source's copy is being deleted: move the tablet back with a migration of its own."
          : "It has not been routed yet: let it fail instead.")
    }
    guard let wayBack = migration.wayBack, !wayBack.isLost else {
      throw Rejection(
        .objectNotInPrerequisiteState,
        migration.wayBack == nil
          ? "migration \(id) cannot be reversed: its source is not kept"
          : "migration \(id) cannot be reversed any more: the source's copy does not follow the target",
        detail: nonempty(migration.remark),
        hint: "Complete it, then move the tablet back with a migration of its own.")
    }
    if !wayBack.isRequested { decision.emit(.migration(.reverseRequested(id, reason: reason))) }
  }

  private func giveUpReverse(
    _ id: MigrationID, _ attempt: UInt32, _ isLost: Bool, _ reason: String
  ) throws(Rejection) {
    let migration = try migration(id)
    try checkAttempt(attempt, migration)
    try decision.checkRemark(reason)
    guard let wayBack = migration.wayBack, migration.phase == .routed || migration.phase == .reversing else {
      throw Rejection(
        .objectNotInPrerequisiteState, "migration \(id), which is \(migration.phase.text), has no reversal to cancel")
    }
    // The fence belongs to this attempt: a late route must not meet another fence with the same number.
    if migration.phase == .reversing {
      guard attempt < .max else {
        throw Rejection(.programLimitExceeded, "migration \(id) has been retried too often")
      }
      decision.emit(.migration(.retried(id, attempt: attempt + 1, resumesAt: .routed, reason: reason)))
    }
    guard wayBack.isRequested || isLost && !wayBack.isLost else { return }
    decision.emit(.migration(.reverseGivenUp(id, isLost: isLost, reason: reason)))
  }

  /// Writes continue at the former shard: it lifts its fence when it reads this: no route of this attempt can follow.
  private func expireCut(_ id: MigrationID, _ attempt: UInt32, _ reason: String) throws(Rejection) {
    try decision.checkRemark(reason)
    guard let migration = decision.image.migrations.open[id], migration.isCutting(attempt: attempt) else { return }
    guard migration.phase == .reversing || attempt < migration.plan.maximumRetries, attempt < .max else {
      decision.emit(.migration(.failed(id, reason: reason)))
      return
    }
    decision.emit(
      .migration(
        .retried(
          id, attempt: attempt + 1, resumesAt: migration.resumesAfterCut, reason: reason)))
  }

  private func complete(_ id: MigrationID) throws(Rejection) {
    if decision.image.migrations.ended[id]?.outcome == .completed { return }
    let migration = try migration(id)
    guard migration.phase != .finishing else { return }
    guard migration.phase == .routed, !migration.isPaused, migration.wayBack?.isRequested != true else {
      let isReversed = migration.phase == .reversing || migration.wayBack?.isRequested == true
      throw Rejection(
        .objectNotInPrerequisiteState, "migration \(id) cannot be completed: it is \(migration.phase.text)",
        hint: migration.isPaused
          ? "Resume it first."
          : isReversed ? "It is being reversed: give that up first." : "It completes by itself once it is routed.")
    }
    decision.emit(.migration(.finishing(id)))
  }

  // Checks.

  private func migration(_ id: MigrationID) throws(Rejection) -> Migration {
    if let migration = decision.image.migrations.open[id] { return migration }
    if let ended = decision.image.migrations.ended[id], let outcome = ended.outcome {
      throw Rejection(
        .objectNotInPrerequisiteState, "migration \(id) has ended: \(outcome.text)",
        detail: "It ended with record \(ended.changedIndex).")
    }
    throw Rejection(
      .undefinedObject,
      id < decision.image.migrations.nextID ? "migration \(id) has ended long ago" : "migration \(id) does not exist")
  }

  private func checkAttempt(_ attempt: UInt32, _ migration: Migration) throws(Rejection) {
    guard attempt == migration.attempt else {
      throw Rejection(
        .serializationFailure,
        "migration \(migration.plan.id) is in attempt \(migration.attempt), not \(attempt)",
        detail: nonempty(migration.remark), hint: "Read its state and continue from there.")
    }
  }

  private func checkEpoch(_ epoch: UInt64, _ tablet: TabletDefinition) throws(Rejection) {
    guard epoch == tablet.epoch, epoch < .max else {
      throw Rejection(
        .serializationFailure, "tablet \(tablet.id) is at epoch \(tablet.epoch), not \(epoch)",
        detail: "It is on shard \(tablet.shardID).", hint: "Read the state again, and make a new plan.")
    }
  }

  private func nonempty(_ text: String) -> String? { text.isEmpty ? nil : text }

  // Tables with an open migration.

  /// Ends the migration of a tablet that is being dropped. In a transaction, one that gives way fails instead.
  func abandonMigration(of tablet: TabletID) {
    guard let migration = decision.image.migrations.open(of: tablet),
      decision.committed == nil || !migration.plan.options.givesWay
    else { return }
    decision.emit(.migration(.abandoned(migration.plan.id)))
  }
}

extension MigrationStep {
  /// For people.
  var text: String {
    switch self {
    case .snapshotTaken: "snapshot taken"
    case .transferred: "transferred"
    case .loaded: "loaded"
    case .caughtUp: "caught up"
    case .cutWrites: "cut writes"
    case .route: "route"
    case .cutTarget: "cut writes at the target"
    case .finish: "finish"
    case .sourceDropped: "source dropped"
    case .rolledBack: "rolled back"
    }
  }

  fileprivate func follows(_ phase: MigrationPhase) -> Bool {
    switch (self, phase) {
    case (.snapshotTaken, .planned), (.transferred, .snapshotTaken), (.loaded, .transferred), (.caughtUp, .loaded),
      (.cutWrites, .caughtUp), (.route, .writesCut), (.route, .reversing), (.finish, .routed),
      (.cutTarget, .routed), (.sourceDropped, .finishing), (.rolledBack, .failed), (.rolledBack, .routedBack):
      true
    default: false
    }
  }

  fileprivate func ends(with outcome: MigrationOutcome) -> Bool {
    switch (self, outcome) {
    case (.sourceDropped, .completed), (.rolledBack, .rolledBack), (.rolledBack, .reversed): true
    default: false
    }
  }
}

extension MigrationPhase {
  /// Whether a retry may resume at this phase.
  fileprivate func isRetried(from phase: MigrationPhase) -> Bool {
    if self == phase { return true }
    if phase == .reversing { return self == .routed }
    guard let present = MigrationPhase.forward.firstIndex(of: phase),
      let wanted = MigrationPhase.forward.firstIndex(of: self)
    else { return false }
    return wanted < present
  }
}
