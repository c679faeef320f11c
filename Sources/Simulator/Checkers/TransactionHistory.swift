import Coordination
import Metadata

/// What transactions did, what their clients were told, and their outcome on each shard (docs/testing/simulator.md, 13).
/// Checked during the run where possible, and as a whole at the end.
struct TransactionHistory {
  enum Status {
    case running
    /// COMMIT was requested.
    case committing
    case acknowledged
    /// Its client was told that it is rolled back, or requested that.
    case refused
    /// Its session ended before COMMIT.
    case vanished
    /// Its session ended during COMMIT: nobody was told the outcome.
    case unknown
  }

  /// A list seen by a transaction; reads of a group must be of one moment.
  struct Read {
    var group: Int
    var cell: Int
    var list: [UInt32]
    /// How many of its elements the transaction itself had appended.
    var own: Int
  }

  struct Entry {
    var name: TransactionName
    var status = Status.running
    var isRepeatableRead: Bool
    var isSerializable: Bool
    /// The writes that its client expects to last, and their shards.
    var writes: [(write: CellWrite, shard: Int)] = []
    var written: Set<Int> = []
    var id: GlobalTransactionID?
    var preparedOn: Set<Int> = []
    var committedOn: Set<Int> = []
    var abortedOn: Set<Int> = []
    var reads: [Read] = []
    var balances: [Int: Int64] = [:]
    var groups = 0
    /// The length of each list that was known to be committed when it began.
    var floors: [Int: Int]
    var committingAt: UInt64 = 0

    var appends: [(cell: Int, element: UInt32)] {
      writes.compactMap { if case .append(let element) = $0.write.change { ($0.write.cell, element) } else { nil } }
    }
    /// The marks that it set.
    var marks: [Int: UInt8] {
      writes.reduce(into: [:]) { if case .set(let mark) = $1.write.change { $0[$1.write.cell] = mark } }
    }
  }

  private(set) var entries: [Entry] = []
  private var places: [TransactionName: Int] = [:]
  /// The transaction that appends each element, by element.
  private var owners: [Int] = []
  /// Elements whose commit was reported, by list, in order of the reports.
  private var told: [Int: [UInt32]] = [:]
  /// Possible values of marks: the last reported one, and those set since by commits of unknown outcome.
  private var marks: [Int: Set<UInt8>] = [:]
  /// The first decision on each transaction, and its time.
  private(set) var decisions: [GlobalTransactionID: (outcome: TransactionOutcome, at: UInt64)] = [:]
  /// Decided but unresolved transactions, with the time of the decision.
  private(set) var unresolved: [GlobalTransactionID: UInt64] = [:]

  // Totals of the run.
  private(set) var acknowledgedCount: UInt64 = 0
  /// Of these, commits over several shards.
  private(set) var distributedCount: UInt64 = 0
  private(set) var lastDistributed: UInt64 = 0
  /// Commits over several shards: time of the request, and microseconds until they were reported.
  private var distributedCommits: [(at: UInt64, microseconds: UInt64)] = []
  private(set) var snapshotCount: UInt64 = 0
  var failures: [ShardAnswer.Failure: UInt64] = [:]
  var doubts: UInt64 = 0
  private var pathCounts: [TransactionPath: UInt64] = [:]

  var result: TransactionResult {
    var result = TransactionResult()
    result.begun = UInt64(entries.count)
    result.committed = acknowledgedCount
    result.distributed = distributedCount
    result.snapshots = snapshotCount
    result.doubts = doubts
    result.deadlocks = failures[.deadlock] ?? 0
    result.conflicts = failures[.serialization] ?? 0
    result.paths = pathCounts
    return result
  }

  // MARK: Session events

  mutating func begin(_ transaction: SimulatedTransaction) {
    places[transaction.name] = entries.count
    entries.append(
      Entry(
        name: transaction.name, isRepeatableRead: transaction.isRepeatableRead,
        isSerializable: transaction.isSerializable,
        floors: transaction.isRepeatableRead ? told.mapValues(\.count) : [:]))
  }

  mutating func nextElement() -> UInt32 {
    owners.append(-1)
    return UInt32(owners.count - 1)
  }

  /// The write may take effect from now on. It must not last unless `wrote` follows.
  mutating func sends(_ name: TransactionName, _ write: CellWrite) {
    if case .append(let element) = write.change, let place = places[name] { owners[Int(element)] = place }
  }

  mutating func wrote(_ name: TransactionName, _ write: CellWrite, on shard: Int) {
    guard write.change != .lock else { return }
    change(name) {
      $0.writes.append((write, shard))
      $0.written.insert(shard)
    }
  }

  func writeCount(_ name: TransactionName) -> Int { places[name].map { entries[$0].writes.count } ?? 0 }

  /// The client asks for ROLLBACK TO. The later writes must never commit, even if that fails.
  mutating func undo(_ name: TransactionName, keeping count: Int) {
    change(name) {
      $0.writes.removeSubrange(count...)
      $0.written = Set($0.writes.map(\.shard))
    }
  }

  mutating func renamed(_ former: TransactionName, to name: TransactionName) { places[name] = places[former] }

  /// The first of the marks that only this session sets.
  func firstMark(_ compute: Int, _ session: Int) -> Int {
    Cells.firstMark + (compute * 8 + session) * Cells.marksPerSession
  }

  /// The shard has nothing to commit for it: the write did not change anything.
  mutating func wroteNothing(_ name: TransactionName, on shard: Int) { change(name) { $0.written.remove(shard) } }
  func isAcknowledged(_ name: TransactionName) -> Bool {
    places[name].map { entries[$0].status == .acknowledged } ?? false
  }

  mutating func committing(_ name: TransactionName, at time: UInt64) {
    change(name) {
      if $0.status == .running { $0.status = .committing }
      $0.committingAt = time
    }
  }
  mutating func named(_ name: TransactionName, _ id: GlobalTransactionID) { change(name) { $0.id = id } }
  mutating func lost(_ name: TransactionName) {
    if !unheard(name) { change(name) { $0.status = .vanished } }
  }
  /// Notes that the outcome of its COMMIT stays unknown; false if it had not requested one, or was told.
  @discardableResult
  mutating func unheard(_ name: TransactionName) -> Bool {
    guard let place = places[name], entries[place].status == .committing else { return false }
    entries[place].status = .unknown
    for (cell, mark) in entries[place].marks { marks[cell, default: [0]].insert(mark) }
    return true
  }

  private mutating func change(_ name: TransactionName, _ body: (inout Entry) -> Void) {
    if let place = places[name] { body(&entries[place]) }
  }

  /// Notes that its client was told of the commit; returns a violation.
  mutating func acknowledged(_ name: TransactionName, by paths: Set<TransactionPath>, at time: UInt64) -> String? {
    guard let place = places[name] else { return nil }
    let entry = entries[place]
    entries[place].status = .acknowledged
    acknowledgedCount += 1
    for path in paths { pathCounts[path, default: 0] += 1 }
    for (cell, element) in entry.appends { told[cell, default: []].append(element) }
    for (cell, mark) in entry.marks { marks[cell] = [mark] }
    guard let id = entry.id, !entry.written.isEmpty else {
      return entry.committedOn.isSuperset(of: entry.written) ? nil : "\(name) was reported as committed, but is not"
    }
    distributedCount += 1
    lastDistributed = time
    // The time of a commit with the requests includes the statement, which may wait for a move.
    if paths.contains(.twoPhases) { distributedCommits.append((entry.committingAt, time - entry.committingAt)) }
    return decisions[id]?.outcome == .commit ? nil : "\(id) was reported as committed, but the log has not decided so"
  }

  /// Notes that its client knows that it was rolled back; returns a violation.
  mutating func refused(_ name: TransactionName) -> String? {
    guard let place = places[name] else { return nil }
    entries[place].status = .refused
    if let id = entries[place].id, decisions[id]?.outcome == .commit {
      return "\(id) was reported as rolled back, but the log has decided to commit"
    }
    return entries[place].committedOn.isEmpty ? nil : "\(name) was reported as rolled back, but is committed"
  }

  /// The lengths of the lists that are known to be committed now.
  func floors(_ cells: [Int]) -> [Int: Int] {
    cells.reduce(into: [:]) { $0[$1] = told[$1]?.count }
  }

  mutating func read(_ transaction: SimulatedTransaction, _ scope: ReadScope) -> String? {
    guard let place = places[transaction.name] else { return nil }
    // Reads of one moment: on a shard, those of a statement or a REPEATABLE READ transaction; on all if requested.
    let isWhole = scope.isOneMoment
    entries[place].groups += 1
    let number = entries[place].groups * 10
    var balances = transaction.isRepeatableRead ? entries[place].balances : [:]
    for (cell, value, shard) in scope.values {
      switch value {
      case .balance(let balance): balances[cell] = balance
      case .mark(let mark):
        let possible = entries[place].marks[cell].map { [$0] } ?? marks[cell, default: [0]]
        guard possible.contains(mark) else {
          return "\(transaction.name) sees mark \(cell) at \(mark), possible are \(possible.sorted())"
        }
      case .list(let list):
        let group = (transaction.isRepeatableRead ? 0 : number) + (isWhole ? 9 : shard)
        let own = Set(entries[place].appends.filter { $0.cell == cell }.map(\.element))
        let read = Read(group: group, cell: cell, list: list, own: list.filter(own.contains).count)
        let seenOwn = list.filter { owners[Int($0)] == place }
        guard Set(seenOwn) == own else {
          return "\(transaction.name) sees its elements \(seenOwn) in list \(cell), but has kept \(own.sorted())"
        }
        if transaction.isRepeatableRead, let before = entries[place].reads.first(where: { $0.cell == cell }),
          before.list.dropLast(before.own) != list.dropLast(read.own)
        {
          return "\(transaction.name) sees \(before.list) in list \(cell), then \(list), in REPEATABLE READ"
        }
        entries[place].reads.append(read)
        let floor = (transaction.isRepeatableRead ? entries[place].floors : scope.floors)[cell] ?? 0
        let seen = Set(list)
        if let missing = told[cell]?.prefix(floor).first(where: { !seen.contains($0) }) {
          return "\(transaction.name) does not see element \(missing) of list \(cell), whose commit was reported before"
        }
      }
    }
    guard isWhole, entries[place].writes.isEmpty else { return nil }
    if transaction.isRepeatableRead { entries[place].balances = balances }
    guard balances.count == Cells.accountCount else { return nil }
    snapshotCount += 1
    let total = balances.values.reduce(0, +)
    return total == Cells.total
      ? nil : "\(transaction.name) sees a total of \(total), which must always be \(Cells.total)"
  }

  /// The 98th percentile latency of commits over several shards since a time, ignoring at least the slowest one; 0 if
  /// there were too few. A client that first asks a member that is gone waits once.
  func commitMicroseconds(since time: UInt64) -> UInt64 {
    let all = distributedCommits.lazy.filter { $0.at >= time }.map(\.microseconds).sorted()
    return all.count < 20 ? 0 : all[min(all.count - 2, all.count * 98 / 100)]
  }

  // MARK: Log events

  /// Notes a committed record of the metadata log.
  mutating func recorded(_ event: TransactionEvent, at time: UInt64) {
    switch event {
    case .decided(let id, let outcome, _):
      decisions[id] = (outcome, time)
      unresolved[id] = time
    case .resolved(let id): unresolved[id] = nil
    case .settled, .definitionsAdded, .definitionsUndone: break
    }
  }

  mutating func committedAlone(_ name: TransactionName, on shard: Int) -> String? {
    guard let place = places[name] else { return nil }
    entries[place].committedOn.insert(shard)
    if let problem = unwanted(entries[place]) { return problem }
    return entries[place].written.count > 1 ? "\(name) commits on shard \(shard + 1) alone" : nil
  }

  mutating func prepared(name: TransactionName, _ id: GlobalTransactionID, on shard: Int) -> String? {
    guard let place = places[name] else { return nil }
    entries[place].preparedOn.insert(shard)
    return entries[place].id == id ? nil : "\(name) prepares under the name \(id), which belongs to another one"
  }

  mutating func finished(
    name: TransactionName, _ id: GlobalTransactionID, _ outcome: TransactionOutcome, on shard: Int
  ) -> String? {
    guard let place = places[name] else { return nil }
    let decision = decisions[id]?.outcome
    guard outcome == .commit else {
      entries[place].abortedOn.insert(shard)
      return decision == .commit ? "\(id) aborts on shard \(shard + 1), the log has decided to commit" : nil
    }
    entries[place].committedOn.insert(shard)
    guard decision == .commit else {
      return "\(id) commits on shard \(shard + 1), the log \(decision == nil ? "has not decided" : "decided to abort")"
    }
    if let problem = unwanted(entries[place]) { return problem }
    guard entries[place].abortedOn.isEmpty else { return "\(id) commits on one shard and aborts on another" }
    return entries[place].preparedOn.isSuperset(of: entries[place].written)
      ? nil : "\(id) commits, not all shards had prepared"
  }

  private func unwanted(_ entry: Entry) -> String? {
    switch entry.status {
    case .refused: "\(entry.name) commits, its client was told that it is rolled back"
    case .vanished: "\(entry.name) commits, its session ended before COMMIT"
    case .running: "\(entry.name) commits, nobody has asked for that"
    case .committing, .acknowledged, .unknown: nil
    }
  }

  // MARK: Final checks

  /// Checks all lists at the end of the run; returns a violation.
  func problem(_ lists: [Int: [UInt32]]) -> String? {
    var positions = [Int](repeating: -1, count: owners.count)
    for cell in lists.keys.sorted() {
      let list = lists[cell]!
      for (position, element) in list.enumerated() {
        guard positions[Int(element)] < 0 else { return "list \(cell) holds element \(element) twice" }
        positions[Int(element)] = position
        let owner = entries[owners[Int(element)]]
        guard owner.appends.contains(where: { $0.element == element }) else {
          return "element \(element) of list \(cell) was undone by \(owner.name), but is committed"
        }
      }
    }
    for entry in entries {
      if entry.status == .acknowledged, let lost = entry.appends.first(where: { positions[Int($0.element)] < 0 }) {
        return "element \(lost.element) of list \(lost.cell) was reported as committed by \(entry.name), but is lost"
      }
      if let problem = problem(of: entry, lists, positions) { return problem }
    }
    return circle(lists) ?? writeSkew(lists)
  }

  /// Checks what one transaction saw.
  private func problem(of entry: Entry, _ lists: [Int: [UInt32]], _ positions: [Int]) -> String? {
    var seen: [Int: [(cell: Int, count: Int)]] = [:]
    for read in entry.reads {
      let list = read.list.dropLast(read.own)
      let final = lists[read.cell] ?? []
      guard final.starts(with: list) else {
        return "\(entry.name) sees \(read.list) in list \(read.cell), which ended as \(final)"
      }
      seen[read.group, default: []].append((read.cell, list.count))
      let isFirst = read.own == 0
      if entry.isRepeatableRead, isFirst, let own = entry.appends.first(where: { $0.cell == read.cell }),
        positions[Int(own.element)] >= 0, positions[Int(own.element)] != list.count
      {
        return
          "\(entry.name) reads \(list.count) elements of list \(read.cell), and writes after \(positions[Int(own.element)])"
      }
    }
    for group in seen.keys.sorted() {
      // Of another transaction, reads of one moment must see all writes or none.
      var isSeen: [Int: Bool] = [:]
      for (cell, count) in seen[group]! {
        for (position, element) in (lists[cell] ?? []).enumerated() {
          let owner = owners[Int(element)]
          guard owner >= 0, entries[owner].name != entry.name else { continue }
          if isSeen[owner, default: position < count] != (position < count) {
            return "\(entry.name) sees half of what \(entries[owner].name) wrote"
          }
          isSeen[owner] = position < count
        }
      }
    }
    return nil
  }

  /// Finds a cycle of transactions that each overwrote or read the previous one's writes (Adya's G0 and G1c).
  private func circle(_ lists: [Int: [UInt32]]) -> String? {
    var edges = [[Int]](repeating: [], count: entries.count)
    for cell in lists.keys.sorted() {
      let list = lists[cell]!
      for (one, other) in zip(list, list.dropFirst()) {
        let (from, to) = (owners[Int(one)], owners[Int(other)])
        if from != to { edges[from].append(to) }
      }
    }
    for (reader, entry) in entries.enumerated() where !entry.committedOn.isEmpty {
      for read in entry.reads {
        guard let last = read.list.dropLast(read.own).last else { continue }
        let owner = owners[Int(last)]
        if owner != reader { edges[owner].append(reader) }
      }
    }
    return cycle(in: edges)
  }

  /// Finds a cycle among committed SERIALIZABLE transactions, where a reader also precedes the writes that it has missed (Adya's G2).
  /// Reads count even after ROLLBACK TO, as in PostgreSQL.
  private func writeSkew(_ lists: [Int: [UInt32]]) -> String? {
    var edges = [[Int]](repeating: [], count: entries.count)
    func writers(_ elements: some Sequence<UInt32>) -> [Int] {
      elements.map { owners[Int($0)] }.filter { entries[$0].isSerializable }
    }
    func add(_ from: Int?, _ to: Int?) { if let from, let to, from != to { edges[from].append(to) } }
    for cell in lists.keys.sorted() {
      let order = writers(lists[cell]!)
      for (from, to) in zip(order, order.dropFirst()) { add(from, to) }
    }
    for (reader, entry) in entries.enumerated()
    where entry.isSerializable && (entry.status == .acknowledged || !entry.committedOn.isEmpty) {
      for read in entry.reads {
        let seen = read.list.dropLast(read.own)
        add(writers(seen).last, reader)
        add(reader, writers(lists[read.cell, default: []].dropFirst(seen.count)).first)
      }
    }
    return cycle(in: edges).map { $0 + ", in SERIALIZABLE" }
  }

  private func cycle(in edges: [[Int]]) -> String? {
    // 0: not visited; 1: on the path; 2: done.
    var marks = [UInt8](repeating: 0, count: entries.count)
    for start in entries.indices where marks[start] == 0 {
      var path: [(place: Int, next: Int)] = [(start, 0)]
      marks[start] = 1
      while let top = path.last {
        guard top.next < edges[top.place].count else {
          marks[top.place] = 2
          path.removeLast()
          continue
        }
        path[path.count - 1].next += 1
        let place = edges[top.place][top.next]
        if marks[place] == 1 { return "\(entries[top.place].name) comes before and after \(entries[place].name)" }
        guard marks[place] == 0 else { continue }
        marks[place] = 1
        path.append((place, 0))
      }
    }
    return nil
  }
}

/// The results of one statement.
struct ReadScope {
  var values: [(cell: Int, value: Cell, shard: Int)] = []
  let floors: [Int: Int]
  /// Whether all its reads are of one moment, on any shards.
  let isOneMoment: Bool

  init(_ history: TransactionHistory, _ cells: [Int], isOneMoment: Bool) {
    floors = history.floors(cells)
    self.isOneMoment = isOneMoment
  }
}
