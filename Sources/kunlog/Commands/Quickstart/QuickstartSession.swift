import ArgumentParser
import CommandSupport
import Console
import Deployment
import EventLoop
import FoundationEssentials
import Glibc
import Metadata
import MetadataClient
import Passwords
import PostgresWire
import Reports

/// A running quick start: starts the processes, registers them in the log, waits until psql can connect, shows a table,
/// and stops everything on request.
@LoopActor
final class QuickstartSession {
  private let directory: ClusterDirectory
  private var layout: ClusterLayout
  private let isInTerminal: Bool
  private let supervisor: Supervisor
  private var events: [String] = []
  private var isStopping = false
  private var layoutTimer: LoopTimer?
  private var stopWaiter: CheckedContinuation<Void, Never>?

  init(directory: ClusterDirectory, layout: ClusterLayout, isInTerminal: Bool) {
    self.directory = directory
    self.layout = layout
    self.isInTerminal = isInTerminal
    supervisor = Supervisor(layout: layout, directory: directory)
  }

  func run(password: QuickstartPassword, consolePort: Int?, mysqlShards: QuickstartMySQLShards, writesToLog: Bool)
    async throws
  {
    let lock = try lockDirectory()
    try directory.writePID(getpid(), name: "supervisor")
    unlink(directory.readyFile)
    supervisor.onEvent = { [weak self] in self?.note($0) }
    let signals = [SIGINT, SIGTERM, SIGHUP].map { signal in
      SignalHandler(signal) { [weak self] in self?.askToStop() }
    }
    defer {
      for signal in signals { signal.cancel() }
      unlink(directory.readyFile)
      directory.removePID("supervisor")
      withExtendedLifetime(lock) {}
    }
    var metadata = MetadataClient.Configuration(
      endpoints: try directory.metaEndpoints(), tls: tls, principal: "quickstart", clusterID: layout.clusterIdentity)
    // The client also serves the console.
    (metadata.endpointsFile, metadata.readsOlderVerifiers) = (directory.metaEndpointsFile, false)
    let client = MetadataClient(metadata)
    var console: ConsoleServer?
    defer {
      console?.close()
      client.stop()
    }
    do {
      say("Starting \(layout.supervised.count) processes in \(directory.path) …")
      // Remote clients must not get in before the default password is replaced.
      try supervisor.startAll(exceptRole: layout.acceptsRemoteClients == true ? "compute" : nil)
      client.start()
      try await register(client)
      let hasNewShards = try await add(mysqlShards, client)
      let origin = try await password.apply(client, layout: layout, directory: directory)
      try supervisor.startAll()
      try await becomeReady(client, hasNewShards: hasNewShards)
      try Data().write(to: URL(filePath: directory.begunFile))
      console = try await QuickstartConsole(directory: directory).start(
        client, remoteHost: layout.clientHost, port: consolePort)
      try Data(origin.rawValue.utf8).write(to: URL(filePath: directory.readyFile), options: .atomic)
      watchLayout()
      say(QuickstartGreeting.text(layout: layout, directory: directory, isDetached: false, logsIn: !writesToLog))
      if isInTerminal { try await showTable(ClusterProbe(client: client, tls: tls)) }
    } catch is StopRequest {
    } catch {
      say("The quick start failed: \(error)\nLogs: \(directory.path)/log/")
      await supervisor.stopAll()
      throw ExitCode(1)
    }
    await untilStopped()
    layoutTimer?.cancel()
    say("Stopping …")
    // Stop the client before the nodes, so that it does not report their end.
    client.stop()
    await supervisor.stopAll()
    say("Stopped. The data stays in \(directory.path).")
  }

  /// Starts processes added to the layout (`kunlog shard add`, `storage add`, `compute add`), and stops those removed.
  private func watchLayout() {
    layoutTimer = LoopTimer(everyMilliseconds: 500) { [weak self] in
      guard let self, let layout = try? directory.loadLayout(), layout != self.layout else { return }
      self.layout = layout
      supervisor.follow(layout)
    }
  }

  private struct StopRequest: Error {}

  private func lockDirectory() throws -> DirectoryLock {
    do {
      return try DirectoryLock(directory.path)
    } catch {
      throw ValidationError("\(error) Stop the quick start that uses it, or choose another --data.")
    }
  }

  private func askToStop() {
    isStopping = true
    stopWaiter?.resume()
    stopWaiter = nil
  }

  private func untilStopped() async {
    guard !isStopping else { return }
    await withCheckedContinuation { stopWaiter = $0 }
  }

  private var tls: TLSConfiguration {
    directory.tls("operator")
  }

  /// Registers all nodes in the metadata log.
  private func register(_ client: MetadataClient) async throws {
    let verifier = RoleVerifier.make(password: Bootstrap.password)
    try await Bootstrap(layout: layout, client: client, role: Bootstrap.role, roleVerifier: verifier).run()
  }

  /// Adds MySQL shards until there are as many as asked for. Returns whether it added any.
  private func add(_ wanted: QuickstartMySQLShards, _ client: MetadataClient) async throws -> Bool {
    guard let program = layout.mysqld, layout.ownMySQLShards.count < wanted.count else { return false }
    try await client.catchUp(timeoutMilliseconds: 30_000)
    try MySQLShardSetup.checkLevel(client.image)
    say("Initializing MySQL servers with \(program) …")
    let mysql = QuickstartMySQL(directory)
    try await mysql.initialize(with: program)
    for _ in layout.ownMySQLShards.count..<wanted.count {
      if isStopping { throw StopRequest() }
      try await QuickstartGrowth(supervising: directory).addOwnMySQLShard(servers: wanted.servers, client.image)
    }
    try mysql.removeTemplate()
    layout = try directory.requireLayout()
    supervisor.follow(layout)
    try await register(client)
    try await client.catchUp(timeoutMilliseconds: 30_000)
    return true
  }

  /// Waits until each compute node accepts clients and each shard has a leader.
  private func becomeReady(_ client: MetadataClient, hasNewShards: Bool) async throws {
    for process in layout.processes {
      // A draining node accepts no clients.
      guard let port = process.postgresPort,
        client.image.nodes[NodeID(rawValue: process.nodeID)].map({ $0.drainSeconds == nil }) ?? true,
        !client.image.removedNodes.contains(NodeID(rawValue: process.nodeID))
      else { continue }
      while true {
        if isStopping { throw StopRequest() }
        if let connection = try? await Connection.connect(
          host: process.host, port: port, tls: nil, timeoutMilliseconds: 500)
        {
          connection.close()
          break
        }
        try await loopSleep(milliseconds: 10)
      }
    }
    try await awaitLeaders(client)
    if access(directory.begunFile, F_OK) != 0 { try await awaitRetiredEpochs(client) }
    try await awaitPrimaries(client, areNew: hasNewShards)
  }

  /// A restored cluster serves only once the epochs of the original's compute nodes are retired.
  private func awaitRetiredEpochs(_ client: MetadataClient) async throws {
    let deadline = Loop.now + 30_000_000_000
    while Loop.now < deadline, case let image = client.image,
      !image.epochs.fences.isEmpty || image.epochs.live.contains(where: { image.nodes[$0.loop.loopOwner] == nil })
    {
      if isStopping { throw StopRequest() }
      try await loopSleep(milliseconds: 20)
    }
  }

  /// After a restart it gives up soon: a cluster must also start with a shard that needs repair.
  private func awaitLeaders(_ client: MetadataClient) async throws {
    let probe = ClusterProbe(client: client, tls: tls)
    defer { probe.close() }
    let seconds: UInt64 = access(directory.begunFile, F_OK) == 0 ? 3 : 30
    let deadline = Loop.now + seconds * 1_000_000_000
    while Loop.now < deadline,
      await probe.report(timeoutMilliseconds: 500).shards.contains(where: { $0.leader == nil && $0.term == nil })
    {
      if isStopping { throw StopRequest() }
      try await loopSleep(milliseconds: 20)
    }
  }

  /// MySQL servers take longer to start than nodes. Only new shards must serve: an older one may need repair.
  private func awaitPrimaries(_ client: MetadataClient, areNew: Bool) async throws {
    let probe = ClusterProbe(client: client, tls: tls)
    defer { probe.close() }
    let deadline = Loop.now + (areNew ? 180 : 30) * 1_000_000_000
    for shard in layout.ownMySQLShards where client.image.shards[ShardID(rawValue: shard)] != nil {
      while true {
        if isStopping { throw StopRequest() }
        let report = await probe.report(timeoutMilliseconds: 500, of: ShardID(rawValue: shard))
        if report.shards.first?.leader != nil, report.nodes.allSatisfy({ $0.mysql?.isReplicating == true }) { break }
        guard Loop.now < deadline else {
          let text = (["Shard \(shard) is not ready:"] + report.serverLines(of: shard)).joined(separator: "\n")
          if areNew { throw CommandFailure(description: text) }
          say(text)
          break
        }
        try await loopSleep(milliseconds: 100)
      }
    }
  }

  /// Redraws the cluster's state until asked to stop.
  private func showTable(_ probe: ClusterProbe) async throws {
    defer { probe.close() }
    while !isStopping {
      let report = await probe.report()
      var text = report.table
      if !events.isEmpty { text += "\n\n" + events.suffix(5).joined(separator: "\n") }
      text += "\n\n" + QuickstartGreeting.text(layout: layout, directory: directory, isDetached: false, logsIn: true)
      // Move the cursor home, erase the rest of each line, then everything below.
      let lines = text.split(separator: "\n", omittingEmptySubsequences: false).map { $0 + "\u{1b}[K" }
      write("\u{1b}[H" + lines.joined(separator: "\n") + "\n\u{1b}[J")
      for _ in 0..<10 where !isStopping { try await loopSleep(milliseconds: 100) }
    }
    write("\n")
  }

  private func note(_ event: String) {
    events.append(event)
    if events.count > 100 { events.removeFirst(50) }
    // In a terminal, the table shows them once the cluster is ready.
    if !isInTerminal || layoutTimer == nil { say(event) }
  }

  private func say(_ line: String) { write(line + "\n") }

  private func write(_ text: String) { StandardStream.output.write(text) }
}
