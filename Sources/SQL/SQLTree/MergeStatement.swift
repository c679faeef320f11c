package struct MergeStatement: Sendable, Hashable {
  package enum Action: Sendable, Hashable {
    /// No values: DEFAULT VALUES.
    case insert([AssignmentTarget], [Expression], InsertStatement.Overriding)
    case update([Assignment])
    case delete
    case nothing
  }

  package struct Clause: Sendable, Hashable {
    package var isMatched: Bool
    package var condition: Expression?
    package var action: Action

    package init(isMatched: Bool, condition: Expression?, action: Action) {
      (self.isMatched, self.condition, self.action) = (isMatched, condition, action)
    }
  }

  package var with: WithClause?
  package var table: RelationName
  package var alias: String?
  package var source: FromItem
  package var condition: Expression
  package var clauses: [Clause] = []

  package init(table: RelationName, source: FromItem, condition: Expression) {
    (self.table, self.source, self.condition) = (table, source, condition)
  }
}
