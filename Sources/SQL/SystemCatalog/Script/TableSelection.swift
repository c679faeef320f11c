import Metadata
import SQLPlanner
import SQLTypes

/// Some tables with all that belongs to them: the part of a `SchemaScript` that restores them into another database.
package struct TableSelection: Sendable {
  package let database: DatabaseDefinition
  /// The chosen tables, their partitions and their child tables.
  let ids: Set<ObjectID>
  /// The schema for copies of the tables, which then join no other table and no publication.
  let newSchema: String?
  private(set) var objects: CatalogView

  package var image: Image { objects.image }
  package var tables: [TableDefinition] { ids.sorted().compactMap { image.tables[$0] } }

  package init(
    _ chosen: [ObjectID], of database: DatabaseDefinition, in image: Image, newSchema: String?,
    parse: any StoredSQLParser
  ) {
    objects = SchemaScript(image, database: database, parse: parse).objects
    var (ids, open) = (Set<ObjectID>(), chosen)
    while let id = open.popLast() {
      guard let table = image.tables[id], objects.isSeen(table.schemaID), ids.insert(id).inserted else { continue }
      open += (image.partitions(of: id) + image.inheritance.children(of: id)).map(\.id)
    }
    (self.database, self.ids, self.newSchema) = (database, ids, newSchema)
    if newSchema != nil { objects = view { image in for table in tables { detach(table, in: &image) } } }
  }

  /// The same tables in a later image.
  package func described(by image: Image) -> TableSelection {
    TableSelection(ids.sorted(), of: database, in: image, newSchema: newSchema, parse: objects.parse)
  }

  /// The tablets of the tables that were created `WITH (shard = N)`.
  package var pinnedTablets: [TabletDefinition] { tables.flatMap { image.tablets(of: $0.id) }.filter(\.isPinned) }

  /// Leaves the choice of shards to the target.
  package var unpinned: TableSelection {
    var free = self
    free.objects = view { image in for tablet in pinnedTablets { image.tablets[tablet.id]?.isPinned = false } }
    return free
  }

  /// Marks as NOT VALID the checks that rows violate, because a function was replaced after they were written.
  ///
  /// - Parameter hasRows: runs a query in the database that has the tables now.
  /// - Returns: the names of these checks.
  package mutating func markViolatedChecks(hasRows: (String) throws -> Bool) throws -> [String] {
    var names: [String] = []
    for table in tables {
      for check in table.checks where objects.image.isValidated(check, of: table) {
        let (name, condition) = (CreateStatements(objects).name(table.id), StoredExpression.enclosed(check.expression))
        let only = image.properties(of: table.id).contains(.inheritance(.ownCheck(check.name))) ? "ONLY " : ""
        guard objects.planner.references(of: check.expression, on: table, rows: [table.name])?.calls.isEmpty == false,
          try hasRows("SELECT 1 FROM \(only)\(name) WHERE NOT \(condition) LIMIT 1")
        else { continue }
        names.append("\(Quoting.name(check.name)) of \(name)")
        objects = view {
          $0.attachments[table.id, default: []].append(Attachment(of: table.id, .unvalidatedCheck(check.name)))
        }
      }
    }
    return names
  }

  /// Without the table options that only Kunlog has.
  package var forPostgreSQL: TableSelection {
    var plain = unpinned
    plain.objects = plain.view { image in
      for table in tables {
        image.tables[table.id]?.options = table.options.filter { TableDefinition.heapOptions.contains($0.key) }
      }
    }
    return plain
  }

  private func view(changing change: (inout Image) -> Void) -> CatalogView {
    var changed = image
    change(&changed)
    return CatalogView(image: changed, session: objects.session, parse: objects.parse)
  }

  private func detach(_ table: TableDefinition, in changed: inout Image) {
    var attachments = (image.attachments[table.id] ?? []).filter {
      if case .inheritance(.parent(let parent, _)) = $0.property { ids.contains(parent) } else { $0.membership == nil }
    }
    if let parent = table.partition?.parentID, !ids.contains(parent) {
      changed.tables[table.id]?.partition = nil
      for index in image.indexes(of: table.id) { changed.indexes[index.id]?.parentID = nil }
      attachments += table.checks.filter { !objects.image.isValidated($0, of: table) }.map {
        Attachment(of: table.id, .unvalidatedCheck($0.name))
      }
    }
    changed.attachments[table.id] = attachments
  }

  // MARK: Objects

  /// The tables and what is dropped with them, except `attached`.
  var own: [CatalogObject] {
    tables.map(CatalogObject.table) + tables.flatMap { image.indexes(of: $0.id) }.map(CatalogObject.index)
      + objects.sequences.filter { $0.ownerTableID.map(ids.contains) == true }.map(CatalogObject.sequence)
      + triggerBodies
  }

  var attached: [CatalogObject] { tables.flatMap { CatalogObject.table($0).attached(in: image) } }

  /// The attached objects whose names belong to a schema.
  var statistics: [CatalogObject] { attached.filter { $0.kind == .statistics } }

  /// A trigger of MySQL's dialect has a function of its own.
  private var triggerBodies: [CatalogObject] {
    tables.flatMap { image.attachments[$0.id] ?? [] }.compactMap {
      $0.trigger.flatMap { image.functions[$0.functionID] }
    }
    .filter(\.isMySQL).map(CatalogObject.function)
  }

  /// The names of the partitioned tables that exist in the target, and get a restored partition.
  package var existingAncestors: [String] {
    Set(tables.flatMap(image.ancestry).map(\.id)).subtracting(ids).sorted().map { CreateStatements(objects).name($0) }
  }

  // MARK: Statements

  /// For the database that has the tables now.
  package var movesToNewSchema: [String] {
    guard let newSchema else { return [] }
    let moving = (tables.map(CatalogObject.table) + triggerBodies + statistics).filter {
      $0.schemaID != image.schemaNames[newSchema]
    }
    return ["CREATE SCHEMA IF NOT EXISTS \(Quoting.name(newSchema))"]
      + moving.map { object in
        let (kind, name) = CreateStatements(objects).title(object)
        // Only ALTER TABLE can move a materialized view.
        return "ALTER \(object.kind == .table ? "TABLE" : kind) \(name) SET SCHEMA \(Quoting.name(newSchema))"
      }
  }

  /// Takes all privileges on the tables and their sequences from the roles, whose names are quoted.
  package func revocations(from roles: [String]) -> [String] {
    own.filter { !roles.isEmpty && ($0.kind == .table || $0.kind == .sequence) }.map {
      "REVOKE ALL ON \(CreateStatements(objects).name($0.id)) FROM \(roles.joined(separator: ", "))"
    }
  }

  /// The steps of a restore, in order. What could refuse, change, hide or publish a row comes after the rows.
  package struct Script {
    package let beforeRows: [String]
    /// Added once all rows are copied.
    package let foreignKeys: [String]
    package let afterRows: [String]
    /// The populated materialized views. They come last, because a refresh runs with the owner's privileges.
    package let refreshedViews: [TableDefinition]
  }

  package func script(for plan: Plan) -> Script {
    let objects = view { image in
      for member in plan.omittedMemberships { image.attachments[member.parentID]?.removeAll { $0 == member } }
    }
    let (schemas, others) = (plan.created.filter { $0.kind == .schema }, plan.created.filter { $0.kind != .schema })
    let order = CreationOrder(own + others, objects)
    let parts = PartStatements(objects, incomplete: order.incomplete, pinsShards: true)
    let early: Set<ScriptStatement.Phase> = [.objects, .completions]
    let all = (schemas + order.ordered + attached).flatMap { object -> [ScriptStatement] in
      let statements = parts.statements(of: object)
      guard case .index(let index) = object, renaming(of: index) != nil else { return statements }
      return statements.filter { !early.contains($0.phase) }
    }
    let renamings = tables.sorted { image.ancestry(of: $0).count < image.ancestry(of: $1).count }
      .flatMap { image.indexes(of: $0.id) }.compactMap(renaming)
    let late = all.filter { !early.contains($0.phase) && $0.phase != .foreignKeys }
    let views = order.ordered.filter { image.materializedViews[$0.id]?.isPopulated == true }
    return Script(
      beforeRows: plan.plainSchemas.map { "CREATE SCHEMA \(Quoting.name($0))" }
        + all.filter { early.contains($0.phase) }.ordered(withRoles: true) + renamings,
      foreignKeys: all.filter { $0.phase == .foreignKeys }.map(\.sql),
      afterRows: order.ordered.compactMap { image.sequences[$0.id] }.map(setval) + late.ordered(withRoles: true),
      refreshedViews: views.compactMap { image.tables[$0.id] })
  }

  /// A new partition gets the indexes of an existing table by itself, under generated names. nil for other indexes.
  private func renaming(of index: IndexDefinition) -> String? {
    let chain = sequence(first: index) { $0.parentID.flatMap { image.indexes[$0] } }
    guard let parent = index.parentID, chain.contains(where: { !ids.contains($0.tableID) }) else { return nil }
    func oid(_ id: ObjectID) -> String { "to_regclass(\(Quoting.literal(CreateStatements(objects).name(id))))" }
    let body = """
      DECLARE given text; BEGIN
      SELECT indexrelid::regclass::text INTO given FROM pg_index JOIN pg_inherits ON inhrelid = indexrelid
      WHERE indrelid = \(oid(index.tableID)) AND inhparent = \(oid(parent)) AND \(oid(index.id)) IS NULL;
      IF given IS NOT NULL THEN EXECUTE format('ALTER INDEX %s RENAME TO %I', given, \(Quoting.literal(index.name))); END IF;
      END
      """
    return "DO " + Quoting.literal(body)
  }

  private func setval(_ sequence: SequenceDefinition) -> String {
    let name = CreateStatements(objects).name(sequence.id)
    return
      "SELECT setval(\(Quoting.literal(name)), '\(sequence.lastReserved ?? sequence.resumesAt)', \(sequence.lastReserved != nil))"
  }
}
