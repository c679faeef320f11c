import Metadata
import MySQLValues
import SQLTree
import SQLTypes

/// A column whose type a variable of a stored program takes over.
package struct DeclaredColumn {
  package let name: String
  package let type: SQLType
  /// nil for a computed number without a known precision.
  package let declared: MySQLType?

  package init(_ name: String, _ declared: MySQLType?, otherwise type: SQLType = .text) {
    (self.name, self.type, self.declared) = (name, declared?.stored ?? type, declared)
  }
}

extension Planner {
  /// The columns of a stored program's query.
  package func declaredColumns(of query: SelectStatement, within program: FunctionDefinition) throws(SQLError)
    -> [DeclaredColumn]
  {
    try analyzer(within: program, session.variables).declaredColumns(of: query)
  }

  /// It finds tables in the program's database.
  func analyzer(within program: FunctionDefinition, _ variables: RoutineVariables? = nil) -> Analyzer {
    var own = self
    own.session.variables = variables
    if let database = image.schemas[program.schemaID]?.name {
      own.session.searchPath = session.searchPath.filter { $0.hasPrefix("pg_temp") } + [database]
    }
    return Analyzer(planner: own, text: nil)
  }
}

extension Analyzer {
  func declaredColumns(of select: SelectStatement) throws(SQLError) -> [DeclaredColumn] {
    mysql = select.mysql
    let query = try analyzeQuery(select, parent: Scope(parent: nil))
    return query.columns.enumerated().map { place, column in
      let type = typing.declaredType(ofColumn: place, in: query) ?? MySQLType(showing: column.type)
      let isOpen = column.type == .numeric || type.scale != nil && type.length == nil
      return DeclaredColumn(column.name, isOpen ? nil : type, otherwise: column.type)
    }
  }
}
