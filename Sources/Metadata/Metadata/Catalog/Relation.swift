import SQLTypes

extension Relation {
  package var id: ObjectID {
    switch self {
    case .table(let table): table.id
    case .index(let index): index.id
    case .sequence(let sequence): sequence.id
    case .view(let view): view.id
    }
  }

  package var name: String {
    switch self {
    case .table(let table): table.name
    case .index(let index): index.name
    case .sequence(let sequence): sequence.name
    case .view(let view): view.name
    }
  }

  package var schemaID: ObjectID {
    switch self {
    case .table(let table): table.schemaID
    case .index(let index): index.schemaID
    case .sequence(let sequence): sequence.schemaID
    case .view(let view): view.schemaID
    }
  }

  /// Its name in PostgreSQL's messages.
  package var kindName: String {
    switch self {
    case .table: "table"
    case .index: "index"
    case .sequence: "sequence"
    case .view: "view"
    }
  }
}
