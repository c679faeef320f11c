import Metadata
import SQLTree
import SQLTypes

/// A query or write that runs apart from the main plan of its statement. Later plans read its rows as a given relation.
package struct StatementPart: Sendable {
  /// The name of that relation.
  package var name: String
  /// For EXPLAIN.
  package var title: String
  package var statement: AnalyzedStatement
  /// Whether it runs after the main plan, which does not need its rows.
  package var followsMain = false
  /// For a query with SKIP LOCKED: whether the statement updates and deletes only rows that it has locked.
  package var locksAllTargets = false

  package init(name: String, title: String, statement: AnalyzedStatement) {
    (self.name, self.title, self.statement) = (name, title, statement)
  }
}

/// A use of the order in which a statement's parts are written, where PostgreSQL's order may give another result.
package enum WrittenOrder: Sendable {
  case inUse
  /// The plan to run if PostgreSQL's order fails, as it does for an INSERT of a key that a later part deletes.
  case fallback(AnalyzedStatement)
}

extension AnalyzedStatement {
  /// The tables of its locking clauses.
  package var lockedTables: [ObjectID] {
    (subqueryLocks + [plan.source?.locks].compactMap(\.self)).flatMap(\.relations).map(\.tableID)
  }
}
