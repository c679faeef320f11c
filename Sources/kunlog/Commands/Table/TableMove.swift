import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import MetadataAudit
import MetadataClient
import MetadataDecisions

/// `kunlog table move`.
struct TableMove: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "move", abstract: "Move tables or partitions to another shard, while they are read and written.",
    discussion: """
      A move copies the rows, applies the changes made meanwhile, compares both copies, and cuts over to the new \
      shard. Statements wait briefly during the cutover. If a transaction holds row locks in the table, the move \
      waits for that transaction to end. docs/guides/scale-out.md lists what clients can notice.

      The cluster manager runs the move, and this command shows its progress. Ctrl-C does not stop the move: \
      kunlog migration list shows it, and kunlog migration abort cancels it.

      The move is refused if any replica of the target shard lacks disk space. --dry-run checks this too.

      Tables of a table group (CREATE TABLE … WITH (tablegroup = g)) move together: use --group g.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Option(name: .long, help: "The shard to move to: its number or its name.")
  var to: String

  @Flag(name: .long, help: "Say what would be moved, and move nothing.")
  var dryRun = false

  @Flag(name: .long, help: "Start the move and return without waiting for it to finish.")
  var noWait = false

  @Option(name: .long, help: "How many times a failed step is retried before the move is rolled back.")
  var retries = MigrationPlan.standardRetries

  @OptionGroup var how: MoveOptions

  @Option(name: .long, help: "A reason to record in the metadata log.")
  var reason = ""

  @Option(
    name: .long,
    help: """
      Move this table group (tables that are kept on the same shard). To move only part of the group, also name tables \
      or partitions. The members that must share their shard move with them: for example, a partition takes along the \
      other tables' partitions that have the same bounds.
      """)
  var group: String?

  @Option(
    name: .long,
    help: "Move only one piece of a split table. Give the piece's tablet number, as kunlog table show lists it.")
  var piece: UInt64?

  @Argument(
    help: "Tables: [[DATABASE.]SCHEMA.]NAME, or an id. Naming a partitioned table moves all of its partitions.")
  var tables: [String] = []

  private struct Planned {
    var tablet: TabletDefinition
    var name: String
  }

  func validate() throws {
    guard !tables.isEmpty || group != nil else {
      throw ValidationError("Specify the tables to move, or their table group (--group).")
    }
    guard piece == nil || tables.count == 1 && group == nil else { throw ValidationError("--piece needs one table.") }
    _ = try tables.map(ObjectReference.init(tableArgument:))
  }

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    if !dryRun {
      let named = try tables.compactMap { client.image.tableDetails(try ObjectReference(tableArgument: $0)) }.flatMap(
        \.tablets)
      try await client.endAutomaticMigrations(
        of: Set(named.compactMap { client.image.tablets[TabletID(rawValue: $0.id)]?.tableID }))
    }
    let image = client.image
    let shard = try image.requireShard(to)
    guard image.shards[shard]?.isDraining != true else {
      throw CommandFailure(
        description: "Shard \(shard) is being drained: it takes no tablets. Name another one, or take the drain back: "
          + "kunlog shard undrain \(shard).")
    }
    let planned = try self.group.map { try plan($0, image, to: shard) } ?? plan(image, to: shard)
    let usages = try ShardUsages(client, cluster)
    defer { usages.close() }
    try await usages.requireRoom(for: planned.map(\.tablet), at: shard)
    let ids = try await ask(client, planned, shard)
    for move in planned {
      let verb = dryRun ? "would move" : "moves"
      print("\(verb) \(move.name) (tablet \(move.tablet.id)) from shard \(move.tablet.shardID) to shard \(shard)")
    }
    guard !dryRun else { return }
    client.warnWithoutManager("the move starts once one runs")
    guard !noWait else { return }
    try await MigrationWatch(client, ids).untilEnded()
  }

  /// The tablets to move, without those already on the target.
  @LoopActor
  private func plan(_ image: Image, to shard: ShardID) throws -> [Planned] {
    var planned: [Planned] = []
    for name in tables {
      let reference = try ObjectReference(tableArgument: name)
      if ["pg_catalog", "information_schema", "kunlog"].contains(reference.schema) {
        throw CommandFailure(
          description:
            "\(reference.schema).\(reference.name) is a system table: it is on no shard, and cannot be moved.")
      }
      let details = try image.requireTableDetails(name)
      let tablets = details.tablets.filter { $0.id == piece ?? $0.id }.compactMap {
        image.tablets[TabletID(rawValue: $0.id)]
      }
      if let piece, tablets.isEmpty {
        throw CommandFailure(
          description: "Tablet \(piece) is no piece of \(details.table.name). See kunlog table show.")
      }
      for move in try plan(tablets, of: details.table.name, image, to: shard)
      where !planned.contains(where: { $0.tablet.id == move.tablet.id }) {
        planned.append(move)
      }
    }
    return planned
  }

  private func plan(
    _ tablets: [TabletDefinition], of name: String, _ image: Image, to shard: ShardID
  ) throws -> [Planned] {
    guard tablets.contains(where: { $0.shardID != shard }) else {
      throw CommandFailure(
        description: tablets.isEmpty
          ? "\(name) has no partitions yet: there is nothing to move." : "\(name) is on shard \(shard) already.")
    }
    return try tablets.filter { $0.shardID != shard }.map { tablet in
      if let known = image.migrations.open(of: tablet.id) {
        guard !known.isResting else {
          throw CommandFailure(
            description: "The source of the last move of \(name) is still kept: \(known.text). "
              + "Delete it (kunlog migration complete \(known.plan.id)), or take the table back: kunlog migration reverse "
              + "\(known.plan.id).")
        }
        throw CommandFailure(
          description: "\(name) is being moved already: \(known.text). "
            + "Wait for it (kunlog migration show \(known.plan.id)), or abort it: kunlog migration abort "
            + "\(known.plan.id).")
      }
      return Planned(tablet: tablet, name: image.tableName(of: tablet.id) ?? "\(tablet.tableID)")
    }
  }

  /// The tablets of a table group; if tables are named, only those that belong together with them.
  private func plan(_ group: String, _ image: Image, to shard: ShardID) throws -> [Planned] {
    guard image.tablesOfGroup[group] != nil else {
      let known = image.tablesOfGroup.keys.sorted().joined(separator: ", ")
      throw CommandFailure(
        description: "There is no table group \(group). "
          + (known.isEmpty ? "No table belongs to one: CREATE TABLE … WITH (tablegroup = g)." : "Groups: \(known)."))
    }
    var places = image.places(of: group)
    if !tables.isEmpty {
      var named: Set<GroupPlace> = []
      for name in tables {
        let details = try image.requireTableDetails(name)
        let own = details.tablets.compactMap { image.groupPlace(of: TabletID(rawValue: $0.id)) }
        guard own.allSatisfy({ $0.group == group }), !own.isEmpty else {
          throw CommandFailure(description: "\(details.table.name) is not in table group \(group).")
        }
        named.formUnion(own)
      }
      places = places.filter(named.contains)
    }
    return try plan(places.flatMap(image.tablets), of: "table group \(group)", image, to: shard)
  }

  /// Requests all moves in one record. A dry run only checks that the log would accept them.
  @LoopActor
  private func ask(_ client: MetadataClient, _ planned: [Planned], _ shard: ShardID) async throws -> [MigrationID] {
    let commands: [Command] = planned.map {
      .migration(
        .plan(
          $0.tablet.id, target: shard, epoch: $0.tablet.epoch, maximumRetries: retries, reason: reason,
          options: how.options))
    }
    do throws(MetadataError) {
      let events: [Event]
      if dryRun {
        let request = AppendRequest(principal: "operator", commands: commands)
        events = try decide(request, client.image).mapError(MetadataError.rejected).get()
      } else {
        events = try await client.append(commands).events
      }
      return events.compactMap { if case .migration(.planned(let plan)) = $0 { plan.id } else { nil } }
    } catch {
      throw CommandFailure(description: "Cannot start the move: \(error.forOperators)")
    }
  }
}
