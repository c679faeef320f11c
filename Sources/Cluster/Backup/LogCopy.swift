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

  package init(_ repository: Repository, continuing log: BackupStep.Log = BackupStep.Log()) {
    self.repository = repository
    self.log = log
  }

  package func add(snapshot bytes: Data, at index: UInt64) throws {
    (log.snapshotIndex, log.through) = (index, index)
    log.snapshot += try bytes.withUnsafeBytes { cutter.add($0) }.map(repository.put)
  }

  package func add(_ entry: LogEntries.Entry) throws {
    entries.entries.append(entry)
    entryBytes += entry.payload.count
    log.through = entry.index
    if entryBytes >= Self.pieceBytes { try flush() }
  }

  package func finish() throws -> BackupStep.Log {
    if !cutter.rest.isEmpty { log.snapshot.append(try repository.put(cutter.rest)) }
    if !entries.entries.isEmpty { try flush() }
    return log
  }

  private func flush() throws {
    log.entries.append(try repository.put(try entries.serializedBytes() as [UInt8]))
    (entries, entryBytes) = (LogEntries(), 0)
  }
}
