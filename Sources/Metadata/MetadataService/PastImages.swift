import EventLoop
import Logging
import Metadata
import MetadataAudit
import MetadataLog
import RPC
import Replica

/// Computes past images, from the nearest earlier state kept and the records after it. The log's thread reads, a
/// separate thread applies, and the loop passes the entries on. One image is computed at a time.
@LoopActor
final class PastImages {
  /// A moment of the log.
  enum Moment: Sendable, Equatable {
    /// After the last record with this index or a lower one.
    case index(UInt64)
    /// In microseconds since 1970-01-01 UTC. See `TimeLookup`.
    case time(Int64)
  }

  /// A state from which to start.
  private struct Base {
    enum Source {
      case empty
      case image(Image)
      case file(String)
      case archived(ImageArchive.Kept)
    }
    var index: UInt64
    /// The latest time of any record up to it; nil if not known.
    var latestTimeMicroseconds: Int64?
    var source: Source
  }

  private static let batchBytes = 1024 * 1024
  private static let maximumWaiting = 16
  /// The last computed images are kept as possible starting points.
  private static let maximumKept = 2

  private let replica: Replica<MetadataMachine>
  private let worker = WorkerThread(name: "metadata-past", isBackground: true)
  private let logger = Logger(label: "metadata-history")
  private var kept: [Image] = []
  /// Indexes of damaged images along the archive.
  private var damaged: Set<UInt64> = []
  private var isBusy = false
  private var waiting: [UnsafeContinuation<Void, Never>] = []

  init(_ replica: Replica<MetadataMachine>) { self.replica = replica }

  func close() { worker.shutdown() }

  /// From this index on, the image at any record can be computed here.
  var firstIndex: UInt64 {
    let firstEntry = try? replica.historyFirstIndex()
    return firstEntry.flatMap { first in bases.last { reaches(from: $0, first) } }?.index ?? replica.machine.image.index
  }

  /// The image at a moment, which must not be in the future.
  func image(at moment: Moment) async throws(RPCError) -> Image {
    if let image = try await present(at: moment) { return image }
    try await begin()
    defer { end() }
    let firstEntry: UInt64
    do { firstEntry = try replica.historyFirstIndex() } catch { throw RPCError(error) }
    for base in candidates(for: moment, firstEntry)
    where reaches(from: base, firstEntry) || moment == .index(base.index) {
      guard let image = await load(base) else { continue }
      guard let index = try await index(of: moment, from: image) else { break }
      let fold = ImageFold(image, through: index)
      try await read(after: image.index, through: index, into: ()) { _, entries in
        try fold.add(entries)
        return true
      }
      let made = fold.image
      keep(made)
      replaceDamaged()
      return made
    }
    throw tooEarly
  }

  // MARK: - Moment

  /// The committed image, if it is the one at the moment.
  private func present(at moment: Moment) async throws(RPCError) -> Image? {
    switch moment {
    case .index(let index):
      if index < replica.machine.image.index { return nil }
      if index > replica.status.appliedIndex { try await confirm() }
      let applied = replica.status.appliedIndex
      guard index <= applied else {
        throw RPCError(
          .invalidArgument,
          "index \(index) is still to come: the log is at index \(applied), its last record is \(replica.machine.image.index)"
        )
      }
      return index >= replica.machine.image.index ? replica.machine.image : nil
    case .time(let time):
      guard time <= Loop.wallClockMicroseconds() else {
        throw RPCError(.invalidArgument, "the time asked for is still to come, by the clock of this meta node")
      }
      // Records from before that time may be committed but not applied here.
      try await confirm()
      let latest = replica.machine.image.tree.latestTimeMicroseconds
      return latest > 0 && latest <= time ? replica.machine.image : nil
    }
  }

  private func confirm() async throws(RPCError) {
    do throws(ReplicaError) { try await replica.readIndex() } catch { throw RPCError(error) }
  }

  private var tooEarly: RPCError {
    RPCError(
      .outOfRange,
      "the history that this meta node keeps reaches back to index \(firstIndex) only; another one's may reach further, as "
        + "may a backup")
  }

  // MARK: - Starting points

  /// All kept states, the latest first.
  private var bases: [Base] {
    var bases = [Base(index: 0, latestTimeMicroseconds: .min, source: .empty)]
    bases += replica.snapshotFiles.map { Base(index: $0.index, source: .file($0.path)) }
    bases += (images?.kept ?? []).map {
      Base(index: $0.index, latestTimeMicroseconds: Self.known($0.latestTimeMicroseconds), source: .archived($0))
    }
    bases += kept.map {
      Base(
        index: $0.index, latestTimeMicroseconds: Self.known($0.tree.latestTimeMicroseconds), source: .image($0))
    }
    return bases.sorted { $0.index > $1.index }
  }

  /// 0 means that the time is not known: in images below `FeatureLevel.recordTree`.
  private static func known(_ time: Int64) -> Int64? { time == 0 ? nil : time }

  private var images: ImageArchive? { replica.machine.images }

  private func isBefore(_ base: Base, _ time: Int64) -> Bool { base.latestTimeMicroseconds.map { $0 <= time } ?? false }

  /// States known to be before the time, the latest first; then the others, the oldest first.
  private func candidates(before time: Int64, _ firstEntry: UInt64) -> [Base] {
    let bases = bases.filter { reaches(from: $0, firstEntry) }
    return bases.filter { isBefore($0, time) } + bases.filter { !isBefore($0, time) }.reversed()
  }

  /// Whether all records after the state are available.
  private func reaches(from base: Base, _ firstEntry: UInt64) -> Bool { base.index + 1 >= firstEntry }

  /// States at or before the moment, the best first.
  private func candidates(for moment: Moment, _ firstEntry: UInt64) -> [Base] {
    switch moment {
    case .index(let index): return bases.filter { $0.index <= index }
    case .time(let time): return candidates(before: time, firstEntry)
    }
  }

  /// nil if the file is damaged or missing; the next one is then used.
  private func load(_ base: Base) async -> Image? {
    switch base.source {
    case .empty: return Image()
    case .image(let image): return image
    case .archived(let image):
      do { return try await images?.read(image) } catch {
        logger.error("an image along the archive cannot be used: \(error); it is removed")
        damaged.insert(image.index)
        return nil
      }
    case .file(let path):
      do { return try await worker.run { try ImageFile.read(path) } } catch {
        logger.error("a snapshot cannot be used for the history: \(error)")
        return nil
      }
    }
  }

  /// Computes a damaged image along the archive again.
  private func replaceDamaged() {
    guard let index = damaged.popFirst() else { return }
    LoopActor.start { [weak self] in
      guard let self, let image = try? await self.image(at: .index(index)), image.index == index else { return }
      self.images?.keep(image)
      self.logger.notice("the image at index \(index) was rebuilt from the records before it")
    }
  }

  private func keep(_ image: Image) {
    kept.removeAll { $0.index == image.index }
    kept.append(image)
    if kept.count > Self.maximumKept { kept.removeFirst() }
  }

  // MARK: - Applying records

  /// The last index of the moment; nil if the image may be later than the moment.
  private func index(of moment: Moment, from image: Image) async throws(RPCError) -> UInt64? {
    let last = replica.machine.image.index
    switch moment {
    case .index(let index): return min(last, index)
    case .time(let time):
      let (now, latest) = (Loop.wallClockMicroseconds(), image.tree.latestTimeMicroseconds)
      let isBefore = image.index == 0 || latest > 0 && latest <= time
      var start = TimeLookup(time, after: image.index)
      if isBefore { start.add(latest, at: image.index) }
      let first = (lookup: start, index: image.index, hash: image.hash)
      var lookup = try await read(after: image.index, through: last, into: first) { state, entries in
        for entry in entries where entry.index <= last {
          let record = try MetadataState.decode(index: entry.index, term: entry.term, body: entry.payload)
          // A record whose time was changed would select another state.
          guard record.previousHash == state.hash else {
            throw ApplyError.brokenChain(index: record.index, previous: record.previousIndex, known: state.index)
          }
          (state.index, state.hash) = (record.index, record.hash)
          state.lookup.add(record.timeMicroseconds, at: entry.index)
          state.lookup.clocks.add(record)
        }
        return !state.lookup.isFarBeyond(now: now) || state.lookup.clocks.awaitsCorrection
      }.lookup
      lookup.add(checkpoint: now...now)
      let position = lookup.position
      if let jump = position.jump {
        throw RPCError(
          .invalidArgument,
          "that time is ambiguous, because \(jump); name an index from \(position.index) to \(position.latestIndex)")
      }
      if let period = lookup.clocks.periods.first(where: { $0.jump.isMeta && lookup.mayBeMisled(by: $0) }) {
        throw RPCError(
          .invalidArgument, "that time is ambiguous, because \(period); name an index near \(position.index)")
      }
      return isBefore || position.index > image.index ? position.index : nil
    }
  }

  /// Passes batches of entries to the body, on the worker's thread, until it returns false.
  @discardableResult
  private func read<State: Sendable>(
    after first: UInt64, through last: UInt64, into state: State,
    _ body: @escaping @Sendable (inout State, [CommittedEntry]) throws -> Bool
  ) async throws(RPCError) -> State {
    var (state, next, continues) = (state, first + 1, true)
    while next <= last, continues {
      let entries: [CommittedEntry]
      do throws(ReplicaError) {
        entries = try await replica.entries(from: next, limitBytes: Self.batchBytes, readsArchive: true)
      } catch {
        if case .compacted = error { throw tooEarly }
        throw RPCError(error)
      }
      guard let end = entries.last?.index else { break }
      do {
        (continues, state) = try await worker.run { [state] in
          var state = state
          return (try body(&state, entries), state)
        }
      } catch {
        if error is WorkerStopped { throw RPCError(.unavailable, "this meta node is shutting down") }
        throw RPCError(.dataLoss, "\(error)")
      }
      next = end + 1
    }
    return state
  }

  // MARK: - One at a time

  private func begin() async throws(RPCError) {
    guard isBusy else {
      isBusy = true
      return
    }
    guard waiting.count < Self.maximumWaiting else {
      throw RPCError(.resourceExhausted, "\(waiting.count) requests for past images are already waiting")
    }
    await withUnsafeContinuation { waiting.append($0) }
  }

  private func end() {
    guard !waiting.isEmpty else {
      isBusy = false
      return
    }
    waiting.removeFirst().resume()
  }
}
