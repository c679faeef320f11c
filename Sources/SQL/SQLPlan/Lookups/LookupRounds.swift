import SQLTypes

/// The rows that the lookups of one execution have found, and the lookups that its last dry run has missed.
///
/// All work is charged in fetched rows. Once it has cost as much as the whole tables, the ordinary plan takes over.
package struct LookupRounds: Sendable {
  private static let runCost = 100.0
  private static let fragmentCost = 8.0
  private static let rowCost = 2.0
  /// For a row that a dry run reads.
  private static let visitCost = 0.1
  private static let maximumBytes = 64 << 20
  /// A round takes no further lookup once its requests have this size.
  private static let roundBytes = 2 << 20
  private static let tooCostly = SQLError(.programLimitExceeded, "lookups cost more than their tables")

  /// The arguments are encoded, because texts must be compared by their bytes.
  private struct Key: Hashable {
    var lookup: Int
    var arguments: [UInt8]
  }

  private let lookups: BoundLookups
  private var budget: Double
  private var sizeBytes = 0
  /// Row after row.
  private var values: [StoredValue] = []
  /// Where each row begins in `values`.
  private var found: [Key: [Int]] = [:]
  private var missed: [(key: Key, arguments: [StoredValue])] = []
  private var missedKeys: Set<Key> = []
  private var round: [(key: Key, columnCount: Int, rows: [Int])] = []
  /// A fragment with this many rows may have more that matter.
  private var cutRows: Int?
  private var calls = RecordedCalls()
  /// Whether the run is not dry.
  package private(set) var isDone = false

  package init(_ lookups: BoundLookups) { (self.lookups, budget) = (lookups, Double(lookups.plan.budgetRows)) }

  package var isExhausted: Bool { budget < 0 || sizeBytes + calls.sizeBytes > Self.maximumBytes }
  package var missedLookup: Int? { missed.first?.key.lookup }

  // MARK: Runs

  package mutating func beginDryRun(inputRows: Int) {
    (missed, missedKeys, isDone) = ([], [], false)
    budget -= Self.runCost
    charge(rows: inputRows)
    calls.rewind()
  }

  package mutating func beginLastRun() {
    isDone = true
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

  package mutating func charge(rows: Int) { budget -= Double(rows) * Self.visitCost }

  /// Where the lookup's rows begin, as a JSON array. It is empty if they are not fetched yet.
  package mutating func rows(of lookup: Int, _ arguments: [StoredValue]) throws(SQLError) -> String {
    let key = Key(lookup: lookup, arguments: RowCodec.encode(arguments))
    let rows = found[key]
    if isDone {
      guard let rows else {
        throw SQLError(
          .featureNotSupported, "changing a value by which a running query looks up rows is not supported",
          hint: "Set \(Rule.lookUpRows.settingName) to off.")
      }
      return Self.json(rows)
    }
    charge(rows: 1 + (rows?.count ?? 0) + key.arguments.count / 100)
    // The arguments of other lookups may be wrong from the first miss on.
    if rows == nil, missedLookup ?? lookup == lookup, missedKeys.insert(key).inserted {
      missed.append((key, arguments))
      sizeBytes += 2 * key.arguments.count + 100
      // Shards read arrays as JSON, where SQLite ends a text at a zero byte.
      let isUnfit = arguments.contains { $0.textValue?.utf8.contains(0) == true }
      if isUnfit || Double(missed.count) * Self.fragmentCost > budget { budget = -1 }
    }
    guard !isExhausted else { throw Self.tooCostly }
    return Self.json(rows ?? [])
  }

  package func value(at place: Int) -> StoredValue { values[place] }

  private static func json(_ rows: [Int]) -> String { "[" + rows.map { String($0) }.joined(separator: ",") + "]" }

  // MARK: Fetching

  /// The fragments for the missed lookups; nil if they cost too much. `endRound` must follow.
  package mutating func beginRound() -> [Fragment]? {
    var (fragments, requestBytes) = ([Fragment](), 0)
    for (key, arguments) in missed where requestBytes < Self.roundBytes {
      found[key] = []
      for fragment in lookups.fragments(key.lookup, arguments) {
        fragments.append(fragment)
        round.append((key, fragment.columnCount, []))
        requestBytes += fragment.sql.utf8.count + key.arguments.count + 100
      }
    }
    budget -= Double(fragments.count) * Self.fragmentCost
    guard !isExhausted, requestBytes < 4 * Self.roundBytes, let lookup = missedLookup else { return nil }
    let affordable = Int(min(budget / Self.rowCost, 500_000)) / max(1, fragments.count) + 2
    let wanted = lookups.firstRows(lookup) ?? .max
    cutRows = affordable < wanted ? affordable : nil
    for place in fragments.indices {
      fragments[place].parameters.append(.constant(.integer(Int64(cutRows ?? wanted))))
      fragments[place].sql += " LIMIT ?\(fragments[place].parameters.count)"
    }
    return fragments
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
    for part in exchange(&round, with: []) {
      if part.rows.count == cutRows { found[part.key] = nil } else { found[part.key]? += part.rows }
    }
    if missed.allSatisfy({ found[$0.key] == nil }) { budget = -1 }
  }
}
