import EventLoop
import Metadata
import SQLTypes
import StorageEngine

/// A search for the row with one primary key.
struct KeySearch: Sendable {
  /// In the order of `TableAccess.key`.
  let key: [StoredValue]
  let neededColumns: UInt64

  /// nil unless the search names a whole key.
  init?(_ search: RowSearch, _ access: TableAccess) {
    key = access.key.compactMap { column in
      search.conditions.first { $0.column == column && $0.comparison == .equal }?.value
    }
    guard key.count == access.key.count else { return nil }
    neededColumns = search.neededColumns
  }

  func isAnswered(by other: KeySearch) -> Bool { key == other.key && neededColumns & ~other.neededColumns == 0 }
}

/// Fetches rows by their keys. Searches that arrive together share one query, which costs the store little more than one row.
@LoopActor
final class KeyReads {
  private struct Request {
    let search: KeySearch
    let version: any TableVersion
    let caller: UnsafeContinuation<[TabletRow]?, Never>
  }

  private struct Queue {
    var waiting: [Request] = []
    var runningQueries = 0
    /// When the last query began, on the loop's clock.
    var sentAt: UInt64 = 0
  }

  private static let maximumKeys = 32
  /// A query that takes longer waits for the disk, so the next one starts beside it.
  private static let patienceNanoseconds: UInt64 = 2_000_000

  private let workers: WorkerPool
  private var queues: [TabletID: Queue] = [:]

  init(_ workers: WorkerPool) { self.workers = workers }

  /// One row or none; nil if the store has failed.
  func rows(_ search: KeySearch, in version: any TableVersion, of tablet: TabletID) async -> [TabletRow]? {
    await withUnsafeContinuation { caller in
      var queue = queues.removeValue(forKey: tablet) ?? Queue()
      queue.waiting.append(Request(search: search, version: version, caller: caller))
      queues[tablet] = queue
      if queue.runningQueries > 0 {
        if Loop.now - queue.sentAt > Self.patienceNanoseconds { send(tablet) }
      } else if queue.waiting.count == 1 {
        // After the other requests of this turn.
        LoopActor.post { self.send(tablet) }
      }
    }
  }

  private func send(_ tablet: TabletID) {
    guard var queue = queues.removeValue(forKey: tablet) else { return }
    let waiting = exchange(&queue.waiting, with: [])
    var rest = waiting[...]
    while let version = rest.first?.version {
      let batch = rest.prefix(Self.maximumKeys).prefix { $0.version === version }
      rest.removeFirst(batch.count)
      (queue.runningQueries, queue.sentAt) = (queue.runningQueries + 1, Loop.now)
      LoopActor.start { await self.answer(batch, in: version, of: tablet) }
    }
    if queue.runningQueries > 0 { queues[tablet] = queue }
  }

  private func answer(_ batch: ArraySlice<Request>, in version: any TableVersion, of tablet: TabletID) async {
    let answers = await workers.run { [searches = batch.map(\.search)] in try? Self.fetch(searches, from: version) }
    queues[tablet]?.runningQueries -= 1
    send(tablet)
    for (place, request) in batch.enumerated() { request.caller.resume(returning: answers?[place]) }
  }

  /// The rows of each search. Blocks.
  private nonisolated static func fetch(_ searches: [KeySearch], from version: any TableVersion) throws(SQLError)
    -> [[TabletRow]]
  {
    let key = version.access.key
    var all = RowSearch()
    all.neededColumns = searches.reduce(0) { $0 | $1.neededColumns }
    if searches.count == 1 {
      all.conditions = zip(key, searches[0].key).map { RowSearch.Condition($0, .equal, $1) }
    } else {
      all.list = RowSearch.List(columns: key, tuples: searches.map(\.key))
    }
    var answers = searches.map { _ in [TabletRow]() }
    let cursor = version.rows(all)
    while let row = try cursor.next() {
      var wanted = row
      for (place, search) in searches.enumerated() {
        for (column, value) in zip(key, search.key) { wanted[column] = value }
        // Equal keys can have different bytes.
        if !version.precedes(row, wanted, in: all), !version.precedes(wanted, row, in: all) {
          answers[place].append(row)
        }
      }
    }
    return answers
  }
}
