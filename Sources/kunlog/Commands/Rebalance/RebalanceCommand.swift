import ArgumentParser
import CommandSupport
import Coordination
import EventLoop
import Metadata
import MetadataClient

/// `kunlog rebalance`.
struct RebalanceCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "rebalance", abstract: "Plan or run table moves that balance the shards.",
    discussion: """
      The plan uses the size of each table and partition, and a short sample of its reads and writes (--seconds). Each \
      shard gets a weight: its percentage of all data plus its percentage of all reads and writes. Nothing moves if \
      the heaviest and the lightest shard differ by at most 30 % of the average weight, or if no table is small enough \
      to improve the balance.

      Every table and shard has a storage class, a label such as hot or cold (see docs/guides/placement.md). The plan \
      first moves each table to a shard of the same class, and then balances the shards within each class.

      With --automatic on, the cluster manager rebalances continuously, using load averaged over 30 seconds. With \
      '--automatic needed' (the initial mode of a new cluster), the manager splits, merges and moves only large or \
      busy tables.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Flag(name: .long, help: "Show what would be moved, and why (the default).")
  var plan = false

  @Flag(name: .long, help: "Run the planned moves.")
  var apply = false

  @Flag(name: .long, help: "With --apply: start the moves and return without waiting for them to finish.")
  var noWait = false

  @Option(name: .long, help: "For how many seconds to sample the reads and writes of each table before planning.")
  var seconds = 2.0

  @Option(name: .long, help: "Automatic rebalancing: 'off', 'needed' (only large or busy tables) or 'on' (continuous).")
  var automatic: RebalanceSettings.Mode?

  @Option(name: .long, help: "The minimum size of a table for an automatic split, such as 128MiB; at least 1MiB.")
  var splitSize: SizeArgument?

  @Option(name: .long, help: "The processor use of a shard's leader, in percent, from which tables are split for load.")
  var splitLoad: Int?

  @Option(name: .long, help: "How many moves the manager plans at a time, 1 to 64.")
  var migrations: Int?

  /// The highest copy rate of a move (docs/guides/scale-out.md).
  private static let bytesPerSecond = 48_000_000.0
  private static let movesShown = 40

  func validate() throws {
    guard !(plan && apply) else { throw ValidationError("--plan and --apply cannot be combined.") }
    guard apply || !noWait else { throw ValidationError("--no-wait requires --apply.") }
    guard (0.1...600).contains(seconds) else { throw ValidationError("--seconds must be between 0.1 and 600.") }
    guard splitSize?.bytes ?? .max >= 1 << 20 else { throw ValidationError("--split-size must be at least 1MiB.") }
    guard (1...100).contains(splitLoad ?? 1) else { throw ValidationError("--split-load must be between 1 and 100.") }
    guard migrations.map({ (1...64).contains($0) }) ?? true else {
      throw ValidationError("--migrations must be between 1 and 64.")
    }
  }

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    if automatic != nil || migrations != nil || splitSize != nil || splitLoad != nil {
      try await configure(client)
      guard plan || apply else { return }
    }
    let time = Loop.wallClockMicroseconds()
    let measured = try await measure(client, timeMicroseconds: time)
    let rebalance = RebalancePlanner.plan(measured, options(client.image))
    var classifier = ShardClassifier(client.image, timeMicroseconds: time)
    show(rebalance, measured, client.image, &classifier)
    guard apply, !rebalance.moves.isEmpty else { return }
    let ids = try await ask(client, rebalance, &classifier)
    client.warnWithoutManager("the moves start once one runs")
    guard !noWait else { return }
    try await MigrationWatch(client, ids).untilEnded()
  }

  private func options(_ image: Image) -> RebalancePlanner.Options {
    var options = RebalancePlanner.Options()
    options.maximumMoves = MigrationTable.maximumOpen - image.migrations.open.count
    return options
  }

  @LoopActor
  private func configure(_ client: MetadataClient) async throws {
    var commands: [Command] = []
    if let automatic { commands.append(.setSetting(name: RebalanceSettings.automaticName, value: automatic.rawValue)) }
    if let migrations { commands.append(.setSetting(name: RebalanceSettings.migrationsName, value: "\(migrations)")) }
    if let splitLoad { commands.append(.setSetting(name: RebalanceSettings.splitLoadName, value: "\(splitLoad)")) }
    if let splitSize {
      commands.append(.setSetting(name: RebalanceSettings.splitBytesName, value: "\(splitSize.bytes)"))
    }
    guard automatic != .needed && splitSize == nil || client.image.featureLevel >= FeatureLevel.pieces else {
      throw CommandFailure(description: "That needs feature level \(FeatureLevel.pieces): kunlog cluster upgrade.")
    }
    do throws(MetadataError) { _ = try await client.append(commands) } catch {
      throw CommandFailure(description: "Cannot change the settings: \(error)")
    }
    let settings = RebalanceSettings(client.image)
    print(
      "automatic rebalancing is \(settings.mode == .needed ? "on where needed" : settings.mode.rawValue), "
        + "\(Self.counted(settings.maximumMigrations, "move")) at a time")
  }

  /// Queries all leaders twice.
  @LoopActor
  private func measure(_ client: MetadataClient, timeMicroseconds: Int64) async throws -> RebalanceCluster {
    let usages = try ShardUsages(client, cluster)
    defer { usages.close() }
    var meter = UsageMeter()
    for round in 0..<2 {
      if round > 0 { try await loopSleep(milliseconds: Int(seconds * 1000)) }
      let all = await usages.askAll()
      for shard in client.image.shards.keys.sorted() where client.image.shards[shard]?.isLeftOut == false {
        guard let usage = all[shard] else {
          throw CommandFailure(
            description: "No leader of shard \(shard) answers, so the size of its tablets is unknown. "
              + "See kunlog cluster status.")
        }
        meter.add(usage, of: shard, nowMilliseconds: Loop.now / 1_000_000)
      }
    }
    return meter.cluster(client.image, timeMicroseconds: timeMicroseconds)
  }

  // MARK: Output

  private func show(
    _ plan: RebalancePlan, _ cluster: RebalanceCluster, _ image: Image, _ classifier: inout ShardClassifier
  ) {
    var table = TextTable(header: ["shard", "class", "tablets", "size", "reads+writes/s", "share", "", "afterwards"])
    for (before, after) in zip(plan.before, plan.after) {
      table.add([
        "\(before.shard)" + (before.isDraining ? " (draining)" : ""), before.shardClass, "\(before.tablets)",
        ByteText.size(before.sizeBytes),
        "\(Int(before.load.rounded()))", Self.percent(before.share), "->",
        "\(Self.counted(after.tablets, "tablet")), \(ByteText.size(after.sizeBytes)), \(Self.percent(after.share))",
      ])
    }
    print(table.text)
    for shard in cluster.shards where plan.full.contains(shard.id) {
      guard let space = shard.space else { continue }
      print(
        "shard \(shard.id) gets nothing more, it has no room: a replica of it has \(ByteText.free(space)) free, of which "
          + "\(ByteText.size(space.keptBytes)) stay free")
    }
    if !plan.unplaced.isEmpty {
      let (tablets, their) =
        plan.unplaced.count == 1 ? ("1 tablet fits", "its") : ("\(plan.unplaced.count) tablets fit", "their")
      print("\(tablets) on no other shard of \(their) class: add one (kunlog shard add), or free space")
    }
    for homeless in plan.homeless {
      let (tablets, outcome) =
        homeless.tablets == 1
        ? ("1 tablet belongs", "it stays where it is")
        : ("\(homeless.tablets) tablets belong", "they stay where they are")
      print(
        "\(tablets) to class \(homeless.shardClass), of which no shard takes any: \(outcome). "
          + "To add one: kunlog shard add --class \(homeless.shardClass)")
    }
    guard !plan.moves.isEmpty else {
      guard plan.full.isEmpty, plan.unplaced.isEmpty else { return print("nothing can be moved") }
      return print(
        "nothing to move: no two shards of a class differ by more than 30 % of the mean, or no table would make them "
          + "more even")
    }
    for move in plan.moves.prefix(Self.movesShown) {
      let why =
        switch move.reason {
        case .drain: "shard \(move.source) is drained"
        case .even: "shard \(move.source) has more than its share"
        case .gather: "the rest of its table group is there"
        case .shardClass: classifier.reason(for: move.tablet)
        }
      print(
        "\(image.tableName(of: move.tablet) ?? "?") (tablet \(move.tablet)): shard \(move.source) -> \(move.target), "
          + "\(ByteText.size(move.sizeBytes)), \(Int(move.load.rounded()))/s: \(why)")
    }
    if plan.moves.count > Self.movesShown { print("… and \(plan.moves.count - Self.movesShown) more") }
    let duration = Double(plan.sizeBytes) / Self.bytesPerSecond + Double(plan.moves.count) * 0.5
    print(
      "\(Self.counted(plan.moves.count, "move")), \(ByteText.size(plan.sizeBytes)), about \(Int(duration.rounded(.up))) s"
        + (apply ? "" : ". To do it: kunlog rebalance --apply"))
  }

  private static func counted(_ count: some BinaryInteger, _ noun: String) -> String {
    "\(count) \(noun)\(count == 1 ? "" : "s")"
  }

  private static func percent(_ share: Double) -> String { "\(Int((share * 100).rounded())) %" }

  /// Requests all moves in one record.
  @LoopActor
  private func ask(_ client: MetadataClient, _ plan: RebalancePlan, _ classifier: inout ShardClassifier) async throws
    -> [MigrationID]
  {
    var commands: [Command] = []
    for move in plan.moves {
      let reason = move.reason == .shardClass ? classifier.reason(for: move.tablet) : "rebalance"
      commands.append(
        .migration(
          .plan(
            move.tablet, target: move.target, epoch: client.image.tablets[move.tablet]?.epoch, maximumRetries: nil,
            reason: reason)))
    }
    do throws(MetadataError) {
      let result = try await client.append(commands)
      return result.events.compactMap { if case .migration(.planned(let plan)) = $0 { plan.id } else { nil } }
    } catch {
      throw CommandFailure(description: "Cannot start the moves: \(error)")
    }
  }
}

extension RebalanceSettings.Mode: ExpressibleByArgument {}
