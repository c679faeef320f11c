import MySQLParser
import SQLParser
import SQLPlanner
import SQLRoutines
import SQLTree
import SQLTypes
import Synchronization

/// The SQL that the catalog keeps: views, defaults, checks and routines.
package final class CatalogText: StoredSQLParser {
  package static let parse = CatalogText()
  private static let maximumKept = 4096

  private let known = Mutex<[StoredSQL: RoutineEffects]>([:])

  /// Any session can read a view of either dialect.
  package func callAsFunction(_ text: String) throws(SQLError) -> [ParsedStatementText] {
    if let query = try MySQLParser.parse(view: text) { return query }
    return try SQLParser.parse(text)
  }

  package func effects(of sql: StoredSQL) -> RoutineEffects {
    if let effects = known.withLock({ $0[sql] }) { return effects }
    let found: RoutineEffects? =
      switch sql {
      case .body(let function): try? function.runnable.program().effects
      case .query(let text): (try? self(text).first?.statement).map { RoutineEffects($0) }
      case .expression(let text):
        (try? self(StoredExpression.prefix + text).first?.statement).map { RoutineEffects($0) }
      }
    let effects = found ?? .unknown
    known.withLock {
      if $0.count >= Self.maximumKept { $0 = [:] }
      $0[sql] = effects
    }
    return effects
  }
}
