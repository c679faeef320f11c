import Metadata

/// Shows that both sides are equal, while the application keeps writing. `docs/design/imports.md` has the argument.
struct Proof {
  /// A snapshot waits for open transactions. The operator gets an answer instead of a cutover at some later time.
  private static let snapshotMilliseconds = 30_000
  /// How many differences a message describes.
  private static let shownCount = 3

  private let replication: any Replication
  /// The sender's.
  private let schema: Schema
  /// Of the compared rows; the smallest table first.
  private(set) var sizes: [(table: ImportedTable, bytes: UInt64)] = []
  private var control: ImportControl { replication.run.control }
  private var sides: [String] { replication.sides }

  /// Compares the schemas.
  init(_ replication: any Replication) throws {
    let (plan, tables, isBack) = (replication.plan, replication.tables, replication.isBack)
    (self.replication, schema) = (replication, try replication.sender.schema(plan, tables))
    let received = try replication.receiver.schema(plan, tables)
    let stored = try SchemaBaselines(plan, in: isBack ? replication.sender : replication.receiver).load()
    let baselines =
      stored.map { isBack ? ($0.cluster, $0.source) : ($0.source, $0.cluster) }
      ?? (schema.assumedBaseline(copy: received), received.baseline)
    let differences = schema.differences(at: received, baselines: baselines, comparesLocal: !isBack)
    guard differences.isEmpty else {
      let text = Self.list(
        differences.map {
          $0.object
            + ($0.isOnBothSides
              ? " is defined differently on the two sides" : " was \($0.change) in \(sides[$0.isAtSender ? 0 : 1])")
        })
      if !isBack, differences.contains(where: \.isAtSender) { throw ImportFailure(text, .copyAgain) }
      let advice =
        differences.contains(where: \.isOnBothSides)
        ? "Define it in the cluster with the text that the source shows, or drop it on both sides"
        : "Undo that, or do the same on the other side"
      throw ImportFailure("\(text). \(advice)")
    }
    try checkPublication()
  }

  /// Proves all, catches up again, and records the proof, which begins the phase `cutting` or `reversing`.
  ///
  /// A difference pauses the import. Any other failure gives the cutover up.
  static func beginCutover(_ replication: any Replication, comparePrivileges: () throws -> Void) throws -> Proof {
    let run = replication.run
    var proof: Proof
    let record: Import.Proof
    do {
      proof = try Proof(replication)
      try comparePrivileges()
      record = try proof.compareRowsAfterMarker()
    } catch let failure as ImportFailure where failure.remedy == .retry {
      throw ImportFailure(failure.description, .askAgain)
    }
    try run.follow(replication.follower(), in: replication.isBack ? .cut : .ready) { true }
    try run.control.report(replication.isBack ? .reversing : .cutting, outcome: .proved(record))
    return proof
  }

  private mutating func compareRowsAfterMarker() throws -> Import.Proof {
    var record = Import.Proof()
    record.marker = UInt64.random(in: 1...UInt64.max)
    let snapshot = try control.sockets.limited(toMilliseconds: Self.snapshotMilliseconds) {
      try replication.snapshot(after: "\(record.marker)")
    }
    guard let snapshot else {
      throw ImportFailure(
        "\(sides[0]) gave no snapshot within 30 s; look for a long transaction or a lagging standby", .retry)
    }
    let result = try compareRows(in: snapshot, marker: "\(record.marker)")
    sizes = result.sizes
    record.position = snapshot.position.gtids?.applied.text ?? "\(snapshot.position.value)"
    (record.tables, record.rows) = (UInt32(replication.tables.count), result.total.rows)
    (record.rowsChecksum, record.schemaChecksum) = (result.total.sum, schema.checksum)
    return record
  }

  /// - Parameter marker: the log must have it before the snapshot.
  @discardableResult
  func compareRows(in snapshot: Snapshot, marker: String? = nil) throws -> TableComparison.Result {
    do {
      let follower = try replication.follower()
      try follower.finish(at: snapshot.position.value)
      guard marker == nil || follower.marker == marker else {
        throw ImportFailure(
          "a marker that was written in \(sides[0]) has not come through its log; remove the filter that leaves the database out",
          .copyAgain)
      }
    }
    let result = try TableComparison(control, replication.workers(snapshot), sides: sides).compare(replication.tables)
    guard result.differences.isEmpty else {
      throw ImportFailure(
        Self.list(result.differences.map { "\($0.table.text): \($0.text)" }),
        .resync(result.differences.map(\.table.fullName)))
    }
    return result
  }

  /// Its result must hold while writes are stopped. Not all DDL shows in the log.
  func checkSchemaAgain() throws {
    let sender = replication.sender
    let now = try sender.schema(replication.plan, replication.tables)
    let changes = now.changes(since: schema)
    guard changes.isEmpty else { throw ImportFailure(Self.list(changes.map { "\($0) has changed since the proof" })) }
    if let table = try sender.unpublished(replication.plan, among: replication.tables) {
      throw failure(unpublished: table)
    }
  }

  private func checkPublication() throws {
    if let table = try replication.unpublishedTable() { throw failure(unpublished: table) }
  }

  private func failure(unpublished table: ImportedTable) -> ImportFailure {
    ImportFailure(
      "the publication \(replication.plan.ownName) in \(sides[0]) lacks changes of \(table.text)", .copyAgain)
  }

  static func list(_ texts: [String]) -> String {
    texts.prefix(shownCount).joined(separator: "; ")
      + (texts.count > shownCount ? "; and \(texts.count - shownCount) more" : "")
  }
}
