import Metadata
import StreamFormats

/// Finds the binlog positions of snapshots on MySQL, which does not report them.
///
/// Transactions become visible in the order of the binlog. So a snapshot ends at one of the few transactions that were committed
/// while it was opened, and the rows that they changed show at which.
final class SnapshotSearch {
  private struct Row: Hashable {
    var table: Int
    var line: [UInt8]
  }

  private struct Transaction {
    var start: LogPosition
    var changes: [(table: Int, change: SourceChange)] = []
    /// Whether `changes` is incomplete.
    var isOpaque = false
    var tables: Set<Int> = []
  }

  private static let maximumChanges = 5000
  private static let witnessesPerTransaction = 4
  private static let attemptsPerLock = 8
  private static let maximumLocks = 8

  private let database: MySQLDatabase
  private let plan: ImportPlan
  private let tables: [ImportedTable]
  private let commitsInOrder: Bool
  /// The names of the tables that foreign keys change, which the binlog does not show.
  private let children: Set<String>
  private var feed: (any ChangeFeed)?
  private var reached = LogPosition(0)
  /// The transactions up to `reached` that change imported tables, and that a new snapshot may lack.
  private var window: [(transaction: Transaction, end: LogPosition)] = []
  /// The tables of the transactions that could not be told apart, and how often that has happened.
  private var undecided = (tables: Set<Int>(), attempts: 0)

  init(_ database: MySQLDatabase, _ plan: ImportPlan, _ tables: [ImportedTable]) throws {
    (self.database, self.plan, self.tables) = (database, plan, tables)
    commitsInOrder = try database.text("SELECT @@binlog_order_commits") == "1"
    children = Set(
      try database.texts(
        """
        SELECT table_name FROM information_schema.referential_constraints WHERE constraint_schema = database()
          AND (update_rule NOT IN ('RESTRICT', 'NO ACTION') OR delete_rule NOT IN ('RESTRICT', 'NO ACTION'))
        """
      ).joined())
  }

  /// - Parameter begin: starts the readers' transactions.
  /// - Returns: nil for a reader whose position is not certain.
  func positions(of readers: [MySQLDatabase], begin: () throws -> Void) throws -> [LogPosition?] {
    let holders = try undecided.attempts < Self.attemptsPerLock ? [] : lock(exchange(&undecided, with: ([], 0)).tables)
    guard let visible = try visiblePosition() else { return readers.map { _ in nil } }
    try begin()
    let end = try database.endOfLog()
    for holder in holders { try holder.run("UNLOCK TABLES") }
    if feed == nil { (feed, reached) = (try database.feed(plan, tables, from: visible), visible) }
    try read(from: visible, before: end)
    let (histories, chosen, keys) = witnesses()
    let candidates = try readers.map { reader in
      let seen = try lookUp(keys, reader)
      // A row that the binlog does not have was changed without logging, or is written differently there.
      let unreliable = Set(seen.filter { histories[$0] == nil }.map(\.table))
      let evidence = chosen.filter { !unreliable.contains($0.table) }.map { (histories[$0], seen.contains($0)) }
      return (0...window.count).filter { count in evidence.allSatisfy { $0?.exists(after: count) == $1 } }
    }
    for counts in candidates where counts.count > 1 {
      for place in counts[0]..<counts[counts.count - 1] { undecided.tables.formUnion(window[place].transaction.tables) }
    }
    if candidates.contains(where: { $0.count > 1 }) { undecided.attempts += 1 }
    return candidates.map { $0.count != 1 ? nil : $0[0] < window.count ? window[$0[0]].transaction.start : reached }
  }

  /// A position before which all transactions are visible. The end of the binlog is none: it is written before the commit.
  private func visiblePosition() throws -> LogPosition? {
    let server = try database.serverID
    if let gtids = try database.loggedGTIDs() {
      return LogPosition(0, server: server, gtids: .init(applied: gtids, restart: gtids))
    }
    let end = LogPosition(try database.endOfLog(), server: server)
    // A transaction counts in one of the two from its write to the binlog until its commit.
    let anonymous = try database.texts("SHOW GLOBAL STATUS LIKE 'Ongoing_anonymous_transaction_count'")
    if try anonymous.first?.last == "0" && database.text("SELECT @@global.gtid_owned").isEmpty { return end }
    guard commitsInOrder, plan.standby.isEmpty, try database.text("SELECT @@sql_log_bin") == "1" else { return nil }
    // This changes nothing, but it is logged, and so commits after them.
    try database.run("DROP \(MySQLDatabase.mark) PROCEDURE IF EXISTS \(plan.ownName)")
    return end
  }

  private func read(from visible: LogPosition, before limit: UInt64) throws {
    func isVisible(_ end: LogPosition) -> Bool {
      end.value <= visible.value || end.gtids.flatMap { visible.gtids?.applied.contains($0.applied) } == true
    }
    window.removeAll { isVisible($0.end) }
    var open = Transaction(start: reached)
    while reached.value < limit {
      switch try feed?.next(before: limit) {
      case .change(let table, let change)?:
        open.tables.insert(table)
        if open.changes.count < Self.maximumChanges {
          open.changes.append((table, change))
        } else {
          open.isOpaque = true
        }
      case .truncate(let table)?, .gap(let table, _)?:
        open.tables.insert(table)
        open.isOpaque = true
      case .position(let position)?:
        if !open.tables.isEmpty, !isVisible(position) { window.append((open, position)) }
        (reached, open) = (position, Transaction(start: position))
      default: break
      }
    }
  }

  /// Chooses a few rows of each transaction. A row can testify if it has a key, and the window has all its changes.
  private func witnesses() -> (histories: [Row: RowHistory], chosen: Set<Row>, keys: [Int: Set<String>]) {
    var (histories, keys) = ([Row: RowHistory](), [Int: Set<String>]())
    let transactions = window.map(\.transaction)
    guard commitsInOrder else { return ([:], [], [:]) }
    let opaque = Set(transactions.filter(\.isOpaque).flatMap(\.tables))
    let cascades = transactions.contains { $0.isOpaque || $0.changes.contains(where: \.change.cascades) }
    var chosen = Set<Row>()
    for (number, transaction) in transactions.enumerated() {
      var images: [(row: Row, fields: [Field])] = []
      for (place, change) in transaction.changes {
        let table = tables[place]
        guard !table.key.isEmpty, !opaque.contains(place), !cascades || !children.contains(table.name) else { continue }
        for case (let fields?, let exists) in [(change.old, false), (change.new, true)] {
          let row = row(fields, of: place)
          histories[row, default: RowHistory()].add(exists: exists, in: number)
          images.append((row, fields))
        }
      }
      for (row, fields) in images.filter({ histories[$0.row]?.isChanged(by: number) == true })
        .prefix(Self.witnessesPerTransaction)
      {
        let columns = tables[row.table].stored
        let tests = tables[row.table].key.map {
          database.quoted(columns[$0].name) + " = "
            + String(decoding: database.literal(fields[$0], of: columns[$0]), as: UTF8.self)
        }
        keys[row.table, default: []].insert(tests.joined(separator: " AND "))
        chosen.insert(row)
      }
    }
    return (histories, chosen, keys)
  }

  /// Leaves out JSON, whose text the binlog does not have.
  private func row(_ fields: [Field], of place: Int) -> Row {
    let plain = zip(fields, tables[place].stored).map { $1.type == "json" ? nil : $0 }
    return Row(table: place, line: database.line(plain, of: tables[place]))
  }

  private func lookUp(_ keys: [Int: Set<String>], _ reader: MySQLDatabase) throws -> Set<Row> {
    var seen = Set<Row>()
    for (place, tests) in keys {
      let rows = tables[place].restricted(to: tests.joined(separator: " OR "))
      try reader.reading(rows) { try reader.rows(of: rows) { seen.insert(row($0, of: place)) } }
    }
    return seen
  }

  /// Pauses the writes to tables whose rows cannot testify, as far as that is possible within a second. Each lock has its own
  /// connection, so the server finds no deadlock for which it would abort a transaction of the application.
  private func lock(_ places: Set<Int>) throws -> [MySQLDatabase] {
    let names = places.shuffled().prefix(Self.maximumLocks).map { database.name(of: tables[$0]) }
    let holders = try names.map { _ in try MySQLDatabase(database.address, database.sockets) }
    // The server ends the connection of a manager that is paused while it has the lock.
    for holder in holders { try holder.run("SET wait_timeout = 2") }
    for (holder, name) in zip(holders, names) { try holder.connection.send("LOCK TABLES \(name) READ") }
    return holders.filter { (try? $0.connection.awaitResult()) != nil }
  }
}

/// When a row with certain values appeared and disappeared in a series of transactions.
private struct RowHistory {
  private var steps: [(transaction: Int, exists: Bool)] = []

  mutating func add(exists: Bool, in transaction: Int) { steps.append((transaction, exists)) }

  /// After the first `count` transactions. Its key is unique, so a row that appears did not exist before.
  func exists(after count: Int) -> Bool { steps.last { $0.transaction < count }?.exists ?? !steps[0].exists }

  func isChanged(by transaction: Int) -> Bool { exists(after: transaction) != exists(after: transaction + 1) }
}
