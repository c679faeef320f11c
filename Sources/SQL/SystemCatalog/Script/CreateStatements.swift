import Metadata
import MySQLParser
import SQLPlanner
import SQLTypes

/// The statements of a `SchemaScript` that define objects other than tables and roles.
struct CreateStatements: CatalogPart {
  let objects: CatalogView
  /// See `CreationOrder.incomplete`.
  let incomplete: Set<ObjectID>
  /// Whether tables keep `WITH (shard = N)`. A script that must load into any cluster leaves it out.
  let pinsShards: Bool

  init(_ objects: CatalogView, incomplete: Set<ObjectID> = [], pinsShards: Bool = false) {
    (self.objects, self.incomplete, self.pinsShards) = (objects, incomplete, pinsShards)
  }

  private var text: DefinitionText { DefinitionText(reloadable: objects) }

  func creation(of function: FunctionDefinition) -> String {
    guard function.isRoutine else { return creation(ofSpecial: function) }
    guard !function.isAggregate else { return creation(ofAggregate: function) }
    var function = function
    for place in function.arguments.indices {
      function.arguments[place].defaultExpression = function.arguments[place].defaultExpression.map(sql)
    }
    return String(text.definition(of: function).dropLast())
  }

  /// Of an object that is only kept like a function.
  private func creation(ofSpecial function: FunctionDefinition) -> String {
    let (traits, types) = (function.traits, function.arguments.map { names.name(ofType: $0.type) })
    let called = traits["function"].map { trait in
      UInt32(trait).flatMap { image.functions[ObjectID(rawValue: $0)] }.map { name($0.name, in: $0.schemaID) }
        ?? Quoting.name(trait)
    }
    switch function.kind {
    case "cast":
      let context = function.castContext == .explicit ? "" : " AS " + "\(function.castContext)".uppercased()
      return
        "CREATE CAST (\(types[0]) AS \(types[1])) WITH \(called.map { "FUNCTION \($0)(\(types[0]))" } ?? "INOUT")\(context)"
    case "operator":
      let operands = zip(["leftarg", "rightarg"].suffix(types.count), types).map { "\($0) = \($1)" }.joined(
        separator: ", ")
      return
        "CREATE OPERATOR \(Quoting.name(names.schemaName(function.schemaID))).\(function.name) (function = \(called ?? ""), \(operands))"
    case FunctionDefinition.searchKind: return creation(ofConfiguration: function)
    default:
      return
        "CREATE COLLATION \(name(function.shownName, in: function.schemaID)) (provider = \(traits["provider"] ?? ""), "
        + "locale = \(Quoting.literal(traits["locale"] ?? "")), deterministic = \(function.collation?.isFolded != true))"
    }
  }

  private func creation(ofConfiguration function: FunctionDefinition) -> String {
    let head = "TEXT SEARCH CONFIGURATION \(name(function.shownName, in: function.schemaID))"
    let mappings = TokenKind.allCases.compactMap { kind in
      function.searchConfiguration?.dictionaries[kind].map { oids in
        let list = oids.map { oid in
          names.registeredName(oid, as: .regdictionary) ?? SearchLanguage.dictionaries.first { $0.oid == oid }?.name
            ?? ""
        }
        return ";\nALTER \(head) ADD MAPPING FOR \(Quoting.name(kind.alias)) WITH \(list.joined(separator: ", "))"
      }
    }
    return "CREATE \(head) (PARSER = pg_catalog.\"default\")" + mappings.joined()
  }

  private func creation(ofAggregate function: FunctionDefinition) -> String {
    let options = ["sfunc", "stype", "finalfunc", "initcond"].compactMap { option in
      function.traits[option].map { value in
        guard option != "initcond" else { return "\(option) = \(Quoting.literal(value))" }
        guard let oid = UInt32(value) else { return "\(option) = \(Quoting.name(value))" }
        let helper = image.functions[ObjectID(rawValue: oid)].map { name($0.name, in: $0.schemaID) }
        return "\(option) = \(helper ?? names.name(ofType: SQLType(oid: oid)))"
      }
    }
    let arguments = function.arguments.isEmpty ? "*" : text.arguments(of: function, withDefaults: false)
    return
      "CREATE AGGREGATE \(name(function.name, in: function.schemaID))(\(arguments)) (\(options.joined(separator: ", ")))"
  }

  /// As ALTER and COMMENT ON name an object: `TABLE public.t`.
  func title(_ object: CatalogObject) -> (kind: String, name: String) {
    let (kind, own) = (object.kind.rawValue.uppercased(), Quoting.name(object.name))
    return switch object {
    case .database, .schema, .role, .extension, .publication: (kind, own)
    case .table, .index, .sequence, .view:
      (image.materializedViews[object.id] == nil ? kind : "MATERIALIZED VIEW", name(object.id))
    case .function(let function): title(of: function)
    case .type(let type): (type.kindName.uppercased(), name(type.name, in: type.schemaID))
    case .statistics(let attachment, let statistics): (kind, name(attachment.name, in: statistics.schemaID))
    case .trigger(let attachment, _), .policy(let attachment, _):
      (attachment.kind.uppercased(), "\(own) ON \(name(attachment.parentID))")
    }
  }

  private func title(of function: FunctionDefinition) -> (kind: String, name: String) {
    let types = function.inputs.map { names.name(ofType: $0.type) }.joined(
      separator: function.kind == "cast" ? " AS " : ", ")
    switch function.kind {
    case "cast": return ("CAST", "(\(types))")
    case "collation", FunctionDefinition.searchKind:
      return (function.kind.uppercased(), name(function.shownName, in: function.schemaID))
    case "operator":
      let schema = Quoting.name(names.schemaName(function.schemaID))
      return ("OPERATOR", "\(schema).\(function.name) (\(function.inputs.count == 1 ? "NONE, " : "")\(types))")
    default: break
    }
    return (
      function.isAggregate ? "AGGREGATE" : function.isProcedure ? "PROCEDURE" : "FUNCTION",
      "\(name(function.name, in: function.schemaID))(\(function.isAggregate && types.isEmpty ? "*" : types))"
    )
  }

  private func name(_ name: String, in schema: ObjectID) -> String {
    Quoting.name(names.schemaName(schema)) + "." + Quoting.name(name)
  }

  func name(_ id: ObjectID) -> String { image.relation(id).map { name($0.name, in: $0.schemaID) } ?? "" }

  func typeName(_ type: SQLType) -> String {
    guard type == type.forClients else { return "pg_catalog.\(type.entry?.name ?? "")" }
    // Only the modifier tells MySQL's BIGINT UNSIGNED from `bigint`.
    guard type != .unsignedBigint else { return "pg_catalog.int8(\(type.modifier))" }
    // `character` would mean `character(1)`.
    let hasNoLength = (type.elementType ?? type).oid == SQLType.bpchar.oid && type.modifier < 0
    return (hasNoLength ? type.isArray ? "bpchar[]" : "bpchar" : names.name(ofType: image.described(type)))
      + (type.collation.map { $0 == .standard ? "" : " COLLATE " + Quoting.name($0.name) } ?? "")
  }

  func sql(_ stored: String) -> String { text.withQualifiedTypes(stored) }

  func with(_ options: [(String, String)], shard: ShardID? = nil) -> String {
    var items = options.map { "\($0)=\(Quoting.literal($1))" }
    if let shard { items.append("\(TableDefinition.shardOption)=\(shard.rawValue)") }
    return items.isEmpty ? "" : " WITH (\(items.joined(separator: ", ")))"
  }

  func list(_ columns: [String]) -> String { "(\(columns.map(Quoting.name).joined(separator: ", ")))" }

  // MARK: Objects

  func creation(of database: DatabaseDefinition) -> String {
    let properties = image.properties(of: database.id)
    let locale = [("LC_COLLATE", properties.collate), ("LC_CTYPE", properties.characterClasses)].compactMap {
      word, value in
      value.map { " \(word) \(Quoting.literal($0))" }
    }
    return "CREATE DATABASE \(Quoting.name(database.name)) TEMPLATE template0" + locale.joined()
  }

  /// From the word VIEW on.
  func definition(of view: ViewDefinition) -> String {
    let query =
      MySQLParser.isView(view.query)
      ? " SELECT mysql.query(\(Quoting.literal(view.query)))" : sql(String(text.definition(of: view).dropLast()))
    return "VIEW \(name(view.id)) \(list(view.columns.map(\.name)))\(with(image.properties(of: view.id).options)) AS\n"
      + query
  }

  /// A view with the same columns that needs no other object.
  func placeholder(for view: ViewDefinition) -> String {
    let columns = view.columns.map { "NULL::\(typeName($0.type)) AS \(Quoting.name($0.name))" }
    return "CREATE VIEW \(name(view.id)) AS SELECT \(columns.joined(separator: ", "))"
  }

  func creation(of type: TypeDefinition) -> String {
    let head = "CREATE \(type.kindName.uppercased()) \(name(type.name, in: type.schemaID)) AS "
    switch type.kind {
    case .enumeration(let labels):
      return head + "ENUM (\(labels.map { Quoting.literal($0.name) }.joined(separator: ", ")))"
    case .range(let subtype):
      let multirange = image.multirange(of: type.id).map {
        ", multirange_type_name = \(name($0.name, in: $0.schemaID))"
      }
      return head + "RANGE (subtype = \(typeName(subtype))\(multirange ?? ""))"
    case .multirange: return ""
    case .composite(let attributes):
      return head + "(\(attributes.map { "\(Quoting.name($0.name)) \(typeName($0.type))" }.joined(separator: ", ")))"
    case .domain(let domain):
      let clauses = incomplete.contains(type.id) ? [] : clauses(of: type).map { "\n    " + $0.text }
      return head + typeName(domain.base) + (domain.isNotNull ? " NOT NULL" : "") + clauses.joined()
    }
  }

  func completion(of type: TypeDefinition) -> [String] {
    guard incomplete.contains(type.id) else { return [] }
    return clauses(of: type).map { "ALTER DOMAIN \(name(type.name, in: type.schemaID)) \($0.verb) \($0.text)" }
  }

  /// A domain's default and checks, each with the verb of ALTER DOMAIN.
  private func clauses(of type: TypeDefinition) -> [(verb: String, text: String)] {
    guard case .domain(let domain) = type.kind else { return [] }
    let checks = domain.constraints.enumerated().map {
      (
        "ADD",
        "CONSTRAINT \(Quoting.name($1.name)) \(sql(text.constraintDefinition(CatalogOID.check(type.id, $0)) ?? ""))"
      )
    }
    guard let value = domain.defaultExpression else { return checks }
    return [("SET", "DEFAULT " + sql(RegisteredNames.text(value, names)))] + checks
  }

  func options(_ sequence: SequenceDefinition) -> String {
    "START WITH \(sequence.start) INCREMENT BY \(sequence.increment) MINVALUE \(sequence.minimum) MAXVALUE \(sequence.maximum) "
      + "CACHE \(sequence.cache)" + (sequence.isCycle ? " CYCLE" : "")
  }

  func isIdentity(_ sequence: SequenceDefinition) -> Bool {
    sequence.ownerTableID.flatMap { image.tables[$0] }?.columns.contains {
      $0.sequenceID == sequence.id && $0.identity != nil
    } == true
  }

  /// None for an identity, which its table creates.
  func creation(of sequence: SequenceDefinition) -> [String] {
    isIdentity(sequence)
      ? [] : ["CREATE SEQUENCE \(name(sequence.id)) AS \(sequence.type.displayName) \(options(sequence))"]
  }

  func completion(of sequence: SequenceDefinition) -> [String] {
    guard let table = sequence.ownerTableID.flatMap({ image.tables[$0] }),
      table.columns.indices.contains(sequence.ownerColumn - 1)
    else { return [] }
    let (head, next) = ("ALTER SEQUENCE \(name(sequence.id))", sequence.nextUnreserved)
    guard isIdentity(sequence) else {
      return ["\(head) OWNED BY \(name(table.id)).\(Quoting.name(table.columns[sequence.ownerColumn - 1].name))"]
    }
    // In MySQL's dialect, the next AUTO_INCREMENT value belongs to the table's definition.
    guard MySQLTable(table, image).declared(sequence.ownerColumn - 1) != nil, next > sequence.start else { return [] }
    return ["\(head) RESTART WITH \(min(next, sequence.maximum))"]
  }

  // MARK: Attachments

  /// A table or schema as ALTER PUBLICATION names it.
  func member(_ object: CatalogObject, _ membership: Publication.Membership) -> String {
    guard object.kind == .table else { return "TABLES IN SCHEMA " + Quoting.name(object.name) }
    let columns = membership.attributes.compactMap { columnName($0, of: object.id) }
    return "TABLE ONLY " + name(object.id) + (columns.isEmpty ? "" : " (\(columns.joined(separator: ", ")))")
      + (membership.filter.isEmpty ? "" : " WHERE (\(sql(membership.filter)))")
  }

  func creation(of attachment: Attachment, _ publication: Publication) -> String {
    let actions = Publication.Action.allCases.filter(publication.actions.contains).map(\.rawValue)
    return "CREATE PUBLICATION \(Quoting.name(attachment.name))\(publication.hasAllTables ? " FOR ALL TABLES" : "") "
      + "WITH (publish = '\(actions.joined(separator: ", "))', publish_via_partition_root = \(publication.usesPartitionRoot))"
  }

  func creation(of attachment: Attachment, _ trigger: Trigger) -> [String] {
    let rule = text.definition(ofRule: attachment).map { String($0.dropLast()) }
    let creation = (rule ?? text.triggerDefinition(attachment.id.rawValue, isPretty: false)).map { [sql($0)] } ?? []
    // Each statement also sets the partitions below its table.
    func firings(of id: ObjectID, _ firing: String?) -> [String] {
      let own = firing.map { ["D": "DISABLE", "R": "ENABLE REPLICA", "A": "ENABLE ALWAYS"][$0] ?? "ENABLE" }.map {
        ["ALTER TABLE \(name(id)) \($0) \(attachment.kind.uppercased()) \(Quoting.name(attachment.name))"]
      }
      return (own ?? [])
        + image.partitions(of: id).flatMap { firings(of: $0.id, image.properties(of: $0.id).firing(of: attachment.id)) }
    }
    return creation + firings(of: attachment.parentID, trigger.firing == "O" ? nil : trigger.firing)
  }

  func creation(of attachment: Attachment, _ policy: Policy) -> String {
    var words = ["CREATE POLICY \(Quoting.name(attachment.name)) ON \(name(attachment.parentID))"]
    if !policy.isPermissive { words.append("AS RESTRICTIVE") }
    words.append("FOR " + policy.command.uppercased())
    if !policy.roles.isEmpty {
      words.append("TO " + policy.roles.map { Quoting.name(names.roleName($0.rawValue)) }.joined(separator: ", "))
    }
    if !policy.condition.isEmpty { words.append("USING (\(sql(policy.condition)))") }
    if !policy.check.isEmpty { words.append("WITH CHECK (\(sql(policy.check)))") }
    return words.joined(separator: " ")
  }

  /// None if its column has been dropped.
  func comment(_ comment: Comment, on object: CatalogObject) -> [String] {
    let (kind, name) = title(object)
    let subject: String? =
      switch comment.subject {
      case .object: "\(kind) \(name)"
      case .constraint(let constraint):
        // Older versions kept the comments of dropped constraints.
        CatalogComments(objects).constraintOID(constraint, of: object.id).map { _ in
          "CONSTRAINT \(Quoting.name(constraint)) ON \(name)"
        }
      case .column(let number): columnName(number, of: object.id).map { "COLUMN \(name).\($0)" }
      }
    guard let subject, let text = comment.text else { return [] }
    return ["COMMENT ON \(subject) IS \(Quoting.literal(text))"]
  }

  func columnName(_ attribute: Int, of id: ObjectID) -> String? {
    if case .composite(let attributes)? = image.types[id]?.kind, attributes.indices.contains(attribute - 1) {
      return Quoting.name(attributes[attribute - 1].name)
    }
    return image.asTable(id).flatMap { table in
      table.column(ofAttribute: attribute).map { Quoting.name(table.columns[$0 - 1].name) }
    }
  }
}
