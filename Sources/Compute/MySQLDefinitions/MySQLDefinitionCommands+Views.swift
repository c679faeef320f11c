import Definitions
import Execution
import LocalSQL
import Metadata
import MySQLParser
import MySQLValues
import SQLPlanner
import SQLTree
import SQLTypes

// MySQL's views know their tables by name. The catalog's views know them by id, and follow a table that is renamed.
extension MySQLDefinitionCommands {
  func create(_ written: CreateViewStatement, definer: String?, isInvoker: Bool?, isTemptable: Bool?, isAlter: Bool)
    async throws(SQLError)
  {
    let (image, schema) = (session.image, try session.catalog.allowedSchema(written.name))
    try check(.view, in: schema)
    let old = try session.catalog.optionalRelation(written.name).flatMap { image.views[$0.id] }
    let kept = isAlter ? old : nil
    let owner = try self.definer(named: definer ?? kept.flatMap { image.roles[$0.ownerID]?.name }) ?? session.roleID
    var view = written
    // An older node would give the names to other columns.
    if image.featureLevel < FeatureLevel.mysqlPrograms, MySQLParser.hasJoinsMark(view.queryText) {
      view.queryText = view.queryText.replacing(MySQLParser.joinsMark, with: "", maxReplacements: 1)
      if case .select(let query)? = try MySQLParser.parse(view: view.queryText)?.first?.statement { view.query = query }
    }
    view.query.viewCollation = 0
    if image.featureLevel >= FeatureLevel.mysqlPrograms {
      let collation = try MySQLCollation.named(backend.variables.text("collation_connection"))
      view.queryText = MySQLParser.marking(
        view: view.queryText, with: collation, isTemptable: isTemptable ?? kept?.isTemptable ?? false)
      view.query.viewCollation = UInt16(collation.number)
    }
    if isInvoker ?? (image.properties(of: kept?.id).option("security_invoker") == "true") {
      view.options += [DefinitionOption(name: "security_invoker", value: .string("true"))]
    }
    try await atomically { () throws(SQLError) in
      if view.orReplace, let old { try await drop(.view, [.view(old)]) }
      try await run(.createView(view))
      guard let id = session.image.relation(named: view.name.name, in: schema.id)?.id else { return }
      let grants = (old.flatMap { image.grants[$0.id] } ?? []).compactMap { grant -> PrivilegeGrant? in
        guard let old, case .column(let attribute) = grant.scope else { return grant }
        guard let scope = session.image.scope(ofColumn: old.columns[attribute - 1].name, of: id) else { return nil }
        var moved = grant
        moved.scope = scope
        return moved
      }
      let ownership: [Command] = owner == session.roleID ? [] : [.alterObject(id, .owner(owner))]
      let commands = ownership + grants.flatMap { $0.commands(on: id) }
      if !commands.isEmpty { try await session.append(commands) }
    }
  }

  /// ALTER TABLE. The catalog refuses a new type for a column of a view, so MySQL's views are then made anew around the change.
  func alter(_ table: TableDefinition, _ changes: [MySQLDefinition.Change]) async throws(SQLError) {
    guard try retypesView(table, changes) else { return try await MySQLTableChanges(self, table).apply(changes) }
    try await atomically { () throws(SQLError) in
      try await session.catalogWriter.lockForDefinition([table.id])
      var saved = views(reading: table.id).map { PostponedView($0, session.state.alterationPlanner(session.image)) }
      try await record([.dropViews(saved.map(\.definition.id), isCascade: false)])
      try await MySQLTableChanges(self, table).apply(changes)
      while let place = saved.firstIndex(where: canRestore) { try await restore(saved.remove(at: place)) }
      if let view = saved.first { throw SQLError(breaking: view.definition) }
    }
  }

  /// Whether the changes give other types to the columns of a view that can be made anew.
  private func retypesView(_ table: TableDefinition, _ changes: [MySQLDefinition.Change]) throws(SQLError) -> Bool {
    guard changes.allSatisfy(\.keepsNames), session.image.featureLevel >= FeatureLevel.definitions,
      case let views = views(reading: table.id), !views.isEmpty,
      case let types = try MySQLTableChanges(self, table).newTypes(after: changes), !types.isEmpty
    else { return false }
    let command = Command.alterTable(table.id, types.map { .setType($0, $1, storageExpression: nil) })
    guard let after = try? session.image.foreseeing([command], by: session.user) else { return true }
    let (old, new) = (session.state.alterationPlanner(session.image), session.state.alterationPlanner(after))
    return views.contains { old.columns(ofQuery: $0.query) != new.columns(ofQuery: $0.query) }
  }

  /// Runs a change of the order or the visibility of a table's columns. In views, `*` goes on meaning the former ones.
  func keepingViewColumns(of id: ObjectID, _ change: () async throws(SQLError) -> Void) async throws(SQLError) {
    var readers: [ViewDefinition] {
      session.image.views.values.filter { MySQLParser.isView($0.query) && $0.dependencies.contains(id) }.sorted {
        $0.id < $1.id
      }
    }
    guard !readers.isEmpty else { return try await change() }
    try await atomically { () throws(SQLError) in
      try await session.catalogWriter.lockForDefinition([id])
      let before = session.image
      try await change()
      for view in readers {
        let planner = session.state.alterationPlanner(session.image)
        guard let table = before.tables[id],
          let meaning = session.state.alterationPlanner(before).meaning(ofQuery: view.query),
          planner.meaning(ofQuery: view.query) != meaning
        else { continue }
        let needed = MySQLTable(table, before).order.filter {
          meaning.needs(table.attributeNumber(ofColumn: $0 + 1), of: id)
        }
        let names = needed.map { (table.columns[$0].name, table.columns[$0].name) }
        let query = try planner.query(of: view, writtenFor: before, columns: [id: names])
        guard planner.columns(ofQuery: query) == meaning.columns else { throw SQLError(breaking: view) }
        try await record([view.replacement(query)])
      }
    }
  }

  /// The views of MySQL's dialect that use a table or function, also through each other, unless a PostgreSQL client has added to them.
  func views(reading object: ObjectID) -> [ViewDefinition] {
    let image = session.image
    var rest = image.views.values.filter {
      MySQLParser.isView($0.query)
        && (image.attachments[$0.id] ?? []).allSatisfy { ["security_invoker", "check_option"].contains($0.name) }
    }.sorted { $0.id < $1.id }
    var (found, ids) = ([ViewDefinition](), Set([object]))
    while let place = rest.firstIndex(where: { !ids.isDisjoint(with: $0.dependencies) }) {
      ids.insert(rest[place].id)
      found.append(rest.remove(at: place))
    }
    return found
  }

  /// Runs renames as one. Afterwards the views of MySQL's dialect read the relations that now have the old names.
  func renaming(_ body: () async throws(SQLError) -> Void) async throws(SQLError) {
    try await atomically { () throws(SQLError) in
      let before = session.image
      try await body()
      var unbound: [ObjectID] = []
      for old in before.views.values.sorted(by: { $0.id < $1.id }) where MySQLParser.isView(old.query) {
        guard var view = session.image.views[old.id], view.query != old.query else { continue }
        view.query = keepingColumns(of: old, before)
        if let draft = draft(of: view), draft.columns == view.columns {
          try await session.append([.createView(draft, orReplace: true)])
        } else {
          unbound.append(view.id)
        }
      }
      guard !unbound.isEmpty else { return }
      // Their columns change or a table is missing, so they are made anew, with the views that read them.
      let image = session.image
      try await session.append([.dropViews(unbound, isCascade: true)])
      for var view in image.views.values.sorted(by: { $0.id < $1.id }) where session.image.views[view.id] == nil {
        // A view of PostgreSQL's dialect has followed the rename.
        let source = MySQLParser.isView(view.query) ? before : image
        if let old = source.views[view.id] { (view.query, view.dependencies) = (old.query, old.dependencies) }
        let saved = PostponedView(view, session.state.alterationPlanner(source))
        if try await !restore(saved) { try await postpone(saved) }
      }
    }
  }

  /// The view's text, in which `*` stands for the same columns as before if another table has taken a name.
  private func keepingColumns(of view: ViewDefinition, _ before: Image) -> String {
    let (image, planner) = (session.image, session.state.alterationPlanner(session.image))
    guard let names = planner.columns(ofQuery: view.query)?.map(\.name),
      names != session.state.alterationPlanner(before).columns(ofQuery: view.query)?.map(\.name)
    else { return view.query }
    var columns: [ObjectID: [(old: String, new: String)]] = [:]
    for old in view.dependencies.compactMap({ before.tables[$0] }) {
      guard case .table(let new)? = image.relation(named: old.name, in: old.schemaID), new.id != old.id else {
        continue
      }
      columns[new.id] = MySQLTable(old, before).visibleColumns.map { (old.columns[$0].name, old.columns[$0].name) }
    }
    return (try? planner.query(of: view, writtenFor: image, columns: columns)) ?? view.query
  }

  /// The view over the relations that have its names now; nil if one of them or one of its columns is missing.
  private func draft(of view: ViewDefinition) -> ViewDraft? {
    guard session.image.schemas[view.schemaID] != nil,
      case .select(let query)? = try? CatalogText.parse(view.query).first?.statement,
      let planned = try? session.state.planner().view(query, columnNames: view.columns.map(\.name), text: ""),
      planned.dependencies.allSatisfy({ session.image.tables[$0] == nil || session.image.isShared($0) })
    else { return nil }
    return ViewDraft(
      schemaID: view.schemaID, name: view.name, ownerID: view.ownerID, query: view.query, columns: planned.columns,
      dependencies: planned.dependencies)
  }

  private func draft(of saved: PostponedView) -> ViewDraft? {
    draft(of: saved.rebound(by: session.state.alterationPlanner(session.image)))
  }

  private func isNameTaken(_ view: ViewDefinition) -> Bool {
    session.image.relation(named: view.name, in: view.schemaID) != nil
  }

  func canRestore(_ saved: PostponedView) -> Bool {
    isNameTaken(saved.definition) || draft(of: saved) != nil
  }

  /// Creates the view again with its owner and its privileges, unless its name is taken.
  ///
  /// - Returns: false if it cannot be created yet.
  @discardableResult
  func restore(_ saved: PostponedView) async throws(SQLError) -> Bool {
    guard !isNameTaken(saved.definition) else {
      try await record(saved.removal(in: session.image))
      return true
    }
    guard let draft = draft(of: saved) else { return false }
    try await record(saved.removal(in: session.image) + [.createView(draft, orReplace: false)])
    guard let id = session.image.relation(named: draft.name, in: draft.schemaID)?.id else { return true }
    var commands = session.image.properties(of: id).setting(option: "security_invoker", to: saved.securityInvoker)
    commands += session.image.properties(of: id).setting(option: "check_option", to: saved.checkOption)
    commands += saved.grants.filter { $0.grantee.map { session.image.roles[$0] != nil } != false }.flatMap {
      $0.commands(on: id)
    }
    if !commands.isEmpty { try await session.append(commands) }
    return true
  }
}

extension SQLError {
  fileprivate init(breaking view: ViewDefinition) {
    self.init(
      .featureNotSupported, "this change of a column that view '\(view.name)' reads is not supported",
      hint: "Drop the view, and create it again afterwards.")
  }
}

extension MySQLDefinition.Change {
  /// Whether each name in a view's query goes on meaning the same table or column.
  fileprivate var keepsNames: Bool {
    switch self {
    case .changeColumn(let old, let column): old.lowercased() == column.name.lowercased()
    case .addColumn, .dropColumn, .renameColumn, .rename, .repartition: false
    case .ifPossible(let change): change.keepsNames
    default: true
    }
  }
}

extension PrivilegeGrant {
  /// What grants the same on another object.
  func commands(on id: ObjectID) -> [Command] {
    [(privileges, false), (grantOptions, true)].filter { !$0.0.isEmpty }.map {
      .privilege(.grant($0, on: [id], to: [grantee], withGrantOption: $1, scope: scope))
    }
  }
}
