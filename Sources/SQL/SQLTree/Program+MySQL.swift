// What only MySQL's stored programs have. Their blocks, loops and choices are those of PL/pgSQL.
extension Program {
  /// The type of a variable. The strings are encoded `MySQLType`s.
  package enum Declaration: Sendable {
    case type(String)
    case row([(name: String, type: String)])
    /// TYPE OF a column, or ROW TYPE OF a table. The query names the columns.
    case anchored(SelectStatement, isRow: Bool)
    case rowOfCursor(SQL)

    package var isRow: Bool {
      switch self {
      case .type, .anchored(_, false): false
      default: true
      }
    }
  }

  /// What a handler is for.
  package enum Condition: Sendable, Hashable {
    case number(Int)
    case state(String)
    case warning, notFound, exception
  }

  package struct Handler: Sendable {
    package var conditions: [Condition]
    /// The label of the block that ends after it; nil for CONTINUE.
    package var exit: String?
    package var body: Step

    package init(_ conditions: [Condition], exit: String?, _ body: Step) {
      (self.conditions, self.exit, self.body) = (conditions, exit, body)
    }
  }

  package enum MySQLAction: Sendable {
    /// The statements of a block. Its cursors are closed at the end.
    case guarded([Handler], cursors: [Int], [Step])
    case set(Target, SQL)
    case `return`(SQL)
    /// Without targets the client gets its rows, if it has any. With none at all they are dropped.
    case run(SQL, into: [Target]?)
    /// Each argument has a target if it is a variable.
    case call(QualifiedName, [(value: SQL, target: Target?)])
    /// A statement without a plan, with the variables that it sees.
    case other(String, [Name])
    case open(Int, SQL)
    case fetch(Int, into: [Target])
    case close(Int)
    /// Fetches into a row variable, or leaves the FOR loop after the last row.
    case advance(Int, into: Int)
    /// FETCH GROUP NEXT ROW.
    case fetchGroupRow
    /// Gives a variable the row type of a cursor's query.
    case describe(Int, SQL)
    /// RESIGNAL may lack the SQLSTATE.
    case signal(state: String?, isAgain: Bool, items: [(name: String, value: SQL)])
    /// Without a number it is about the statement.
    case diagnostics(number: SQL?, isStacked: Bool, [(target: Target, item: String)])
  }
}
