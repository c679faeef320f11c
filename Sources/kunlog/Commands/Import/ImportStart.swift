import ArgumentParser
import CommandSupport
import Coordination
import EventLoop
import Foundation
import Imports
import Metadata
import MetadataClient

/// What to import.
struct ImportOptions: ParsableArguments {
  @Argument(help: "mysql://USER@HOST:PORT/DATABASE, or postgresql://USER@HOST:PORT/DATABASE.")
  var source: String

  @Option(
    name: .long,
    help: """
      A file with the source's password (default: the variable KUNLOG_IMPORT_PASSWORD). Cluster managers on other \
      machines need the same file or variable.
      """
  )
  var passwordFile: String?

  @Option(name: .customLong("table"), help: "Import only this table. Repeat the option for more tables.")
  var tables: [String] = []

  @Option(
    name: .long,
    help: "The URL of a replica to copy the rows from. For MySQL, the binlog is also read from that replica.")
  var standby: String?

  @Option(
    name: .long,
    help: "Load a MySQL source's rows from this mydumper folder. The cluster managers must be able to read it."
  )
  var dump: String?

  @Flag(name: .long, help: "After the cutover, replicate changes back to the source, so that you can switch back.")
  var keepSource = false

  @Flag(name: .long, help: "Let imported roles keep SUPERUSER, CREATEROLE, REPLICATION and BYPASSRLS.")
  var privilegedRoles = false

  @Option(name: .long, help: "The role that will own all objects (default: each keeps its owner or definer).")
  var owner: String?

  /// - Parameter image: nil without a cluster.
  func plan(name: String? = nil, database: String? = nil, in image: Image?) throws -> ImportPlan {
    if let owner, let image, image.role(named: owner) == nil {
      throw CommandFailure(description: "The role \"\(owner)\" does not exist in the cluster.")
    }
    let superuser = image?.roles.values.filter { $0.isSuperuser && $0.canLogin }.min { $0.id < $1.id }?.name
    let database = try database ?? ServerAddress(url: source).database
    let standard = String(
      database.lowercased().map { $0.isASCII && ($0.isLetter || $0.isNumber) ? $0 : "_" }.prefix(40))
    var plan = ImportPlan(
      name: name ?? standard, source: source, database: database, owner: owner ?? superuser ?? "the first superuser")
    plan.keepsOwners = owner == nil && image?.featureLevel ?? .max >= FeatureLevel.importProofs
    (plan.standby, plan.tables, plan.keepsSource) = (standby ?? "", tables, keepSource)
    plan.passwordFile = passwordFile.map { URL(fileURLWithPath: $0).path } ?? ""
    plan.dumpFolder = dump.map { URL(fileURLWithPath: $0).path } ?? ""
    plan.keepsRoleAttributes = privilegedRoles
    return plan
  }
}

/// `kunlog import start`.
struct ImportStart: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "start",
    abstract: "Copy a source database into a new database of the cluster, and replicate its changes.",
    discussion: """
      The cluster manager runs the import, which continues if this command is interrupted. Applications keep using \
      the source until kunlog import cut.
      """
  )

  @OptionGroup var cluster: ClusterOptions
  @OptionGroup var options: ImportOptions

  @Option(name: .long, help: "The database to create; by default it has the source's name.")
  var database: String?

  @Option(name: .long, help: "The import's name; by default that of the database.")
  var name: String?

  @Option(name: .long, help: "The import is ready for the cutover when its replication lag is below this.")
  var maxLag = TimeArgument(milliseconds: 3000)

  @Option(name: .long, help: "Maximum copy rate in bytes per second: 500kB, 48MiB; 0: unlimited.")
  var throttle = SizeArgument(bytes: 0)

  @Flag(name: .long, help: "Return as soon as the cluster has accepted the import, which continues in the background.")
  var noWait = false

  func validate() throws {
    guard throttle.bytes == 0 || throttle.bytes >= 1000 else {
      throw ValidationError("--throttle must be at least 1kB.")
    }
  }

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    let image = client.image
    var plan = try options.plan(name: name, database: database, in: image)
    (plan.maximumLagMilliseconds, plan.bytesPerSecond) = (maxLag.milliseconds, throttle.bytes)
    let isMySQL = try ServerAddress(url: plan.source).dialect == .mysql
    guard isMySQL ? image.schema(named: plan.database) == nil : image.database(named: plan.database) == nil else {
      throw CommandFailure(
        description: "The cluster has a database \(plan.database) already. Name a new one with --database.")
    }
    // Creating many tables twice would delay the copy.
    try await ImportCheck.check(plan, in: (cluster, client), maximumTables: 50)
    // The managers of a cluster on this machine were started without this environment.
    var savedPassword: String?
    if plan.passwordFile.isEmpty, let data = cluster.data, image.streams.imports[plan.name]?.phase.hasEnded != false,
      let password = ProcessInfo.processInfo.environment[ServerAddress.passwordVariable]
    {
      plan.passwordFile = URL(fileURLWithPath: data).appending(path: plan.ownPasswordFile).path
      try FileSystem.atomicReplace(plan.passwordFile, Array(password.utf8))
      savedPassword = plan.passwordFile
    }
    do throws(MetadataError) { _ = try await client.append([.stream(.planImport(plan))]) } catch {
      if case .rejected = error, let savedPassword { try? FileSystem.remove(savedPassword) }
      throw CommandFailure(description: "Cannot start the import: \(error.forOperators)")
    }
    print("Import \(plan.name) has begun. To follow it: kunlog import watch \(plan.name)")
    fflush(nil)
    if !noWait { try await ImportWatch.untilReady(plan.name, client) }
  }
}
