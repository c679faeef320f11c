import EventLoop
import Execution
import Metadata
import MySQLParser
import MySQLValues
import Planning
import SQLParser
import SQLPlanner
import SQLTypes
import SessionCore

/// Generated columns such as `DATE(ts)`. If MariaDB's ALTER TABLE copies the table, it computes them again in the session's time zone.
@LoopActor
struct ZonedColumns {
  let alteration: MySQLTableChanges
  private var session: ComputeSession { alteration.session }
  private var rows: String {
    (alteration.table.partitioning == nil ? "ONLY " : "") + session.image.sqlName(of: alteration.table)
  }

  /// Applies the changes. They lock the table only if they give these columns other values.
  func apply(_ changes: [MySQLDefinition.Change]) async throws(SQLError) {
    let before = alteration.table
    guard let (_, condition) = renewal, copiesTable(changes), try await hasRow(where: condition) else {
      return try await alteration.definitions.alter(before, changes)
    }
    try await alteration.definitions.atomically { () throws(SQLError) in
      try await session.catalogWriter.lockForDefinition([before.id])
      try await alteration.definitions.alter(alteration.table, changes)
      let certain = changes.filter { if case .ifPossible = $0 { false } else { true } }
      guard alteration.table != before || copiesTable(certain) else { return }
      // PARTITION BY has filled a new table.
      guard session.image.tables[before.id] != nil, let (assignments, condition) = renewal else { return }
      try await session.internalStatements.rewriteRows("UPDATE \(rows) SET \(assignments) WHERE \(condition)")
    }
  }

  private func copiesTable(_ changes: [MySQLDefinition.Change]) -> Bool {
    changes.contains { change in
      switch change {
      case .addColumn(let column): column.generation != nil && !column.type.isVirtual
      case .addForeignKey: session.writes.checksForeignKeys
      case .dropKey("PRIMARY"):
        !changes.contains { if case .addKey(let key) = $0 { key.kind == .primary } else { false } }
      case .ifPossible(let inner): copiesTable([inner])
      case .changeColumn(let name, let new) where needsLongerHeader(name, new.type): true
      default: !alteration.areInPlace([change])
      }
    }
  }

  /// InnoDB stores a length above 127 in one byte only if the column holds at most 255 bytes.
  private func needsLongerHeader(_ column: String, _ new: MySQLType) -> Bool {
    guard let old = alteration.seen.column(named: column).map({ alteration.seen.type($0) }),
      [.varchar, .varbinary].contains(old.name)
    else { return false }
    let bytes = [old, new].map { ($0.length ?? 0) * (old.collation?.bytesPerCharacter ?? 1) }
    return (128...255).contains(bytes[0]) && bytes[1] > 255
  }

  /// The parts of an UPDATE of the rows whose values would change; nil if the table has no such column.
  private var renewal: (assignments: String, condition: String)? {
    let (table, seen) = (alteration.table, alteration.seen)
    var sources = table.columns.filter { $0.type.base == .timestamptz }.map(\.name)
    var (assignments, conditions) = ([String](), [String]())
    for (index, column) in table.columns.enumerated() where column.isGenerated {
      guard let type = seen.declared(index), let text = column.defaultExpression,
        sources.contains(where: StoredExpression(text).reads)
      else { continue }
      sources.append(column.name)
      let name = Quoting.name(column.name)
      assignments.append("\(name) = DEFAULT")
      // Readers compute it themselves.
      if type.isVirtual, !seen.indexes.flatMap(\.definition.parts).contains(where: { $0.column == index + 1 }) {
        continue
      }
      let value = "mysql.fitted(\(text), \(Quoting.literal(type.encoded)), '', 0)"
      conditions.append("\(name)::text COLLATE \"C\" IS DISTINCT FROM \(value)::text COLLATE \"C\"")
    }
    return conditions.isEmpty ? nil : (assignments.joined(separator: ", "), conditions.joined(separator: " OR "))
  }

  private func hasRow(where condition: String) async throws(SQLError) -> Bool {
    let search = InternalStatement("SELECT 1 FROM \(rows) WHERE \(condition) LIMIT 1")
    return try await session.state.inScope { (scope) throws(SQLError) in
      try await !session.internalStatements.rows(of: search, scope).rows.isEmpty
    }
  }
}
