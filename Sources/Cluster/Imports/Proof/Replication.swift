import Metadata

/// One direction of an import: from the sender, which has the writes, to the receiver.
protocol Replication {
  var run: ImportRun { get }
  /// Whether the cluster is the sender.
  var isBack: Bool { get }
  /// As the source has them.
  var tables: [ImportedTable] { get }
  /// Connections in the source's dialect.
  var sender: any Database { get }
  var receiver: any Database { get }

  /// Opens another connection that writes rows as they are given.
  func connectReceiver() throws -> any Database
  /// Only one can exist at a time. Do not keep it across other work, because a server ends a stream that is not read.
  func follower() throws -> Follower
  func unpublishedTable() throws -> ImportedTable?
  /// Writes the marker into the sender's log, and then takes a snapshot there.
  func snapshot(after marker: String) throws -> Snapshot
  /// Gives the receiver's tables the rows of the workers' snapshot.
  func refill(_ tables: [ImportedTable], _ workers: Workers) throws
}

extension Replication {
  var plan: ImportPlan { run.plan }
  /// The sender's name, and the receiver's.
  var sides: [String] { isBack ? ["the cluster", "the source"] : ["the source", "the cluster"] }

  func workers(_ snapshot: Snapshot) -> Workers {
    Workers(snapshot: snapshot, sockets: run.sockets, connect: connectReceiver)
  }
}

/// From the source to the cluster.
struct InboundReplication: Replication {
  let run: ImportRun
  let sources: Sources
  let receiver: any Database
  let tables: [ImportedTable]
  var isBack: Bool { false }
  var sender: any Database { sources.primary }

  init(_ run: ImportRun) throws {
    (self.run, sources, receiver) = (run, try Sources(run.plan, run.sockets), try run.writer())
    tables = try run.control.copiedTables(of: sources.reader)
  }

  func connectReceiver() throws -> any Database { try run.writer() }

  func follower() throws -> Follower { try run.follower(sources.reader, receiver, tables) }

  func unpublishedTable() throws -> ImportedTable? { try sender.unpublished(plan, among: tables) }

  func snapshot(at server: any Database) throws -> Snapshot {
    try server.snapshot(plan, tables, readers: min(Workers.count, tables.count), isFirst: false)
  }

  func snapshot(after marker: String) throws -> Snapshot {
    try sender.send(marker: marker, plan, to: sources.reader)
    return try (sources.reader === sender ? nil : snapshotOfPrimary()) ?? snapshot(at: sources.reader)
  }

  /// A replica that has a log of its own can drift from its primary. GTIDs tell where its log has the primary's snapshot.
  private func snapshotOfPrimary() throws -> Snapshot? {
    let start = try Bookmark(plan, in: receiver).position(of: tables)
    guard let applied = start.gtids?.applied, case var snapshot = try snapshot(at: sender),
      let wanted = snapshot.position.gtids?.applied, !applied.contains(wanted)
    else {
      return nil
    }
    try sources.awaitStandby(plan)
    let (end, feed) = (try sources.reader.endOfLog(), try sources.reader.feed(plan, tables, from: start))
    while true {
      guard case .position(let position)? = try feed.next(before: end) else { continue }
      if position.gtids?.applied.contains(wanted) == true {
        snapshot.position = position
        return snapshot
      }
      if position.value >= end { return nil }
    }
  }

  func refill(_ tables: [ImportedTable], _ workers: Workers) throws {
    // The figures are those of the first copy.
    let progress = run.control.progress
    defer { run.control.change { $0 = progress } }
    try TableCopies(run, tables, workers).copy(resumes: true)
  }
}

/// From the cluster back to the source.
struct OutboundReplication: Replication {
  let run: ImportRun
  let sender: any Database
  let receiver: any Database
  /// The sender in PostgreSQL's dialect.
  let cluster: PostgresDatabase
  let tables: [ImportedTable]
  var isBack: Bool { true }

  init(_ run: ImportRun) throws {
    (self.run, receiver) = (run, try Sources(run.plan, run.sockets).primary)
    (sender, cluster) = (
      try run.targetAddress.connect(run.sockets), try PostgresDatabase(run.streamAddress, run.sockets)
    )
    tables = try run.control.copiedTables(of: receiver)
    try receiver.becomeWriter()
    try receiver.findTables(tables)
  }

  func connectReceiver() throws -> any Database {
    let source = try run.writer(to: receiver.address)
    try source.findTables(tables)
    return source
  }

  func follower() throws -> Follower { try WayBack(run).follower(from: cluster, to: receiver, tables) }

  func unpublishedTable() throws -> ImportedTable? { try cluster.unpublished(plan, among: run.streamed(tables)) }

  func snapshot(after marker: String) throws -> Snapshot {
    let bookmark = Bookmark(plan, in: sender)
    let name = (run.home.schema.map { cluster.quoted($0) + "." } ?? "") + bookmark.name
    do { try cluster.run("ALTER PUBLICATION \(plan.ownName) ADD TABLE \(name)") } catch let failure as ImportFailure {
      guard failure.cause == .duplicateObject else { throw failure }
    }
    try bookmark.write(marker: marker)
    return try sender.snapshot(plan, tables, inStreamOf: cluster)
  }

  /// One transaction for each table, so that the source never has a part of it.
  func refill(_ tables: [ImportedTable], _ workers: Workers) throws {
    // A paused manager must not write rows of its older snapshot.
    try run.takeOver(receiver, in: .cut)
    for table in tables {
      try ImportFailure.about(table.text) {
        try receiver.beginChanges()
        try receiver.run("DELETE FROM \(receiver.ownRows(of: table))")
        var lines: [UInt8] = []
        try workers.snapshot.readers[0].scan(table) { line in
          lines += line
          if lines.count > receiver.loadBytes { try receiver.load(exchange(&lines, with: []), into: table) }
        }
        if !lines.isEmpty { try receiver.load(lines, into: table) }
        try receiver.run("COMMIT")
      }
    }
  }
}
