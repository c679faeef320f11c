import Metadata
import SQLTypes

/// A CHECK constraint that tablets cannot evaluate, because it calls a routine or reads the session, as `current_setting` does. The compute
/// node tests it for each written row.
package struct ComputedCheck: Sendable {
  package let name: String
  /// $1, $2 … stand for the columns of the row.
  package let condition: PlanParameter
  /// The partitions that have it, or the table itself.
  package let tables: Set<ObjectID>

  private static let mark = "'computed check "

  /// What tablets get instead. It is always true, and equal only for equal checks.
  static func placeholder(for expression: String) -> String { "\(mark)\(expression.utf8.fnvHash)' NOTNULL" }

  /// Whether a check with this `storageExpression` is computed.
  package static func isPlaceholder(_ text: String) -> Bool { text.hasPrefix(mark) && text.hasSuffix("' NOTNULL") }

  /// The checks of a table and its partitions, ordered by name.
  ///
  /// - Parameter statement: its plan comes to depend on the routines.
  static func all(of table: TableDefinition, _ statement: Analyzer) throws(SQLError) -> [ComputedCheck] {
    let planner = statement.planner
    var owners: [CheckDefinition: Set<ObjectID>] = [:]
    // Tablets test checks under the default settings. A session with others must pass its own reading too.
    let hasOwnSettings =
      !table.checks.isEmpty && !table.options.isEmpty && !planner.session.ignoresPolicies
      && statement.mysqlSettings.forTables != MySQLSettings()
    for leaf in table.partitioning == nil ? [table] : planner.image.leaves(of: table.id) {
      for check in leaf.checks where hasOwnSettings || isPlaceholder(check.storageExpression) {
        owners[check, default: []].insert(leaf.id)
      }
    }
    guard !owners.isEmpty, planner.verbatim?.skipsComputedChecks(of: table) != true else { return [] }
    let stored = TableExpressions(table, planner)
    let generated = try stored.analyzer.writes.allGeneratedValues(table, of: stored.relation)
    let byTablet = Dictionary(uniqueKeysWithValues: generated.filter { !$0.value.callsRoutine }.map { ($0, $1) })
    var checks: [ComputedCheck] = []
    for (check, tables) in owners.sorted(by: { ($0.key.name, $0.key.expression) < ($1.key.name, $1.key.expression) }) {
      var value = try stored.analyze(check.expression)
      if !isPlaceholder(check.storageExpression) {
        let own = try stored.analyzer.followingSession { () throws(SQLError) in try stored.analyze(check.expression) }
        guard let own, own != value else { continue }
        value = own
      }
      let test = try stored.analyzer.typing.coerceToBoolean(value, clause: "CHECK", at: -1)
      let condition = try stored.parameter(test.replacingColumns(of: stored.relation, byTablet))
      checks.append(ComputedCheck(name: check.name, condition: condition, tables: tables))
    }
    // Volatile routines count as the statement's own, so they see its earlier rows.
    stored.analyzer.dependencies.namedSchemas = []
    statement.dependencies.formUnion(stored.analyzer.dependencies)
    return checks
  }
}
