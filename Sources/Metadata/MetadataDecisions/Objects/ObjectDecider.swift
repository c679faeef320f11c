import Metadata
import SQLTypes

/// What applies to several kinds of objects: RENAME TO, SET SCHEMA and OWNER TO.
struct ObjectDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  func alterObject(_ id: ObjectID, _ change: ObjectChange) throws(Rejection) {
    let before = decision.image
    try apply(change, to: id)
    if case .owner = change { return }
    try followRenames(of: id, since: before)
  }

  /// Decides the first commands together if they rename several tables of one schema, and returns their number. Following each
  /// rename by itself would read the whole catalog each time.
  func renameTables(leading commands: ArraySlice<Command>) throws(Rejection) -> Int {
    var (renames, schemaID): ([(id: ObjectID, change: ObjectChange)], ObjectID?) = ([], nil)
    for command in commands {
      guard case .alterObject(let id, let change) = command, case .name = change,
        let table = decision.image.tables[id], table.schemaID == schemaID ?? table.schemaID
      else { break }
      renames.append((id, change))
      schemaID = table.schemaID
    }
    guard renames.count > 1 else { return 0 }
    let before = decision.image
    for (id, change) in renames { try apply(change, to: id) }
    try followRenames(of: renames[0].id, and: renames.dropFirst().map(\.id), since: before)
    return renames.count
  }

  private func apply(_ change: ObjectChange, to id: ObjectID) throws(Rejection) {
    if let schema = decision.image.schemas[id] { return try alter(schema, change) }
    if let database = decision.image.databases[id] { return try DatabaseDecider(decision).alter(database, change) }
    switch decision.image.relation(id) {
    case .table(let table): try alter(table, change)
    case .index(let index):
      guard case .name(let name) = change else {
        throw Rejection(
          .wrongObjectType, "cannot change owner or schema of index \"\(index.name)\"",
          hint: "Change that of the index's table instead.")
      }
      try rename(index, name)
    case .sequence(let sequence): try alter(sequence, change)
    case .view(var view):
      switch change {
      case .name(let name):
        try decision.checkNewRelation(name, in: view.schemaID)
        view.name = name
      case .schema(let schema):
        guard schema != view.schemaID else { return }
        try decision.checkNewRelation(view.name, in: schema)
        view.schemaID = schema
      case .owner(let owner):
        try decision.checkRole(owner)
        guard owner != view.ownerID else { return }
        view.ownerID = owner
      }
      decision.emit(.viewReplaced(view))
    case nil: throw Rejection(.undefinedTable, "relation with OID \(id) does not exist")
    }
  }

  private func alter(_ schema: SchemaDefinition, _ change: ObjectChange) throws(Rejection) {
    var schema = schema
    switch change {
    case .name(let name):
      try decision.checkName(name)
      guard !name.hasPrefix("pg_") else {
        throw Rejection(
          .reservedName, "unacceptable schema name \"\(name)\"",
          detail: "The prefix \"pg_\" is reserved for system schemas.")
      }
      guard decision.image.schemaNames[SchemaDefinition.key(name, in: schema.databaseID)] == nil else {
        throw Rejection(.duplicateSchema, "schema \"\(name)\" already exists", subject: name)
      }
      guard schema.id != WellKnown.catalogSchema, schema.id != WellKnown.informationSchema else {
        throw Rejection(.insufficientPrivilege, "cannot rename schema \"\(schema.name)\": the system needs it")
      }
      let wasOpen = decision.image.startsOpen(schema)
      schema.name = name
      // Who may use it must not change with the name `public`.
      if decision.image.startsOpen(schema) != wasOpen { PrivilegeDecider(decision).close(schema.id) }
    case .owner(let owner):
      try decision.checkRole(owner)
      guard owner != schema.ownerID else { return }
      schema.ownerID = owner
    case .schema: throw Rejection(.wrongObjectType, "a schema is in no schema")
    }
    decision.emit(.schemaAltered(schema))
    if case .name = change { try renewDefaults { $0.schemaID == schema.id } }
  }

  private func alter(_ table: TableDefinition, _ change: ObjectChange) throws(Rejection) {
    switch change {
    case .name(let name):
      try decision.checkNewRelation(name, in: table.schemaID)
      try decision.alter(table.id, changesTablets: false) { $0.name = name }
    case .schema(let schema):
      guard schema != table.schemaID else { return }
      try decision.checkNewRelation(table.name, in: schema)
      for index in decision.image.indexes(of: table.id) { try decision.checkNewRelation(index.name, in: schema) }
      let sequences = decision.ownedSequences(of: [table.id])
      for sequence in sequences { try decision.checkNewRelation(sequence.name, in: schema) }
      try decision.alter(table.id, changesTablets: false) { $0.schemaID = schema }
      for var index in decision.image.indexes(of: table.id) {
        index.schemaID = schema
        decision.emit(.indexAltered(index))
      }
      for var sequence in sequences {
        sequence.schemaID = schema
        decision.emit(.sequenceAltered(sequence))
      }
      let moved = Set(sequences.map(\.id))
      try renewDefaults { moved.contains($0.id) }
    case .owner(let owner):
      try decision.checkRole(owner)
      guard owner != table.ownerID else { return }
      try decision.alter(table.id, changesTablets: false) { $0.ownerID = owner }
      for var sequence in decision.ownedSequences(of: [table.id]) {
        sequence.ownerID = owner
        decision.emit(.sequenceAltered(sequence))
      }
    }
  }

  func rename(_ index: IndexDefinition, _ name: String) throws(Rejection) {
    try decision.checkNewRelation(name, in: index.schemaID)
    if index.isConstraint, let table = decision.image.tables[index.tableID],
      AlterTableDecider(decision).constraintExists(name, of: table)
    {
      throw Rejection(
        .duplicateObject, "constraint \"\(name)\" for relation \"\(table.name)\" already exists")
    }
    if index.isConstraint { TableFactDecider(decision).moveComment(from: index.name, to: name, of: index.tableID) }
    var index = index
    index.name = name
    decision.emit(.indexAltered(index))
  }

  private func alter(_ sequence: SequenceDefinition, _ change: ObjectChange) throws(Rejection) {
    var sequence = sequence
    let table = sequence.ownerTableID.flatMap { decision.image.tables[$0] }
    switch change {
    case .name(let name):
      try decision.checkNewRelation(name, in: sequence.schemaID)
      sequence.name = name
    case .schema(let schema):
      guard schema != sequence.schemaID else { return }
      if let table {
        throw Rejection(
          .featureNotSupported, "cannot move an owned sequence into another schema",
          detail: "Sequence \"\(sequence.name)\" is linked to table \"\(table.name)\".")
      }
      try decision.checkNewRelation(sequence.name, in: schema)
      sequence.schemaID = schema
    case .owner(let owner):
      try decision.checkRole(owner)
      guard owner != sequence.ownerID else { return }
      if let table {
        throw Rejection(
          .featureNotSupported, "cannot change owner of sequence \"\(sequence.name)\"",
          detail: "Sequence \"\(sequence.name)\" is linked to table \"\(table.name)\".")
      }
      sequence.ownerID = owner
    }
    decision.emit(.sequenceAltered(sequence))
    if case .owner = change { return }
    let id = sequence.id
    try renewDefaults { $0.id == id }
  }

  /// Defaults name sequences by text: those of columns that these feed follow their names.
  private func renewDefaults(ofColumnsFedBy isChanged: (SequenceDefinition) -> Bool) throws(Rejection) {
    let changed = decision.image.sequences.values.filter(isChanged)
    guard !changed.isEmpty else { return }
    let texts = Dictionary(uniqueKeysWithValues: changed.map { ($0.id, AlterTableDecider(decision).nextValue(of: $0)) })
    for table in decision.image.tables.values.sorted(by: { $0.id < $1.id }) {
      let isFed = { (column: ColumnDefinition) in
        column.identity == nil && column.defaultExpression != nil && column.sequenceID.map { texts[$0] != nil } == true
      }
      guard table.columns.contains(where: isFed) else { continue }
      try decision.alter(table.id, changesTablets: false) { table in
        for place in table.columns.indices where isFed(table.columns[place]) {
          table.columns[place].defaultExpression = table.columns[place].sequenceID.flatMap { texts[$0] }
        }
      }
    }
  }
}
