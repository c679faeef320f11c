/// Open migrations, and the last ended ones.
package struct MigrationTable: Sendable, Equatable, DescribedPart {
  package static let maximumOpen = 1_024
  package static let maximumEnded = 256

  package private(set) var open: PersistentMap<MigrationID, Migration> = [:]
  package private(set) var ended: PersistentMap<MigrationID, Migration> = [:]
  package var nextID = MigrationID(rawValue: 1)
  /// Derived from `open`.
  package private(set) var ofTablet: PersistentMap<TabletID, MigrationID> = [:]

  package init() {}

  package func open(of tablet: TabletID) -> Migration? { ofTablet[tablet].flatMap { open[$0] } }

  /// Adds a migration from an image.
  package mutating func add(_ migration: Migration) {
    nextID = max(nextID, MigrationID(rawValue: migration.plan.id.rawValue &+ 1))
    guard migration.outcome == nil else {
      ended[migration.plan.id] = migration
      return
    }
    open[migration.plan.id] = migration
    for tablet in migration.plan.tablets { ofTablet[tablet] = migration.plan.id }
  }

  /// Applies an event; the image changes the tablets for `routed`.
  mutating func apply(_ event: MigrationEvent, at recordIndex: UInt64) {
    if case .planned(let plan) = event {
      guard open[plan.id] == nil, ended[plan.id] == nil, ofTablet[plan.tabletID] == nil else { return }
      return add(Migration(plan: plan, startedIndex: recordIndex))
    }
    guard var migration = open[event.migrationID] else { return }
    migration.changedIndex = recordIndex
    migration.apply(event)
    guard migration.outcome != nil else {
      open[migration.plan.id] = migration
      return
    }
    open[migration.plan.id] = nil
    for tablet in migration.plan.tablets { ofTablet[tablet] = nil }
    ended[migration.plan.id] = migration
    if ended.count > MigrationTable.maximumEnded,
      let oldest = ended.values.min(by: { ($0.changedIndex, $0.plan.id) < ($1.changedIndex, $1.plan.id) })
    {
      ended[oldest.plan.id] = nil
    }
  }

  func facts(about object: ObjectIdentity, in image: Image) -> [ObjectFact] {
    guard case .migration(let id) = object, let migration = open[id] else { return [] }
    return [.state(.migration(migration))]
  }

  func objects(differingIn other: Self) -> [ObjectIdentity] {
    open.keys(changedIn: other.open).map(ObjectIdentity.migration)
  }
}

extension Migration {
  fileprivate mutating func apply(_ event: MigrationEvent) {
    switch event {
    case .paused, .resumed, .progressed: break
    default: progress = nil
    }
    switch event {
    case .planned: break
    case .snapshotTaken(_, let snapshot):
      phase = .snapshotTaken
      self.snapshot = snapshot
    case .transferred: phase = .transferred
    case .loaded: phase = .loaded
    case .caughtUp: phase = .caughtUp
    case .writesCut: phase = .writesCut
    case .routed(let route):
      phase = route.shardID == plan.source && plan.options.reshaping == nil ? .routedBack : .routed
      wayBack = phase == .routed && route.followFrom > 0 ? MigrationWayBack(shardIndex: route.followFrom) : nil
    case .finishing: phase = .finishing
    case .sourceDropped: outcome = .completed
    case .paused(_, let reason):
      isPaused = true
      remark = reason
    case .resumed: isPaused = false
    case .retried(_, let attempt, let resumesAt, let reason):
      self.attempt = attempt
      phase = resumesAt
      remark = reason
      if resumesAt == .planned { snapshot = nil }
    case .failed(_, let reason):
      phase = .failed
      isPaused = false
      remark = reason
    case .rolledBack: outcome = phase == .routedBack ? .reversed : .rolledBack
    case .reverseRequested(_, let reason):
      wayBack?.isRequested = true
      wayBack?.requestedAttempt = attempt
      isPaused = false
      remark = reason
    case .reverseGivenUp(_, let isLost, let reason):
      wayBack?.isRequested = false
      if isLost { wayBack?.isLost = true }
      remark = reason
    case .progressed(_, let progress):
      self.progress = progress
      if let known = wayBack { wayBack?.neededFrom = max(known.neededFrom, progress.shardIndex) }
    case .reversed(_, let reason):
      phase = .reversing
      isPaused = false
      remark = reason
    case .abandoned: outcome = .abandoned
    }
  }
}

extension MigrationTable {
  /// The events that lead from an older table to this one.
  func events(since older: Self, in image: Image) -> [Event] {
    var events: [Event] = []
    let changed = ended.keys(differingFrom: older.ended) + open.keys(differingFrom: older.open)
    for migration in changed.compactMap({ open[$0] ?? ended[$0] }) {
      let plan = migration.plan
      if older.open[plan.id] == nil { events.append(.migration(.planned(plan))) }
      if let event = migration.lastStep(image.tablets[plan.tabletID]) { events.append(.migration(event)) }
      if let wayBack = migration.wayBack, migration.outcome == nil {
        if wayBack.isRequested { events.append(.migration(.reverseRequested(plan.id, reason: migration.remark))) }
        if wayBack.isLost {
          events.append(.migration(.reverseGivenUp(plan.id, isLost: true, reason: migration.remark)))
        }
      }
      if migration.isPaused { events.append(.migration(.paused(plan.id, reason: migration.remark))) }
    }
    return events
  }
}

extension Migration {
  /// An event that leads to its current phase; nil if the plan is enough.
  fileprivate func lastStep(_ tablet: TabletDefinition?) -> MigrationEvent? {
    let id = plan.id
    switch outcome {
    case .completed: return .sourceDropped(id)
    case .rolledBack, .reversed: return .rolledBack(id)
    case .abandoned: return .abandoned(id)
    case nil: break
    }
    switch phase {
    case .planned: return nil
    case .snapshotTaken: return snapshot.map { .snapshotTaken(id, $0) }
    case .transferred: return .transferred(id)
    case .loaded: return .loaded(id)
    case .caughtUp: return .caughtUp(id, shardIndex: snapshot?.shardIndex ?? 0)
    case .writesCut: return .writesCut(id)
    case .routed, .routedBack:
      return .routed(
        TabletRoute(
          migrationID: id, tabletID: plan.tabletID, shardID: phase == .routed ? plan.target : plan.source,
          epoch: tablet?.epoch ?? plan.epoch, shardIndex: 0, rowsChecksum: [],
          followFrom: wayBack?.shardIndex ?? 0))
    case .finishing: return .finishing(id)
    case .reversing: return .reversed(id, reason: remark)
    case .failed: return .failed(id, reason: remark)
    }
  }
}

/// Events of a migration (migration.proto). Since feature level 3.
package enum MigrationEvent: Sendable, Hashable {
  case planned(MigrationPlan)
  case snapshotTaken(MigrationID, MigrationSnapshot)
  case transferred(MigrationID)
  case loaded(MigrationID)
  case caughtUp(MigrationID, shardIndex: UInt64)
  /// The source's leader fences the tablet.
  case writesCut(MigrationID)
  case routed(TabletRoute)
  /// It can no longer be reversed: the source deletes its copy.
  case finishing(MigrationID)
  /// It has ended.
  case sourceDropped(MigrationID)
  case paused(MigrationID, reason: String)
  case resumed(MigrationID)
  case retried(MigrationID, attempt: UInt32, resumesAt: MigrationPhase, reason: String)
  case failed(MigrationID, reason: String)
  /// It has ended.
  case rolledBack(MigrationID)
  /// An operator wants the tablet back: the manager cuts writes at the target once the source has caught up.
  case reverseRequested(MigrationID, reason: String)
  /// The target's leader fences the tablet; the route changes back.
  case reversed(MigrationID, reason: String)
  /// The tablet stays at the target. `isLost`: the source's copy can no longer follow it.
  case reverseGivenUp(MigrationID, isLost: Bool, reason: String)
  /// The progress of a long step.
  case progressed(MigrationID, MigrationProgress)
  /// It has ended, because the table was dropped.
  case abandoned(MigrationID)

  package var migrationID: MigrationID {
    switch self {
    case .planned(let plan): plan.id
    case .routed(let route): route.migrationID
    case .snapshotTaken(let id, _), .transferred(let id), .loaded(let id), .caughtUp(let id, _), .writesCut(let id),
      .finishing(let id), .sourceDropped(let id), .paused(let id, _), .resumed(let id), .retried(let id, _, _, _),
      .failed(let id, _), .rolledBack(let id), .reverseRequested(let id, _), .reversed(let id, _),
      .reverseGivenUp(let id, _, _), .progressed(let id, _), .abandoned(let id):
      id
    }
  }

  var header: EventHeader {
    switch self {
    case .planned(let plan) where plan.options.givesWay:
      EventHeader(
        .migrationPlanned, since: plan.options.reshaping?.products.first?.piece?.featureLevel ?? FeatureLevel.pieces)
    case .planned: EventHeader(.migrationPlanned, since: FeatureLevel.coordination)
    case .snapshotTaken: EventHeader(.migrationSnapshotTaken, since: FeatureLevel.coordination)
    case .transferred: EventHeader(.migrationTransferred, since: FeatureLevel.coordination)
    case .loaded: EventHeader(.migrationLoaded, since: FeatureLevel.coordination)
    case .caughtUp: EventHeader(.migrationCaughtUp, since: FeatureLevel.coordination)
    case .writesCut: EventHeader(.migrationWritesCut, since: FeatureLevel.coordination)
    case .routed: EventHeader(.tabletRouted, since: FeatureLevel.coordination, concernsTablets: true)
    case .finishing: EventHeader(.migrationFinishing, since: FeatureLevel.coordination)
    case .sourceDropped: EventHeader(.migrationSourceDropped, since: FeatureLevel.coordination)
    case .paused: EventHeader(.migrationPaused, since: FeatureLevel.coordination)
    case .resumed: EventHeader(.migrationResumed, since: FeatureLevel.coordination)
    case .retried: EventHeader(.migrationRetried, since: FeatureLevel.coordination)
    case .failed: EventHeader(.migrationFailed, since: FeatureLevel.coordination)
    case .rolledBack: EventHeader(.migrationRolledBack, since: FeatureLevel.coordination)
    case .reverseRequested: EventHeader(.migrationReverseRequested, since: FeatureLevel.coordination)
    case .reversed: EventHeader(.migrationReversed, since: FeatureLevel.coordination)
    case .reverseGivenUp: EventHeader(.migrationReverseGivenUp, since: FeatureLevel.coordination)
    case .progressed: EventHeader(.migrationProgressed, since: FeatureLevel.coordination)
    case .abandoned: EventHeader(.migrationAbandoned, since: FeatureLevel.coordination)
    }
  }

  var effect: EventEffect {
    switch self {
    // All its steps are in the tablet's history, and so in the table's.
    case .planned(let plan):
      .creates(
        DefinedObject(.migration, .migration(plan.id), "\(plan.id)", owners: [.tablet(plan.tabletID)]),
        also: [.shard(plan.source), .shard(plan.target)])
    // From here on the tablet belongs to another shard.
    case .routed(let route):
      EventEffect(
        subjects: [.migration(migrationID), .tablet(route.tabletID), .shard(route.shardID)],
        defined: DefinedObject(.tablet, .tablet(route.tabletID), "\(route.tabletID)", owners: [.shard(route.shardID)]))
    case .sourceDropped, .rolledBack, .abandoned: .ends(.migration(migrationID))
    case .snapshotTaken, .transferred, .loaded, .caughtUp, .writesCut, .finishing, .paused, .resumed, .retried, .failed,
      .reverseRequested, .reversed, .reverseGivenUp, .progressed:
      .concerns([.migration(migrationID)])
    }
  }

  /// One line for people.
  package func text(_ names: some EventNames) -> String {
    let id = "\(migrationID)"
    switch self {
    case .planned(let plan):
      return "\(id) tablet \(names[plan.tabletID]) from shard \(plan.source) to shard \(plan.target), epoch "
        + "\(plan.epoch)" + (plan.options.reshaping.map { ", a \($0.text)" } ?? "") + because(plan.reason)
    case .snapshotTaken(_, let snapshot):
      return "\(id) at node \(names[snapshot.nodeID]), index \(snapshot.shardIndex), \(snapshot.lengthBytes) bytes"
    case .caughtUp(_, let index): return "\(id) to index \(index)"
    case .routed(let route):
      return "\(id) tablet \(names[route.tabletID]) to shard \(route.shardID), epoch \(route.epoch)"
    case .paused(_, let reason), .failed(_, let reason), .reverseRequested(_, let reason), .reversed(_, let reason):
      return id + because(reason)
    case .reverseGivenUp(_, let isLost, let reason):
      return id + (isLost ? ", the source's copy does not follow any more" : "") + because(reason)
    case .progressed(_, let progress):
      return "\(id) \(progress.bytes) of \(progress.totalBytes) bytes, \(progress.rows) rows"
        + (progress.lagMilliseconds.map { ", \($0) ms behind" } ?? "")
    case .retried(_, let attempt, let resumesAt, let reason):
      return "\(id) attempt \(attempt), from: \(resumesAt.text)" + because(reason)
    case .transferred, .loaded, .writesCut, .finishing, .sourceDropped, .resumed, .rolledBack, .abandoned: return id
    }
  }
}

/// Commands about migrations (migration.proto).
package enum MigrationCommand: Sendable, Hashable {
  /// `epoch`: the tablet's expected epoch; nil: any. `maximumRetries`: nil: 3.
  case plan(
    TabletID, target: ShardID, epoch: UInt64?, maximumRetries: UInt32?, reason: String,
    options: MigrationOptions = .standard)
  /// `attempt`: the expected number of retries.
  case advance(MigrationID, attempt: UInt32, MigrationStep)
  case pause(MigrationID, reason: String)
  case resume(MigrationID)
  case retry(MigrationID, attempt: UInt32, resumesAt: MigrationPhase, reason: String)
  case fail(MigrationID, reason: String)
  /// Moves the tablet back to the source, which was kept.
  case reverse(MigrationID, reason: String)
  /// Cancels a reversal: the tablet stays at the target. `isLost`: because the source's copy can no longer follow it.
  case giveUpReverse(MigrationID, attempt: UInt32, isLost: Bool, reason: String)
  /// Releases the kept source.
  case complete(MigrationID)
  case report(MigrationID, attempt: UInt32, MigrationProgress)
  /// From a shard whose fence was not lifted by any manager in time. Changes nothing if another event came first.
  case expireCut(MigrationID, attempt: UInt32, reason: String)
  /// About the index with that id. Since feature level 29.
  case globalIndex(ObjectID, GlobalIndexCommand)
  /// About the table with that id. Since feature level 29.
  case mirror(ObjectID, MirrorCommand)

  var header: CommandHeader {
    switch self {
    case .plan: CommandHeader(.planMigration, always: [.manager, .admin, .operator])
    case .advance: CommandHeader(.advanceMigration, always: [.manager, .admin])
    case .pause: CommandHeader(.pauseMigration, always: [.manager, .admin, .operator])
    case .resume: CommandHeader(.resumeMigration, always: [.manager, .admin, .operator])
    case .retry: CommandHeader(.retryMigration, always: [.manager, .admin, .operator])
    case .fail: CommandHeader(.failMigration, always: [.manager, .admin, .operator])
    case .reverse: CommandHeader(.reverseMigration, always: [.manager, .admin, .operator])
    case .giveUpReverse: CommandHeader(.giveUpReverse, always: [.manager, .admin, .operator])
    case .complete: CommandHeader(.completeMigration, always: [.manager, .admin, .operator])
    case .report: CommandHeader(.reportMigration, always: [.manager, .admin])
    case .globalIndex(_, .request), .globalIndex(_, .withdraw):
      CommandHeader(.requestGlobalIndex, always: [.compute, .manager, .admin, .operator])
    case .globalIndex: CommandHeader(.advanceGlobalIndex, always: [.compute, .admin])
    case .mirror: CommandHeader(.changeMirror, always: [.compute, .manager, .admin, .operator])
    // A shard may lift a fence that no manager ends: this can only undo a cut.
    case .expireCut: CommandHeader(.expireCut, always: [.storage, .manager, .admin])
    }
  }
}
