import EventLoop
import Execution
import Metadata
import Planning
import SQLPlanner
import SQLTree
import SQLTypes
import SessionModel

/// ANALYZE: samples the rows of tables and records their statistics in the metadata log. They take effect at once, also in a
/// transaction block.
@LoopActor
struct AnalyzeCommand {
  private static let sampleRows = 30_000
  /// A sample has fewer rows if they have many columns.
  private static let sampleValues = 600_000
  private static let maximumColumns = 200
  /// Longer texts count as equal if they begin alike.
  private static let maximumCharacters = 1000
  private static let tablesPerRecord = 50

  let session: ComputeSession
  let keeper: StatisticsKeeper

  /// The caller has checked the role's rights.
  ///
  /// - Parameter isAutomatic: statistics that have hardly changed are then not recorded.
  func analyze(_ tables: [ObjectID], isAutomatic: Bool = false) async throws(SQLError) {
    guard session.image.featureLevel >= FeatureLevel.routines else { return }
    session.transactions.beginImplicitly()
    var commands: [Command] = []
    for (place, id) in tables.enumerated() {
      if let statistics = try await sample(id, isAutomatic: isAutomatic),
        !isAutomatic || session.image.statistics(of: id)?.differMuch(from: statistics) != false
      {
        commands += session.image.properties(of: id).setting(.statistics(statistics))
      }
      guard !commands.isEmpty, commands.count == Self.tablesPerRecord || place == tables.count - 1 else { continue }
      try await record(exchange(&commands, with: []))
    }
  }

  private func record(_ commands: [Command]) async throws(SQLError) {
    do { try await session.state.appendAtOnce(commands) } catch {
      // A table is dropped meanwhile, or an open transaction has created or altered it. It gets its statistics later.
      guard error.sqlState == .undefinedObject || error.cause == .openDefinitions else { throw error }
      if commands.count > 1 {
        for command in commands { try await record([command]) }
      } else if case .attachment(let change)? = commands.first {
        keeper.request(change.parentID)
      }
    }
  }

  /// nil if the table is gone, or cannot be read.
  private func sample(_ id: ObjectID, isAutomatic: Bool) async throws(SQLError) -> TableStatistics? {
    guard let table = session.image.tables[id], let schema = session.image.schemas[table.schemaID],
      session.image.materializedViews[id]?.isPopulated != false
    else { return nil }
    let name = "\(schema.name.quoted(with: "\"")).\(table.name.quoted(with: "\""))"
    let columns = table.columns.prefix(Self.maximumColumns)
    // A value that may be cut short is followed by its length.
    let isLong = columns.map { $0.type.sqliteColumnType == "TEXT" || $0.type.oid == SQLType.bytea.oid }
    let list = zip(columns, isLong).map { column, isLong in
      let name = column.name.quoted(with: "\"")
      let whole = column.type.oid == SQLType.bytea.oid ? "\(name)::pg_catalog.bytea" : "\(name)::pg_catalog.text"
      return isLong
        ? "pg_catalog.left(\(name)::pg_catalog.text, \(Self.maximumCharacters)), pg_catalog.octet_length(\(whole))"
        : name
    }
    var (rowCount, samples) = (0, columns.map { _ in ColumnSample() })
    do {
      try await read("SELECT pg_catalog.count(*) FROM \(name)", []) { rowCount = Int($0[0].first?.integerValue ?? 0) }
      let share = Double(min(Self.sampleRows, Self.sampleValues / columns.count)) / Double(max(1, rowCount))
      try await read(
        "SELECT \(list.joined(separator: ", ")) FROM \(name) WHERE pg_catalog.random() < $1", [.real(share)]
      ) {
        var (values, place) = ($0.values.makeIterator(), 0)
        while let value = values.next() {
          samples[place].add(value, lengthBytes: isLong[place] ? values.next()?.integerValue.map { Int($0) } : nil)
          place = (place + 1) % columns.count
        }
      }
    } catch {
      guard session.image.tables[id]?.version != table.version else { throw error }
      return nil
    }
    keeper.forget(id)
    return TableStatistics(
      rowCount: rowCount, timeMicroseconds: Int(session.services.now), isAutomatic: isAutomatic,
      columns: zip(samples, columns).map { $0.statistics(of: $1, tableRows: rowCount) })
  }

  private func read(_ sql: String, _ values: [StoredValue], _ take: (RowBatch) -> Void) async throws(SQLError) {
    let outerWatch = exchange(&session.state.scanWatch, with: .hidden)
    defer { session.state.scanWatch = outerWatch }
    try await session.state.inScope { (scope) throws(SQLError) in
      // Others need not wait for a table until all tables are analysed.
      let mark = session.state.tableLocks.mark
      let source = try await session.internalStatements.open(InternalStatement(sql, values), scope).source
      defer { source.close() }
      while let batch = try await source.next() {
        try scope.check()
        take(batch)
      }
      if !session.state.isInBlock { await session.state.tableLocks.release(to: mark) }
    }
  }
}
