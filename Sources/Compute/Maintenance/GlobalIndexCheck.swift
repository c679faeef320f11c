import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTypes
import SessionCore
import ShardClient

/// Compares the entries of a global index with its table at one snapshot, in constant memory.
@LoopActor
struct GlobalIndexCheck {
  /// Depends on the entries and their tablets, but not on their order.
  private struct Digest: Equatable {
    /// A split or merge changes the address of a row, but not the one in its entry.
    let ignored: Range<Int>
    var count = 0
    var sum = 0

    mutating func add(_ entry: [StoredValue], leaf: Int?) {
      var (hasher, entry) = (Hasher(), entry)
      entry.removeSubrange(ignored)
      hasher.combine(leaf)
      RowCodec.encode(entry).withUnsafeBytes { hasher.combine(bytes: $0) }
      count += 1
      sum &+= hasher.finalize()
    }
  }

  let session: ComputeSession

  /// Retires the index if it differs, and returns how. nil also if it is not readable.
  func run(_ id: ObjectID) async throws(SQLError) -> String? {
    session.transactions.beginImplicitly()
    let found = try await session.state.inScope { (scope) throws(SQLError) in
      try await session.transactions.withReplanning(scope) { () throws(AttemptFailure) in try await compare(id, scope) }
    }
    guard let (global, difference) = found else { return nil }
    let events = try await session.state.appendAtOnce([
      global.command(.retire(entryTableID: global.entryTable.id, failure: nil))
    ])
    // Without events, it was dropped during the comparison.
    return events.isEmpty ? nil : difference
  }

  private func compare(_ id: ObjectID, _ scope: StatementScope) async throws(AttemptFailure) -> (GlobalIndex, String)? {
    let image = session.image
    guard let global = image.indexes[id].flatMap(GlobalIndexes(image).of(index:)), global.isReadable,
      let statements = EntryStatements(global, image)
    else { return nil }
    let (rows, entries) = (
      statements.pieces.map { statements.rows(of: $0) }, statements.router.tree.leaves.map(statements.entries)
    )
    var queries = session.queries
    queries.shared = try await session.transactions.snapshot(of: rows + entries, scope)
    var (expected, present) = (Digest(ignored: global.addressPlaces), Digest(ignored: global.addressPlaces))
    for query in rows {
      try await queries.read([query], columnCount: query.columnCount, scope).forEachRow { (row) throws(SQLError) in
        if let entry = try statements.entry(of: row, in: query.tablets[0]) {
          expected.add(entry, leaf: try? statements.router.leaf(for: entry))
        }
      }
    }
    for (leaf, query) in entries.enumerated() {
      try await queries.read([query], columnCount: query.columnCount, scope).forEachRow { present.add($0, leaf: leaf) }
    }
    return expected == present ? nil : (global, "its \(present.count) entries do not match the \(expected.count) rows")
  }
}
