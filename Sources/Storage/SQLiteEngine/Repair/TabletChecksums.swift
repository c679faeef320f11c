import Coordination
import EventLoop
import Metadata
import SQLTypes
import SQLite
import SegmentedLog
import StorageEngine
import TabletSQL

/// Computes the checksums of a snapshot's tablets, on a thread that gives way to others.
@LoopActor
final class TabletChecksums: FixedTablets {
  private let engine: SQLiteEngine
  private let snapshot: SnapshotInProgress
  private let thread = WorkerThread(name: "checksums", isBackground: true)
  private var unchecked: Set<TabletID> = []

  init(_ engine: SQLiteEngine, _ snapshot: SnapshotInProgress) {
    self.engine = engine
    self.snapshot = snapshot
  }

  func checksum(of tablet: TabletID) async throws(SQLError) -> TabletChecksum {
    guard snapshot.contains(tablet) else { return .missing }
    do throws(SQLError) {
      return try await snapshot.with(tablet) { [self, spill = engine.spill] (fixed) async throws(SQLError) in
        if engine.isDurable, !fixed.hasPageChecksums { unchecked.insert(tablet) }
        let connection = try await engine.workers.run {
          Result { () throws(EngineFailure) in try fixed.connection(spill) }
        }
        .mapError(\.error).get()
        let result = await withTaskCancellationHandler {
          try? await thread.run { Result { () throws(EngineFailure) in try connection.checksum() } }
        } onCancel: {
          connection.interrupt()
        }
        await engine.workers.run { connection.close() }
        guard let result else { throw .canceled }
        return try result.mapError(\.error).get()
      }
    } catch {
      guard !snapshot.isOvertaken, error.sqlState == .dataCorrupted || EngineFailure(error: error).isRefusal else {
        throw error
      }
      return .damaged(error.message)
    }
  }

  func lacksPageChecksums(_ tablet: TabletID) -> Bool { unchecked.contains(tablet) }

  func close() async {
    await engine.end(snapshot)
    thread.shutdown()
  }
}

extension TabletConnection {
  /// Covers what is equal on all replicas. Their files are not: one may have copied the table for an ALTER TABLE that
  /// another has carried out in place, and then lacks the values of dropped columns. Blocks.
  fileprivate func checksum() throws(EngineFailure) -> TabletChecksum {
    // Rows may be older than a constraint that is NOT VALID.
    try run("PRAGMA ignore_check_constraints = ON")
    // SQLite 3.40 reports "NULL value in" for sound rows whose key is not the first column. The checksum covers values.
    let check = "SELECT * FROM pragma_integrity_check(2147483647) WHERE integrity_check NOT GLOB '* value in *' LIMIT 1"
    let finding = try rows(check).first?.first?.textValue ?? "ok"
    guard finding == "ok" else { return .damaged(finding.split(separator: "\n").last.map(String.init) ?? finding) }
    var sum = CRC32C()
    let former = try FormerTable(self, tablet)
    let generation = try integer("SELECT generation FROM _kunlog_tablet") ?? 0
    let numbers = [generation, Int64(former.definitionIndex)] + former.indexes.sorted().map { Int64($0.rawValue) }
    RowCodec.encode(numbers.map { .integer($0) } + former.allNames.map { .text($0) }).withUnsafeBytes { sum.update($0) }
    var count: UInt64 = 0
    // Without columns, SQLite has refused the table.
    if !former.columns.isEmpty {
      let columns = former.allNames.filter { !TabletSchema.isDropped($0) }
      count = try add(
        TabletSchema.tableName(tablet), columns.map(TabletSchema.quoted).joined(separator: ", "), to: &sum)
    }
    for table in try names("table") { try add(table, "*", to: &sum) }
    if try ConflictTable(self).count() > 0 { try add(ConflictTable.name, "entry, kind, own_row", to: &sum) }
    return .rows(count: count, crc32c: sum.value)
  }

  /// Adds a table's rows in the order of its key, and returns their number.
  @discardableResult
  private func add(_ table: String, _ columns: String, to sum: inout CRC32C) throws(EngineFailure) -> UInt64 {
    let key = try rows("SELECT name FROM pragma_table_info(\(TabletSchema.literal(.text(table)))) WHERE pk ORDER BY pk")
      .map { TabletSchema.quoted($0[0].textValue ?? "") }
    let statement = try prepare(
      "SELECT \(columns) FROM \(TabletSchema.quoted(table)) ORDER BY \(key.joined(separator: ", "))")
    defer { statement.release() }
    var (count, row): (UInt64, [UInt8]) = (0, [])
    while try checked({ () throws(SQLiteError) in try statement.step() }) {
      row.removeAll(keepingCapacity: true)
      statement.appendRow(to: &row)
      row.withUnsafeBytes { sum.update($0) }
      count += 1
    }
    return count
  }
}
