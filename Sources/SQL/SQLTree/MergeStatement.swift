package struct MergeStatement: Sendable, Hashable {
  package enum Action: Sendable, Hashable {
    /// No values: DEFAULT VALUES.
    case insert([AssignmentTarget], [Expression], InsertStatement.Overriding)
    case update([Assignment])
    case delete
    case nothing
  }

  /// MATCHED, NOT MATCHED [BY TARGET], NOT MATCHED BY SOURCE.
  package enum Match: Sendable { case both, sourceOnly, targetOnly }

  package struct Clause: Sendable, Hashable {
    package var match: Match
    package var condition: Expression?
    package var action: Action

    package init(match: Match, condition: Expression?, action: Action) {
      (self.match, self.condition, self.action) = (match, condition, action)
    }
  }

  package var with: WithClause?
  package var table: RelationName
  package var alias: String?
  package var source: FromItem
  package var condition: Expression
  package var clauses: [Clause] = []
  package var returning: [SelectTarget] = []
  package var rowAliases = RowAliases()

  package init(table: RelationName, source: FromItem, condition: Expression) {
    (self.table, self.source, self.condition) = (table, source, condition)
  }
}
