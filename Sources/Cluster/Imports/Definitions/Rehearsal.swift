import EventLoop
import Metadata
import MetadataClient

/// Runs an import without rows in a scratch database of the cluster. It only reads the source.
///
/// Its role is created first and dropped last, and has a session meanwhile. The manager cleans up after a role without one.
package struct Rehearsal: Sendable {
  private var plan: ImportPlan
  private let login: ImportControl.Login

  private init(_ original: ImportPlan?, name: String, _ login: ImportControl.Login) {
    (plan, self.login) = (original ?? ImportPlan(name: name, source: "", database: "", owner: ""), login)
    plan.name = name
    plan.database = plan.ownName + "_db"
  }

  /// nil if no compute node admits a rehearsal.
  ///
  /// - Parameter withObjects: false rehearses only the database and the roles.
  @LoopActor
  package static func findings(of plan: ImportPlan, withObjects: Bool, _ client: MetadataClient, tls: TLSConfiguration?)
    async throws -> [ImportFinding]?
  {
    let logins = ClusterLogins(client, tls: tls)
    defer { logins.close() }
    var attemptsLeft = 3
    while true {
      let name = "check_" + String(UInt64.random(in: 1 << 63 ... .max), radix: 16)
      attemptsLeft -= 1
      do { return try await hold(name, of: plan, logins) { try $0.run(withObjects: withObjects) } } catch {
        guard (error as? ImportFailure)?.remedy == .retry, attemptsLeft > 0 else { throw error }
      }
    }
  }

  /// Drops what a rehearsal has left, unless it is still under way.
  @LoopActor
  static func cleanUp(_ name: String, _ logins: ClusterLogins) async {
    _ = try? await hold(name, of: nil, logins) { _ in [] }
  }

  @LoopActor
  private static func hold(
    _ name: String, of plan: ImportPlan?, _ logins: ClusterLogins,
    _ body: @escaping @Sendable (Rehearsal) throws -> [ImportFinding]
  ) async throws -> [ImportFinding]? {
    guard let login = try? await logins.admit(name, ends: false) else { return nil }
    let (rehearsal, thread) = (Rehearsal(plan, name: name, login), WorkerThread(name: "rehearsal"))
    defer { thread.shutdown() }
    let (result, isClean) = try await thread.run { () -> (Result<[ImportFinding], any Error>?, Bool) in
      // The operator's machine may not reach the SQL port.
      guard let session = try? PostgresDatabase(login.postgres, Sockets()) else { return (nil, plan != nil) }
      return (Result { try body(rehearsal) }, (try? rehearsal.dropAll(session)) != nil)
    }
    if isClean { _ = try? await logins.admit(name, ends: true) }
    return try result?.get()
  }

  private func run(withObjects: Bool) throws -> [ImportFinding] {
    let sockets = Sockets()
    let source = try Sources(plan, sockets).reader
    let (home, tables) = (try source.address.adapter.home(of: plan, login), try source.tables(plan))
    let (destination, definitions) = (
      Destination(plan, home, login, sockets, isRehearsal: true), source.definitions(plan, tables)
    )
    try destination.require("the database") {
      try definitions.createDatabase(in: destination)
      guard withObjects else { return }
      let target = try home.target.connect(sockets)
      try target.becomeWriter()
      for stage in DefinitionStage.allCases {
        try definitions.define(stage, snapshot: "", in: destination, writer: target)
      }
      guard !destination.findings.contains(where: \.isObstacle) else { return }
      try destination.require("the proof") {
        for side in [source, target] { _ = try side.schema(plan, tables) }
        for table in tables { try ImportFailure.about(table.text) { try target.scanForComparison(table) { _, _ in } } }
      }
      try destination.require("the cutover") {
        _ = try source.counters(tables, only: Set(target.counters(tables, only: nil).keys))
      }
      guard plan.keepsSource else { return }
      try destination.require("the way back") { try rehearseWayBack(tables, destination) }
    }
    return destination.findings
  }

  private func rehearseWayBack(_ tables: [ImportedTable], _ destination: Destination) throws {
    let cluster = try destination.connect()
    let streamed = destination.home.streamed(tables)
    let position = try cluster.snapshot(plan, streamed, readers: 0, isFirst: true).position
    try cluster.prepareStop(plan, streamed)
    try cluster.stopWrites(plan, streamed)
    try cluster.resumeWrites(plan, streamed)
    _ = try cluster.feed(plan, streamed, from: position).next(before: .max)
  }

  private func dropAll(_ cluster: PostgresDatabase) throws {
    // The cluster takes a moment to notice that the other sessions have ended.
    let drop = "DROP DATABASE IF EXISTS \(plan.database)"
    for _ in 0..<50 {
      if (try? cluster.run(drop)) != nil { break }
      try cluster.sockets.sleep(milliseconds: 20)
    }
    try cluster.run(drop)
    try cluster.unpublish(plan)
    try cluster.run("DROP SCHEMA IF EXISTS \(plan.database) CASCADE")
    try CopiedVersions.drop(plan, in: cluster)
    try cluster.run("DROP OWNED BY \(plan.ownName) CASCADE")
    let roles = try cluster.texts("SELECT rolname FROM pg_roles").joined().filter { $0.hasPrefix(plan.ownName + "_") }
    if !roles.isEmpty { try cluster.run("DROP ROLE " + roles.map(cluster.quoted).joined(separator: ", ")) }
  }
}
