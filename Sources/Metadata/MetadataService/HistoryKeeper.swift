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
    try await readChronicle(IndexRanges([0...max(1, first) - 1])) { try await self.add($0.entries) }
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

  private func add(_ entries: [CommittedEntry]) async throws {
    try await worker.run { [holder] in
      // The index needs no hash.
      for entry in entries {
        holder.index.add(
          Record(try RecordBody(decoding: entry.payload), index: entry.index, term: entry.term, hash: .zero))
      }
    }
  }

  /// The chronicle has got records that the index lacks.
  func forget() async {
    await gate.enter()
    next = nil
    gate.leave()
  }

  private func read(from index: UInt64, limitBytes: Int) async throws(ReplicaError) -> [CommittedEntry] {
    try await replica.entries(from: index, limitBytes: limitBytes, readsArchive: true)
  }

  /// Passes on the chronicle's records with these indexes, and reads only their files.
  private func readChronicle(_ wanted: IndexRanges, _ take: @LoopActor (Chronicle.Part) async throws -> Void)
    async throws
  {
    var last: UInt64 = 0
    while let range = wanted.ranges.first(where: { $0.upperBound > last }),
      case let after = max(last + 1, range.lowerBound) - 1,
      var found = try await replica.machine.archive?.withChronicle({ try $0.part(after: after) }) ?? nil
    {
      found.part.records.removeAll { !wanted.contains($0.index) }
      try await take(found.part)
      last = found.lastIndex
    }
  }

  /// Passes on the stored permanent records in a range, in order. They are not verified.
  func readPermanent(
    after first: UInt64, through last: UInt64, _ take: @LoopActor (Chronicle.Part) async throws -> Void
  )
    async throws
  {
    guard first < last else { return }
    var query = HistoryQuery()
    (query.from, query.to, query.skipsRoutine) = (first + 1, last, true)
    while query.from <= last {
      try await catchUp()
      let (image, archived) = (replica.machine.image, try replica.historyFirstIndex())
      if query.from < archived {
        try await readChronicle(IndexRanges([query.from...min(last, archived - 1)]), take)
        query.from = archived
      }
      let candidates = try await worker.run { [holder, query] in holder.index.plan(query, present: image).candidates }
      do {
        for batch in Self.batches(candidates, from: archived) {
          let entries = try await read(batch)
          try await take(try await worker.run { try Chronicle.Part(permanentOf: entries) })
          query.from = batch.upperBound + 1
        }
        return
      } catch ReplicaError.compacted {
        // The chronicle has them now.
      }
    }
  }

  private static func batches(_ candidates: IndexRanges, from first: UInt64) -> [ClosedRange<UInt64>] {
    candidates.intersection(IndexRanges([first...UInt64.max])).ranges.flatMap { range in
      stride(from: range.lowerBound, through: range.upperBound, by: Int(batchIndexes)).map {
        $0...min($0 + batchIndexes - 1, range.upperBound)
      }
    }
  }

  // MARK: Searching

  /// - Parameter verifier: checks that the permanent records are genuine, and that the chronicle lacks none.
  func search(
    _ query: HistoryQuery, firstImageIndex: UInt64, _ disclosure: Disclosure,
    verifier: PermanentHistory, send: @LoopActor (Response) async throws -> Void
  ) async throws {
    _ = try await verifier.leaves()
    try await catchUp()
    let (holder, image, first) = (holder, replica.machine.image, try replica.historyFirstIndex())
    let (head, candidates) = try await worker.run { holder.index.plan(query, present: image) }
    try await send(
      .with {
        $0.head = head.wire
        $0.head.firstImageIndex = firstImageIndex
      })
    var left = query.limit
    func answer(_ ascending: [CommittedEntry], proofs: [Chronicle.Part.OlderProof] = [], isChronicle: Bool = false)
      async throws
    {
      guard left > 0, !ascending.isEmpty else { return }
      var (found, permanent) = try await worker.run { [left] in
        var (found, permanent) = ([Response.Found](), Chronicle.Part())
        for entry in query.isNewestFirst ? ascending.reversed() : ascending where found.count < left {
          let record = try MetadataState.decode(index: entry.index, term: entry.term, body: entry.payload)
          guard let result = holder.index.find(query, head, in: record) else { continue }
          let sealed = Kunlog_Metadata_V1_SealedRecord(
            index: entry.index, term: entry.term, hash: record.hash, body: entry.payload)
          if isChronicle || !record.isRoutine { permanent.records.append(sealed) }
          found.append(
            result.wire(
              result.holdsPassword || !record.events.secrets.isEmpty ? try sealed.disclosed(disclosure) : sealed))
        }
        return (found, permanent)
      }
      permanent.proofs = proofs
      let unproved = Set(try await verifier.verify(permanent).records.filter(\.isUnproved).map(\.index))
      for place in found.indices { found[place].record.isUnproved = unproved.contains(found[place].record.index) }
      left -= found.count
      // Also without records: the caller may have gone.
      for part in Self.parts(found) { try await send(.with { $0.records = part }) }
    }
    func answerFromChronicle() async throws {
      guard left > 0, first > 1 else { return }
      var old: [Chronicle.Part] = []
      let wanted = candidates.intersection(IndexRanges([1...first - 1]))
      try await readChronicle(wanted) { old.append($0) }
      try await verifier.checkNoneIsMissing(from: old.flatMap { $0.records.map(\.index) }, in: wanted.ranges)
      for part in query.isNewestFirst ? old.reversed() : old {
        try await answer(part.entries, proofs: part.proofs, isChronicle: true)
      }
    }
    if !query.isNewestFirst { try await answerFromChronicle() }
    let batches = Self.batches(candidates, from: first)
    for batch in query.isNewestFirst ? batches.reversed() : batches where left > 0 { try await answer(read(batch)) }
    if query.isNewestFirst { try await answerFromChronicle() }
  }

  private func read(_ range: ClosedRange<UInt64>) async throws -> [CommittedEntry] {
    var (all, from) = ([CommittedEntry](), range.lowerBound)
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
