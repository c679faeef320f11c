// What PostgreSQL 18 knows about a column besides its definition. Partitions and child tables take it from their parents.
extension Image {
  /// The name of a column's NOT NULL constraint. One that was not given follows from the present names of table and column.
  package func notNullName(_ column: String, of table: TableDefinition) -> (name: String, isGiven: Bool) {
    let line = lineage(of: column, in: table, where: \.isNotNull)
    for (member, number) in line {
      let given = properties(of: member.id).first { if case .notNullName(number, let name) = $0 { name } else { nil } }
      if let given { return (given, true) }
    }
    // A dump makes each partition by itself, and then attaches it.
    let top = table.partition == nil ? line.last?.table ?? table : table
    return (
      GeneratedName.firstFree(top.name, column, "not_null") { name in top.checks.contains { $0.name == name } }, false
    )
  }

  /// The number of a table's parents in which the column is NOT NULL.
  package func notNullParents(_ column: String, of table: TableDefinition) -> Int {
    parents(of: table).count { parent in parent.columns.contains { $0.name == column && $0.isNotNull } }
  }

  package func isVirtual(_ column: String, of table: TableDefinition) -> Bool {
    lineage(of: column, in: table, where: \.isGenerated).contains {
      properties(of: $0.table.id).contains(.virtualColumn(attribute: $0.attribute))
    }
  }

  private func parents(of table: TableDefinition) -> [TableDefinition] {
    table.partition.flatMap { tables[$0.parentID] }.map { [$0] } ?? inheritance.parents(of: table.id)
  }

  /// The table and those above it, as long as their columns of this name pass the test.
  private func lineage(of column: String, in table: TableDefinition, where test: (ColumnDefinition) -> Bool)
    -> [(table: TableDefinition, attribute: Int)]
  {
    guard let number = table.columnNumber(column), test(table.columns[number - 1]) else { return [] }
    let above = parents(of: table).map { lineage(of: column, in: $0, where: test) }.first { !$0.isEmpty }
    return [(table, table.attributeNumber(ofColumn: number))] + (above ?? [])
  }
}

extension TableDefinition {
  /// nil if the column is dropped.
  package func definition(ofAttribute number: Int) -> ColumnDefinition? {
    column(ofAttribute: number).map { columns[$0 - 1] }
  }
}
