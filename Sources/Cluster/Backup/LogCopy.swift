import FoundationEssentials
import ProtocolStorage

/// Writes one log's part of a step into a repository: a snapshot, entries, or both. Blocks.
///
/// Unchecked: one thread at a time uses it.
package final class LogCopy: @unchecked Sendable {
  private static let pieceBytes = 4 << 20
  private let repository: Repository
  private var log: BackupStep.Log
  private var cutter = PieceCutter()
  private var entries = LogEntries()
  private var entryBytes = 0
  private var storing: OrderedJobs<(piece: BackupStep.Piece, isSnapshot: Bool)>

  package init(_ repository: Repository, continuing log: BackupStep.Log = BackupStep.Log()) {
    self.repository = repository
    self.log = log
    storing = OrderedJobs(width: repository.jobs)
  }

  package func add(snapshot bytes: Data, at index: UInt64) throws {
    (log.snapshotIndex, log.through) = (index, index)
    for piece in bytes.withUnsafeBytes({ cutter.add($0) }) { try store(piece, isSnapshot: true) }
  }

  package func add(_ entry: LogEntries.Entry) throws {
    entries.entries.append(entry)
    entryBytes += entry.payload.count
    log.through = entry.index
    if entryBytes >= Self.pieceBytes { try flush() }
  }

  package func finish() throws -> BackupStep.Log {
    if !cutter.rest.isEmpty { try store(cutter.rest, isSnapshot: true) }
    if !entries.entries.isEmpty { try flush() }
    while try collect() {}
    return log
  }

  private func flush() throws {
    try store(try entries.serializedBytes(), isSnapshot: false)
    (entries, entryBytes) = (LogEntries(), 0)
  }

  private func store(_ bytes: [UInt8], isSnapshot: Bool) throws {
    if storing.isFull { try collect() }
    storing.add { [repository] in (try repository.put(bytes), isSnapshot) }
  }

  /// Notes the oldest piece once it is stored; false if none is under way.
  @discardableResult
  private func collect() throws -> Bool {
    guard let (piece, isSnapshot) = try storing.next() else { return false }
    if isSnapshot { log.snapshot.append(piece) } else { log.entries.append(piece) }
    return true
  }
}
