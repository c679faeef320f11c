import Metadata
import SQLPlanner
import SQLTypes

extension TableSelection {
  /// How the tables fit into a target database.
  package struct Plan {
    /// The objects whose names are in use there.
    package var taken: [String] = []
    /// The missing objects that a restore does not create: roles, and relations that were not chosen.
    package var lacking: [String] = []
    /// What the operator should know once the tables are restored.
    package var notes: [String] = []
    /// The missing objects that are created with the tables.
    var created: [CatalogObject] = []
    /// The missing schemas that get no owner or privileges from the backup.
    var plainSchemas: [String] = []
    var omittedMemberships: [Attachment] = []
  }

  /// - Parameter hasRows: runs a query in the target, with an empty search path.
  package func plan(hasRows: (String) throws -> Bool) throws -> Plan {
    var plan = Plan()
    let own = own
    for object in own + statistics {
      let schema = newSchema ?? schemaName(object)
      guard try hasRows(object.kind == .function ? triggerLookup(object, in: schema) : lookup(object, in: schema))
      else { continue }
      plan.taken.append("\(object.kind.rawValue) \(Quoting.name(schema)).\(Quoting.name(object.name))")
    }
    if let newSchema, try !hasRows(Self.lookup(schema: newSchema)) { plan.plainSchemas.append(newSchema) }
    var (seen, users) = (
      Set(own.map(\.id) + [newSchema.flatMap { image.schemaNames[$0] }].compactMap { $0 }), own + attached
    )
    var schemas = newSchema == nil ? users.compactMap(\.schemaID) : []
    while !users.isEmpty {
      let needed = (schemas + dependencies(of: users)).sorted().filter {
        seen.insert($0).inserted && !$0.isSystemSchema
      }
      users = []
      for object in needed.compactMap({ CatalogObject.find($0, in: image) })
      where try !hasRows(lookup(object, in: schemaName(object))) {
        let (kind, name) = CreateStatements(objects).title(object)
        if object.kind == .schema, object.name == "public" {
          plan.plainSchemas.append(object.name)
        } else if [.role, .table, .view, .index].contains(object.kind)
          || image.sequences[object.id]?.ownerTableID != nil
        {
          plan.lacking.append("\(kind.lowercased()) \(name)")
        } else {
          users.append(object)
          plan.notes.append("also created \(kind.lowercased()) \(name)")
        }
      }
      plan.created += users
      schemas = users.compactMap(\.schemaID)
    }
    for object in own + plan.created {
      for member in image.attachments[object.id] ?? [] where member.membership != nil {
        let name = Quoting.literal(member.name)
        let query =
          "SELECT 1 FROM pg_publication WHERE pubname = \(name) AND NOT puballtables AND pg_has_role(pubowner, 'USAGE')"
        guard try !hasRows(query) else { continue }
        plan.omittedMemberships.append(member)
        plan.notes.append(
          "warning: \(object.name) was not added to publication \(member.name), which is missing or cannot be changed")
      }
    }
    return plan
  }

  /// The quoted names of the types that are created with the tables.
  package func createdTypes(in plan: Plan) -> [String] {
    plan.created.compactMap { if case .type = $0 { CreateStatements(objects).title($0).name } else { nil } }
  }

  // MARK: Dependencies

  /// What the objects' statements need, besides their schemas.
  private func dependencies(of users: [CatalogObject]) -> [ObjectID] {
    let roles = users.flatMap { user in
      [user.ownerID] + (image.grants[user.id] ?? []).flatMap { [$0.grantee, $0.grantor, $0.scope.creator] }
    }
    let statements = users.flatMap(PartStatements(objects).statements(of:)).filter { $0.phase != .comments }
    return roles.compactMap { $0 } + users.flatMap(references)
      + mentions(in: statements.map(\.sql).joined(separator: "\n"))
  }

  private func references(of object: CatalogObject) -> [ObjectID] {
    func extensions(_ names: [String?]) -> [ObjectID] {
      image.extensions.values.filter { names.contains($0.name) }.map(\.id)
    }
    func definers(_ types: [SQLType]) -> [ObjectID] {
      types.compactMap(\.rowRelation) + extensions(types.map(\.extensionName))
    }
    switch object {
    case .table(let table):
      let parents = table.parents(in: image).map(\.id)
      let queried = image.materializedViews[table.id]?.dependencies ?? []
      return parents + queried + table.foreignKeys.map(\.referencedTableID) + definers(table.columns.map(\.type))
    case .index(let index):
      let classes = SystemOperatorClass.all.filter { index.parts.map(\.shownOperatorClass).contains($0.name) }
      return extensions([index.options.method, "btree_" + index.options.method] + classes.map(\.extensionName))
    case .function(let function):
      // A body is stored as it was written, so its calls may lack their schemas.
      let called = Self.words(function.body).flatMap(image.functions(named:)).filter {
        [function.schemaID, image.schemaNames["public"]].contains($0.schemaID)
      }
      return function.typeObjects.filter { $0 >= .firstUser } + called.map(\.id)
        + definers(function.arguments.map(\.type))
    case .type(let type):
      return definers(type.parts)
        + objects.functions.filter { $0.kind == "cast" && $0.typeObjects.contains(type.id) }.map(\.id)
    case .trigger(let attachment, _), .policy(let attachment, _): return attachment.dependencies
    case .statistics(let attachment, _): return attachment.dependencies.filter { $0 != object.schemaID }
    case .database, .schema, .role, .sequence, .view, .extension, .publication: return []
    }
  }

  /// Expressions are stored as text. The script names each function and type in them with its schema.
  private func mentions(in sql: String) -> [ObjectID] {
    let words = Self.words(sql)
    let candidates =
      objects.functions.map { ($0.id, $0.schemaID, $0.shownName) }
      + objects.definedTypes.map { ($0.id, $0.schemaID, $0.name) }
    let named = candidates.filter { _, schema, name in
      words.isSuperset(of: Self.words(name))
        && [name, Quoting.name(name)].contains {
          sql.contains(Quoting.name(objects.names.schemaName(schema)) + "." + $0)
        }
    }
    return named.map(\.0) + RegisteredNames.relations(in: sql, objects.names).map(ObjectID.init(rawValue:))
  }

  private static func words(_ text: String) -> Set<String> { Set(CreationOrder.words(text)) }

  // MARK: Queries that find an object in the target

  private func schemaName(_ object: CatalogObject) -> String {
    object.schemaID.flatMap { image.schemas[$0]?.name } ?? ""
  }

  private static func lookup(schema: String) -> String {
    "SELECT oid FROM pg_namespace WHERE nspname = \(Quoting.literal(schema))"
  }

  /// The body of a MySQL trigger can outlive its table, and is replaced unless a trigger still uses it.
  private func triggerLookup(_ body: CatalogObject, in schema: String) -> String {
    "SELECT 1 FROM pg_trigger WHERE tgfoid IN (\(lookup(body, in: schema)))"
  }

  private func lookup(_ object: CatalogObject, in schema: String) -> String {
    let (name, qualified) = (
      Quoting.literal(object.name), Quoting.literal(Quoting.name(schema) + "." + Quoting.name(object.name))
    )
    return switch object {
    case .schema: Self.lookup(schema: object.name)
    case .role: "SELECT 1 FROM pg_roles WHERE rolname = \(name)"
    case .extension: "SELECT 1 FROM pg_extension WHERE extname = \(name)"
    case .type: "SELECT 1 WHERE to_regtype(\(qualified)) IS NOT NULL"
    case .function(let function): lookup(function, namespace: "(\(Self.lookup(schema: schema)))")
    case .table, .index, .sequence, .view: "SELECT 1 WHERE to_regclass(\(qualified)) IS NOT NULL"
    case .statistics:
      "SELECT 1 FROM pg_statistic_ext WHERE stxname = \(name) AND stxnamespace = (\(Self.lookup(schema: schema)))"
    // No table depends on these.
    case .database, .trigger, .policy, .publication: "SELECT 1"
    }
  }

  private func lookup(_ function: FunctionDefinition, namespace: String) -> String {
    let name = Quoting.literal(function.shownName)
    func matching(_ columns: [String]) -> String {
      // Kunlog has no type oid for the rows of a table.
      zip(columns, function.inputs).filter { $1.type.rowRelation == nil }.map {
        " AND \($0) = to_regtype(\(Quoting.literal(objects.names.name(ofType: $1.type))))::oid"
      }.joined()
    }
    switch function.kind {
    case "cast": return "SELECT oid FROM pg_cast WHERE true" + matching(["castsource", "casttarget"])
    case "collation": return "SELECT oid FROM pg_collation WHERE collname = \(name) AND collnamespace = \(namespace)"
    case FunctionDefinition.searchKind:
      return "SELECT oid FROM pg_ts_config WHERE cfgname = \(name) AND cfgnamespace = \(namespace)"
    case "operator":
      return "SELECT oid FROM pg_operator WHERE oprname = \(name) AND oprnamespace = \(namespace)"
        + matching(["oprleft", "oprright"].suffix(function.inputs.count))
    default:
      return
        "SELECT oid FROM pg_proc WHERE proname = \(name) AND pronamespace = \(namespace) AND pronargs = \(function.inputs.count)"
        + matching(function.inputs.indices.map { "proargtypes[\($0)]" })
    }
  }
}
