import Metadata

/// Applies one server's changes to the other, and measures how far behind it is.
final class Follower {
  /// While changes keep coming, it commits this often.
  private static let commitMilliseconds: UInt64 = 250
  /// Behind a backlog it commits less often, because a row that changes several times in one batch is written only once.
  private static let backlogMilliseconds: UInt64 = 2000
  /// How often it asks for the end of the log.
  private static let markMilliseconds: UInt64 = 500

  private let feed: any ChangeFeed
  private let endOfLog: () throws -> UInt64
  private let bookmark: Bookmark
  private let writer: ChangeWriter
  private var stored: LogPosition
  private var reached: LogPosition
  /// Ends of the log that it has not reached, with the times at which they were.
  private var marks: [(position: UInt64, time: UInt64)] = []
  private var lastMark: UInt64 = 0
  private var isIdle = false
  /// How long ago the source was where the target is.
  private(set) var lagMilliseconds: UInt64?
  /// The last marker of a proof that the log has had.
  private(set) var marker: String?
  /// The places of tables whose changes are dropped.
  var skippedTables: Set<Int> = []

  /// - Parameter open: starts to read the source's log.
  init(
    _ bookmark: Bookmark, _ tables: [ImportedTable], endOfLog: @escaping () throws -> UInt64,
    open: (LogPosition) throws -> any ChangeFeed
  ) throws {
    let start = try bookmark.position(of: tables)
    (self.bookmark, self.endOfLog, stored, reached) = (bookmark, endOfLog, start, start)
    (feed, writer) = (try open(start), ChangeWriter(bookmark.database, tables))
  }

  /// Applies all before the position, and nothing else. It cannot go on afterwards.
  func finish(at limit: UInt64) throws { while reached.value < limit { try step(before: limit) } }

  /// Applies what comes within a moment.
  func step() throws {
    // Asking the cluster for its end writes to its log, so an idle stream is left alone.
    if !isIdle, nowMilliseconds - lastMark > Self.markMilliseconds {
      lastMark = nowMilliseconds
      marks.append((try endOfLog(), lastMark))
    }
    let hadChanges = try step(before: .max)
    let passed = marks.prefix { $0.position <= reached.value }
    marks.removeFirst(passed.count)
    isIdle = marks.isEmpty && !hadChanges && lagMilliseconds != nil
    if isIdle {
      lagMilliseconds = 0
    } else if let time = passed.last?.time ?? marks.first?.time, case let age = nowMilliseconds - time {
      lagMilliseconds = passed.isEmpty ? lagMilliseconds.map { max($0, age) } : age
    }
  }

  /// - Returns: whether there were changes.
  @discardableResult
  private func step(before limit: UInt64) throws -> Bool {
    let began = nowMilliseconds
    var (isBetweenTransactions, isDrained) = (true, false)
    var isBatchOpen: Bool {
      let isBehind = !isDrained && reached.value < marks.last?.position ?? 0
      return nowMilliseconds - began < (isBehind ? Self.backlogMilliseconds : Self.commitMilliseconds)
    }
    while !isBetweenTransactions || isBatchOpen && reached.value < limit {
      switch try feed.next(before: limit) {
      case .change(let table, let change)?:
        isBetweenTransactions = false
        if !skippedTables.contains(table) { try writer.add(change, to: table) }
      case .truncate(let table)?:
        isBetweenTransactions = false
        try writer.truncate(table)
      case .partialTruncate(let place, let table)?:
        isBetweenTransactions = false
        if !skippedTables.contains(place) {
          throw try bookmark.markStale([table], because: "a hash partition was truncated")
        }
      case .gap(let table, let failure)?:
        isBetweenTransactions = false
        if !skippedTables.contains(table) { throw failure }
      case .redefine(let place, let table)?:
        isBetweenTransactions = false
        try writer.redefine(place, as: table)
      case .position(let position)?:
        isBetweenTransactions = true
        if position.value >= reached.value { reached = position }
      case .marker(let text)?: marker = text
      case nil: isDrained = true
      }
    }
    let hasChanges = writer.hasChanges
    guard reached != stored else { return hasChanges }
    try writer.commit { try bookmark.move(from: stored, to: reached) }
    stored = reached
    try feed.confirm(stored)
    return hasChanges
  }
}
