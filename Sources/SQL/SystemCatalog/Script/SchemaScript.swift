import Metadata
import SQLPlan
import SQLTypes

/// The definitions of a database as SQL that creates them again.
package struct SchemaScript {
  private let objects: CatalogView
  private let statements: CreateStatements
  private var image: Image { objects.image }

  package init(_ image: Image, database: DatabaseDefinition, parse: @escaping Planner.Parse) {
    var seen = image.seen(from: database.id, temporarySchema: nil)
    for schema in seen.schemas.values where schema.session != nil { seen.schemas[schema.id] = nil }
    objects = CatalogView(
      image: seen, session: SessionInfo(user: "", database: database.name, searchPath: []), parse: parse)
    statements = CreateStatements(objects)
  }

  /// - Parameter withRoles: also roles, without their passwords, and owners and privileges.
  package func text(withRoles: Bool) -> String {
    let schemas = image.schemas.values.filter { $0.id >= ObjectID.firstUser || $0.name == "public" }.map(\.id).sorted()
    let (ordered, access) = (orderedObjects, AccessStatements(objects))
    var all = [
      "SET check_function_bodies = off", "SET timezone = 'UTC'",
      "SELECT pg_catalog.set_config('search_path', '', false)",
    ]
    if withRoles { all += access.roles }
    all += (schemas + image.extensions.keys.sorted() + ordered).flatMap(statements.creation)
    all += objects.sequences.flatMap(statements.ownership) + objects.tables.flatMap(statements.indexes)
    all += objects.indexes.compactMap(statements.attachment) + ordered.flatMap(statements.rules)
    all += objects.publications.all.flatMap(statements.creation(of:))
    all += (schemas + ordered + objects.indexes.map(\.id) + objects.attachments.map(\.id)).flatMap(statements.comments)
    if withRoles {
      all += (schemas + ordered + objects.sequences.filter(statements.isIdentity).map(\.id)).flatMap(access.privileges)
    }
    return Self.joined(all)
  }

  /// One object, with its indexes, keys, triggers and policies; empty if SQL does not define it.
  package func text(of id: ObjectID) -> String {
    if let index = image.indexes[id] { return Self.joined([statements.creation(of: index)].compactMap { $0 }) }
    if let attachment = objects.attachments.first(where: { $0.id == id }) {
      return Self.joined(statements.creation(of: attachment))
    }
    return Self.joined(
      statements.creation(id) + (image.tables[id].map(statements.indexes) ?? []) + statements.rules(id)
        + statements.comments(id))
  }

  private static func joined(_ statements: [String]) -> String { statements.map { $0 + ";\n" }.joined(separator: "\n") }

  /// Sequences, types, functions, tables and views, each after what it needs.
  private var orderedObjects: [ObjectID] {
    let sequences = objects.sequences.filter { !statements.isIdentity($0) }.map(\.id)
    let others =
      (objects.definedTypes.map(\.id) + objects.functions.map(\.id) + objects.tables.map(\.id) + objects.views.map(\.id))
      .sorted()
    let known = Set(others)
    let functions = Dictionary(grouping: objects.routines.map(\.id)) { image.functions[$0]?.name.lowercased() ?? "" }
    let named = Dictionary(grouping: others) { (image.relation($0)?.name ?? image.types[$0]?.name ?? "").lowercased() }
    var (ordered, begun, open) = (sequences, Set<ObjectID>(), others.reversed().map { (id: $0, isReady: false) })
    while let (id, isReady) = open.popLast() {
      if isReady { ordered.append(id) }
      guard known.contains(id), begun.insert(id).inserted else { continue }
      let (ids, texts) = needs(of: id)
      // Expressions are kept as text, so a name in them stands for all functions and types that have it.
      let words = texts.flatMap { $0.lowercased().split { !$0.isLetter && !$0.isNumber && $0 != "_" } }.map(String.init)
      let mentioned =
        words.flatMap { functions[$0] ?? [] }
        + words.flatMap { named[$0] ?? [] }.filter { image.types[$0] != nil || image.functions[id] != nil }
      open += [(id, true)] + (ids + mentioned).filter { !begun.contains($0) }.map { ($0, false) }
    }
    return ordered
  }

  private func needs(of id: ObjectID) -> (ids: [ObjectID], texts: [String]) {
    func owners(_ types: [SQLType]) -> [ObjectID] {
      types.map(image.described).map { $0.rowRelation ?? ObjectID(rawValue: ($0.elementType ?? $0).oid) }
    }
    if let view = image.views[id] { return (view.dependencies, [view.query]) }
    if let view = image.materializedViews[id] { return (view.dependencies, [view.query]) }
    if let table = image.tables[id] {
      return (
        owners(table.columns.map(\.type)) + [table.partition?.parentID].compactMap { $0 }
          + image.inheritance.parents(of: id).map(\.id),
        table.columns.compactMap(\.defaultExpression) + table.checks.map(\.expression)
      )
    }
    if let function = image.functions[id] {
      let body = function.traits["body"] == nil ? [] : [function.body]
      return (
        owners(function.arguments.map(\.type) + [function.result].compactMap { $0 }) + function.typeObjects,
        body + function.arguments.compactMap(\.defaultExpression)
      )
    }
    guard let type = image.types[id] else { return ([], []) }
    guard case .domain(let domain) = type.kind else { return (owners(type.parts), []) }
    return (owners(type.parts), domain.constraints.map(\.expression) + [domain.defaultExpression].compactMap { $0 })
  }
}
