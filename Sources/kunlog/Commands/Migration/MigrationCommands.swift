import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import MetadataClient
import Reports

/// `kunlog migration`: moves of tablets between shards.
struct MigrationCommands: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "migration",
    abstract: "List, pause, resume or abort table moves and long schema changes; reverse moves.",
    subcommands: [
      MigrationList.self, MigrationShow.self, MigrationWatchCommand.self, MigrationPause.self, MigrationResume.self,
      MigrationAbort.self, MigrationReverse.self, MigrationComplete.self,
    ])
}

extension Image {
  /// Finds a migration among those under way or ended recently.
  func migration(argument: UInt64) throws -> Migration {
    let id = MigrationID(rawValue: argument)
    if let migration = migrations.open[id] ?? migrations.ended[id] { return migration }
    throw CommandFailure(
      description: id < migrations.nextID
        ? "Migration \(id) ended long ago. For its history: kunlog log show --family migrations."
        : "There is no migration \(id). See kunlog migration list.")
  }
}

/// `kunlog migration list`.
struct MigrationList: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "list",
    abstract: "List current and recent moves and schema changes, and unfinished builds of global indexes.")

  @OptionGroup var cluster: ClusterOptions

  @Flag(name: .long, help: "List only unfinished moves and schema changes.")
  var open = false

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  private struct Document: Encodable {
    var index: UInt64
    var migrations: [MigrationDocument]
    var schemaChanges: [SchemaChangeDocument]
    var indexBuilds: [IndexBuildDocument]
  }

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    let image = client.image
    var all = image.migrations.open.values.sorted { $0.plan.id < $1.plan.id }
    if !open { all += image.migrations.ended.values.sorted { $0.changedIndex > $1.changedIndex } }
    let documents = all.map { MigrationDocument($0, image) }
    var changes = image.schemaChanges.open.values.sorted { $0.plan.id < $1.plan.id }
    if !open { changes += image.schemaChanges.ended.values.sorted { $0.changedIndex > $1.changedIndex } }
    let changeDocuments = changes.map { SchemaChangeDocument($0, image) }
    let builds = GlobalIndexBuild.unfinished(in: image).filter { !open || $0.state.failure == nil }.map(
      IndexBuildDocument.init)
    if json {
      let document = Document(
        index: image.index, migrations: documents, schemaChanges: changeDocuments, indexBuilds: builds)
      return StandardStream.output.write(JSONOutput.textWithFormerNames(document) + "\n")
    }
    if !documents.isEmpty || changes.isEmpty && builds.isEmpty {
      StandardStream.output.write(Self.text(documents) + "\n")
    }
    if !changes.isEmpty { StandardStream.output.write(Self.text(changeDocuments) + "\n") }
    if !builds.isEmpty { StandardStream.output.write(IndexBuildDocument.text(builds) + "\n") }
  }

  private static func text(_ changes: [SchemaChangeDocument]) -> String {
    var text = TextTable(header: ["id", "table", "state", "%", "remark", "statement"])
    for change in changes {
      text.add([
        "s\(change.id)", change.table ?? "", change.state, "\(change.percent)", change.remark,
        String(change.statement.prefix(80)),
      ])
    }
    return text.text
  }

  static func text(_ migrations: [MigrationDocument]) -> String {
    guard !migrations.isEmpty else { return "no migrations" }
    var text = TextTable(header: ["id", "table", "tablet", "from", "to", "state", "%", "attempt", "remark"])
    for migration in migrations {
      text.add([
        "\(migration.id)", migration.table ?? "", "\(migration.tablet)", "\(migration.source)", "\(migration.target)",
        migration.isPaused ? "\(migration.state), paused" : migration.state, "\(migration.percent)",
        "\(migration.attempt + 1)", migration.remark.isEmpty ? migration.reshaping ?? "" : migration.remark,
      ])
    }
    return text.text
  }
}

/// `kunlog migration show`.
struct MigrationShow: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "show",
    abstract: "Show one move or build of a global index. For a move's history, run kunlog log blame migration ID.")

  @OptionGroup var cluster: ClusterOptions

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  @Argument(help: "The ID from kunlog migration list: a number such as 7 for a move, or g16400 for a global index.")
  var id: String

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    guard let id = UInt64(id) else { return try showBuild(client.image) }
    let document = MigrationDocument(try client.image.migration(argument: id), client.image)
    guard !json else { return StandardStream.output.write(JSONOutput.textWithFormerNames(document) + "\n") }
    var lines = ["migration \(document.id)"]
    lines.append("  table     \(document.table ?? "dropped") (tablet \(document.tablet))")
    if let reshaping = document.reshaping { lines.append("  kind      \(reshaping)") }
    lines.append("  from, to  shard \(document.source), shard \(document.target)")
    lines.append("  state     \(document.state)\(document.isPaused ? ", paused" : ""), \(document.percent) %")
    lines.append("  attempt   \(document.attempt + 1)")
    if let bytes = document.snapshotBytes { lines.append("  snapshot  \(bytes) bytes") }
    if let progress = client.image.migrations.open[MigrationID(rawValue: id)]?.progress {
      lines.append("  progress  \(MigrationWatch.text(progress))")
    }
    let limit = document.maximumBytesPerSecond
    lines.append(
      "  options   lag at most \(TimeArgument(milliseconds: document.maximumLagMilliseconds)), "
        + (limit == 0 ? "not throttled" : "\(SizeArgument(bytes: limit))/s at most")
        + (document.isVerified ? "" : ", not verified") + (document.keepsSource ? ", source kept" : ""))
    if let wayBack = document.wayBack { lines.append("  way back  \(wayBack)") }
    if !document.remark.isEmpty { lines.append("  remark    \(document.remark)") }
    if !document.reason.isEmpty { lines.append("  reason    \(document.reason)") }
    lines.append("  records   \(document.startedIndex) to \(document.changedIndex)")
    StandardStream.output.write(lines.joined(separator: "\n") + "\n")
  }

  private func showBuild(_ image: Image) throws {
    guard id.hasPrefix("g"), let index = UInt32(id.dropFirst()).flatMap({ image.indexes[ObjectID(rawValue: $0)] }),
      let build = GlobalIndexBuild(of: index, image).map(IndexBuildDocument.init)
    else { throw CommandFailure(description: "\(id) is not a move or a global index. See kunlog migration list.") }
    StandardStream.output.write((json ? JSONOutput.textWithFormerNames(build) : build.text) + "\n")
  }
}

/// `kunlog migration watch`.
struct MigrationWatchCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "watch", abstract: "Show the progress of table moves until they have ended.")

  @OptionGroup var cluster: ClusterOptions

  @Argument(help: "The moves' numbers (default: all unfinished moves).")
  var ids: [UInt64] = []

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    for id in ids { _ = try client.image.migration(argument: id) }
    let watched = ids.isEmpty ? client.image.migrations.open.keys.sorted() : ids.map { MigrationID(rawValue: $0) }
    guard !watched.isEmpty else { return print("no migrations are under way") }
    try await MigrationWatch(client, watched).untilEnded()
  }
}

/// The number of a migration, or of a schema change: `s7`.
struct MigrationArgument: ExpressibleByArgument, CustomStringConvertible {
  var rawValue: UInt64
  var isSchemaChange: Bool
  init?(argument: String) {
    isSchemaChange = argument.hasPrefix("s")
    guard let number = UInt64(argument.dropFirst(isSchemaChange ? 1 : 0)) else { return nil }
    rawValue = number
  }
  var description: String { (isSchemaChange ? "s" : "") + "\(rawValue)" }
}

/// Common to all commands that change a migration.
struct MigrationChange: ParsableArguments {
  @OptionGroup var cluster: ClusterOptions

  @Option(name: .long, help: "A reason to record in the metadata log.")
  var reason = "asked for by an operator"

  @Argument(
    help: """
      The ID from kunlog migration list: a number such as 7 for a move, or s7 for a schema change. A schema change can \
      only be paused, resumed or aborted.
      """)
  var id: MigrationArgument

  /// Runs a command about a schema change; false: a migration is meant.
  @LoopActor
  func runOnSchemaChange(_ command: (SchemaChangeID) -> SchemaChangeCommand) async throws -> Bool {
    guard id.isSchemaChange else { return false }
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    do {
      try await client.catchUp()
      _ = try await client.append([.schemaChange(command(SchemaChangeID(rawValue: id.rawValue)))])
    } catch {
      throw CommandFailure(description: error.forOperators)
    }
    return true
  }

  @LoopActor
  func run(_ command: (MigrationID) -> MigrationCommand) async throws -> MetadataClient {
    try await run({ _, id in command(id) })
  }

  /// Runs a command that may depend on the image. Other moves of the same table group get theirs in the same record.
  @LoopActor
  func run(
    _ command: (Image, MigrationID) -> MigrationCommand, group: (Migration) -> MigrationCommand? = { _ in nil }
  ) async throws -> MetadataClient {
    guard !id.isSchemaChange else {
      throw CommandFailure(description: "\(id) is a schema change: it can be paused, resumed and aborted.")
    }
    let client = try await cluster.connect(principal: "operator")
    do {
      try await client.catchUp()
      _ = try client.image.migration(argument: id.rawValue)
      func commands() -> [MigrationCommand] {
        let (image, id) = (client.image, MigrationID(rawValue: id.rawValue))
        return [command(image, id)] + (image.migrations.open[id].map(image.siblings)?.compactMap(group) ?? [])
      }
      while true {
        let all = commands()
        do {
          _ = try await client.append(all.map { .migration($0) })
          if all.count > 1 { print("so are \(all.count - 1) more of its table group") }
          return client
        } catch {
          guard case .rejected = error else { throw error }
          // Another move of the group may have gone on meanwhile.
          try await client.catchUp()
          if commands() == all { throw error }
        }
      }
    } catch let error as MetadataError {
      client.stop()
      throw CommandFailure(description: error.forOperators)
    } catch {
      client.stop()
      throw error
    }
  }
}

/// `kunlog migration pause`.
struct MigrationPause: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "pause",
    abstract: "Pause a schema change or a table move. A move first finishes its current phase, such as the cutover.")

  @OptionGroup var change: MigrationChange

  @LoopActor
  func run() async throws {
    if try await change.runOnSchemaChange({ .pause($0, reason: change.reason) }) {
      return print("schema change \(change.id) is paused")
    }
    try await change.run { .pause($0, reason: change.reason) }.stop()
    print("migration \(change.id) is paused")
  }
}

/// `kunlog migration resume`.
struct MigrationResume: AsyncParsableCommand {
  static let configuration = CommandConfiguration(commandName: "resume", abstract: "Resume a move or schema change.")

  @OptionGroup var change: MigrationChange

  @LoopActor
  func run() async throws {
    if try await change.runOnSchemaChange({ .resume($0) }) { return print("schema change \(change.id) goes on") }
    try await change.run { .resume($0) }.stop()
    print("migration \(change.id) goes on")
  }
}
