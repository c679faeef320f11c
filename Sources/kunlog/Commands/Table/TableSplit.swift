import ArgumentParser
import CommandSupport
import Coordination
import EventLoop
import Metadata
import OperationsWire
import SQLTypes

/// `kunlog table split`.
struct TableSplit: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "split",
    abstract: "Split a table or partition into pieces that can be on different shards, while it is read and written.",
    discussion: """
      SQL still sees one table. Rows are divided by the hash of one column, the split key, or by ranges of it (--at). \
      The command chooses the split key and the global indexes from the schema, its statistics and the \
      measured statements. A split by hash also \
      splits the table's family: the tables whose split keys have the same values, such as orders and their lines. \
      The pieces stay on their shard unless you pass --spread. kunlog table show lists the pieces.

      The cluster manager runs the split, and this command shows its progress.
      """)

  @OptionGroup var options: ReshapeOptions

  @Option(name: .long, help: "The number of pieces after the split (default without --at: twice the current number).")
  var into: Int?

  @Option(
    name: .long, parsing: .unconditionalSingleValue,
    help:
      "A value of the split key (default: the primary key's first column) at which a new piece begins. May be repeated."
  )
  var at: [String] = []

  @Option(
    name: .long,
    help: "Split only one piece of the table. Give the piece's tablet number, as kunlog table show lists it.")
  var piece: UInt64?

  @Option(name: .long, help: "The column to use as the split key. A table that has another split key is cut again.")
  var by: String?

  @Flag(name: .long, help: "Leave the other tables of the family as they are, and mirror no table.")
  var alone = false

  @Flag(name: .long, help: "After the split, distribute the pieces evenly over the shards.")
  var spread = false

  @Flag(name: .long, help: "Print the layout and its estimated gain for the measured statements, and change nothing.")
  var dryRun = false

  func validate() throws {
    guard into == nil || at.isEmpty else { throw ValidationError("--into and --at cannot be combined.") }
    guard by == nil || piece == nil else { throw ValidationError("--by and --piece cannot be combined.") }
    guard (2...Piece.maximumCount).contains(into ?? 2) else {
      throw ValidationError("--into must be between 2 and \(Piece.maximumCount).")
    }
  }

  @LoopActor
  func run() async throws {
    let run = try await ReshapeRun(options, isDryRun: dryRun)
    defer { run.stop() }
    let computeNodes = NodeChannels(tls: try options.cluster.tls())
    defer { computeNodes.close() }
    let statements = await computeNodes.workloads(run.image).values.flatMap(\.self)
    let pieces = try run.pieces(piece.map { [$0] } ?? [])
    let column = try column(run)
    var layout = LayoutPlanner(run.image).layout(of: run.table, pieces: into ?? 2 * pieces.count, by: column)
    if piece != nil, run.image.isSplit(run.table.id) { layout.members = [.init(run.table, run.image)] }
    if alone || !at.isEmpty { layout.members = [layout.members[0]] }
    if alone { layout.mirrors = [] }
    let reshapings = try at.isEmpty ? byHash(pieces, layout.members[0], run) : atKeys(pieces, layout.members[0], run)
    let count = reshapings.reduce(try run.pieces([]).count) { $0 + $1.products.count - $1.sources.count }
    let (estimator, takers) = (SplitEstimator(statements, run.image), run.takers(beside: pieces[0]))
    let home = takers.firstIndex(of: pieces[0].shardID) ?? 0
    let split = estimator.improved(PlannedSplit(layout, pieces: count, over: Array(takers[home...] + takers[..<home])))
    for member in split.layout.members where member.losesOrder(run.image) {
      print(
        "\(run.name(of: member.table)): has no primary key, so its rows lose their order of insertion. "
          + "MySQL queries without ORDER BY can then give other results.")
    }
    guard !dryRun else { return await SplitPreview(run: run).show(split, estimator.estimate([split]), computeNodes) }
    let members = split.layout.members
    // A new cut gathers the pieces, so it must spread them again.
    let spreads =
      spread
      || members.contains {
        $0.needsRecut(run.image) && Set(run.image.tablets(of: $0.table.id).map(\.shardID)).count > 1
      }
    try await run.reshape(reshapings)
    for member in members.dropFirst() { try await run.match(member) }
    let tables = members.map(\.table)
    if spreads { try await run.spread(tables) }
    try await run.buildIndexes(members.flatMap { $0.indexRequests(run.image) }, of: tables)
    for index in tables.flatMap({ GlobalIndexes(run.image).of(table: $0.id) }) where index.isReadable {
      try await run.match(.init(index.entryTable, run.image))
      if spreads { try await run.spread(entriesOf: index) }
    }
    try await run.buildIndexes(members.flatMap { $0.rebuildRequests(run.image) }, of: tables)
    for table in split.layout.mirrors { try await run.mirror(table) }
    run.showPieces()
  }

  /// The position of the split key, if the options settle it.
  @LoopActor
  private func column(_ run: ReshapeRun) throws -> Int? {
    guard let by else {
      guard !at.isEmpty else { return nil }
      guard let key = run.image.pieceKey(of: run.table.id) ?? run.image.splitKey(of: run.table.id) else {
        throw CommandFailure(
          description: "\(run.name) has no primary key by which it can be split into ranges: use --by or --into.")
      }
      return key.column
    }
    guard let column = run.table.columnNumber(by) ?? run.table.columnNumber(by.lowercased()) else {
      throw CommandFailure(description: "\(run.name) has no column \(by).")
    }
    guard SplitKey(column: column, of: run.table) != nil else {
      throw CommandFailure(
        description:
          "\(run.name) cannot be split by \(by). A split key must be an integer, a numeric, a text, an enum, "
          + "a uuid, a date or a time, and not be generated.")
    }
    return column
  }

  @LoopActor
  private func byHash(_ pieces: [TabletDefinition], _ member: SplitLayout.Member, _ run: ReshapeRun) throws
    -> [Reshaping]
  {
    let count = into ?? (member.needsRecut(run.image) ? 1 : 2) * pieces.count
    let reshapings =
      piece != nil && run.image.isSplit(run.table.id)
      ? Reshaping(splitting: pieces[0], into: count).map { [$0] } : member.reshapings(into: count, run.image)
    if let reshapings { return reshapings }
    throw CommandFailure(
      description: pieces[0].piece?.range != nil
        ? "\(run.name) is split into ranges: name a key with --at, or merge it first."
        : "\(run.name) has \(pieces.count) pieces, so --into must be a multiple of that. "
          + "Or split one of them (--piece), or merge them first.")
  }

  @LoopActor
  private func atKeys(_ given: [TabletDefinition], _ member: SplitLayout.Member, _ run: ReshapeRun) throws
    -> [Reshaping]
  {
    let image = run.image
    guard let key = member.key else {
      throw CommandFailure(description: "The pieces of \(run.name) have lost their split key: leave out --piece.")
    }
    let replacesAll = !image.isSplit(run.table.id) || member.needsRecut(image)
    let pieces =
      replacesAll ? [TabletDefinition(id: given[0].id, tableID: run.table.id, shardID: given[0].shardID)] : given
    var keys: [TabletID: [StoredValue]] = [:]
    for text in at {
      let value: StoredValue
      do throws(SQLError) { value = try TypeInput.parse(text, as: key.type, context: .standard) } catch {
        throw CommandFailure(
          description: "'\(text)' is no value of column \(run.table.columns[key.column - 1].name): \(error.message).")
      }
      guard let home = pieces.first(where: { $0.piece?.holds(value, as: key.type) ?? true }) else {
        throw CommandFailure(
          description: "The key \(text) lies outside of that piece, which has \(image.boundText(of: pieces[0]) ?? "").")
      }
      let known = (keys[home.id] ?? []).map { .value($0) } + [home.piece?.range?.from ?? PartitionBound.Datum.minimum]
      guard
        known.allSatisfy({
          $0.isBelow(.value(value), as: key.type) || PartitionBound.Datum.value(value).isBelow($0, as: key.type)
        })
      else { throw CommandFailure(description: "A piece of \(run.name) begins at \(text) already.") }
      keys[home.id, default: []].append(value)
    }
    return try pieces.compactMap { tablet in
      guard let own = keys[tablet.id]?.sorted(by: { ValueOrder.compare($0, $1, as: key.type) < 0 }) else { return nil }
      guard let reshaping = Reshaping(splitting: tablet, at: own) else {
        throw CommandFailure(description: "\(run.name) is split by hash: use --into, or merge it first.")
      }
      return replacesAll ? member.replacingAll(by: reshaping.products.compactMap(\.piece?.bound), image) : reshaping
    }
  }
}

/// `kunlog table merge`.
struct TableMerge: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "merge", abstract: "Merge the pieces of a split table or partition, while it is read and written.",
    discussion: """
      If the pieces are on different shards, they are first moved to the shard that already holds the most pieces.
      """)

  @OptionGroup var options: ReshapeOptions

  @Option(
    name: .long,
    help: "Merge only some pieces. Give each piece's tablet number (see kunlog table show) in a --piece of its own.")
  var piece: [UInt64] = []

  func validate() throws {
    guard Set(piece).count != 1 else { throw ValidationError("Name at least two pieces, or none for all.") }
  }

  @LoopActor
  func run() async throws {
    let run = try await ReshapeRun(options)
    defer { run.stop() }
    let pieces = try run.pieces(piece)
    guard pieces.count > 1 else { throw CommandFailure(description: "\(run.name) is not split.") }
    guard let reshaping = Reshaping(merging: pieces, run.image) else {
      throw CommandFailure(
        description:
          "These pieces of \(run.name) do not make up one: ranges must be neighbours, and hashes must come from one "
          + "split. See kunlog table show.")
    }
    try await run.reshape([reshaping])
    run.showPieces()
  }
}
