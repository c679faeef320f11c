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

  private let service: StorageService
  /// By backup; `until` is in microseconds since 1970, by `ProcessClock`. `record` is the backup's last one of the metadata log.
  private var holds: [Int64: (after: UInt64, until: Int64, record: UInt64?)] = [:]
  /// Has a line for each hold, so that a node that starts again does not trim its log.
  private var holdsPath: String { service.configuration.dataDirectory + "/backup-holds" }
  private var timesPath: String { service.configuration.dataDirectory + "/backup-times" }
  private var isSending = false
  private var scratch: String { service.configuration.dataDirectory + "/backup" }

  init(_ service: StorageService) {
    self.service = service
    service.machine.neededIndexes.append { [weak self] in
      self?.holds.values.filter { $0.until > ProcessClock.now() }.map { $0.after &+ 1 }.min()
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
    try? FileSystem.remove(scratch)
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
      try await sendSnapshot(for: request.backup, writer)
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

  private func sendSnapshot(for backup: Int64, _ writer: RPCWriter<Kunlog_Storage_V1_SnapshotBytes>) async throws {
    guard !isSending else { throw RPCError(.resourceExhausted, "it gives its state to another backup") }
    isSending = true
    defer { isSending = false }
    let sizes = await service.engine.statistics().sizes.values
    try requireRoom(for: sizes.max() ?? 0)
    let size = sizes.reduce(0, +)
    keep(after: service.machine.appliedIndex, for: backup)
    try await service.machine.snapshot { (index, nodeState, onFixed) async throws(SQLError) in
      try await service.engine.readSnapshot(
        of: nil, index: index, nodeState: nodeState, scratch: scratch, onFixed: onFixed
      ) {
        (bytes) async throws(SQLError) in
        keep(after: index, for: backup)
        for start in stride(from: 0, to: bytes.count, by: Self.messageBytes) {
          let content = Data(bytes[start...].prefix(Self.messageBytes))
          try await send(.with { ($0.index, $0.sizeBytes, $0.content) = (index, size, content) }, writer)
        }
      }
    }
  }

  /// Gives up on a backup that takes nothing, because the tablets' write-ahead logs grow meanwhile.
  private func send<Part>(_ part: Part, _ writer: RPCWriter<Part>) async throws(SQLError) {
    let sending = Task { @LoopActor in try await writer.send(part) }
    let limit = LoopTimer(afterMilliseconds: Self.stallMilliseconds) { sending.cancel() }
    defer { limit.cancel() }
    do { try await sending.value } catch {
      throw SQLError(.connectionFailure, "the backup takes no more data: \(error)")
    }
  }

  /// A backup must not fill the disk of the shard's log.
  private func requireRoom(for copyBytes: UInt64) throws {
    let needed = copyBytes + (64 << 20)
    let free = try FileSystem.space(service.configuration.dataDirectory).freeBytes
    guard free >= needed else {
      throw RPCError(.resourceExhausted, "its disk has \(free >> 20) MB free, and a snapshot needs \(needed >> 20) MB")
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
