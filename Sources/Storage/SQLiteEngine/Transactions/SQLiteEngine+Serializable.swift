import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

/// What a SERIALIZABLE transaction has read on this shard.
struct TransactionReads {
  /// A statement, and a digest of what came of it.
  struct Statement {
    let fragment: ShardFragment
    var session: ShardSession
    /// The transaction's own changes in each of its tablets before it.
    let marks: [TabletID: Int]
    var digest = Hasher()

    mutating func add(_ bytes: [UInt8]) { bytes.withUnsafeBytes { digest.combine(bytes: $0) } }

    mutating func add(_ written: ForkWrite) {
      for batch in written.rows { add(batch.bytes) }
      add(written.changes)
      digest.combine(written.affected)
    }

    /// Changes on disk count only by their size.
    mutating func add(_ changes: LargeBytes) {
      if let bytes = changes.inMemory { add(bytes) } else { digest.combine(changes.count) }
    }
  }

  /// The statements are kept up to this size.
  private static let maximumBytes = 4 << 20

  private(set) var tablets: Set<TabletID> = []
  /// nil: they cannot be run again as they were.
  private(set) var statements: [Statement]? = []
  private var sizeBytes = 0
  /// Covers the commits that all statements have seen. The check of a foreign key may read a later snapshot than the others.
  var seen: Moment?

  /// - Parameter statement: nil if it has failed.
  mutating func add(_ statement: Statement?, of read: some Sequence<TabletID>) {
    tablets.formUnion(read)
    sizeBytes += statement.map { $0.fragment.sql.utf8.count + $0.fragment.parameters.count + 512 } ?? 0
    if let statement, sizeBytes <= Self.maximumBytes { statements?.append(statement) } else { statements = nil }
  }
}

// SERIALIZABLE is REPEATABLE READ with a check at the end. If others have changed tablets that the transaction has read, its
// statements run again on the newest rows, and must give the same results. Then it is as if it had run at its commit.
extension SQLiteEngine {
  /// Throws 40001 if what the transaction has read may not be true at its commit. Call it for one transaction at a time,
  /// and seal that one before the next.
  func checkSerializable(_ transaction: EngineTransaction, written: Set<TabletID>) async throws(SQLError) {
    let (read, seen) = (transaction.reads.tablets, transaction.reads.seen ?? transaction.snapshot)
    let rivals = transactions.values.filter { $0.isRival(ofOneThatRead: read, wrote: written) }
    // A prepared one may wait for this transaction on another shard.
    guard rivals.allSatisfy(\.commitsAlone) else { throw .unserializable }
    for rival in rivals { await rival.ended() }
    // Its new shard may have changed a tablet that has moved.
    guard
      read.allSatisfy({
        tablets[$0] != nil && !tabletLocks.table.fenced.contains($0)
          && !history.hasDeparted($0, after: seen ?? .zero)
      })
    else { throw .unserializable }
    let changed = read.filter { tablet in
      history[tablet].map { seen?.covers($0.last) == false } ?? false
    }
    guard !changed.isEmpty else { return }
    guard let statements = transaction.reads.statements, transaction.views.values.allSatisfy(\.own.definitions.isEmpty)
    else { throw .unserializable }
    let again = EngineTransaction(id: transaction.id, options: TransactionOptions())
    again.views = transaction.views.mapValues { TabletView($0.own) }
    for statement in statements where !changed.isDisjoint(with: statement.marks.keys) {
      for (tablet, mark) in statement.marks { again.views[tablet]?.limit = mark }
      guard (try? await digest(of: statement, in: again)) == statement.digest.finalize() else { throw .unserializable }
      if let doom = transaction.doom { throw doom }
    }
  }

  /// Runs a statement without locking or keeping anything.
  func digest(
    of statement: TransactionReads.Statement, in transaction: EngineTransaction
  ) async throws(EngineFailure) -> Int {
    var found = TransactionReads.Statement(fragment: statement.fragment, session: statement.session, marks: [:])
    if statement.fragment.isWrite {
      let written = try await run(statement.fragment, transaction, statement.session).mapError(\.cause).get()
      found.add(written)
    } else {
      try await read(statement.fragment, transaction, statement.session).finish {
        found.add($0.bytes)
        return true
      }
    }
    return found.digest.finalize()
  }

  /// Runs a statement of a SERIALIZABLE transaction, and notes what it has read.
  func noting(
    _ fragment: ShardFragment, _ transaction: EngineTransaction, _ session: ShardSession, _ rows: RowSink
  ) async throws(EngineFailure) -> UInt64 {
    let marks = Dictionary(fragment.tabletIDs.map { ($0, transaction.visibleMark(of: $0)) }) { first, _ in first }
    var statement = TransactionReads.Statement(fragment: fragment, session: session, marks: marks)
    if let snapshot = transaction.snapshot {
      transaction.reads.seen = snapshot.common(transaction.reads.seen ?? snapshot)
    }
    // It runs again after its request has ended.
    statement.session.noteError = nil
    let affected: UInt64
    do throws(EngineFailure) {
      affected = try await perform(fragment, transaction, session).finish { batch in
        if !batch.isReport { statement.add(batch.bytes) }
        return await rows(batch)
      }
    } catch {
      // The failure may have shown a row.
      transaction.reads.add(nil, of: marks.keys)
      throw error
    }
    guard fragment.isWrite, let tablet = fragment.tablets.first?.id else {
      transaction.reads.add(statement, of: marks.keys)
      return affected
    }
    // A write that finds and changes each row that it names has their locks instead.
    let hasLockedAll = fragment.locking == .keyedRows && affected == max(1, fragment.parameterRows)
    guard !fragment.kind.locksTablet, !hasLockedAll || fragment.tablets.count > 1 else { return affected }
    let own = transaction.view(of: tablet).own
    let changes = own[(marks[tablet] ?? 0)..<own.mark]
    statement.add(changes)
    statement.digest.combine(affected)
    transaction.reads.add(changes.inMemory == nil ? nil : statement, of: marks.keys)
    return affected
  }

  package func protectsReads(_ id: TransactionName) -> Bool { transactions[id]?.protectsReads ?? false }
}

extension EngineTransaction {
  var protectsReads: Bool { keepsLocks || !reads.tablets.isEmpty }

  /// Whether its commit, which is under way, may change what the other has read, or the other way round.
  func isRival(ofOneThatRead read: Set<TabletID>, wrote written: Set<TabletID>) -> Bool {
    isAdopted
      || isSealed && options.isSerializable
        && !(sealed.isDisjoint(with: read) && reads.tablets.isDisjoint(with: written))
  }
}

extension SQLError {
  fileprivate static let unserializable = SQLError(
    .serializationFailure, "could not serialize access due to read/write dependencies among transactions",
    detail: "Another transaction has changed what this one has read, or has read what this one changes.",
    hint: "The transaction might succeed if retried.")
}
