import Metadata
import SQLPlan
import SQLTree
import SQLTypes

/// The planner as statements need it, for one image and session.
package protocol StatementPlanning: Sendable {
  /// Resolves and plans SELECT, INSERT, UPDATE or DELETE; infers parameter types that are `unknown`.
  func analyze(_ statement: Statement, text: String, parameterTypes: [SQLType]) throws(SQLError) -> AnalyzedStatement
  /// Plans COPY table (columns) FROM: how to complete and route its rows, and which columns the client sends.
  func planCopyFrom(
    _ table: RelationName, columns: [String], text: String
  ) throws(SQLError) -> (plan: WritePlan, columns: [OutputColumn], dependencies: PlanDependencies)
  /// Plans the WHERE of COPY FROM, with $1, $2 … for the table's columns.
  func copyCondition(_ condition: Expression, of table: RelationName, text: String) throws(SQLError) -> PlanParameter
  /// Resolves a type name.
  func resolve(_ type: TypeName, text: String) throws(SQLError) -> SQLType
  /// Checks a column's default against its type and returns the text that the catalog keeps.
  func normalizedDefault(
    _ expression: Expression, column: String, type: SQLType, text: String
  ) throws(SQLError) -> String
  /// Translates a CHECK constraint over a table's columns.
  func check(
    _ expression: Expression, table: String, columns: [ColumnDefinition], text: String
  ) throws(SQLError) -> CheckTranslation
  /// Checks the expression of a generated column over its table's columns and returns the text that the catalog keeps.
  func generation(
    _ expression: Expression, column: String, table: String, columns: [ColumnDefinition], text: String
  ) throws(SQLError) -> String
  /// Plans an expression without tables as a value of the type: bounds of partitions, arguments of EXECUTE.
  func scalar(_ expression: Expression, as type: SQLType, text: String) throws(SQLError) -> PlanParameter
  /// The columns of a view and the objects that its query reads.
  func view(
    _ select: SelectStatement, columnNames: [String], text: String
  ) throws(SQLError) -> (columns: [ViewDefinition.Column], dependencies: [ObjectID])
  /// Columns whose default calls one of the sequences, except columns that own it.
  func defaults(calling sequences: Set<ObjectID>) -> [SequenceUse]
  /// What EXPLAIN shows.
  func explain(_ analyzed: AnalyzedStatement, parameters: [StoredValue]) -> Explanation
}

extension Planner: StatementPlanning {}

extension ComputeSession {
  /// The planner for an image that is not recorded yet, or not any more.
  package func alterationPlanner(_ image: Image) -> Planner {
    var info = info
    info.transactionMicroseconds = transactionMicroseconds
    return Planner(image: image, session: info, functions: .planning, parse: CatalogText.parse)
  }
}
