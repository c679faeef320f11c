import EventLoop
import Execution
import Metadata
import MySQLValues
import MySQLWire
import SQLPlanner
import SessionModel

/// Describes the columns of results, and keeps the last description: clients repeat their statements.
@LoopActor
struct MySQLFields {
  private var last: (columns: [ResultColumn], index: UInt64, collation: Int, fields: [Field])?

  nonisolated init() {}

  mutating func of(_ columns: [ResultColumn], _ backend: MySQLBackend) -> [Field] {
    let (index, collation) = (backend.session.services.metadata.catalogIndex, backend.variables.resultCollation)
    if let last, last.index == index, last.collation == collation.number, last.columns == columns { return last.fields }
    let image = backend.session.image
    let fields = columns.map { column in
      guard let (seen, place) = column.origin(in: image) else {
        return Field(column, declared: column.declaredType, collation: collation)
      }
      let definition = seen.table.columns[place]
      var origin = Field.Origin()
      (origin.schema, origin.table, origin.column) = (
        image.schemas[seen.table.schemaID]?.name ?? "", seen.table.name, definition.name
      )
      (origin.isNotNull, origin.isAutoIncrement, origin.key) = (
        definition.isNotNull, definition.sequenceID != nil, seen.keyKind(place)
      )
      return Field(column, declared: seen.type(place), origin: origin, collation: collation)
    }
    last = (columns, index, collation.number, fields)
    return fields
  }
}

extension ResultColumn {
  /// The type of an expression; nil if `type` says everything.
  package var declaredType: MySQLType? { mysqlType.flatMap(MySQLType.init(encoded:)) }

  /// The table and the index of the column that it shows.
  package func origin(in image: Image) -> (MySQLTable, Int)? {
    guard let table = image.tables[ObjectID(rawValue: tableOID)],
      let number = table.column(ofAttribute: Int(columnNumber)), table.columns[number - 1].type.withoutDomain == type
    else { return nil }
    return (MySQLTable(table, image), number - 1)
  }
}
