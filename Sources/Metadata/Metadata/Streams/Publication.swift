import SQLTypes

/// A set of tables whose changes a stream may send. It is attached to its database. Since feature level 17.
package struct Publication: Sendable, Hashable {
  package enum Action: String, Sendable, Hashable, CaseIterable { case insert, update, delete, truncate }

  /// Attached to a table or schema of a publication, under that publication's name.
  package struct Membership: Sendable, Hashable {
    /// The columns' attribute numbers, ascending; none: all.
    package var attributes: [Int]
    /// SQL text, or empty.
    package var filter: String
    package init(attributes: [Int] = [], filter: String = "") { (self.attributes, self.filter) = (attributes, filter) }
  }

  package var actions = Set(Action.allCases)
  package var hasAllTables = false
  /// `publish_via_partition_root`.
  package var usesPartitionRoot = false

  package init() {}
}

/// What identifies a changed row for subscribers.
package enum ReplicaIdentity: Sendable, Hashable {
  case primaryKey, nothing, full
  case index(ObjectID)

  /// As `pg_class.relreplident`.
  package var letter: String {
    switch self {
    case .primaryKey: "d"
    case .nothing: "n"
    case .full: "f"
    case .index: "i"
    }
  }

  /// An identity without an index.
  package init(letter: String) { self = letter == "d" ? .primaryKey : letter == "f" ? .full : .nothing }
}

extension Attachment {
  package var publication: Publication? { if case .publication(let value) = content { value } else { nil } }
  package var membership: Publication.Membership? { if case .membership(let value) = content { value } else { nil } }
}

/// Finds what the publications of a database contain.
package struct Publications: Sendable {
  private let image: Image
  private let databaseID: ObjectID

  package init(of databaseID: ObjectID, _ image: Image) { (self.databaseID, self.image) = (databaseID, image) }

  /// By name.
  package var all: [Attachment] { (image.attachments[databaseID] ?? []).filter { $0.publication != nil } }

  package subscript(name: String) -> Attachment? { image.attachment("publication", named: name, of: databaseID) }

  /// What names the publication's tables and schemas, by id.
  package func members(of publication: Attachment) -> [Attachment] {
    image.attachments { $0.membership != nil && $0.dependencies == [publication.id] }
  }

  /// Whether it is a permanent table of the database.
  package func canPublish(_ table: TableDefinition) -> Bool {
    guard let schema = image.schemas[table.schemaID], schema.session == nil else { return false }
    return schema.databaseID ?? WellKnown.firstDatabase == databaseID && image.materializedViews[table.id] == nil
      && !image.properties(of: table.id).contains(.unlogged)
  }

  /// Whether any publication sends changes of a table with rows.
  package func include(_ leaf: ObjectID) -> Bool {
    guard let parts = image.attachments[databaseID] else { return false }
    return parts.contains { part in
      part.publication != nil && image.tables[leaf].flatMap { target(of: $0, in: part) } != nil
    }
  }

  /// The table under whose name the publication sends the changes of a table with rows; nil if it sends none.
  package func target(of leaf: TableDefinition, in publication: Attachment) -> (
    table: TableDefinition, membership: Publication.Membership
  )? {
    guard let options = publication.publication, canPublish(leaf) else { return nil }
    let image = image
    let chain = sequence(first: leaf) { $0.partition.flatMap { image.tables[$0.parentID] } }
    guard let top = chain.reversed().first(where: { membership(of: $0, in: publication) != nil }) else { return nil }
    let table = options.usesPartitionRoot ? top : leaf
    return (table, membership(of: table, in: publication) ?? Publication.Membership())
  }

  /// The rows of `pg_publication_tables`, by id.
  package func targets(of publication: Attachment) -> [(table: TableDefinition, membership: Publication.Membership)] {
    image.tables.values.sorted { $0.id < $1.id }.compactMap { table in
      guard table.partitioning == nil || publication.publication?.usesPartitionRoot == true else { return nil }
      return target(of: table, in: publication).flatMap { $0.table.id == table.id ? $0 : nil }
    }
  }

  private func membership(of table: TableDefinition, in publication: Attachment) -> Publication.Membership? {
    if publication.publication?.hasAllTables == true { return Publication.Membership() }
    return [table.schemaID, table.id].lazy.compactMap {
      image.attachment("publication", named: publication.name, of: $0)?.membership
    }.first
  }

  package func identity(of table: ObjectID) -> ReplicaIdentity {
    image.properties(of: table).replicaIdentity
  }

  /// The index whose columns identify rows; nil if there is none.
  package func identityIndex(of table: ObjectID) -> IndexDefinition? {
    switch identity(of: table) {
    case .primaryKey: image.rowKey(of: table)
    case .index(let id): image.indexes[id]
    case .nothing, .full: nil
    }
  }

  /// Whether a subscriber can tell an update of a row from its deletion and insertion, because it gets only some of these.
  package func tellsUpdates(of id: ObjectID) -> Bool {
    all.contains { publication in
      let sent = [Publication.Action.insert, .update, .delete].count {
        publication.publication?.actions.contains($0) == true
      }
      return (1...2).contains(sent) && image.leaves(of: id).contains { target(of: $0, in: publication) != nil }
    }
  }

  /// Throws if subscribers could not find the rows that an update or delete changes.
  package func checkIdentity(of id: ObjectID, for action: Publication.Action) throws(SQLError) {
    for publication in all where publication.publication?.actions.contains(action) == true {
      for leaf in image.leaves(of: id) {
        guard let (table, membership) = target(of: leaf, in: publication) else { continue }
        let verb = "cannot \(action == .update ? "update" : "delete from") table \"\(leaf.name)\""
        let columns =
          identity(of: leaf.id) == .full
          ? Array(1...max(1, leaf.columns.count)) : identityIndex(of: leaf.id)?.parts.map(\.column)
        guard let columns else {
          throw SQLError(
            .objectNotInPrerequisiteState,
            "\(verb) because it does not have a replica identity and publishes \(action.rawValue)s",
            hint: "Give the table a primary key, or set its REPLICA IDENTITY with ALTER TABLE.")
        }
        let listed = membership.attributes.compactMap(table.column(ofAttribute:)).map { table.columns[$0 - 1].name }
        guard listed.isEmpty || columns.allSatisfy({ listed.contains(leaf.columns[$0 - 1].name) }) else {
          throw SQLError(
            .invalidColumnReference, verb,
            detail: "The column list of publication \"\(publication.name)\" lacks a column of the replica identity.")
        }
      }
    }
  }
}
