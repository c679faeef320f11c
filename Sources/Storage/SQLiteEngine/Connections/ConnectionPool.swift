import EventLoop
import Metadata
import SQLTypes
import StorageEngine

/// `Fork.schema` of each fork of a connection. For a single fork it allocates nothing.
struct ForkSchemas: Hashable {
  /// 0: the connection has the tablet's file.
  fileprivate let main: UInt64
  private let attached: [UInt64]?

  init(_ forks: [Fork]) {
    main = forks.isEmpty ? 0 : forks[0].schema
    attached = forks.count > 1 ? forks.dropFirst().map(\.schema) : nil
  }
}

/// Opens connections to tablets and keeps idle ones for reuse.
@LoopActor
final class ConnectionPool {
  private struct Key: Hashable {
    var purpose: TabletConnection.Purpose
    var tablet: TabletID
    var schemas: ForkSchemas

    /// Each statement hashes a key twice.
    func _rawHashValue(seed: Int) -> Int {
      tablet._rawHashValue(seed: seed ^ Int(truncatingIfNeeded: schemas.main << 20))
    }
  }

  private static let maximumOpenForks = 32
  /// Idle connections to forks hold no files, only up to `TabletConnection.cacheKilobytes` of pages.
  private static let maximumIdleOnForks = 512
  /// A takeover costs a commit and the connection's cached pages. So many cost about as much as opening a connection.
  private static let takeoversPerConnection = 64

  let scanCounters = ScanCounters()
  private let workers: WorkerPool
  private let path: @Sendable (TabletID) -> String
  private let maximumIdle: Int
  private let spill: SpillStore
  private var idle: [Key: [TabletConnection]] = [:]
  private var idleCounts = (files: 0, forks: 0)
  /// Their connections are only lent until another transaction needs one. The oldest comes first.
  var openForks: [OpenFork] = []
  /// How often that has happened since the last writer was opened.
  private var takeovers = 0
  /// Incremented when a tablet is dropped, replaced or altered: older connections are not reused.
  private var lives: [TabletID: UInt64] = [:]

  init(
    workers: WorkerPool, maximumIdle: Int, spill: SpillStore, path: @escaping @Sendable (TabletID) -> String
  ) {
    self.spill = spill
    self.workers = workers
    self.maximumIdle = maximumIdle
    self.path = path
  }

  /// An idle or new connection to a tablet's file.
  func take(_ purpose: TabletConnection.Purpose, _ tablet: TabletID) async throws(EngineFailure) -> TabletConnection {
    if let connection = takeIdle(purpose, tablet) { return connection }
    let life = lives[tablet] ?? 0
    let connection = try await workers.run { [path] in
      Result { () throws(EngineFailure) in
        try TabletConnection(path: path(tablet), tablet: tablet, purpose: purpose)
      }
    }.get()
    connection.life = life
    return connection
  }

  /// The same if there is an idle one.
  func takeIdle(_ purpose: TabletConnection.Purpose, _ tablet: TabletID) -> TabletConnection? {
    takeIdle(Key(purpose: purpose, tablet: tablet, schemas: ForkSchemas([])))
  }

  /// An idle or new connection to the first fork, with the others attached.
  func take(_ purpose: TabletConnection.Purpose, _ forks: [Fork]) async throws(EngineFailure) -> TabletConnection {
    if let connection = takeIdle(purpose, forks) { return connection }
    if purpose == .writer { takeovers = 0 }
    let connection = try await workers.run { [spill] in
      Result { () throws(EngineFailure) in
        try TabletConnection(forks, purpose: purpose, spill: spill)
      }
    }.get()
    connection.scanCounters = scanCounters
    return connection
  }

  /// The same if there is an idle one.
  func takeIdle(_ purpose: TabletConnection.Purpose, _ forks: [Fork]) -> TabletConnection? {
    if purpose == .writer, openForks.count >= Self.maximumOpenForks { openForks[0].commit() }
    let key = Key(purpose: purpose, tablet: forks[0].tablet, schemas: ForkSchemas(forks))
    guard let connection = takeIdle(key) ?? takeFromOpenFork(key) else { return nil }
    for (handle, fork) in zip(connection.handles, forks) { (handle.file, handle.version) = (fork.file, fork.version) }
    return connection
  }

  /// nil also if writers have taken turns so often that another connection pays off.
  private func takeFromOpenFork(_ key: Key) -> TabletConnection? {
    guard key.purpose == .writer, let open = openForks.first(where: { $0.connection?.tablet == key.tablet }),
      takeovers < Self.takeoversPerConnection || openForks.count >= Self.maximumOpenForks / 2
    else { return nil }
    takeovers += 1
    open.commit()
    return takeIdle(key)
  }

  private func takeIdle(_ key: Key) -> TabletConnection? {
    guard let place = idle.index(forKey: key), let connection = idle.values[place].popLast() else { return nil }
    count(connection, -1)
    return connection
  }

  private func count(_ connection: TabletConnection, _ change: Int) {
    if connection.isOnForks { idleCounts.forks += change } else { idleCounts.files += change }
  }

  /// Takes back a connection. It must have no running statement.
  func give(_ connection: TabletConnection) {
    for handle in connection.handles { (handle.file, handle.version) = (nil, nil) }
    connection.overlays?.endStatement()
    guard connection.isOnForks || connection.life == lives[connection.tablet] ?? 0, !connection.isInTransaction,
      !connection.isSpent
    else { return close([connection]) }
    connection.idleSince = Loop.roughlyNow
    idle[Key(purpose: connection.purpose, tablet: connection.tablet, schemas: connection.schemas), default: []]
      .append(connection)
    count(connection, 1)
    if idleCounts.files > maximumIdle || idleCounts.forks > Self.maximumIdleOnForks { closeOne(like: connection) }
  }

  /// Closes connections that have been idle for this long.
  func closeIdle(forMilliseconds milliseconds: Int) {
    let now = Loop.now
    closeIdle { now - $0.idleSince >= UInt64(milliseconds) * 1_000_000 }
  }

  /// Makes sure that no open connection to the tablet is reused.
  func retire(_ tablet: TabletID) {
    lives[tablet, default: 0] += 1
    closeIdle { $0.tablet == tablet }
  }

  /// Closes all idle connections and returns when they are closed.
  func closeAll() async {
    let connections = idle.values.flatMap { $0 }
    idle = [:]
    idleCounts = (0, 0)
    await workers.run { for connection in connections { connection.close() } }
  }

  /// Closes connections that cannot be reused.
  func close(_ connections: [TabletConnection]) {
    guard !connections.isEmpty else { return }
    Task { await workers.run { HeavyFileWork.run { for connection in connections { connection.close() } } } }
  }

  /// If tablets are visited in turn, the one that has been idle longest is needed next. So chance decides.
  private func closeOne(like other: TabletConnection) {
    guard let key = idle.filter({ $0.value.first?.isOnForks == other.isOnForks }).keys.randomElement(),
      let connection = takeIdle(key)
    else { return }
    if idle[key]?.isEmpty == true { idle[key] = nil }
    close([connection])
  }

  private func closeIdle(where isOver: (TabletConnection) -> Bool) {
    var closing: [TabletConnection] = []
    for (key, connections) in idle {
      guard !connections.isEmpty else {
        idle[key] = nil
        continue
      }
      let over = connections.filter(isOver)
      guard !over.isEmpty else { continue }
      closing += over
      let kept = connections.filter { !isOver($0) }
      idle[key] = kept.isEmpty ? nil : kept
    }
    for connection in closing { count(connection, -1) }
    close(closing)
  }
}
