import EventLoop
import Execution
import Metadata
import MySQLParser
import MySQLValues
import MySQLWire
import SQLPlanner
import SQLTree
import SQLTypes
import SessionModel

// LOAD DATA LOCAL INFILE. As in MySQL, rows with a key that is there are skipped, and values are made to fit.
extension MySQLBackend {
  private static let batchRows = 400

  func load(_ statement: MySQLStatement.Load) async throws(SQLError) {
    guard let client, client.capabilities.contains(.localFiles) else {
      throw SQLError(mysql: 4166, "The client has not allowed local files; the mysql client needs --local-infile")
    }
    kind = .copy
    var load = statement
    let seen = MySQLTable(try session.catalog.table(catalogName(load.table)), session.image)
    if load.fields.isEmpty { load.fields = seen.visibleColumns.map { seen.table.columns[$0].name } }
    _ = try await plan(insertion(load, [load.fields.map { _ in .null }]))
    let encoding = ClientEncoding(try .of(characterSet: load.characterSet ?? variables.text("character_set_database")))
    client.stream.sendFileRequest(load.file, variables.clientEncoding)
    let reservation = session.writes.beginReservation(seen.autoIncrement?.sequence.id, rowCount: 0)
    defer { session.writes.endReservation(reservation) }
    var isAtEnd = false
    do {
      try await asStatement { () throws(SQLError) in
        try await session.atomically { () throws(SQLError) in
          var reader = DelimitedReader(load.format)
          var rows: [[Expression]] = []
          while !isAtEnd {
            let piece = try await client.receive()
            isAtEnd = piece.isEmpty
            for fields in try reader.rows(piece) {
              if rows.count == Self.batchRows { try await execute(plan(insertion(load, exchange(&rows, with: [])))) }
              rows.append(row(fields, count: load.fields.count, encoding))
            }
          }
          // Only when the others are written is it known whether the last row begins a block of AUTO_INCREMENT values.
          let split = reservation == nil ? 0 : 1
          for part in [rows.dropLast(split), rows.suffix(split)] where !part.isEmpty {
            try await execute(plan(insertion(load, Array(part))))
          }
        }
      }
    } catch {
      // The client listens only when it has sent all.
      while !isAtEnd { isAtEnd = try await client.receive().isEmpty }
      throw error
    }
  }

  private func row(_ fields: [[UInt8]?], count: Int, _ encoding: ClientEncoding) -> [Expression] {
    if fields.count != count {
      warn(
        SQLError(mysql: fields.count < count ? 1261 : 1262, "A line has \(fields.count) fields, not \(count)"),
        level: "Warning")
    }
    return (0..<count).map { place in
      guard place < fields.count, let bytes = fields[place] else { return .null }
      let value = Expression(MySQLValue(received: bytes[...], encoding))
      // Unlike a literal, a field is not in the connection's character set.
      return encoding.isConverted || session.state.mysqlSettings.collation == nil || bytes.allSatisfy { $0 < 0x80 }
        ? value : .call("_value", value)
    }
  }

  private func insertion(_ load: MySQLStatement.Load, _ rows: [[Expression]]) -> Statement {
    let assigned = load.assignments.flatMap(\.targets)
    let direct = load.fields.filter { name in !name.hasPrefix("@") && !assigned.contains { $0.column == name } }
    var query = SelectStatement(body: .values(rows))
    query.mysql = variables.mode
    if direct != load.fields || !assigned.isEmpty {
      let file = FromItem.subquery(
        query, isLateral: false, alias: TableAlias(name: "file", columnNames: load.fields), location: -1)
      query = SelectStatement(
        direct.map { .column([$0], isStar: false, location: -1) } + load.assignments.map(\.value), from: [file],
        mode: variables.mode)
    }
    var insert = InsertStatement(
      table: load.table, columns: direct.map { AssignmentTarget(column: $0) } + assigned, source: .query(query))
    (insert.mysql, insert.replaces, insert.overriding) = (
      variables.mode.subtracting(.strict).union(load.replaces ? [] : .ignores), load.replaces, .systemValue
    )
    if !load.replaces { insert.onConflict = OnConflict(target: .none, action: .nothing) }
    return .insert(insert)
  }
}
