import Execution
import Metadata
import MySQLSessions
import MySQLValues
import SQLPlanner
import SQLTree
import SQLTypes

// Foreign keys and views outlive the tables that they name: see `PostponedForeignKey` and `PostponedView`.
extension MySQLDefinitionCommands {
  /// Runs a DROP with CASCADE, and postpones the foreign keys and views that depend on its relations.
  func keepingDependents(of ids: Set<ObjectID>, _ drop: DropStatement) async throws(SQLError) {
    let image = session.image
    let references = ids.sorted().flatMap { image.references(to: $0) }.filter { !ids.contains($0.table.id) }
    let views = image.views.values.filter { !ids.contains($0.id) && image.isShared($0.id) }
    guard !references.isEmpty || views.contains(where: { !ids.isDisjoint(with: $0.dependencies) }) else {
      return try await quietly(.drop(drop))
    }
    try await atomically { () throws(SQLError) in
      try await quietly(.drop(drop))
      for (child, key) in references {
        guard let parent = image.tables[key.referencedTableID], let schema = image.schemas[parent.schemaID] else {
          continue
        }
        let draft = ForeignKeyDraft(
          name: key.name, columns: child.names(of: key.columns), referencedTableID: nil,
          referencedColumns: parent.names(of: key.referencedColumns), options: key.options)
        try await postpone(
          PostponedForeignKey(of: child.id, draft, parent: (schema.name, parent.name), declarerID: nil))
      }
      for view in views.filter({ session.image.views[$0.id] == nil }).sorted(by: { $0.id < $1.id }) {
        try await postpone(PostponedView(view, session.state.alterationPlanner(image)))
      }
    }
  }

  func postpone(_ key: PostponedForeignKey) async throws(SQLError) {
    try await record([key.creation])
    warn("A foreign key of '\(session.image.tables[key.tableID]?.name ?? "")' names a missing table")
  }

  func postpone(_ view: PostponedView) async throws(SQLError) {
    try await record(view.creation(in: session.image))
    warn("View '\(view.definition.name)' names a missing table or function. It cannot be used until that is created")
  }

  private func warn(_ message: String) { backend.warn(SQLError(mysql: 1105, message), level: "Warning") }

  func record(_ commands: [Command]) async throws(SQLError) {
    guard !commands.isEmpty else { return }
    try await atomically { () throws(SQLError) in
      try await session.state.stating(text) { () throws(SQLError) in try await session.append(commands) }
    }
  }

  /// Restores the postponed definitions whose tables exist now. One that does not fit its table stays postponed.
  ///
  /// - Parameter before: the image at the start of the statement.
  func restorePostponed(since before: Image) async throws(SQLError) {
    let options = session.image.postponedDefinitions
    var views = options.compactMap { PostponedView($0, session.image) }
    while let place = views.firstIndex(where: canRestore) {
      let view = views.remove(at: place)
      do {
        try await asStep { () throws(SQLError) in try await restore(view) }
      } catch {
        // Another session may have restored it first.
        try refuse(error, onlyWarns: error.errorClass == .syntaxOrAccess)
      }
    }
    for key in options.compactMap(PostponedForeignKey.init) {
      guard let parent = parent(of: key, in: session.image) else { continue }
      do {
        try await asStep { () throws(SQLError) in try await restore(key, to: parent) }
      } catch {
        // Only the statement that has brought the table fails for it.
        if self.parent(of: key, in: before) != parent
          || ![.syntaxOrAccess, .notSupported].contains(error.errorClass)
        {
          throw error
        }
      }
    }
  }

  private func asStep(_ body: () async throws(SQLError) -> Void) async throws(SQLError) {
    try await backend.asStatement(usesTables: false) { () throws(SQLError) in try await atomically(body) }
  }

  private func parent(of key: PostponedForeignKey, in image: Image) -> ObjectID? {
    guard image.isShared(key.tableID), let schema = image.schema(named: key.parent.schema),
      case .table(let table)? = image.relation(named: key.parent.name, in: schema.id)
    else { return nil }
    return table.id
  }

  /// As in MySQL, existing rows are not checked.
  private func restore(_ key: PostponedForeignKey, to parentID: ObjectID) async throws(SQLError) {
    guard let parent = session.image.tables[parentID] else { return }
    if let role = key.declarerID, !session.image.privileges(of: role, on: parentID).contains(.references) {
      throw SQLError(
        .insufficientPrivilege, "The creator of foreign key '\(key.name)' lacks REFERENCES on table '\(parent.name)'")
    }
    var draft = key.draft
    draft.referencedTableID = parentID
    draft.referencedColumns = draft.referencedColumns.map { name in
      MySQLTable(parent, session.image).column(named: name).map { parent.columns[$0].name } ?? name
    }
    try await session.state.stating(text) { () throws(SQLError) in
      // Another session may restore it while this one waits for the locks.
      try await session.catalogWriter.append { () throws(SQLError) in
        let removal = key.removal(in: session.image)
        return removal.isEmpty ? [] : removal + [.alterTable(key.tableID, [.addForeignKey(draft)])]
      }
    }
  }
}
