import Metadata
import SQLTree
import SQLTypes

extension Statement {
  package var with: WithClause? {
    get {
      switch self {
      case .select(let statement): statement.with
      case .insert(let statement): statement.with
      case .update(let statement): statement.with
      case .delete(let statement): statement.with
      case .merge(let statement): statement.with
      default: nil
      }
    }
    set {
      switch self {
      case .select(var statement):
        statement.with = newValue
        self = .select(statement)
      case .insert(var statement):
        statement.with = newValue
        self = .insert(statement)
      case .update(var statement):
        statement.with = newValue
        self = .update(statement)
      case .delete(var statement):
        statement.with = newValue
        self = .delete(statement)
      case .merge(var statement):
        statement.with = newValue
        self = .merge(statement)
      default: break
      }
    }
  }

  /// Whether WITH contains an INSERT, UPDATE, DELETE or MERGE.
  package var writesInWith: Bool { with?.tables.contains { $0.statement.writtenRelation != nil } == true }
}
