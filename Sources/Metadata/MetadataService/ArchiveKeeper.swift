import EventLoop
import Glibc
import Logging
import Metadata
import MetadataLog
import Replica
import SegmentedLog

/// Keeps the archive. What the log drops first goes to its own folder `archive`, so that no append waits for another
/// disk, and from there to the configured folder, if any. Files beyond the limits are deleted, oldest first,
/// unless a backup archive needs them. Before a file is moved or deleted, the `Chronicle` gets its permanent records.
///
/// If the folder is full or missing, nothing is lost: files wait locally until it accepts them.
@LoopActor
final class ArchiveKeeper {
  /// The archive's folders and limits.
  struct Configuration: Sendable {
    var chronicle: Chronicle
    /// The log's own folder.
    var local: String
    /// The configured folder; nil: the log's own.
    var folder: String?
    /// The archive's owner, recorded in the folder: two nodes must not share one.
    var owner: String
    /// The size limit in bytes; nil: none.
    var maximumBytes: Int?
    /// How long a file is kept after it was archived; nil: see `standardAgeSeconds`.
    var maximumAgeSeconds: Int?
    /// The limit on bytes that wait for the folder; nil: the disk's capacity.
    var maximumBacklogBytes: Int?
  }

  /// Files of an archive.
  struct Contents: Sendable, Equatable {
    var bytes = 0
    var files = 0
    /// The first and last entry of the segments; 0: none.
    var firstIndex: UInt64 = 0
    var lastIndex: UInt64 = 0
  }

  fileprivate struct File: Sendable {
    var name: String
    var directory: String
    var bytes: Int
    /// When it was archived, in seconds since 1970.
    var time: Int
    var segment: ArchivedSegment?
    /// The entry that determines its age.
    var index: UInt64
  }

  private struct Outcome: Sendable {
    var all = Contents()
    var backlog = Contents()
    var segments: [ArchivedSegment] = []
    var removed: [ArchivedSegment] = []
    var moved = 0
    /// Entries up to here are to be moved or deleted, and wait for the chronicle.
    var unchronicled: UInt64?
    /// Entries up to here are to be deleted, if no backup archive needs them.
    var overflow: UInt64?
    var problem: String?
    var warning: String?
  }

  private static let tickMilliseconds = 2_000
  /// From feature level 30 on, unless the size is unlimited.
  private static let standardAgeSeconds = 7 * 86_400

  let configuration: Configuration
  private let worker = WorkerThread(name: "metadata-archive", isBackground: true)
  private let logger = Logger(label: "metadata-archive")
  private weak var replica: Replica<MetadataMachine>?
  /// A replica that has ended gives no history. Nothing must be deleted for that reason.
  private var runningReplica: Replica<MetadataMachine>? { replica?.isRunning == true ? replica : nil }
  private var timer: LoopTimer?
  private var isBusy = false
  private let started = (seconds: time(nil), nanoseconds: Loop.now)
  /// The time by which files age, in seconds since 1970. A wall clock that jumps ahead must not delete them.
  private var now: Int { min(time(nil), started.seconds + Int((Loop.now - started.nanoseconds) / 1_000_000_000) + 1) }
  /// No backup archive needs the entries up to here.
  private var released: UInt64 = 0
  /// All files, in either folder.
  private(set) var contents = Contents()
  /// Files that wait for the folder.
  private(set) var backlog = Contents()
  /// Why the folder does not accept them, and since when (microseconds since 1970-01-01 UTC).
  private(set) var problem: (text: String, sinceMicroseconds: Int64)?

  private let probe: (any StorageProbe)?

  init(_ configuration: Configuration, probe: (any StorageProbe)?) {
    (self.configuration, self.probe) = (configuration, probe)
  }

  func begin(_ replica: Replica<MetadataMachine>) {
    self.replica = replica
    timer = LoopTimer(afterMilliseconds: 100, repeatMilliseconds: Self.tickMilliseconds) { [weak self] in self?.tick() }
  }

  func close() {
    timer?.cancel()
    timer = nil
    worker.shutdown()
  }

  private func tick() {
    guard !isBusy else { return }
    isBusy = true
    var configuration = configuration
    if configuration.maximumBytes != nil, runningReplica?.machine.image.featureLevel ?? 0 >= FeatureLevel.audits {
      configuration.maximumAgeSeconds = configuration.maximumAgeSeconds ?? Self.standardAgeSeconds
    }
    LoopActor.start { [self, configuration] in
      defer { isBusy = false }
      while let replica = runningReplica,
        let outcome = try? await worker.run({ [released, now] in Self.keep(configuration, released: released, now: now)
        })
      {
        take(outcome)
        if let last = outcome.unchronicled {
          guard await chronicle(through: last, replica) else { return }
        } else {
          guard let last = outcome.overflow, await probe?.archivedIndex(in: replica.machine.image) ?? .max >= last
          else { return }
          released = last
        }
      }
    }
  }

  /// Returns whether the chronicle has all permanent records up to the entry.
  private func chronicle(through last: UInt64, _ replica: Replica<MetadataMachine>) async -> Bool {
    do {
      var (next, first) = (try await withChronicle { $0.throughIndex } + 1, try replica.historyFirstIndex())
      if next < first {
        // The entries may be in the missing folder. Otherwise a snapshot has replaced them, and another node has them.
        guard problem == nil else { return false }
        next = first
      }
      while next <= last {
        let entries = try await replica.entries(from: next, limitBytes: 1 << 20, readsArchive: true)
        try await withChronicle { try $0.add(entries) }
        next = (entries.last?.index ?? last) + 1
      }
      try await withChronicle { try $0.setThroughIndex(last) }
      return true
    } catch {
      if runningReplica != nil {
        logger.error("the archive keeps the records up to \(last), because the chronicle lacks them: \(error)")
      }
      return false
    }
  }

  /// Runs the body while no record is added to the chronicle.
  func withChronicle<Value: Sendable>(_ body: @escaping @Sendable (Chronicle) throws -> Value) async throws -> Value {
    try await worker.run { [configuration] in try body(configuration.chronicle) }
  }

  private func take(_ outcome: Outcome) {
    contents = outcome.all
    backlog = outcome.backlog
    if let text = outcome.problem {
      if problem?.text != text {
        logger.error(
          """
          the archive's folder \(configuration.folder ?? "") accepts no files: \(text). \(outcome.backlog.files) files \
          (\(outcome.backlog.bytes) bytes) wait in \(configuration.local); nothing is lost, they will move later
          """)
      }
      problem = (text, problem?.sinceMicroseconds ?? Loop.wallClockMicroseconds())
    } else if problem != nil {
      logger.notice("the archive's folder \(configuration.folder ?? "") accepts files again")
      problem = nil
    }
    if let warning = outcome.warning { logger.critical("\(warning)") }
    guard let replica = runningReplica else { return }
    replica.archiveChanged(found: outcome.segments, removed: outcome.removed)
    // Files in an unreadable folder still exist.
    guard problem == nil, let first = try? replica.historyFirstIndex() else { return }
    replica.machine.images?.prune(before: first)
    replica.machine.tree?.prune(before: first)
  }

  // MARK: - On the thread

  private nonisolated static func keep(_ configuration: Configuration, released: UInt64, now: Int) -> Outcome {
    var outcome = Outcome()
    let chronicled = configuration.chronicle.throughIndex
    var local = files(configuration.local) ?? []
    var distant: [File] = []
    if let folder = configuration.folder {
      if let other = foreignOwner(folder, configuration.owner) {
        outcome.problem = "it is the archive of \(other): use a separate folder for each node"
      } else if let found = files(folder) {
        distant = found
      } else {
        outcome.problem = FileError("open", folder).description
      }
      while outcome.problem == nil, let file = local.first {
        guard file.index <= chronicled else {
          outcome.unchronicled = local.last?.index
          break
        }
        do {
          distant.append(try move(file, to: folder))
          local.removeFirst()
          outcome.moved += 1
        } catch { outcome.problem = "\(error)" }
      }
    }
    if let most = configuration.maximumBacklogBytes, configuration.folder != nil {
      let bytes = local.reduce(0) { $0 + $1.bytes }
      if bytes > most, outcome.problem != nil {
        outcome.warning =
          "\(bytes) bytes wait for the archive's folder, more than the limit of \(most): "
          + "the oldest are deleted, and their routine records are lost"
        remove(&local, over: most, chronicled: chronicled, released: released, &outcome)
      }
    }
    var all = (local + distant).sorted { ($0.index, $0.name) < ($1.index, $1.name) }
    let limit = configuration.maximumAgeSeconds.map { now - $0 } ?? .min
    remove(
      &all, over: configuration.maximumBytes ?? .max, before: limit, chronicled: chronicled, released: released,
      &outcome)
    let gone = Set(outcome.removed)
    outcome.all = contents(all)
    outcome.backlog = contents(configuration.folder == nil ? [] : local.filter { FileSystem.exists($0.path) })
    outcome.segments = all.compactMap(\.segment).filter { !gone.contains($0) }
    return outcome
  }

  /// Deletes the oldest files beyond a size or before a time.
  private nonisolated static func remove(
    _ files: inout [File], over most: Int, before time: Int = .min, chronicled: UInt64, released: UInt64,
    _ outcome: inout Outcome
  ) {
    var bytes = files.reduce(0) { $0 + $1.bytes }
    while let oldest = files.first, bytes > most || oldest.time < time {
      guard oldest.index <= chronicled else { return outcome.unchronicled = oldest.index }
      guard oldest.index <= released else { return outcome.overflow = oldest.index }
      bytes -= files.removeFirst().bytes
      try? FileSystem.remove(oldest.path)
      if let segment = oldest.segment { outcome.removed.append(segment) }
    }
  }

  private nonisolated static func contents(_ files: [File]) -> Contents {
    let segments = files.compactMap(\.segment)
    return Contents(
      bytes: files.reduce(0) { $0 + $1.bytes }, files: files.count,
      firstIndex: segments.map(\.firstIndex).min() ?? 0, lastIndex: segments.map(\.lastIndex).max() ?? 0)
  }

  /// The folder's owner, if it is another node. An empty folder gets this owner.
  private nonisolated static func foreignOwner(_ folder: String, _ owner: String) -> String? {
    let path = folder + "/archive-of"
    guard let text = try? FileSystem.readText(path) else {
      if FileSystem.isDirectory(folder), !FileSystem.exists(path) {
        try? FileSystem.atomicReplace(path, Array((owner + "\n").utf8))
      }
      return nil
    }
    let found = text.filter { !$0.isNewline }
    return found == owner ? nil : found
  }

  /// An archive's files, the oldest first; nil if the folder is missing.
  private nonisolated static func files(_ directory: String) -> [File]? {
    guard let names = try? FileSystem.list(directory) else { return nil }
    var found: [File] = []
    for name in names {
      let path = directory + "/" + name
      if name.hasSuffix(".part") { try? FileSystem.remove(path) }
      let segment = ArchivedSegment(name: ArchivedSegment.directory + "/" + name)
      let image = ImageArchive.Kept(name: name, sizeBytes: 0)
      var status = stat()
      guard segment != nil || image != nil, stat(path, &status) == 0 else { continue }
      found.append(
        File(
          name: name, directory: directory, bytes: Int(status.st_size), time: status.st_mtim.tv_sec, segment: segment,
          index: segment?.lastIndex ?? image?.index ?? 0))
    }
    return found.sorted { ($0.index, $0.name) < ($1.index, $1.name) }
  }

  /// Copies a file durably, and removes the original once the copy has been read back.
  private nonisolated static func move(_ file: File, to folder: String) throws -> File {
    let bytes = try FileSystem.read(file.path)
    let (part, path) = (folder + "/" + file.name + ".part", folder + "/" + file.name)
    do {
      var rest: [UInt8]? = bytes
      try FileSystem.write(part, syncedEveryBytes: 4 << 20) {
        defer { rest = nil }
        return rest
      }
      guard try FileSystem.read(part) == bytes else { throw FileError("read back", part, number: EIO) }
      try FileSystem.rename(part, path)
    } catch {
      // Free the space at once if the disk is full.
      try? FileSystem.remove(part)
      throw error
    }
    try FileSystem.remove(file.path)
    var moved = file
    moved.directory = folder
    moved.time = time(nil)
    return moved
  }
}

extension ArchiveKeeper.File {
  fileprivate var path: String { directory + "/" + name }
}
