import Coordination
import EventLoop
import Logging
import Metadata
import MetadataClient
import Metrics
import OperationsWire
import RPC
import StorageWire

/// Plans moves that empty drained shards and reunite table groups, and, if the settings allow, moves to shards of a
/// table's class and moves that balance shards, splits and merges: a few at a time, chosen anew by `RebalancePlanner` and
/// `PiecePlanner` each time, while this manager acts.
@LoopActor
final class Rebalancer {
  private static let callMilliseconds = 1000
  /// How long to observe loads before balancing.
  private static let patienceMilliseconds: UInt64 = 10_000
  /// How often usage is measured while nothing is urgent. Many tablets make it rarer.
  private static let lookMilliseconds: UInt64 = 2000
  /// How long the manager leaves a table as an operator has put it.
  private static let sparedMilliseconds: UInt64 = 3_600_000

  private let client: MetadataClient
  private let channel: @LoopActor (NodeDefinition) -> RPCChannel
  private let logger = Logger(label: "manager")
  private var meter = UsageMeter()
  private let computeNodes: NodeChannels
  private var workload = WorkloadMeter()
  private var nextWorkload: UInt64 = 0
  private var pieces = PiecePlanner()
  private let leaders: LeaderSpreader
  private var overload = Persistence()
  private var watchedSince: UInt64?
  private var nextLook: UInt64 = 0
  private var seenMigrations: MigrationID?
  private var spared: [ObjectID: UInt64] = [:]
  private var moves = MoveBackoff<TabletID>()
  private var unplaced: [TabletID] = []
  private var full: [ShardID] = []
  /// Whether the last plan has moved tablets for balance.
  private var isBalancing = false
  private var plannedCount: UInt64 = 0
  /// The result of `hasScatteredGroups` at an index.
  private var scattered: (index: UInt64, isSo: Bool)?

  init(client: MetadataClient, tls: TLSConfiguration?, channel: @escaping @LoopActor (NodeDefinition) -> RPCChannel) {
    self.client = client
    leaders = LeaderSpreader(tls: tls)
    computeNodes = NodeChannels(tls: tls)
    self.channel = channel
  }

  func stop() { computeNodes.close() }

  func addMetrics(to set: inout MetricSet) {
    set.gauge(
      "kunlog_manager_draining_shards", "Shards that are being drained and still have tablets.",
      client.image.shards.values.count { $0.isDraining && client.image.tabletCounts[$0.id] != nil })
    set.counter(
      "kunlog_manager_planned_moves_total", "Moves that this manager has planned to drain or balance shards.",
      plannedCount)
  }

  /// Runs one round.
  /// - Parameter epoch: in which this manager acts.
  func run(_ epoch: UInt64) async {
    let image = client.image
    var settings = RebalanceSettings(image)
    if BackgroundWork.isPaused(in: image) { settings.mode = .off }
    let now = Loop.now / 1_000_000
    moves.noteEnded(image, now)
    noteOperatorsTables(image, now)
    let isUrgent =
      hasScatteredGroups(image) || image.shards.values.contains { $0.isDraining && image.tabletCounts[$0.id] != nil }
    watchedSince = settings.mode == .off ? nil : watchedSince ?? now
    if settings.mode == .off { await record(crowded: [], settings, epoch) }
    guard isUrgent || settings.mode == .on || settings.mode == .needed && now >= nextLook else { return }
    nextLook = now + Self.lookMilliseconds + 2 * UInt64(image.tablets.count)
    let isWatching = await measure(image) && settings.mode != .off && image.missingCopies.isEmpty
    leaders.spread(image, isAllowed: isWatching, now)
    let time = Loop.wallClockMicroseconds()
    var cluster = cluster(image, settings, time: time, now: now)
    let balanced = cluster.balancedPart
    let isPatient = isWatching && now - (watchedSince ?? now) >= Self.patienceMilliseconds
    if isWatching, now >= nextWorkload { await measureStatements(balanced, image, epoch, now) }
    let steps =
      isWatching && image.featureLevel >= FeatureLevel.pieces
      ? pieces.steps(balanced, workload.statements, image, nowMilliseconds: now) : []
    var options = RebalancePlanner.Options()
    (options.sortsByClass, options.evensOut) = (isWatching && settings.mode == .on, isPatient)
    if settings.mode == .needed, isWatching {
      await record(crowded: balanced.crowded(splitBytes: settings.splitBytes), settings, epoch)
      let differences = balanced.differences
      let isOverloaded = overload.note(differences.load >= PiecePlanner.busyLoad, now)
      options.evensOut = isPatient && (isOverloaded || differences.bytes >= 2 * settings.splitBytes)
      if options.evensOut { cluster.tiePartners() }
    }
    // A move that keeps its source only waits for an operator, so it does not count.
    let room = settings.maximumMigrations - image.migrations.open.values.count { !$0.isPaused && $0.phase != .routed }
    guard room > 0 else { return }
    guard steps.isEmpty || isUrgent || !isPatient else {
      for step in steps.prefix(room) {
        let siblings = step.siblings.map { PiecePlanner.Step(tablet: $0, target: step.target, reason: step.reason) }
        if await !ask([step] + siblings, image, epoch) { moves.refused(step.tablet, now) }
      }
      return
    }
    if isWatching, !options.evensOut { isBalancing = false }
    guard isUrgent || options.sortsByClass || options.evensOut else { return }
    (options.maximumMoves, options.continues) = (room, isBalancing)
    let plan = RebalancePlanner.plan(cluster, options)
    if options.evensOut { isBalancing = plan.moves.contains { $0.reason == .even } }
    warn(of: plan)
    var classifier = ShardClassifier(image, timeMicroseconds: time)
    for batch in plan.batches.prefix(room) {
      await ask(
        batch.map { .init(tablet: $0.tablet, target: $0.target, reason: $0.reasonText(&classifier)) }, image, epoch)
    }
  }

  /// What was measured, with what may be done to each tablet.
  private func cluster(_ image: Image, _ settings: RebalanceSettings, time: Int64, now: UInt64) -> RebalanceCluster {
    var cluster = meter.cluster(image, timeMicroseconds: time)
    for (place, tablet) in cluster.tablets.enumerated() {
      guard let route = image.tablets[tablet.id] else { continue }
      let isPinned = route.isPinned || spared[route.tableID] != nil
      let matters = tablet.sizeBytes >= settings.splitBytes / 8 || tablet.load >= PiecePlanner.busyLoad / 10
      if moves.isLeftAlone(tablet.id, now) { cluster.tablets[place].isFixed = true }
      cluster.tablets[place].isPinned = isPinned
      cluster.tablets[place].isBalanced =
        settings.mode == .needed
        ? route.piece == nil && !isPinned && (matters || tablet.partnerLoad >= 1) : route.piece?.isAutomatic != true
    }
    return cluster
  }

  /// Notes the tables that an operator has moved, split or merged.
  private func noteOperatorsTables(_ image: Image, _ now: UInt64) {
    let first = seenMigrations ?? image.migrations.nextID
    for number in first.rawValue..<max(first, image.migrations.nextID).rawValue {
      let id = MigrationID(rawValue: number)
      guard let plan = (image.migrations.open[id] ?? image.migrations.ended[id])?.plan, !plan.options.isAutomatic,
        let table = image.table(of: plan)
      else { continue }
      spared[table.id] = now
    }
    seenMigrations = image.migrations.nextID
    spared = spared.filter { now - $0.value < Self.sparedMilliseconds }
  }

  private func record(crowded: [ShardID], _ settings: RebalanceSettings, _ epoch: UInt64) async {
    guard crowded != settings.crowded else { return }
    let value = crowded.isEmpty ? nil : crowded.map(\.description).joined(separator: ",")
    do throws(MetadataError) {
      _ = try await client.append(
        AppendRequest(
          principal: client.configuration.principal, managerEpoch: epoch,
          commands: [.setSetting(name: RebalanceSettings.crowdedName, value: value)]))
    } catch {
      logger.warning("cannot record which shards are crowded: \(error)")
    }
  }

  private func warn(of plan: RebalancePlan) {
    if plan.unplaced != unplaced {
      unplaced = plan.unplaced
      if !unplaced.isEmpty {
        logger.warning(
          """
          no shard has room for \(unplaced.count) tablets of drained shards: add a shard, free space on the disks of the \
          others (kunlog shard list), or cancel the drain
          """)
      }
    }
    if plan.full != full {
      full = plan.full
      for shard in full {
        logger.warning("shard \(shard) gets no tablets: it has no room for them (kunlog shard list)")
      }
    }
  }

  private func hasScatteredGroups(_ image: Image) -> Bool {
    guard !image.tablesOfGroup.isEmpty else { return false }
    if let scattered, scattered.index == image.index { return scattered.isSo }
    let isSo = image.hasScatteredGroups
    scattered = (image.index, isSo)
    return isSo
  }

  /// Queries all leaders; returns whether those of all balanced shards have answered.
  private func measure(_ image: Image) async -> Bool {
    let answers = image.shards.values.sorted { $0.id < $1.id }.map { shard in
      let task = Task { @LoopActor in
        await ShardUsage.ask(replicas: shard.replicas, timeoutMilliseconds: RoundTrip.extend(Self.callMilliseconds)) {
          id in
          image.nodes[id].map(channel)
        }
      }
      return (shard.id, task)
    }
    var isComplete = true
    for (shard, task) in answers {
      if let usage = await task.value {
        meter.add(usage, of: shard, nowMilliseconds: Loop.now / 1_000_000)
        if image.capabilities(of: shard).hasRaftGroup { leaders.note(usage, of: shard) }
      } else if image.capabilities(of: shard).isBalanced {
        isComplete = false
      }
    }
    return isComplete
  }

  /// Asks the compute nodes for their statements, and requests the global indexes that these need.
  private func measureStatements(_ cluster: RebalanceCluster, _ image: Image, _ epoch: UInt64, _ now: UInt64) async {
    // After a pause, the totals would include old statements.
    if now > nextWorkload + 20 * WorkloadMeter.intervalMilliseconds { workload = WorkloadMeter() }
    nextWorkload = now + WorkloadMeter.intervalMilliseconds
    workload.add(await computeNodes.workloads(image))
    for (commands, reason) in pieces.indexRequests(cluster, workload.statements, image, nowMilliseconds: now) {
      do throws(MetadataError) {
        _ = try await client.append(
          AppendRequest(principal: client.configuration.principal, managerEpoch: epoch, commands: commands))
        logger.info("requested \(reason)")
      } catch {
        logger.warning("cannot request \(reason): \(error)")
      }
    }
  }

  /// Requests the moves of a batch. Returns whether the log has taken them.
  @discardableResult
  private func ask(_ moves: [PiecePlanner.Step], _ image: Image, _ epoch: UInt64) async -> Bool {
    guard let first = moves.first else { return true }
    do throws(MetadataError) {
      let result = try await client.append(
        AppendRequest(
          principal: client.configuration.principal, managerEpoch: epoch,
          commands: first.requests
            + moves.map { move in
              var options = MigrationOptions()
              (options.reshaping, options.isAutomatic) = (move.reshaping, image.featureLevel >= FeatureLevel.pieces)
              return .migration(
                .plan(
                  move.tablet, target: move.target, epoch: image.tablets[move.tablet]?.epoch, maximumRetries: nil,
                  reason: move.reason, options: options))
            }))
      for case .migration(.planned(let plan)) in result.events {
        self.moves.planned(plan.id, for: plan.tabletID)
        plannedCount &+= 1
      }
      return true
    } catch {
      logger.warning("cannot plan a migration of tablet \(first.tablet) to shard \(first.target): \(error)")
      return false
    }
  }
}

extension RebalancePlan.Move {
  /// The reason recorded in the history.
  fileprivate func reasonText(_ classifier: inout ShardClassifier) -> String {
    switch reason {
    case .drain: "shard \(source) is drained"
    case .even: "evens out shard \(source)"
    case .gather: "brings a table group or a family together"
    case .shardClass: classifier.reason(for: tablet)
    }
  }
}
