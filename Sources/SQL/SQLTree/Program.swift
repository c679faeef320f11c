/// The parsed body of a function or procedure. Variables are numbered; the arguments come first.
package struct Program: Sendable {
  /// A name by which a variable is found, alone or after the label of its block.
  package struct Name: Sendable, Hashable {
    package var label: String?
    package var name: String
    package var slot: Int

    package init(_ name: String, label: String? = nil, slot: Int) {
      (self.name, self.label, self.slot) = (name, label, slot)
    }
  }

  /// A statement of SQL, or an expression as a SELECT.
  package final class SQL: Sendable {
    package let text: String
    package let tree: Statement
    /// The innermost come last.
    package let names: [Name]
    /// Its number in the program.
    package let number: Int

    /// The variables that stand for values of the session, and are read before each run.
    package let sessionSlots: [Int]

    package init(_ text: String, _ tree: Statement, names: [Name], number: Int, sessionSlots: [Int] = []) {
      self.sessionSlots = sessionSlots
      (self.text, self.tree, self.names, self.number) = (text, tree, names, number)
    }
  }

  package struct Variable: Sendable {
    package var name: String
    /// nil: it has the type of what it is given first.
    package var type: TypeName?
    package var collation: QualifiedName?
    /// `other%TYPE`.
    package var like: Target?
    /// In MySQL's dialect. nil for `@name` and its kin, which belong to the session.
    package var declaration: Declaration?
    package var isConstant = false
    package var isNotNull = false
    package var initial: SQL?
    package var cursor: (query: SQL, parameters: [Int], isScroll: Bool?)?

    package init(_ name: String, type: TypeName? = nil) { (self.name, self.type) = (name, type) }
  }

  /// A variable, or a field of one.
  package struct Target: Sendable {
    package var slot: Int
    package var field: String?

    package init(_ slot: Int, field: String? = nil) { (self.slot, self.field) = (slot, field) }
  }

  package enum Source: Sendable {
    case query(SQL)
    /// EXECUTE text USING values.
    case dynamic(SQL, [SQL])
    /// A cursor that was declared with its query, and its arguments.
    case cursor(Int, [SQL])
  }

  package enum Loop: Sendable {
    case `while`(SQL?)
    case range(Int, from: SQL, to: SQL, step: SQL?, isReverse: Bool)
    case rows([Target], Source)
    case elements([Target], of: SQL, slice: Int)
  }

  package indirect enum Action: Sendable {
    /// A handler has SQLSTATEs, or "others". `state` is the variable SQLSTATE, which SQLERRM follows.
    case block(label: String?, variables: [Int], [Step], handlers: [(states: [String], body: [Step])], state: Int)
    case assign(Target, SQL)
    /// Without `otherwise`, no match is an error.
    case choice([(condition: SQL, body: [Step])], otherwise: [Step]?)
    case loop(label: String?, Loop, [Step])
    case leave(label: String?, continues: Bool, SQL?)
    case `return`(SQL?)
    case returnNext(SQL?)
    case returnQuery(Source)
    case raise(level: String, state: String?, format: String?, [SQL], options: [(name: String, value: SQL)])
    case assert(SQL, message: SQL?)
    /// `into` is nil if rows are an error, and empty if they are dropped.
    case run(Source, into: [Target]?, isStrict: Bool)
    case call(SQL)
    case diagnostics([(target: Target, item: String)], isStacked: Bool)
    case open(Int, Source, isScroll: Bool?)
    /// MOVE has no targets. The count takes the place of the direction's.
    case fetch(Int, CursorStatement.Direction, count: SQL?, into: [Target])
    case close(Int)
    case endTransaction(commits: Bool, isChained: Bool)
    case mysql(MySQLAction)
  }

  package final class Step: Sendable {
    package let line: Int
    /// As the context of errors names it.
    package let name: String
    package let action: Action

    package init(line: Int, _ name: String, _ action: Action) {
      (self.line, self.name, self.action) = (line, name, action)
    }
  }

  package enum Body: Sendable {
    /// `found` is the variable FOUND.
    case procedural(Step, found: Int)
    case statements([SQL])
  }

  /// What a name means that is both a variable's and a column's.
  package enum Conflict: String, Sendable {
    case error
    case variable = "use_variable"
    case column = "use_column"
  }

  /// The name by which the UPDATE that stands for `a[1] := …` finds its variable.
  package static let assignedName = "$assigned"

  package var variables: [Variable] = []
  package var body = Body.statements([])
  package var conflict = Conflict.error
  /// Whether the body has chosen `conflict`, so that `plpgsql.variable_conflict` does not apply.
  package var choosesConflict = false
  package var sqlCount = 0
  /// The declared variables that hide others.
  package var shadowingNames: [String] = []
  /// nil unless it is a stored program of MySQL's dialect.
  package var mysql: MySQLMode?
  /// The columns that a trigger of that dialect names behind NEW and OLD.
  package var rowColumns: [String] = []
  /// All steps of such a program, by their `line`.
  package var steps: [Step] = []
  /// Whether it needs `FeatureLevel.mysqlPrograms`.
  package var isExtended = false

  package init() {}
}
