import EventLoop
import Logging
import Metadata
import MetadataAudit
import MetadataLog
import MetadataWire
import ProtocolMetadata
import RPC
import Replica

/// Keeps a `HistoryIndex` of all records that this node has, and answers searches. The index is only in memory: a thread builds it
/// after each start, and follows the log once a second.
@LoopActor
final class HistoryKeeper {
  typealias Response = Kunlog_Metadata_V1_SearchResponse

  /// Unchecked: only the worker's thread uses it.
  private final class Holder: @unchecked Sendable {
    var index = HistoryIndex(Image())
  }

  /// A record as it is stored.
  private struct Stored: Sendable {
    var index: UInt64
    var term: UInt64
    var body: [UInt8]

    var record: Record { get throws { try MetadataState.decode(index: index, term: term, body: body) } }
    /// The index needs no hash.
    var unhashedRecord: Record {
      get throws { Record(try RecordBody(decoding: body), index: index, term: term, hash: .zero) }
    }
  }

  private static let batchBytes = 1 << 20
  /// A search reads so many indexes at a time.
  private static let batchIndexes: UInt64 = 512
  /// Beyond this size, an index that has doubled is built anew, without what the archive has dropped.
  private static let largeSize = 2_000_000

  private let replica: Replica<MetadataMachine>
  private let worker = WorkerThread(name: "metadata-index", isBackground: true)
  private let gate = SerialGate()
  private var holder = Holder()
  /// nil: the index must be built.
  private var next: UInt64?
  private var builtSize = 0
  private var timer: LoopTimer?
  private var isFollowing = false

  init(_ replica: Replica<MetadataMachine>) { self.replica = replica }

  func start() {
    timer = LoopTimer(afterMilliseconds: 2000, repeatMilliseconds: 1000) { [weak self] in
      guard let self, !isFollowing, next ?? 0 <= replica.machine.image.index else { return }
      isFollowing = true
      LoopActor.start {
        // A search tries again, and tells its caller what is wrong.
        guard (try? await self.catchUp()) != nil else { return self.timer?.cancel() ?? () }
        self.isFollowing = false
      }
    }
  }

  func close() {
    timer?.cancel()
    worker.shutdown()
  }

  // MARK: Indexing

  private func catchUp() async throws {
    await gate.enter()
    defer { gate.leave() }
    let (last, isNew) = (replica.machine.image.index, next == nil)
    while next ?? 0 <= last {
      guard let from = next else {
        try await begin()
        continue
      }
      if let end = try await addRepeated(from: from) {
        next = end + 1
        continue
      }
      do {
        let entries = try await read(from: from, limitBytes: Self.batchBytes)
        guard let end = entries.last?.index else { break }
        try await add(entries)
        next = end + 1
      } catch ReplicaError.compacted {
        next = nil
      }
    }
    let size = try await worker.run { [holder] in holder.index.size }
    if isNew { builtSize = size } else if size > max(Self.largeSize, 2 * builtSize) { next = nil }
  }

  private func begin() async throws {
    let (first, fresh) = (try replica.historyFirstIndex(), Holder())
    // A whole history names its objects by itself.
    let image = first > 1 ? replica.machine.image : Image()
    try await worker.run { fresh.index = HistoryIndex(image) }
    holder = fresh
    try await readChronicle { try await self.add($0.filter { $0.index < first }) }
    next = first
  }

  /// Adds the next records without reading them, if possible. Returns the last one.
  private func addRepeated(from first: UInt64) async throws -> UInt64? {
    let repeated = replica.machine.state.repeated
    guard first > 0, repeated.span(after: first - 1, limit: 1) != nil else { return nil }
    return try await worker.run { [holder] in
      holder.index.add(repeated)
      return holder.index.lastIndex >= first ? holder.index.lastIndex : nil
    }
  }

  private func add(_ entries: [Stored]) async throws {
    try await worker.run { [holder] in for entry in entries { holder.index.add(try entry.unhashedRecord) } }
  }

  private func read(from index: UInt64, limitBytes: Int) async throws(ReplicaError) -> [Stored] {
    try await replica.entries(from: index, limitBytes: limitBytes, readsArchive: true).map {
      Stored(index: $0.index, term: $0.term, body: $0.payload)
    }
  }

  private func readChronicle(_ take: @LoopActor ([Stored]) async throws -> Void) async throws {
    var last: UInt64 = 0
    try await replica.machine.archive?.readChronicle { part in
      let new = part.records.filter { $0.index > last }
      last = new.last?.index ?? last
      try await take(new.map { Stored(index: $0.index, term: $0.term, body: [UInt8]($0.body)) })
    }
  }

  // MARK: Searching

  func search(
    _ query: HistoryQuery, firstImageIndex: UInt64, _ disclosure: Disclosure,
    send: @LoopActor (Response) async throws -> Void
  ) async throws {
    try await catchUp()
    let (holder, image, first) = (holder, replica.machine.image, try replica.historyFirstIndex())
    let (head, candidates) = try await worker.run { holder.index.plan(query, present: image) }
    try await send(
      .with {
        $0.head = head.wire
        $0.head.firstImageIndex = firstImageIndex
      })
    var left = query.limit
    func answer(_ ascending: [Stored]) async throws {
      guard left > 0, !ascending.isEmpty else { return }
      let found = try await worker.run { [left] in
        var found: [Response.Found] = []
        for entry in query.isNewestFirst ? ascending.reversed() : ascending where found.count < left {
          let record = try entry.record
          guard let result = holder.index.find(query, head, in: record) else { continue }
          let sealed = Kunlog_Metadata_V1_SealedRecord(
            index: entry.index, term: entry.term, hash: record.hash, body: entry.body)
          found.append(result.wire(result.holdsPassword ? try sealed.disclosed(disclosure) : sealed))
        }
        return found
      }
      left -= found.count
      // Also without records: the caller may have gone.
      for part in Self.parts(found) { try await send(.with { $0.records = part }) }
    }
    func answerFromChronicle() async throws {
      guard left > 0, candidates.ranges.first?.lowerBound ?? .max < first else { return }
      var old: [Stored] = []
      try await readChronicle { old += $0.filter { $0.index < first && candidates.contains($0.index) } }
      try await answer(old)
    }
    if !query.isNewestFirst { try await answerFromChronicle() }
    let batches = candidates.intersection(IndexRanges([first...UInt64.max])).ranges.flatMap { range in
      stride(from: range.lowerBound, through: range.upperBound, by: Int(Self.batchIndexes)).map {
        $0...min($0 + Self.batchIndexes - 1, range.upperBound)
      }
    }
    for batch in query.isNewestFirst ? batches.reversed() : batches where left > 0 { try await answer(read(batch)) }
    if query.isNewestFirst { try await answerFromChronicle() }
  }

  private func read(_ range: ClosedRange<UInt64>) async throws -> [Stored] {
    var (all, from) = ([Stored](), range.lowerBound)
    while from <= range.upperBound {
      let entries = try await read(from: from, limitBytes: Int(range.upperBound - from + 1) * 256)
      guard let end = entries.last?.index else { break }
      all += entries.filter { range.contains($0.index) }
      from = end + 1
    }
    return all
  }

  /// At least one, of about a batch's size each.
  private static func parts(_ found: [Response.Found]) -> [[Response.Found]] {
    var (parts, bytes) = ([[Response.Found]()], 0)
    for one in found {
      if bytes > batchBytes {
        parts.append([])
        bytes = 0
      }
      parts[parts.count - 1].append(one)
      bytes += one.record.body.count + one.events.reduce(0) { $0 + $1.text.utf8.count + 64 }
    }
    return parts
  }
}
