import Metadata
import MySQLParser
import MySQLValues
import SQLTree
import SQLTypes

// A view as MySQL's clients see it.
extension Planner {
  /// The view's query: in the normal form if it has one, and otherwise as it was written.
  package func mysqlDefinition(of view: ViewDefinition) -> String {
    guard MySQLParser.isView(view.query) else { return view.query }
    if let references = references(of: view), case .select(let query)? = try? parse(view.query).first?.statement,
      let text = try? ViewText(references: references).text(query, names: view.columns.map(\.name))
    {
      return text
    }
    return MySQLScript.shown(view: view.query, in: nil)
  }

  /// The view as a table. A column that it passes on unchanged has the type, the default and the NOT NULL of its source.
  package func mysqlTable(for view: ViewDefinition) -> TableDefinition {
    var table = image.asTable(view)
    guard let (analyzer, id) = expanded(view) else { return table }
    for index in table.columns.indices.prefix(analyzer.rangeTable[id].columns.count) {
      guard let source = SelectedColumn(analyzer.writes.column(index, of: id), analyzer) else {
        guard analyzer.query(ofRelation: id)?.columns.dropFirst(index).first?.isNotNull == true else { continue }
        let zero = MySQLType(showing: table.columns[index].type).implicitDefaultText
        table.columns[index].isNotNull = true
        table.columns[index].defaultExpression = table.columns[index].defaultExpression ?? zero.map { "'\($0)'" }
        continue
      }
      let column = source.table.columns[source.index]
      table.columns[index].isNotNull = source.isNotNull
      if table.columns[index].defaultExpression == nil, !column.isGenerated {
        table.columns[index].defaultExpression = column.sequenceID == nil ? column.defaultExpression : "0"
      }
      table.options[MySQLTable.columnOption(index + 1)] =
        MySQLTable(source.table, image).declared(source.index)?.encoded
    }
    return table
  }
}

extension ViewDefinition {
  /// The collation of its literals.
  package var mysqlCollation: MySQLCollation { MySQLParser.collation(ofView: query) ?? .standard }
  package var mysqlAlgorithm: String { isTemptable ? "TEMPTABLE" : "UNDEFINED" }
}

extension Query {
  /// The names of its columns in MySQL's view. A column that is named by its text gives way to another of that name.
  var uniqueNames: [String] {
    var names = columns.map(\.name)
    let unnamed = names.indices.filter { index in
      let (name, value) = (names[index], values(ofColumn: index)[0])
      if case .column = value { return false }
      let isWord =
        name.first?.isNumber == false && name != "NULL" && name.allSatisfy { $0.isLetter || $0.isNumber || $0 == "_" }
      return !isWord || value.literal == .text(name)
    }
    for index in unnamed {
      let taken = names.indices.filter { $0 < index || !unnamed.contains($0) }.map { names[$0] }
      for attempt in 0... {
        guard taken.contains(names[index]) else { break }
        names[index] = (attempt == 0 ? "My_exp_" : "My_exp_\(attempt)_") + columns[index].name
      }
    }
    return names
  }
}
