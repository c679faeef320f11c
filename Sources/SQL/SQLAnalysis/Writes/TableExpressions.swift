import Metadata
import SQLTree
import SQLTypes

/// Analyses a table's stored expressions apart from any statement, so that reading their columns needs no privilege.
package struct TableExpressions {
  package let analyzer: Analyzer
  package let relation: Int
  package let table: TableDefinition
  private let scope = Scope(parent: nil)

  package init(_ table: TableDefinition, _ planner: Planner) {
    self.table = table
    analyzer = Analyzer(planner: planner, text: nil)
    analyzer.clause = .generation
    relation = analyzer.addTable(table, name: table.name)
    let columns = table.inDeclaredOrder(analyzer.scopeColumns(relation))
    scope.items = [Scope.Item(name: table.name, columns: columns, visibleColumns: columns)]
  }

  package func analyze(_ text: String) throws(SQLError) -> TypedExpression {
    try analyzer.expressions.analyze(analyzer.parseExpression(text), scope)
  }

  /// The same as an index stores it.
  package func key(_ text: String) throws(SQLError) -> TypedExpression {
    try analyzer.typing.blanks.trimmed(analyze(text))
  }
}
