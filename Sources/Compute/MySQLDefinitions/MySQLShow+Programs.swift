import Metadata
import MySQLParser
import MySQLSessions
import MySQLValues
import SystemCatalog

// SHOW for stored programs.
extension MySQLShow {
  private static let characterSets =
    "character_set_client, collation_connection, database_collation `Database Collation`"

  func programs() async throws(SQLError) {
    switch show.subject {
    case "triggers":
      try await list(
        "triggers",
        "trigger_name `Trigger`, event_manipulation Event, event_object_table `Table`, action_statement Statement, "
          + "action_timing Timing, Created, sql_mode, Definer, " + Self.characterSets,
        where: "trigger_schema = " + MySQLQuoting.text(database()), matched: 2)
    case "events":
      try await list(
        "events",
        "event_schema Db, event_name Name, Definer, time_zone `Time zone`, event_type Type, execute_at `Execute at`, "
          + "interval_value `Interval value`, interval_field `Interval field`, Starts, Ends, Status, Originator, "
          + Self.characterSets,
        where: "event_schema = " + MySQLQuoting.text(database()), order: "2", matched: 1)
    default:
      try await list(
        "routines",
        "routine_schema Db, routine_name Name, routine_type Type, Definer, last_altered Modified, Created, Security_type, "
          + "routine_comment Comment, " + Self.characterSets,
        where: "routine_type = " + MySQLQuoting.text(String(show.subject.dropLast(" status".count))), order: "1, 2",
        matched: 1)
    }
  }

  func programDefinition() async throws(SQLError) {
    let word = String(show.subject.dropFirst("create ".count))
    guard let kind = MySQLProgram.Kind(rawValue: word),
      let program = session.image.storedProgram(kind, named: show.name, in: try database())
    else {
      throw SQLError(
        mysql: ["trigger": 1360, "event": 1539][word] ?? 1305, "\(word.uppercased()) \(show.name) does not exist")
    }
    guard session.image.shows(program, to: session.roleID) else {
      throw SQLError(
        mysql: 1227, "Access denied; only its definer and those who manage its database may read a stored program")
    }
    let title = word.prefix(1).uppercased() + word.dropFirst()
    var columns: [(String, String?)] = [
      (title, program.definition.name.name), ("sql_mode", program.definition.modeText),
      (kind == .trigger ? "SQL Original Statement" : "Create " + title, program.creation),
      ("character_set_client", "utf8mb4"),
      ("collation_connection", (program.definition.collation ?? .standard).name),
      (
        "Database Collation",
        (program.definition.databaseCollation ?? session.image.mysqlCollation(ofSchema: program.function.schemaID)).name
      ),
    ]
    if kind == .event { columns.insert(("time_zone", program.function.mysqlTimeZone), at: 2) }
    if kind == .trigger { columns.append(("Created", nil)) }
    try await backend.send(columns.map(\.0), [columns.map { $1.map(StoredValue.text) ?? .null }])
  }
}
