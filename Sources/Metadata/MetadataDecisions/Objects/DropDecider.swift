import Metadata
import SQLTypes

/// DROP of relations and schemas: what is dropped with them, and what prevents it.
struct DropDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  func dropTables(_ ids: [ObjectID], _ isCascade: Bool) throws(Rejection) {
    for id in ids {
      _ = try decision.table(id)
      try decision.checkIsPlainTable(id, hint: "Use DROP MATERIALIZED VIEW to remove a materialized view.")
    }
    try drop(ids, isCascade)
  }

  func dropViews(_ ids: [ObjectID], _ isCascade: Bool) throws(Rejection) {
    for id in ids where decision.image.views[id] == nil {
      guard let relation = decision.image.relation(id) else {
        throw Rejection(.undefinedTable, "relation with OID \(id) does not exist")
      }
      throw Rejection(.wrongObjectType, "\"\(relation.name)\" is not a view")
    }
    try drop(ids, isCascade)
  }

  func dropSequences(_ ids: [ObjectID], _ isCascade: Bool) throws(Rejection) {
    for id in ids { _ = try decision.sequence(id) }
    try drop(ids, isCascade)
  }

  func dropSchema(_ id: ObjectID, _ isCascade: Bool) throws(Rejection) {
    guard let schema = decision.image.schemas[id] else {
      throw Rejection(.invalidSchemaName, "schema with OID \(id) does not exist")
    }
    let name = quotedIdentifier(schema.name)
    guard id != WellKnown.catalogSchema, id != WellKnown.informationSchema else {
      throw Rejection(
        .dependentObjectsStillExist,
        "cannot drop schema \(name) because it is required by the database system")
    }
    let members = decision.image.relationNames.filter { $0.key.schemaID == id }.map(\.value).sorted()
      .compactMap { decision.image.relation($0) }
    let independent = members.filter(isIndependent)
    let functions = decision.image.functions.values.filter { $0.schemaID == id }.sorted { $0.id < $1.id }
    let types = decision.image.types.values.filter { $0.schemaID == id }.sorted { $0.id < $1.id }
    if !isCascade, !independent.isEmpty || !functions.isEmpty || !types.isEmpty {
      throw Rejection(
        .dependentObjectsStillExist, "cannot drop schema \(name) because other objects depend on it",
        detail: (independent.map(decision.description) + functions.map(decision.description)
          + types.map(decision.description))
          .map { "\($0) depends on schema \(name)" }.joined(separator: "\n"),
        hint: Decision.cascadeHint)
    }
    if !independent.isEmpty { try drop(independent.map(\.id), true) }
    try FunctionDecider(decision).dropFunctions(functions.map(\.id), true)
    if !types.isEmpty { try TypeDecider(decision).dropTypes(types.map(\.id), true) }
    try AttachmentDecider(decision).dropRoutines(needing: [id], "schema \(name)", isCascade)
    for installed in decision.image.extensions.values.sorted(by: { $0.id < $1.id }) where installed.schemaID == id {
      decision.emit(.type(.extensionDropped(installed.id)))
    }
    SchemaChangeDecider(decision).endSchemaChange(of: id)
    decision.emit(.schemaDropped(id))
  }

  /// Whether it can be dropped separately: not an index, a partition, or a column's sequence.
  private func isIndependent(_ relation: Relation) -> Bool {
    switch relation {
    case .table(let table): table.partition == nil
    case .index: false
    case .sequence(let sequence): sequence.ownerTableID == nil
    case .view: true
    }
  }

  // What goes together.

  private struct Removal {
    var tables: [ObjectID] = []
    var sequences: [ObjectID] = []
    var views: [ObjectID] = []
    /// Columns that lose their default.
    var defaults: [(table: ObjectID, column: Int)] = []
    /// Foreign keys of tables that stay.
    var foreignKeys: [(table: ObjectID, key: ObjectID)] = []
    var members: Set<ObjectID> = []
    /// `view v depends on table t`.
    var reasons: [String] = []
  }

  func drop(_ ids: [ObjectID], _ isCascade: Bool) throws(Rejection) {
    var removal = Removal()
    for id in ids { add(id, to: &removal) }
    try addDependents(to: &removal, targets: ids)
    if !isCascade, !removal.reasons.isEmpty {
      let one = ids.count == 1 ? decision.image.relation(ids[0]) : nil
      throw Rejection(
        .dependentObjectsStillExist,
        one.map { "cannot drop \(decision.description($0)) because other objects depend on it" }
          ?? "cannot drop desired object(s) because other objects depend on them",
        detail: removal.reasons.joined(separator: "\n"), hint: Decision.cascadeHint)
    }
    let subject = ids.first.flatMap(decision.image.relation).map(decision.description) ?? ""
    emit(removal)
    try AttachmentDecider(decision).dropRoutines(needing: removal.members, subject, isCascade)
  }

  /// Adds a relation and what cannot exist without it.
  private func add(_ id: ObjectID, to removal: inout Removal) {
    guard removal.members.insert(id).inserted else { return }
    if decision.image.tables[id] != nil {
      removal.tables.append(id)
      for index in decision.image.indexesOfTable[id] ?? [] { removal.members.insert(index) }
      for sequence in decision.image.sequences(ownedBy: id) { add(sequence.id, to: &removal) }
      for partition in decision.image.partitionsOfTable[id] ?? [] { add(partition, to: &removal) }
    } else if decision.image.sequences[id] != nil {
      removal.sequences.append(id)
    } else if decision.image.views[id] != nil {
      removal.views.append(id)
    }
  }

  /// Adds everything that depends on the members, with the reason, until there is nothing more.
  private func addDependents(to removal: inout Removal, targets: [ObjectID]) throws(Rejection) {
    // A table that inherits depends on its parents as a view does on what it reads.
    let heirs = removal.tables.flatMap(decision.image.inheritance.descendants).map {
      ($0.id, decision.image.inheritance.parents(of: $0.id).map(\.id))
    }
    let views =
      (heirs + decision.image.views.values.map { ($0.id, $0.dependencies) }
      + decision.image.materializedViews.values.map { ($0.tableID, $0.dependencies) }).sorted { $0.0 < $1.0 }
    var isGrowing = true
    while isGrowing {
      isGrowing = false
      for (id, dependencies) in views where !removal.members.contains(id) {
        guard let cause = dependencies.first(where: removal.members.contains),
          let relation = decision.image.relation(cause), let view = decision.image.relation(id)
        else { continue }
        removal.reasons.append("\(decision.description(view)) depends on \(decision.description(relation))")
        add(id, to: &removal)
        isGrowing = true
      }
    }
    for id in removal.tables { addForeignKeys(to: id, &removal) }
    if !removal.sequences.isEmpty { try addDefaults(to: &removal) }
  }

  private func addForeignKeys(to id: ObjectID, _ removal: inout Removal) {
    guard let target = decision.image.tables[id] else { return }
    for other in decision.image.referencingTables[id] ?? [] where !removal.members.contains(other) {
      guard let table = decision.image.tables[other] else { continue }
      for key in table.foreignKeys where key.referencedTableID == id {
        removal.reasons.append(
          "\(decision.description(key, of: table)) depends on \(decision.description(.table(target)))")
        removal.foreignKeys.append((other, key.id))
      }
    }
  }

  private func addDefaults(to removal: inout Removal) throws(Rejection) {
    let members = removal.members
    let fed = decision.image.tables.values.filter {
      !members.contains($0.id) && $0.columns.contains { $0.sequenceID.map(members.contains) == true }
    }
    for table in fed.sorted(by: { $0.id < $1.id }) {
      for (position, column) in table.columns.enumerated() {
        guard let id = column.sequenceID, members.contains(id), let sequence = decision.image.sequences[id] else {
          continue
        }
        let subject = "column \(quotedIdentifier(column.name)) of \(decision.description(.table(table)))"
        guard column.identity == nil else {
          throw Rejection(
            .dependentObjectsStillExist,
            "cannot drop \(decision.description(.sequence(sequence))) because \(subject) requires it",
            hint: "You can drop \(subject) instead.")
        }
        removal.reasons.append("default value for \(subject) depends on \(decision.description(.sequence(sequence)))")
        removal.defaults.append((table.id, position + 1))
      }
    }
  }

  /// Views before the relations they use, tablets before their tables, partitions before their parents.
  private func emit(_ removal: Removal) {
    for id in removal.views + removal.sequences + removal.tables {
      SchemaChangeDecider(decision).endSchemaChange(of: id)
    }
    for view in removal.views.sorted(by: >) { decision.emit(.viewDropped(view)) }
    for change in removal.defaults {
      decision.emit(.columnDefaultChanged(change.table, column: change.column, expression: nil))
    }
    for (id, key) in removal.foreignKeys {
      guard var table = decision.image.tables[id] else { continue }
      table.foreignKeys.removeAll { $0.id == key }
      table.version &+= 1
      decision.emit(.tableAltered(table, changesTablets: false))
    }
    for tablet in removal.tables.flatMap(decision.image.tablets(of:)) {
      MigrationDecider(decision).abandonMigration(of: tablet.id)
      decision.emit(.tabletDropped(tablet.id))
    }
    for table in removal.tables {
      for index in decision.image.indexesOfTable[table] ?? [] { decision.emit(.indexDropped(index)) }
    }
    for sequence in removal.sequences { decision.emit(.sequenceDropped(sequence)) }
    for table in removal.tables.reversed() { decision.emit(.tableDropped(table)) }
  }
}
