import MySQLValues
import SQLTree

/// A statement of MySQL's dialect.
package indirect enum MySQLStatement: Sendable, Hashable {
  /// SELECT, INSERT, REPLACE, UPDATE, DELETE.
  case planned(Statement)
  /// SELECT … INTO @variables; without any, DO.
  case into([String], SelectStatement)
  case explain(Statement, options: [DefinitionOption])
  case transaction(TransactionStatement, takesSnapshot: Bool = false)
  case set([Setting])
  /// SET TRANSACTION, for the next one.
  case setTransaction([DefinitionOption])
  /// SET STATEMENT … FOR.
  case with([Setting], MySQLStatement)
  case use(String)
  case show(Show)
  case prepare(name: String, Expression)
  case execute(name: String, [Argument])
  case executeImmediate(Expression, [Argument])
  case deallocate(name: String)
  /// Without any: UNLOCK TABLES.
  case lockTables(read: [RelationName], write: [RelationName])
  case kill(Expression, onlyQuery: Bool)
  case load(Load)
  /// ANALYZE, OPTIMIZE, CHECK and REPAIR TABLE.
  case maintenance(String, [RelationName])
  case definition(MySQLDefinition)
  /// CALL, SIGNAL, GET DIAGNOSTICS or BEGIN NOT ATOMIC: see `MySQLParser.parse(block:)`.
  case program(arguments: [MySQLValue])
  /// A comment, or a statement that has nothing to do here.
  case nothing

  /// An item of EXECUTE … USING.
  package struct Argument: Sendable, Hashable {
    package var value: Expression
    /// `@name` if it is a user variable, which can receive an OUT parameter.
    package var variable: String?
  }

  package struct Setting: Sendable, Hashable {
    /// `@name` or `@@name`, in lower case.
    package var name: String
    /// nil: DEFAULT.
    package var value: Expression?

    package init(name: String, value: Expression?) { (self.name, self.value) = (name, value) }
  }

  package struct Show: Sendable, Hashable {
    /// In lower case: `tables`, `create table`.
    package var subject: String
    package var isFull = false
    package var isGlobal = false
    package var database: String?
    package var name = ""
    package var pattern: String?
    package var condition: Expression?

    package init(_ subject: String) { self.subject = subject }
  }

  /// LOAD DATA LOCAL INFILE.
  package struct Load: Sendable, Hashable {
    package var file: String
    package var table: RelationName
    package var replaces = false
    package var characterSet: String?
    package var format = DelimitedFormat()
    /// Columns, and variables with their `@`; empty: all columns.
    package var fields: [String] = []
    /// The variables among `fields` are columns here.
    package var assignments: [Assignment] = []
  }
}
