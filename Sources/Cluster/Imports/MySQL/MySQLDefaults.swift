import Metadata

/// The constant defaults that SHOW CREATE TABLE distorts. It is in utf8mb3, and rounds a FLOAT to six digits.
struct MySQLDefaults {
  let source: MySQLDatabase

  /// Gives the new tables the defaults that the source really uses.
  func correct(_ tables: [ImportedTable], in target: any Database) throws {
    let isOracles = source.isOracles
    let doubtful = try source.texts(
      """
      SELECT table_name, column_name, column_default FROM information_schema.columns WHERE table_schema = database() AND extra = ''
        AND (column_type IN ('float', 'float unsigned') OR data_type IN ('char', 'varchar', 'binary', 'varbinary') AND column_default LIKE '%?%')
      """)
    for row in doubtful {
      guard let table = tables.first(where: { $0.name == row[0] }),
        let column = table.columns.first(where: { $0.name == row[1] }),
        column.kind == .float ? Float(row[2]) ?? 0 != 0 : isOracles || SQLTokens(row[2], mode: "").isOneString,
        let value = try ImportFailure.about(table.text, { try value(of: column, in: table) }),
        column.kind != .float || Float(String(decoding: value, as: UTF8.self)) != Float(row[2])
      else { continue }
      let alter = "ALTER TABLE \(target.name(of: table)) ALTER \(target.quoted(column.name)) SET DEFAULT "
      try target.run(Array(alter.utf8) + target.literal(value, of: column))
    }
  }

  /// Names the defaults that `correct` cannot read.
  func findings(_ tables: [ImportedTable]) throws -> [ImportFinding] {
    try source.texts(
      """
      SELECT table_name, column_name, column_default FROM information_schema.columns
      WHERE table_schema = database() AND extra = '' AND column_type IN ('float', 'float unsigned') AND is_nullable = 'NO' ORDER BY 1, 2
      """
    ).compactMap { row in
      guard Float(row[2]) ?? 0 != 0, let table = tables.first(where: { $0.name == row[0] }),
        (try? source.hasRows(in: table)) != true
      else { return nil }
      return .note(
        "The FLOAT column \(row[1]) of the empty \(table.text) gets the default \(row[2]). If it has more than six digits at the source, set it again after the cutover."
      )
    }
  }

  private func value(of column: ImportedTable.Column, in table: ImportedTable) throws -> Field {
    let (name, from) = (source.quoted(column.name), source.name(of: table))
    let query =
      "SELECT \(column.expression("DEFAULT(t.\(name))")) FROM (SELECT 1) one LEFT JOIN (\(from) t) ON true LIMIT 1"
    if let value = try source.run(query).rows.first?[0] { return value }
    // A NOT NULL column shows its default only beside a row. A copy of a FLOAT column has the rounded default.
    guard column.kind != .float else { return nil }
    let (session, probe) = (try MySQLDatabase(source.address, source.sockets), ImportPlan.ownPrefix + "defaults")
    try session.run(
      "CREATE TEMPORARY TABLE \(probe) (id int PRIMARY KEY) SELECT 0 AS id, \(name) AS value FROM \(from) LIMIT 0")
    try session.run("INSERT INTO \(probe) (id) VALUES (1)")
    return try session.run("SELECT value FROM \(probe)").rows.first?[0]
  }
}
