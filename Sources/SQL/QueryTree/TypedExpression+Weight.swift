import SQLTypes

// SQLite's parser allows 100 open symbols, so deep expressions must be split.
extension TypedExpression {
  /// The maximum weight of one piece of an expression, and of a query within another.
  package static let maximumWeight = 40

  /// The approximate number of symbols that its SQL keeps open around its operands.
  package var ownWeight: Int {
    switch self {
    case .constant, .parameter, .column, .nextValue, .collate: 0
    case .caseWhen, .subquery, .quantified, .inList, .extreme: 6
    case .call, .element, .array, .coalesce, .distinct, .nullIf: 4
    default: 2
    }
  }

  package var weight: Int { ownWeight + (children.map(\.weight).max() ?? 0) }

  /// Whether SQLite cannot parse it as a whole.
  package var needsPieces: Bool { weight > Self.maximumWeight + 20 }
}
