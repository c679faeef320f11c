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
  /// The snapshot's pieces, also those that are still being stored.
  private var pieceCount: UInt32 = 0
  /// The tablet whose bytes come now, if it has pieces of its own.
  private var tablet: BackupStep.Tablet?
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

  /// - Parameter known: its pieces in an earlier backup.
  package func begin(_ start: Kunlog_Storage_V1_TabletStart, known: [BackupStep.Piece]) throws {
    if tablet != nil || !start.stamp.isEmpty { try cut() }
    guard !start.stamp.isEmpty else { return }
    tablet = .with { ($0.id, $0.stamp, $0.firstPiece) = (start.id, start.stamp, pieceCount) }
    guard start.isKnown else { return }
    while try collect() {}
    log.snapshot += known
    pieceCount += UInt32(known.count)
  }

  private func cut() throws {
    if case let rest = exchange(&cutter, with: PieceCutter()).rest, !rest.isEmpty { try store(rest, isSnapshot: true) }
    guard var ended = tablet.take() else { return }
    ended.pieceCount = pieceCount - ended.firstPiece
    log.tablets.append(ended)
  }

  package func add(_ entry: LogEntries.Entry) throws {
    entries.entries.append(entry)
    entryBytes += entry.payload.count
    log.through = entry.index
    if entryBytes >= Self.pieceBytes { try flush() }
  }

  package func finish() throws -> BackupStep.Log {
    try cut()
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
    if isSnapshot { pieceCount += 1 }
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
