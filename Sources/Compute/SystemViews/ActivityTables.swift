import EventLoop
import Execution
import Metadata
import OperationsWire
import ProtocolOperations
import Plans
import SQLParser
import SQLTypes
import Settings

/// The statistics views, over all compute nodes. What Kunlog does not count is NULL: a 0 would make an index look unused.
@LoopActor
struct ActivityTables {
  private typealias Row = [String: StoredValue]
  private static let hidden = StoredValue.text("<insufficient privilege>")
  let session: ComputeSession

  /// nil for other relations.
  func rows(of relation: VirtualRelation) async -> [[StoredValue]]? {
    let rows: [Row]
    switch relation.name {
    case "pg_stat_activity": rows = await sessions()
    case "pg_stat_statements": rows = await statements()
    case "pg_stat_user_tables", "pg_stat_all_tables": rows = await tables()
    case "pg_stats": rows = columns()
    case "pg_stat_database": rows = await databases()
    case "pg_stat_ssl", "pg_stat_gssapi": rows = await connections()
    case "pg_statio_user_tables", "pg_statio_all_tables", "pg_stat_xact_user_tables", "pg_stat_xact_all_tables":
      rows = session.image.tables.keys.sorted().compactMap { naming($0) }
    case "pg_stat_user_indexes", "pg_stat_all_indexes": rows = indexes(await ScanTotals(session))
    case "pg_statio_user_indexes", "pg_statio_all_indexes": rows = indexes(nil)
    case "pg_statio_user_sequences", "pg_statio_all_sequences":
      rows = session.image.sequences.keys.sorted().compactMap { naming($0) }
    case "pg_stat_replication_slots": rows = session.image.streams.sortedSlots.map { ["slot_name": .text($0.name)] }
    case "pg_stat_progress_create_index": rows = await indexBuilds()
    case "pg_stat_wal": rows = [[:]]
    default: return nil
    }
    return rows.map { row in relation.columns.map { row[$0.name] ?? .null } }
  }

  private func oid(_ id: ObjectID?) -> StoredValue { id.map { .integer(Int64($0.rawValue)) } ?? .null }

  /// nil for a relation of another database.
  private func naming(_ id: ObjectID) -> Row? {
    let image = session.image
    guard let relation = image.relation(id), let schema = image.schemas[relation.schemaID] else { return nil }
    return ["relid": oid(id), "schemaname": .text(schema.name), "relname": .text(relation.name)]
  }

  private func indexes(_ scans: ScanTotals?) -> [Row] {
    let image = session.image
    let stored = image.indexes.values.filter { image.tables[$0.tableID]?.partitioning == nil }
    return stored.sorted { $0.id < $1.id }.compactMap { index in
      naming(index.tableID)?.merging([
        "indexrelid": oid(index.id), "indexrelname": .text(index.name), "idx_scan": scans?.scans(of: index) ?? .null,
      ]) { $1 }
    }
  }

  /// Indexes of large tables. One has no oid until it is built, and its rows are counted in steps of about 5 %.
  private func indexBuilds() async -> [Row] {
    let image = session.image
    let builds = image.schemaChanges.open.values.filter { change in
      change.plan.work.copies.contains { $0.indexes.contains { image.indexes[$0.id]?.name != $0.name } }
    }
    guard !builds.isEmpty else { return [] }
    let sessions = await session.host.activity.allSessions(for: session)
    return builds.sorted { $0.plan.id < $1.plan.id }.compactMap { change in
      let work = change.plan.work
      guard let owner = sessions.first(where: { SessionReference($0.name) == work.session }) else { return nil }
      let row: Row = [
        "pid": .integer(Int64(owner.pid)), "datid": oid(image.database(named: owner.database)?.id),
        "datname": .text(owner.database),
      ]
      guard session.sees(owner.user) else { return row }
      let done = work.copies.enumerated().map { place, copy in
        Int(copy.rows) * max(0, min(work.stepsPerCopy, change.doneSteps - place * work.stepsPerCopy))
          / work.stepsPerCopy
      }
      let isPartitioned = image.tables[change.plan.objectID]?.partitioning != nil
      let numbers = [
        "index_relid": 0, "lockers_total": 0, "lockers_done": 0, "current_locker_pid": 0, "blocks_total": 0,
        "blocks_done": 0, "tuples_total": work.copies.reduce(0) { $0 + Int($1.rows) }, "tuples_done": done.reduce(0, +),
        "partitions_total": isPartitioned ? work.copies.count : 0,
        "partitions_done": isPartitioned ? min(work.copies.count, change.doneSteps / work.stepsPerCopy) : 0,
      ]
      var command = "CREATE INDEX"
      if case .createIndex(let statement)? = (try? SQLParser.parse(change.plan.text))?.first?.statement,
        statement.isConcurrent
      {
        command += " CONCURRENTLY"
      }
      let texts: Row = [
        "relid": oid(change.plan.objectID), "command": .text(command), "phase": .text("building index"),
      ]
      return row.merging(texts) { $1 }.merging(numbers.mapValues { .integer(Int64($0)) }) { $1 }
    }
  }

  private func connections() async -> [Row] {
    await session.host.activity.allSessions(for: session).filter { $0.pid != 0 && session.sees($0.user) }.map {
      [
        "pid": .integer(Int64($0.pid)), "ssl": $0.hasIsEncrypted ? .boolean($0.isEncrypted) : .null,
        "gss_authenticated": .boolean(false), "encrypted": .boolean(false),
      ]
    }
  }

  private func sessions() async -> [Row] {
    let nodes = await session.host.activity.all(for: session).map(\.activity)
    let (waiting, image) = (await session.host.activity.blockers(nodes), session.image)
    func time(_ value: Int64) -> StoredValue {
      value == 0 ? .null : .integer(value - postgresEpochMicroseconds)
    }
    return nodes.flatMap(\.sessions).map { other in
      var row: Row = [
        "datid": oid(image.database(named: other.database)?.id), "datname": .text(other.database),
        "pid": .integer(Int64(other.pid)),
        "usesysid": oid(image.role(named: other.user)?.id), "usename": .text(other.user),
        "application_name": .text(other.application),
        "query": Self.hidden,
      ]
      guard session.sees(other.user) else { return row }
      (row["query"], row["state"], row["backend_type"]) = (
        .text(other.query), .text(other.state), .text("client backend")
      )
      (row["backend_start"], row["xact_start"]) = (time(other.sessionStart), time(other.transactionStart))
      (row["query_start"], row["state_change"]) = (time(other.queryStart), time(other.stateChange))
      row["client_addr"] = NetworkAddress(other.client.hostOfAddress, isNetwork: false)?.stored
      row["client_port"] = other.client.portOfAddress.map { .integer($0) }
      if waiting[other.pid] != nil || other.awaitsDefinitions {
        (row["wait_event_type"], row["wait_event"]) = (
          .text("Lock"), .text(other.waitStart == 0 ? "transactionid" : "relation")
        )
      }
      if other.state != "active" {
        (row["wait_event_type"], row["wait_event"]) = (.text("Client"), .text("ClientRead"))
      }
      return row
    }
  }

  private func statements() async -> [Row] {
    let all = await session.host.activity.all(for: session, withStatements: true).map(\.activity)
    let image = session.image
    return NodeActivity.statements(of: all).values.map { sum in
      let mean = sum.total / Double(max(1, sum.calls))
      let id = sum.query.utf8.fnvHash
      let isShown = session.sees(sum.user)
      return [
        "userid": oid(image.role(named: sum.user)?.id), "dbid": oid(image.database(named: sum.database)?.id),
        "toplevel": .boolean(true),
        "queryid": isShown ? .integer(Int64(bitPattern: id)) : .null, "query": isShown ? .text(sum.query) : Self.hidden,
        "calls": .integer(Int64(sum.calls)), "rows": .integer(Int64(sum.rows)), "total_exec_time": .real(sum.total),
        "min_exec_time": .real(sum.minimum), "max_exec_time": .real(sum.maximum), "mean_exec_time": .real(mean),
        "stddev_exec_time": .real(max(0, sum.sumOfSquares / Double(max(1, sum.calls)) - mean * mean).squareRoot()),
        "shard_requests": .integer(Int64(sum.shardRequests)), "two_phase_commits": .integer(Int64(sum.twoPhaseCommits)),
      ]
    }
  }

  private func databases() async -> [Row] {
    let all = await session.host.activity.all(for: session, withStatements: true).map(\.activity)
    let image = session.services.metadata.image
    return image.databases.values.sorted { $0.id < $1.id }.map { database in
      let counts = all.compactMap { $0.databases[database.id.rawValue] }
      let tables = all.flatMap(\.tables).filter { image.containers(of: ObjectID(rawValue: $0.key)).last == database.id }
      func sum(_ values: [UInt64]) -> StoredValue { .integer(Int64(values.reduce(0, +))) }
      return [
        "datid": oid(database.id), "datname": .text(database.name),
        "numbackends": .integer(Int64(all.flatMap(\.sessions).count { $0.database == database.name })),
        "xact_commit": sum(counts.map(\.commits)), "xact_rollback": sum(counts.map(\.rollbacks)),
        "tup_inserted": sum(tables.map(\.value.inserted)), "tup_updated": sum(tables.map(\.value.updated)),
        "tup_deleted": sum(tables.map(\.value.deleted)),
      ]
    }
  }

  /// As in PostgreSQL, only for tables whose rows the role may see.
  private func columns() -> [Row] {
    let image = session.image
    return image.tables.values.sorted { $0.id < $1.id }.flatMap { table -> [Row] in
      guard let schema = image.schemas[table.schemaID], let statistics = image.statistics(of: table.id),
        statistics.rowCount > 0, (try? session.catalog.check(.select, on: table.id)) != nil,
        !image.properties(of: table.id).contains(.rowSecurity(.enabled))
          || image.acts(session.roleID, as: table.ownerID)
      else { return [] }
      let rows = Double(statistics.rowCount)
      return statistics.columns.filter { table.columnNumber($0.name) != nil }.map { column in
        // A negative number is a share of the rows.
        let distinct = Double(column.distinctCount)
        return [
          "schemaname": .text(schema.name), "tablename": .text(table.name), "attname": .text(column.name),
          "inherited": .boolean(table.partitioning != nil),
          "null_frac": .real(Double(Float(Double(column.nullCount) / rows))),
          "avg_width": .integer(Int64(column.widthBytes)),
          "n_distinct": .real(Double(Float(distinct > rows / 10 ? -distinct / rows : distinct))),
        ]
      }
    }
  }

  private func tables() async -> [Row] {
    let all = await session.host.activity.all(for: session, withStatements: true).map(\.activity.tables)
    let (scans, image) = (await ScanTotals(session), session.image)
    return image.tables.values.compactMap { table in
      guard let schema = image.schemas[table.schemaID] else { return nil }
      func sum(_ count: (NodeActivity.Table) -> UInt64) -> StoredValue {
        .integer(Int64(all.compactMap { $0[table.id.rawValue] }.map(count).reduce(0, +)))
      }
      let statistics = image.statistics(of: table.id)
      return [
        "n_live_tup": .integer(Int64(statistics?.rowCount ?? 0)),
        statistics?.isAutomatic == true ? "last_autoanalyze" : "last_analyze":
          statistics.map { .integer(Int64($0.timeMicroseconds)) } ?? .null,
        "relid": oid(table.id), "schemaname": .text(schema.name), "relname": .text(table.name),
        "seq_scan": scans.sequentialScans(of: table.id), "idx_scan": scans.indexScans(of: table.id),
        "n_tup_ins": sum(\.inserted),
        "n_tup_upd": sum(\.updated), "n_tup_del": sum(\.deleted), "n_dead_tup": .integer(0),
      ]
    }
  }
}
