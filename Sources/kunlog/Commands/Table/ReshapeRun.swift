import ArgumentParser
import CommandSupport
import Coordination
import EventLoop
import Metadata
import MetadataAudit
import MetadataClient

/// What `kunlog table split` and `merge` have in common.
struct ReshapeOptions: ParsableArguments {
  @OptionGroup var cluster: ClusterOptions

  @Option(name: .long, help: "Maximum copy rate in bytes per second: 500kB, 48MiB; 0: unlimited.")
  var throttle = SizeArgument(bytes: MigrationOptions.standard.bytesPerSecond)

  @Option(name: .long, help: "How many times a failed step is retried before the operation is rolled back.")
  var retries = MigrationPlan.standardRetries

  @Option(name: .long, help: "A reason to record in the metadata log.")
  var reason = ""

  @Argument(help: "The table or partition: [[DATABASE.]SCHEMA.]NAME, or its id.")
  var table: String
}

/// Asks for the migrations that split or merge a table, one after another, and watches them.
@LoopActor
final class ReshapeRun {
  let table: TableDefinition
  let name: String
  private let options: ReshapeOptions
  private let client: MetadataClient
  private let usages: ShardUsages

  var image: Image { client.image }

  init(_ options: ReshapeOptions, isDryRun: Bool = false) async throws {
    self.options = options
    let client = try await options.cluster.connect(principal: "operator")
    self.client = client
    do {
      try await client.catchUp()
      let details = try client.image.requireTableDetails(options.table)
      name = details.table.name
      guard details.partitions.isEmpty,
        let table = details.tablets.first.flatMap({ client.image.tablets[TabletID(rawValue: $0.id)] })
          .flatMap({ client.image.tables[$0.tableID] })
      else { throw CommandFailure(description: "\(name) is partitioned: name one of its partitions.") }
      self.table = table
      if let shard = client.image.tablet(of: table.id)?.shardID, !client.image.capabilities(of: shard).holdsPieces {
        throw CommandFailure(
          description: "\(name) is on MySQL shard \(shard), which cannot hold pieces, so it cannot be split or merged. "
            + "Use partitions, or move it to an SQLite shard first: kunlog table move.")
      }
      if !isDryRun { try await client.endAutomaticMigrations(of: [table.id]) }
      usages = try ShardUsages(client, options.cluster)
    } catch {
      client.stop()
      throw error
    }
  }

  func stop() {
    usages.close()
    client.stop()
  }

  /// The pieces with these tablets; all if none is named.
  func pieces(_ named: [UInt64]) throws -> [TabletDefinition] {
    let all = image.pieces(of: table.id)
    guard !all.isEmpty else { throw CommandFailure(description: "\(name) was dropped.") }
    for number in named where !all.contains(where: { $0.id.rawValue == number }) {
      throw CommandFailure(description: "Tablet \(number) is no piece of \(name). See kunlog table show.")
    }
    return all.filter { named.isEmpty || named.contains($0.id.rawValue) }
  }

  func name(of table: TableDefinition) -> String {
    if let index = table.indexOfEntries.flatMap({ image.indexes[$0] }) { return "global index \(index.name)" }
    return table.id == self.table.id ? name : "\(image.schemas[table.schemaID]?.name ?? "").\(table.name)"
  }

  /// Brings the sources of each to one shard first.
  func reshape(_ reshapings: [Reshaping]) async throws {
    for reshaping in reshapings {
      let name = image.tables[reshaping.tableID].map(name(of:)) ?? name
      func sources() throws -> [TabletDefinition] {
        let found = reshaping.sources.compactMap { image.tablets[$0] }
        guard found.count == reshaping.sources.count, !found.isEmpty else {
          throw CommandFailure(description: "\(name) was dropped, split or merged meanwhile.")
        }
        return found
      }
      if reshaping.sources.count > 1 { try await gather(sources()) }
      let home = try sources()[0].shardID
      try await usages.requireRoom(for: sources(), at: home)
      try await run([plan(reshaping.sources[0], to: home, reshaping)], "\(name): \(reshaping.text)")
    }
  }

  /// Gives a relative or an entry table as many hash pieces as the table has, unless its pieces do not allow that.
  func match(_ member: SplitLayout.Member) async throws {
    try await client.endAutomaticMigrations(of: [member.table.id])
    try await reshape(member.reshapings(into: pieces([]).count, image) ?? [])
  }

  /// Asks for global indexes, and waits until those of the tables are readable.
  func buildIndexes(_ requests: [Command], of tables: [TableDefinition]) async throws {
    do throws(MetadataError) { if !requests.isEmpty { _ = try await client.append(requests) } } catch {
      throw CommandFailure(description: "Cannot ask for global indexes: \(error.forOperators)")
    }
    for table in tables where GlobalIndexes(image).isBuilding(table.id) {
      print("\(name(of: table)): waiting for a compute node to build its global indexes")
      while GlobalIndexes(image).isBuilding(table.id) { try await loopSleep(milliseconds: 20) }
    }
    for state in tables.flatMap({ GlobalIndexes(image).states(of: $0.id) }) {
      guard let failure = state.failure, let index = image.indexes[state.indexID] else { continue }
      throw CommandFailure(
        description: "\(name) is split, but index \(index.name) stays local: \(failure). Repeat the split with "
          + "--into \(image.tablets(of: table.id).count) to try again.")
    }
  }

  /// Asks for a table's automatic mirror, and waits for its copies. If something is in the way, the manager makes them later.
  func mirror(_ id: ObjectID) async throws {
    guard image.featureLevel >= FeatureLevel.scaling, let table = image.tables[id], let first = image.tablet(of: id),
      let size = await usages.ask(first.shardID)?.tablets[first.id]?.sizeBytes, size <= AutomaticMirror.maximumBytes,
      (try? await client.append([.migration(.mirror(id, .setWanted(true)))])) != nil
    else { return }
    let missing = image.tablets[first.id]?.shardsToMirror(in: image) ?? []
    for shard in missing where await usages.ask(shard)?.hasRoom(forBytes: size) == true {
      // The manager may be quicker, and the log then refuses the plan.
      for _ in 0...missing.count where image.tablets[first.id]?.isHeld(by: shard) == false {
        let isPlanned = (try? await client.append([first.mirroring(to: shard)])) != nil
        try await client.catchUp()
        while let open = image.migrations.open(of: first.id), open.plan.options.addsCopy, open.phase != .failed {
          try await loopSleep(milliseconds: 20)
        }
        if isPlanned { break }
      }
      guard image.tablets[first.id]?.isHeld(by: shard) == true else {
        return print("\(name(of: table)): in use, so the manager will mirror it later")
      }
      print("\(name(of: table)): mirrored to shard \(shard)")
    }
  }

  /// Moves the pieces to the shard that has most of them.
  private func gather(_ pieces: [TabletDefinition]) async throws {
    let counts = Dictionary(pieces.map { ($0.shardID, 1) }, uniquingKeysWith: +)
    guard let home = takers(beside: pieces[0]).max(by: { (counts[$0] ?? 0, $1) < (counts[$1] ?? 0, $0) }) else {
      return
    }
    try await move(pieces.map { ($0, home) })
  }

  /// Deals the pieces of the most widely spread table out to the shards; those stay that a shard may keep. The pieces of the
  /// other tables follow the ones with equal bounds.
  func spread(_ family: [TableDefinition]) async throws {
    let all = family.map { image.pieces(of: $0.id) }
    let alike = all.filter { $0.map(\.piece?.bound) == all[0].map(\.piece?.bound) }
    guard let pieces = alike.max(by: { Set($0.map(\.shardID)).count < Set($1.map(\.shardID)).count }), !pieces.isEmpty,
      case let takers = takers(beside: all[0][0]), !takers.isEmpty
    else { return }
    // With fewer pieces than shards, those shards come first that have one already.
    let counts = Dictionary(pieces.map { ($0.shardID, 1) }, uniquingKeysWith: +)
    let first = takers.firstIndex(of: pieces[0].shardID) ?? 0
    let order = (takers[first...] + takers[..<first]).sorted { counts[$0] ?? 0 > counts[$1] ?? 0 }
    var free = pieces.indices.map { order[$0 % order.count] }
    let kept = pieces.map { piece in free.firstIndex(of: piece.shardID).map { free.remove(at: $0) } }
    let places = kept.map { $0 ?? free.removeFirst() }
    for own in alike where self.takers(beside: own[0]) == takers { try await move(Array(zip(own, places))) }
  }

  /// Spreads the entries of a global index, beside the rows to which they refer if that is possible.
  func spread(entriesOf index: GlobalIndex) async throws {
    guard let pairs = GlobalIndexes(image).referencedPieces(of: index),
      pairs.allSatisfy({ takers(beside: $0.entries).contains($0.referenced.shardID) })
    else { return try await spread([index.entryTable]) }
    try await move(pairs.map { ($0.entries, $0.referenced.shardID) })
  }

  func showPieces() {
    for tablet in image.pieces(of: table.id) {
      print("tablet \(tablet.id) on shard \(tablet.shardID): \(image.boundText(of: tablet) ?? "all rows")")
    }
  }

  /// The shards of the class on which the tablet is.
  func takers(beside tablet: TabletDefinition) -> [ShardID] {
    let own = image.shards[tablet.shardID]?.shardClass
    return image.shards.values.filter { !$0.isDraining && $0.shardClass == own }.map(\.id).sorted()
  }

  private func move(_ wanted: [(piece: TabletDefinition, shard: ShardID)]) async throws {
    let moves = wanted.filter { $0.piece.shardID != $0.shard }
    guard !moves.isEmpty else { return }
    for (shard, arriving) in Dictionary(grouping: moves, by: \.shard) {
      try await usages.requireRoom(for: arriving.map(\.piece), at: shard)
    }
    let name = image.tables[moves[0].piece.tableID].map(name(of:)) ?? name
    try await run(moves.map { plan($0.piece.id, to: $0.shard, nil) }, "\(name): moves of \(moves.count) pieces")
  }

  private func plan(_ tablet: TabletID, to shard: ShardID, _ reshaping: Reshaping?) -> Command {
    var how = MigrationOptions()
    (how.reshaping, how.bytesPerSecond) = (reshaping, options.throttle.bytes)
    return .migration(
      .plan(tablet, target: shard, epoch: nil, maximumRetries: options.retries, reason: options.reason, options: how))
  }

  private func run(_ commands: [Command], _ text: String) async throws {
    let events: [Event]
    do throws(MetadataError) { events = try await client.append(commands).events } catch {
      throw CommandFailure(description: "Cannot start: \(error.forOperators)")
    }
    print(text)
    client.warnWithoutManager("it starts once one runs")
    let ids = events.compactMap { if case .migration(.planned(let plan)) = $0 { plan.id } else { nil } }
    try await MigrationWatch(client, ids).untilEnded()
  }
}

extension MetadataClient {
  /// Calls off what the manager has begun with these tables by itself, and waits until that has ended.
  func endAutomaticMigrations(of tables: Set<ObjectID>) async throws {
    while image.manager.nodeID != nil,
      case let open = image.migrations.open.values.filter({ isAutomatic($0.plan, of: tables) }), !open.isEmpty
    {
      for migration in open where migration.phase.isForward {
        // It may have gone too far meanwhile, and is about to end then.
        _ = try? await append([
          .migration(.fail(migration.plan.id, reason: "an operator has other plans for the table"))
        ])
      }
      try await loopSleep(milliseconds: 50)
    }
  }

  private func isAutomatic(_ plan: MigrationPlan, of tables: Set<ObjectID>) -> Bool {
    plan.options.isAutomatic && image.table(of: plan).map { tables.contains($0.id) } == true
  }
}
