import ArgumentParser
import Backup
import CommandSupport
import Coordination
import EventLoop
import MetadataAudit
import ProtocolStorage

/// `kunlog backup`.
struct BackupCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "backup", abstract: "Back up rows and metadata, and restore them to a point in time.",
    subcommands: [BackupCreate.self, BackupArchive.self, BackupList.self, BackupVerify.self, BackupRestore.self])
}

/// Where backups are kept.
struct RepositoryOptions: ParsableArguments {
  @OptionGroup var file: ConfigurationOption
  @Option(name: .long, help: "The folder with the backups of this cluster.")
  var folder: String?
  @Option(name: .long, help: "In place of a folder: a shell command that stores the local file %p under the name %f.")
  var putCommand: String?
  @Option(name: .long, help: "A shell command that fetches the stored file %f into the local file %p.")
  var getCommand: String?
  @Option(
    name: .long,
    help: """
      A shell command that lists the stored files, one on each line. Each line must end with the file's name.
      """)
  var listCommand: String?
  @Option(
    name: .long, help: "A shell command that deletes the stored file %f. Needed only for kunlog backup create --keep.")
  var deleteCommand: String?
  @Option(
    name: .long,
    help: """
      How many chunks of a shard's backup are transferred in parallel. Raise it if the backup storage is far away.
      """)
  var jobs = 3
  @Option(
    name: .long, help: "A file with the key that encrypts the backups. To make one: openssl rand -hex 32 > FILE")
  var keyFile: String?

  private var commands: [String: String] {
    ["put": putCommand, "get": getCommand, "list": listCommand, "delete": deleteCommand].compactMapValues { $0 }
  }

  func validate() throws {
    guard (1...64).contains(jobs) else { throw ValidationError("--jobs must be between 1 and 64.") }
    guard folder == nil ? listCommand != nil && getCommand != nil : commands.isEmpty else {
      throw ValidationError("Specify either --folder, or --put-command, --get-command and --list-command.")
    }
    for (verb, command) in commands
    where verb != "list" && !(command.contains("%f") && (verb == "delete" || command.contains("%p"))) {
      throw ValidationError("--\(verb)-command must contain \(verb == "delete" ? "%f" : "%f and %p").")
    }
  }

  func open() throws -> Repository {
    Repository(folder.map(FolderStore.init) ?? CommandStore(commands), key: try keyFile.map(BackupKey.init), jobs: jobs)
  }
}

/// Lets commands that need no cluster take the same `--data` as those that do.
struct UnusedDataOption: ParsableArguments {
  @Option(name: .long, help: "Ignored, because this command reads only the backups.")
  var data: String?
}

extension Repository {
  /// Never empty.
  func requireBackups() throws -> [Backup] {
    let all = try backups()
    guard !all.isEmpty else {
      throw CommandFailure(description: "There is no backup in that place. To make one: kunlog backup create")
    }
    return all
  }

  /// The last moment of a backup, for people.
  func end(of backup: Backup) -> String { AuditTime.text((try? moment(of: backup, at: backup.last)) ?? backup.last) }

  func span(of backup: Backup) -> String { "\(AuditTime.text(backup.first)) to \(end(of: backup))" }
}

/// `kunlog backup create`.
struct BackupCreate: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "create", abstract: "Take a consistent online backup of all shards and the metadata.",
    discussion: """
      Rows are read from followers (replicas other than a shard's leader). The backup is incremental: it stores only \
      what changed since the last one. The command needs an admin's certificate or token.
      """
  )

  @OptionGroup var cluster: ClusterOptions
  @OptionGroup var place: RepositoryOptions
  @OptionGroup var leftOut: LeftOutOption
  @Flag(name: .long, help: "Store all data again, even chunks that the last backup already has.")
  var full = false
  @Option(name: .long, help: "Keep this many backups; delete older ones and their archived logs.")
  var keep: Int?
  @Option(
    name: .long,
    help: "Read at most this many MB/s from each shard, so that the backup leaves disk bandwidth for queries.")
  var maxRate: UInt16?

  func validate() throws {
    guard keep ?? 1 > 0 else { throw ValidationError("--keep must be at least 1.") }
    guard maxRate != 0 else { throw ValidationError("--max-rate must be at least 1.") }
  }

  @LoopActor
  func run() async throws {
    let repository = try place.open()
    let writer = try await BackupWriter(cluster, repository, leftOut)
    defer { writer.close() }
    let previous = try repository.backups().last
    if let previous, let base = try? repository.step(of: previous, at: previous.first) {
      try writer.requireOwn(base)
      if !full { try repository.reuse(base) }
    }
    let step = try await writer.create(bytesPerSecond: maxRate.map { Int($0) * 1_000_000 })
    print(
      "backup of \(AuditTime.text(step.time)): \(step.shards.count) shards, \(ByteText.size(step.pieces.reduce(0) { $0 + $1.sizeBytes })); "
        + "\(ByteText.size(UInt64(repository.writtenBytes))) were written" + LeftOutShards(step.leftOutShards).remark)
    if let previous {
      do { try await writer.extend(previous, isLast: true) } catch {
        StandardStream.error.write(
          "No moment between \(repository.end(of: previous)) and this backup can be restored: \(error)\n")
      }
      await writer.release(previous.first)
    }
    if let keep { print("\(try repository.prune(keeping: keep, newest: step.backup)) older backups are deleted") }
  }
}

/// `kunlog backup archive`.
struct BackupArchive: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "archive",
    abstract: "Archive the shard and metadata logs written since the last backup, for point-in-time recovery.")

  @OptionGroup var cluster: ClusterOptions
  @OptionGroup var place: RepositoryOptions
  @OptionGroup var leftOut: LeftOutOption
  @Option(name: .long, help: "Keep archiving, even after errors, with a pause of this many seconds between runs.")
  var every: Int?

  func validate() throws {
    guard (1...3000).contains(every ?? 1) else { throw ValidationError("--every must be between 1 and 3000 seconds.") }
  }

  @LoopActor
  func run() async throws {
    let repository = try place.open()
    let writer = try await BackupWriter(cluster, repository, leftOut)
    defer { writer.close() }
    // With --every, later errors are only printed.
    if every != nil { try await writer.requireAllShards() }
    while true {
      do {
        let step = try await writer.extend(try repository.requireBackups().last!)
        StandardStream.output.write(
          "archived up to \(AuditTime.text(step.moment))\(LeftOutShards(step.leftOutShards).remark)\n")
      } catch  where every != nil {
        StandardStream.error.write("Nothing was archived: \(error)\n")
      }
      guard let every else { return }
      try await loopSleep(milliseconds: every * 1000)
    }
  }
}

/// `kunlog backup verify`.
struct BackupVerify: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "verify", abstract: "Read all backups and verify their checksums.")

  @OptionGroup var place: RepositoryOptions
  @OptionGroup var unused: UnusedDataOption

  @LoopActor
  func run() async throws {
    let repository = try place.open()
    var good: Set<BackupStep.Piece> = []
    var isWhole = true
    for backup in try repository.requireBackups() {
      let steps: [BackupStep]
      do {
        steps = try repository.chain(of: backup, to: backup.last)
        let pieces = Array(Set(steps.flatMap(\.pieces)).subtracting(good))
        var reader = repository.reader(of: pieces)
        let progress = ProgressBar("pieces")
        defer { progress.finish() }
        for (number, piece) in pieces.enumerated() {
          _ = try reader.next()
          good.insert(piece)
          progress.update(fraction: Double(number) / Double(pieces.count), count: number)
        }
      } catch {
        isWhole = false
        print("\(repository.span(of: backup)): \(error)")
        continue
      }
      print("\(repository.span(of: backup)): whole" + LeftOutShards(steps.flatMap(\.leftOutShards)).remark)
    }
    guard isWhole else { throw ExitCode(1) }
  }
}
