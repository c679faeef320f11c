import SQLTypes

/// The rows that the lookups of one execution have found, and the lookups that its last dry run has missed.
///
/// All work is charged in fetched rows. Once it has cost as much as the ordinary plan would, that takes over.
package struct LookupRounds: Sendable {
  private static let runCost = 100.0
  private static let fragmentCost = 24.0
  private static let rowCost = 2.0
  /// For a row that a dry run reads.
  private static let visitCost = 0.1
  private static let maximumBytes = 64 << 20
  /// A round takes no further lookup once its requests have this size.
  private static let roundBytes = 2 << 20
  /// What the first page of each tablet has beyond the LIMIT.
  private static let spareRows = 8
  private static let pageGrowth = 4
  /// The last run needs rows that the dry runs did not.
  package static let changedValue = SQLError(
    .featureNotSupported, "changing a value by which a running query looks up rows is not supported",
    hint: "Set \(Rule.lookUpRows.settingName) to off.")
  private static let tooCostly = SQLError(.programLimitExceeded, "lookups cost more than their tables")

  /// The arguments are encoded, because texts must be compared by their bytes.
  private struct Key: Hashable {
    var lookup: Int
    var arguments: [UInt8]
  }

  /// One fragment of a round.
  private struct Fetch {
    var key: Key
    var columnCount: Int
    var limit = 0
    var rows: [Int] = []
  }

  private struct OpenPages {
    var keys: Set<Key> = []
    var incomplete: [(key: Key, arguments: [StoredValue])] = []
  }

  private let lookups: BoundLookups
  private let languages: LanguageOrder
  private var budget: Double
  private var sizeBytes = 0
  /// Row after row.
  private var values: [StoredValue] = []
  /// Where each row begins in `values`.
  private var found: [Key: [Int]] = [:]
  private var missed: [(key: Key, arguments: [StoredValue])] = []
  private var missedKeys: Set<Key> = []
  private var round: [Fetch] = []
  /// The limit of each tablet, for pages that have grown.
  private var pageRows: [Key: Int] = [:]
  /// The pages that further rows may follow.
  private var incomplete: Set<Key> = []
  /// By lookup, the pages that its query has read for the current outer row.
  private var openPages: [Int: OpenPages] = [:]
  private var boundaries: [Int: PageBoundary<Key>] = [:]
  /// Whether this run has asked for rows that were never fetched. It may then reach the end of a page that is large enough.
  private var lacksRows = false
  /// See `LaterBranches`.
  private var fetchedBranches: Set<Int> = []
  private var missedBranch: Int?
  private var calls = RecordedCalls()
  /// Whether the run is not dry.
  package private(set) var isDone = false
  /// The ordinary plan may also run without any dry run.
  private var hasRunDry = false

  package init(_ lookups: BoundLookups, languages: @escaping LanguageOrder) {
    (self.lookups, self.languages, budget) = (lookups, languages, Double(lookups.plan.budgetRows))
  }

  package var isExhausted: Bool { budget < 0 || sizeBytes + calls.sizeBytes > Self.maximumBytes }
  package var missedLookup: Int? { missed.first?.key.lookup }

  // MARK: Runs

  package mutating func beginDryRun(inputRows: Int) {
    (missed, missedKeys, isDone) = ([], [], false)
    (openPages, lacksRows, hasRunDry) = ([:], false, true)
    budget -= Self.runCost
    charge(rows: inputRows)
    calls.rewind()
  }

  package mutating func beginLastRun() {
    (isDone, openPages) = (true, [:])
    calls.rewind()
  }

  /// Keeps only the recorded calls, for the run of the ordinary plan.
  package mutating func abandon() {
    (values, found, missed, missedKeys, round) = ([], [:], [], [], [])
    beginLastRun()
  }

  /// See `RecordedCalls`.
  package mutating func replay(_ call: [StoredValue], fresh: StoredValue) throws(SQLError) -> StoredValue {
    guard isDone || !isExhausted else { throw Self.tooCostly }
    return calls.replay(call, fresh: fresh, isLastRun: isDone)
  }

  /// What an earlier run has got from this call of a routine.
  package func result(ofRoutine call: [StoredValue]) -> StoredValue? { calls.result(of: call) }

  package mutating func note(_ result: StoredValue, ofRoutine call: [StoredValue]) {
    if hasRunDry, !isDone { calls.note(result, of: call) }
  }

  package mutating func charge(rows: Int) { budget -= Double(rows) * Self.visitCost }

  /// Where the lookup's rows begin, as a JSON array. It is empty if they are not fetched yet.
  package mutating func rows(of lookup: Int, _ arguments: [StoredValue]) throws(SQLError) -> String {
    let key = Key(lookup: lookup, arguments: RowCodec.encode(arguments))
    let rows = found[key]
    let page = lookups.plan.lookups[lookup].page
    if page?.isInnerLoop == true {
      try pageEnded(of: lookup)
      pageBegan(of: lookup)
    }
    if rows == nil { lacksRows = true }
    if let page, page.boundary == nil, openPages[lookup, default: OpenPages()].keys.insert(key).inserted {
      if incomplete.contains(key) { openPages[lookup]?.incomplete.append((key, arguments)) }
      // The rows of one page could be sorted after those that another one lacks.
      if !page.order.isEmpty, openPages[lookup]?.keys.count != 1 { try pageEnded(of: lookup) }
    }
    if isDone {
      guard let rows else { throw Self.changedValue }
      return Self.json(rows)
    }
    charge(rows: 1 + (rows?.count ?? 0) + key.arguments.count / 100)
    // The first pages may put the boundary before all others.
    let batch = page?.boundary.map { 1 + Self.pageGrowth * (boundaries[$0]?.fetchedPages ?? 0) } ?? .max
    // The arguments of other lookups may be wrong from the first miss on.
    if rows == nil, missedLookup ?? lookup == lookup, missed.count < batch, missedKeys.insert(key).inserted {
      missed.append((key, arguments))
      sizeBytes += 2 * key.arguments.count + 100
      // Shards read arrays as JSON, where SQLite ends a text at a zero byte.
      let isUnfit = arguments.contains { $0.textValue?.utf8.contains(0) == true }
      if isUnfit || lookups.plan.lookups[lookup].isSkipped || Double(missed.count) * Self.fragmentCost > budget {
        budget = -1
      }
    }
    guard !isExhausted else { throw Self.tooCostly }
    return Self.json(rows ?? [])
  }

  /// The lookup's query starts again, for another outer row.
  package mutating func pageBegan(of lookup: Int) { openPages[lookup] = nil }

  /// The query has read all that the lookup's pages give, and wants more.
  package mutating func pageEnded(of lookup: Int) throws(SQLError) {
    guard let pages = openPages[lookup]?.incomplete, !pages.isEmpty else { return }
    guard !isDone else { throw Self.changedValue }
    guard !lacksRows, missedLookup ?? lookup == lookup else { return }
    openPages[lookup]?.incomplete = []
    for page in pages where missedKeys.insert(page.key).inserted { missed.append(page) }
  }

  /// The query has reached one of the `LaterBranches`. After a missed lookup, it may have done so only for lack of rows.
  package mutating func branchBegan(_ branch: Int) throws(SQLError) {
    guard !fetchedBranches.contains(branch) else { return }
    if missed.isEmpty { missedBranch = branch }
    throw Self.changedValue
  }

  /// The branch whose inputs the caller must fetch before the next run.
  package mutating func takeMissedBranch() -> Int? {
    missedBranch.take().map { fetchedBranches.insert($0).memberAfterInsert }
  }

  /// See `PageBoundary.admits`.
  package func isBefore(boundary: Int, _ keys: [StoredValue]) -> Bool { boundaries[boundary]?.admits(keys) ?? true }

  /// The query has read all rows before the boundary, and wants more.
  package mutating func boundaryReached(_ boundary: Int) throws(SQLError) {
    guard let key = boundaries[boundary]?.firstPage else { return }
    guard !isDone, let arguments = try? RowCodec.decode(key.arguments) else { throw Self.changedValue }
    if missed.isEmpty, missedKeys.insert(key).inserted { missed.append((key, arguments)) }
  }

  package func value(at place: Int) -> StoredValue { values[place] }

  private static func json(_ rows: [Int]) -> String { "[" + rows.map { String($0) }.joined(separator: ",") + "]" }

  // MARK: Fetching

  /// The fragments for the missed lookups; nil if they cost too much. `endRound` must follow.
  package mutating func beginRound() -> [Fragment]? {
    var (fragments, requestBytes) = ([Fragment](), 0)
    for (key, arguments) in missed where requestBytes < Self.roundBytes {
      if incomplete.remove(key) != nil { pageRows[key] = wantedRows(key) * Self.pageGrowth }
      found[key] = []
      for fragment in lookups.fragments(key.lookup, arguments) {
        fragments.append(fragment)
        round.append(Fetch(key: key, columnCount: fragment.columnCount))
        requestBytes += fragment.sql.utf8.count + key.arguments.count + 100
      }
    }
    budget -= Double(fragments.count) * Self.fragmentCost
    guard !isExhausted, requestBytes < 4 * Self.roundBytes else { return nil }
    let affordable = Int(min(budget / Self.rowCost, 500_000)) / max(1, fragments.count) + 2
    // A grown page would be cut, and its rows fetched in vain.
    if missed.count == 1, pageRows[missed[0].key] ?? 0 > affordable { return nil }
    for place in fragments.indices {
      round[place].limit = min(affordable, wantedRows(round[place].key))
      fragments[place].parameters.append(.constant(.integer(Int64(round[place].limit))))
      fragments[place].sql += " LIMIT ?\(fragments[place].parameters.count)"
    }
    return fragments
  }

  /// Of each fragment.
  private func wantedRows(_ key: Key) -> Int {
    let first = lookups.firstRows(key.lookup)
    guard lookups.plan.lookups[key.lookup].page != nil else { return first ?? .max }
    return pageRows[key] ?? (first ?? 0) + Self.spareRows
  }

  /// Takes rows of one of the round's fragments, as `RowCodec` has them.
  package mutating func receive(_ encoded: [UInt8], count: Int, ofFragment place: Int) throws(SQLError) {
    let width = round[place].columnCount
    budget -= Double(count) * Self.rowCost
    sizeBytes += encoded.count + count * width * MemoryLayout<StoredValue>.stride
    guard !isExhausted else { return }
    guard let decoded = try? RowCodec.decode(encoded), decoded.count == count * width else {
      throw SQLError(.dataCorrupted, "rows of a shard cannot be read")
    }
    round[place].rows += stride(from: values.count, to: values.count + decoded.count, by: width)
    values += decoded
  }

  /// A lookup that was cut is missed again, and then shares the budget with fewer others.
  package mutating func endRound() {
    for (key, fetches) in Dictionary(grouping: exchange(&round, with: []), by: \.key) {
      let full = fetches.filter { $0.rows.count == $0.limit }
      if full.contains(where: { $0.limit < wantedRows(key) }) {
        found[key] = nil
      } else if let page = lookups.plan.lookups[key.lookup].page {
        found[key] = merge(fetches, full: full, into: page)
        if !full.isEmpty { incomplete.insert(key) }
        guard let boundary = page.boundary else { continue }
        let last = full.isEmpty ? nil : found[key]?.last.map { Array(values[$0..<$0 + full[0].columnCount]) }
        let empty = PageBoundary<Key>(languages: languages)
        boundaries[boundary, default: empty].note(key, lastRow: last, order: page.order)
      } else {
        let hasLimit = lookups.firstRows(key.lookup) != nil
        found[key] = hasLimit ? Self.rowsAsReceived(fetches) : fetches.flatMap(\.rows)
      }
    }
    if missed.allSatisfy({ found[$0.key] == nil }) { budget = -1 }
  }

  /// The ordinary plan has them in this order too, so OFFSET skips the same rows in both.
  private static func rowsAsReceived(_ fetches: [Fetch]) -> [Int] { fetches.flatMap(\.rows).sorted() }

  /// The rows that no unfetched row precedes. A full fetch may have left out any row after its last one.
  private func merge(_ fetches: [Fetch], full: [Fetch], into page: TableLookup.Page) -> [Int] {
    guard page.isUnderLimit || !page.order.isEmpty else { return Self.rowsAsReceived(fetches) }
    func row(_ start: Int) -> [StoredValue] { Array(values[start..<start + fetches[0].columnCount]) }
    let precedes = { page.order.isOrderedBefore($0, $1, by: self.languages) }
    let rows = Self.rowsAsReceived(fetches).map { (start: $0, values: row($0)) }.sorted {
      precedes($0.values, $1.values)
    }
    let lasts = Set(full.compactMap(\.rows.last))
    guard let end = rows.firstIndex(where: { lasts.contains($0.start) }) else { return rows.map(\.start) }
    let dropsTies = page.keepsTies && !page.order.isEmpty
    return rows[...end].filter { !dropsTies || precedes($0.values, rows[end].values) }.map(\.start)
  }
}
