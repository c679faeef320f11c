import Metadata
import SQLPlanner
import SQLTree
import SQLTypes

/// PL/pgSQL plans a statement when a session first runs it, so its date and time literals keep the settings of that moment. Plans
/// are shared between sessions here, so each session records those settings. They hold until PostgreSQL would plan again.
package struct FirstReadings: Sendable {
  private struct Key: Hashable {
    var routine: ObjectID
    /// A trigger's function is planned for each table.
    var table: ObjectID?
    var statement: Int
  }

  private struct Reading {
    var settings: LiteralSettings
    var searchPath: [String]
    var body: String
    var tables: [(id: ObjectID, version: UInt64?)]
  }

  private var readings: [Key: Reading] = [:]

  package init() {}

  /// nil if the present settings apply.
  mutating func settings(for sql: Program.SQL, of function: FunctionDefinition, on table: ObjectID?, _ planner: Planner)
    -> LiteralSettings?
  {
    let (image, path, present) = (planner.image, planner.session.searchPath, LiteralSettings(planner.session))
    let key = Key(routine: function.id, table: table, statement: sql.number)
    if let first = readings[key], first.searchPath == path, first.body == function.body,
      first.tables.allSatisfy({ image.tables[$0.id]?.version == $0.version })
    {
      return first.settings == present ? nil : first.settings
    }
    let tables = planner.callGraph.relations(RoutineEffects([sql]).relations).map { ($0, image.tables[$0]?.version) }
    readings[key] = Reading(settings: present, searchPath: path, body: function.body, tables: tables)
    return nil
  }

  /// Whether three digits stand between two quotes, as in any literal that depends on these settings.
  static func mayApply(to text: String) -> Bool {
    text.utf8.split(omittingEmptySubsequences: false) { "'$".utf8.contains($0) }.dropFirst().dropLast().contains {
      $0.count { (0x30...0x39).contains($0) } >= 3
    }
  }
}

extension Call {
  /// nil if the present settings apply.
  func literalSettings(of sql: Program.SQL) -> LiteralSettings? {
    guard routine.mayHaveTimeLiterals(sql) else { return nil }
    var settings: LiteralSettings?
    func read(_ readings: inout FirstReadings) {
      settings = readings.settings(for: sql, of: routine.function, on: mysql.table, interpreter.planner)
    }
    if routine.function.id.rawValue == 0 { read(&routine.readingsOfBlock) } else { host.withFirstReadings(read) }
    return settings
  }
}
