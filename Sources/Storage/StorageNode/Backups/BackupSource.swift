import Coordination
import SQLTypes
import EventLoop
import FoundationEssentials
import ProtocolStorage
import RPC
import Replica
import StorageEngine
import StorageWire

/// Gives the shard's state and log to backups, and keeps the entries that they have not fetched yet.
@LoopActor
final class BackupSource {
  private static let keepMicroseconds: Int64 = 3600 * 1_000_000
  private static let stallMilliseconds = 600_000
  private static let messageBytes = 256 << 10
  /// A backup keeps a larger tablet in files of its own, so that the next one need not read it again.
  private static let stampedBytes = 1 << 20

  private let service: StorageService
  private let replica: Replica<ShardStateMachine>
  /// By backup; `until` is in microseconds since 1970, by `ProcessClock`. `record` is the backup's last one of the metadata log.
  private var holds: [Int64: (after: UInt64, until: Int64, record: UInt64?)] = [:]
  /// Has a line for each hold, so that a node that starts again does not trim its log.
  private var holdsPath: String { service.configuration.dataDirectory + "/backup-holds" }
  private var timesPath: String { service.configuration.dataDirectory + "/backup-times" }
  private var isSending = false

  init(_ service: StorageService, _ replica: Replica<ShardStateMachine>) {
    (self.service, self.replica) = (service, replica)
    service.machine.neededIndexes.append { [weak self] in
      self?.holds.values.filter { $0.until > ProcessClock.now() }.map { $0.after &+ 1 }.min()
    }
    service.heldMetadataIndex = { [weak self] in
      let running = self?.holds.values.filter { $0.after != BackupMethods.released && $0.until > ProcessClock.now() }
      return running?.compactMap(\.record).min()
    }
    service.archivedMetadataIndexes = { [weak self] in
      // An archive can go on after its hold has expired, unless the log was trimmed. The next hold removes expired ones.
      self?.holds.filter { $0.value.after != BackupMethods.released }.compactMapValues(\.record) ?? [:]
    }
    for line in ((try? FileSystem.readText(holdsPath)) ?? "").split(separator: "\n") {
      let numbers = line.split(separator: " ").compactMap { Int64($0) }
      let record = line.split(separator: "=").last.flatMap { UInt64($0) }
      if numbers.count == 3 { holds[numbers[0]] = (UInt64(clamping: numbers[1]), numbers[2], record) }
    }
    service.backupTimes = BackupTimes(text: (try? FileSystem.readText(timesPath)) ?? "")
  }

  func register(on server: RPCServer) {
    server.handle(BackupMethods.keep) { [self] request, _ in
      try service.check(request.clusterID, request.shardID)
      let record = request.archivedMetadataIndex
      keep(after: request.after, for: request.backup, record: record > 0 ? record : nil)
      if record > 0 { confirm(request.backup, isBase: request.hasIsBase ? request.isBase : nil) }
      return .with {
        $0.isLeader = service.machine.isLeader
        $0.timeMicroseconds = Loop.wallClockMicroseconds()
      }
    }
    server.handleStream(BackupMethods.readSnapshot) { [self] request, writer, _ in
      try await catchUp(request)
      try await sendSnapshot(for: request.backup, known: request.knownTablets, writer)
    }
    server.handleStream(BackupMethods.readLog) { [self] request, writer, _ in
      try await catchUp(request)
      try await sendLog(after: request.after, writer)
    }
  }

  private func keep(after index: UInt64, for backup: Int64, record: UInt64? = nil) {
    let now = ProcessClock.now()
    // A snapshot calls this for each of its parts.
    if record == nil, let hold = holds[backup], hold.after == index,
      hold.until > now + Self.keepMicroseconds - 1_000_000
    {
      return
    }
    holds = holds.filter { $0.value.until > now }
    holds[backup] = (index, now + Self.keepMicroseconds, record ?? holds[backup]?.record)
    let lines = holds.sorted { $0.key < $1.key }.map {
      "\($0.key) \($0.value.after) \($0.value.until + ProcessClock.state.offset)\($0.value.record.map { " record=\($0)" } ?? "")\n"
    }
    save(lines.joined(), to: holdsPath)
  }

  private func confirm(_ backup: Int64, isBase: Bool?) {
    service.backupTimes.confirm(backup, isBase: isBase, now: Loop.wallClockMicroseconds())
    save(service.backupTimes.text, to: timesPath)
  }

  /// If the file cannot be written, the values last as long as the process.
  private func save(_ text: String, to path: String) {
    service.machine.encoder.post { try? FileSystem.atomicReplace(path, Array(text.utf8)) }
  }

  private func catchUp(_ request: BackupMethods.Request) async throws(RPCError) {
    try service.check(request.clusterID, request.shardID)
    do throws(ReplicaError) { try await service.replica.readIndex() } catch { throw RPCError(.unavailable, "\(error)") }
  }

  private func sendSnapshot(
    for backup: Int64, known: [UInt64: String], _ writer: RPCWriter<Kunlog_Storage_V1_SnapshotBytes>
  ) async throws {
    guard !isSending else { throw RPCError(.resourceExhausted, "it gives its state to another backup") }
    guard service.engine.wantedTablets.isEmpty else {
      throw RPCError(.failedPrecondition, "it still has to fetch tablets from other replicas")
    }
    isSending = true
    defer { isSending = false }
    var size = await service.engine.statistics().sizes.values.reduce(0, +)
    keep(after: service.machine.appliedIndex, for: backup)
    do {
      try await service.machine.checkpoints.snapshot { (index, nodeState, onFixed) async throws(SQLError) in
        try await service.engine.readSnapshot(of: nil, index: index, nodeState: nodeState, onFixed: onFixed) {
          (tablet) async throws(SQLError) in
          guard service.engine.isDurable else { return true }
          let stamp =
            tablet.sizeBytes < Self.stampedBytes ? "" : "\(replica.disk)-\(tablet.fileVersion)-\(tablet.appliedIndex)"
          let start = Kunlog_Storage_V1_TabletStart.with {
            ($0.id, $0.stamp, $0.isKnown) = (tablet.id.rawValue, stamp, known[tablet.id.rawValue] == stamp)
          }
          if start.isKnown { size -= min(size, UInt64(tablet.sizeBytes)) }
          try await send(.with { ($0.index, $0.sizeBytes, $0.tablet) = (index, size, start) }, writer)
          return !start.isKnown
        } into: { (bytes) async throws(SQLError) in
          keep(after: index, for: backup)
          for start in stride(from: 0, to: bytes.count, by: Self.messageBytes) {
            let content = Data(bytes[start...].prefix(Self.messageBytes))
            try await send(.with { ($0.index, $0.sizeBytes, $0.content) = (index, size, content) }, writer)
          }
        }
      }
    } catch let error as SQLError {
      throw RPCError(.unavailable, error.message)
    }
  }

  /// Gives up on a backup that takes nothing, because the tablets' former pages are kept for it.
  private func send<Part>(_ part: Part, _ writer: RPCWriter<Part>) async throws(SQLError) {
    let sending = Task { @LoopActor in try await writer.send(part) }
    let limit = LoopTimer(afterMilliseconds: Self.stallMilliseconds) { sending.cancel() }
    defer { limit.cancel() }
    do { try await sending.value } catch {
      throw SQLError(.connectionFailure, "the backup takes no more data: \(error)")
    }
  }

  private func sendLog(after: UInt64, _ writer: RPCWriter<Kunlog_Storage_V1_LogEntries>) async throws {
    let end = service.replica.appliedIndex
    var last = after
    while last < end {
      let entries: [CommittedEntry]
      do throws(ReplicaError) {
        entries = try await service.replica.entries(from: last + 1, limitBytes: Self.messageBytes)
      } catch {
        guard case .compacted(let first) = error else { throw RPCError(.unavailable, "\(error)") }
        throw RPCError(.outOfRange, "its log begins at entry \(first), not at \(last + 1): create a new backup")
      }
      last = entries.last?.index ?? end
      try await writer.send(
        .with {
          $0.entries = entries.map { entry in
            .with { ($0.index, $0.term, $0.payload) = (entry.index, entry.term, Data(entry.payload)) }
          }
        })
    }
  }
}
