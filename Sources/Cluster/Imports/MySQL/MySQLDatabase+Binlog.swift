import Metadata
import SQLTypes

// What the binlog does not say.
extension MySQLDatabase {
  /// Why the changes of these tables could not be followed.
  func obstacles(toFollowing tables: [ImportedTable]) throws -> [ImportFinding] {
    let names = Set(tables.map(\.name))
    var problems = try texts(
      """
      SELECT table_name, constraint_name, unique_constraint_schema, referenced_table_name,
        unique_constraint_schema = database()
      FROM information_schema.referential_constraints WHERE constraint_schema = database()
        AND (update_rule NOT IN ('RESTRICT', 'NO ACTION') OR delete_rule NOT IN ('RESTRICT', 'NO ACTION')) ORDER BY 1, 2
      """
    ).filter { names.contains($0[0]) && ($0[4] != "1" || !names.contains($0[3])) }.map {
      "The foreign key \($0[1]) changes table \($0[0]) when \($0[2]).\($0[3]) changes, and the binlog lacks such changes. "
        + ($0[4] == "1" ? "Import both tables." : "Remove its ON DELETE and ON UPDATE actions.")
    }
    for table in tables {
      for column in table.columns {
        if let problem = problem(with: column, of: table) {
          problems.append("The column \(column.name) of \(table.text) \(problem).")
        }
      }
    }
    return problems.map { .obstacle($0) }
  }

  private func problem(with column: ImportedTable.Column, of table: ImportedTable) -> String? {
    guard column.kind == .label else {
      // Comments mark COMPRESSED, and the times of MariaDB 5.3.
      return column.type.contains("/*") ? "is stored as \(column.type). Convert it with ALTER TABLE … MODIFY" : nil
    }
    do {
      return try hiddenLabel(of: column, in: table).map {
        "has the label '\($0)', which the server's definitions show with '?'. Make it a VARCHAR"
      }
    } catch {
      return "has a '?' in a label, which may stand for another character, and the test for that failed: \(error)"
    }
  }

  /// The catalog is in utf8mb3, so only a value shows a label with a character of four bytes.
  private func hiddenLabel(of column: ImportedTable.Column, in table: ImportedTable) throws -> String? {
    let doubtful = column.labels.enumerated().filter { $0.element.utf8.contains(UInt8(ascii: "?")) }
    guard !doubtful.isEmpty else { return nil }
    // A row binlog leaves out temporary tables.
    let (session, probe) = (try MySQLDatabase(address, sockets), ImportPlan.ownPrefix + "labels")
    try session.run(
      "CREATE TEMPORARY TABLE \(probe) (id int PRIMARY KEY) SELECT 0 AS id, \(quoted(column.name)) AS label FROM \(name(of: table)) LIMIT 0"
    )
    let rows = doubtful.map { "(\($0.offset), \(column.baseType == "set" ? 1 << $0.offset : UInt64($0.offset) + 1))" }
    try session.run("INSERT INTO \(probe) (id, label) VALUES " + rows.joined(separator: ", "))
    return zip(try session.texts("SELECT label FROM \(probe) ORDER BY id").joined(), doubtful).first {
      $0 != $1.element
    }?.0
  }

  /// The server's views, routines and tables with triggers, as `database.name` in lower case.
  func indirectWriters() throws -> Set<String> {
    let queries = [
      "table_schema, table_name FROM information_schema.views",
      "routine_schema, routine_name FROM information_schema.routines",
      "event_object_schema, event_object_table FROM information_schema.triggers",
    ]
    return Set(try queries.flatMap { try texts("SELECT " + $0) }.map { "\($0[0]).\($0[1])".lowercased() })
  }
}
