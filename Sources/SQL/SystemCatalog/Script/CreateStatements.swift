import Metadata
import SQLPlan
import SQLTypes

/// The statements of a `SchemaScript` that define objects, without semicolons.
struct CreateStatements: CatalogPart {
  let objects: CatalogView
  init(_ objects: CatalogView) { self.objects = objects }

  private var text: DefinitionText { DefinitionText(objects) }

  /// Of an operator, a cast or a collation.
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
    default:
      return
        "CREATE COLLATION \(name(function.shownName, in: function.schemaID)) (provider = \(traits["provider"] ?? ""), "
        + "locale = \(Quoting.literal(traits["locale"] ?? "")), deterministic = \(function.collation?.isFolded != true))"
    }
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
    return "CREATE AGGREGATE \(title(function.id)?.name ?? "") (\(options.joined(separator: ", ")))"
  }

  /// As ALTER and COMMENT ON name an object: `TABLE public.t`.
  func title(_ id: ObjectID) -> (kind: String, name: String)? {
    if let schema = image.schemas[id] { return ("SCHEMA", Quoting.name(schema.name)) }
    if let type = image.types[id] { return (type.kindName.uppercased(), name(type.name, in: type.schemaID)) }
    if let function = image.functions[id] {
      let types = function.inputs.map { names.name(ofType: $0.type) }.joined(
        separator: function.kind == "cast" ? " AS " : ", ")
      switch function.kind {
      case "cast": return ("CAST", "(\(types))")
      case "collation": return ("COLLATION", name(function.shownName, in: function.schemaID))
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
    switch image.relation(id) {
    case .table: return (image.materializedViews[id] == nil ? "TABLE" : "MATERIALIZED VIEW", name(id))
    case .view: return ("VIEW", name(id))
    case .sequence: return ("SEQUENCE", name(id))
    case .index: return ("INDEX", name(id))
    case nil:
      let part = objects.attachments.first { $0.id == id && $0.isObject }
      return part.map { ($0.kind.uppercased(), "\(Quoting.name($0.name)) ON \(name($0.parentID))") }
    }
  }

  private func name(_ name: String, in schema: ObjectID) -> String {
    Quoting.name(names.schemaName(schema)) + "." + Quoting.name(name)
  }

  private func name(_ id: ObjectID) -> String { image.relation(id).map { name($0.name, in: $0.schemaID) } ?? "" }

  private func typeName(_ type: SQLType) -> String {
    names.name(ofType: image.described(type))
      + (type.collation.map { $0 == .standard ? "" : " COLLATE " + Quoting.name($0.name) } ?? "")
  }

  private func sql(_ stored: String) -> String { text.withQualifiedTypes(stored) }

  private func with(_ options: [(String, String)]) -> String {
    options.isEmpty ? "" : " WITH (\(options.map { "\($0)=\(Quoting.literal($1))" }.joined(separator: ", ")))"
  }

  // MARK: Objects

  func creation(_ id: ObjectID) -> [String] {
    if let schema = image.schemas[id] {
      return schema.name == "public" ? [] : ["CREATE SCHEMA \(Quoting.name(schema.name))"]
    }
    if let installed = image.extensions[id] {
      return [
        "CREATE EXTENSION IF NOT EXISTS \(Quoting.name(installed.name)) WITH SCHEMA \(Quoting.name(names.schemaName(installed.schemaID)))"
      ]
    }
    if let type = image.types[id] { return [creation(of: type)] }
    if let function = image.functions[id], !function.isRoutine { return [creation(ofSpecial: function)] }
    if let function = image.functions[id], function.isAggregate { return [creation(ofAggregate: function)] }
    if let function = image.functions[id] { return [String(text.definition(of: function).dropLast())] }
    if let sequence = image.sequences[id] {
      return ["CREATE SEQUENCE \(name(id)) AS \(sequence.type.displayName) \(options(sequence))"]
    }
    if let view = image.views[id] {
      let properties = image.properties(of: id)
      let defaults = view.columns.compactMap { column in
        properties.viewDefault(of: column.name).map { (column.name, $0) }
      }
      let head = "CREATE VIEW \(name(id))\(with(properties.options)) AS\n"
      return [head + sql(String(text.definition(of: view).dropLast()))]
        + defaults.map {
          "ALTER VIEW \(name(id)) ALTER \(Quoting.name($0)) SET DEFAULT \(sql($1))"
        }
    }
    return image.tables[id].map { [creation(of: $0)] + identities(of: $0) } ?? []
  }

  private func creation(of type: TypeDefinition) -> String {
    let head = "CREATE \(type.kindName.uppercased()) \(name(type.name, in: type.schemaID)) AS "
    switch type.kind {
    case .enumeration(let labels):
      return head + "ENUM (\(labels.map { Quoting.literal($0.name) }.joined(separator: ", ")))"
    case .composite(let attributes):
      return head + "(\(attributes.map { "\(Quoting.name($0.name)) \(typeName($0.type))" }.joined(separator: ", ")))"
    case .domain(let domain):
      let checks = domain.constraints.enumerated().map {
        "\n    CONSTRAINT \(Quoting.name($1.name)) \(sql(text.constraintDefinition(CatalogOID.check(type.id, $0)) ?? ""))"
      }
      return head + typeName(domain.base) + (domain.isNotNull ? " NOT NULL" : "")
        + (domain.defaultExpression.map { " DEFAULT " + sql(RegisteredNames.text($0, names)) } ?? "") + checks.joined()
    }
  }

  private func options(_ sequence: SequenceDefinition) -> String {
    "START WITH \(sequence.start) INCREMENT BY \(sequence.increment) MINVALUE \(sequence.minimum) MAXVALUE \(sequence.maximum) "
      + "CACHE \(sequence.cache)" + (sequence.isCycle ? " CYCLE" : "")
  }

  func isIdentity(_ sequence: SequenceDefinition) -> Bool {
    sequence.ownerTableID.flatMap { image.tables[$0] }?.columns.contains {
      $0.sequenceID == sequence.id && $0.identity != nil
    } == true
  }

  func ownership(_ sequence: SequenceDefinition) -> [String] {
    guard let table = sequence.ownerTableID.flatMap({ image.tables[$0] }),
      table.columns.indices.contains(sequence.ownerColumn - 1),
      !isIdentity(sequence)
    else { return [] }
    return [
      "ALTER SEQUENCE \(name(sequence.id)) OWNED BY \(name(table.id)).\(Quoting.name(table.columns[sequence.ownerColumn - 1].name))"
    ]
  }

  // MARK: Tables

  private func creation(of table: TableDefinition) -> String {
    let options = with(
      table.options.filter { !$0.key.hasPrefix(TableDefinition.mysqlOptionPrefix) }.sorted { $0.key < $1.key }.map {
        ($0, $1)
      })
    if let view = image.materializedViews[table.id] {
      return
        "CREATE MATERIALIZED VIEW \(name(table.id))\(options) AS\n\(sql(String(text.definition(of: view, table).dropLast())))\nWITH NO DATA"
    }
    let partitioning = PartitioningText(names)
    let tail = (partitioning.partitionKeyDefinition(table.id.rawValue).map { "\nPARTITION BY " + $0 } ?? "") + options
    guard let parent = table.partition?.parentID else {
      let parts = table.columns.map { column($0, of: table) } + checks(of: table, areValid: true)
      return "CREATE TABLE \(name(table.id)) (\n\(parts.map { "    " + $0 }.joined(separator: ",\n"))\n)" + tail
    }
    return "CREATE TABLE \(name(table.id)) PARTITION OF \(name(parent)) \(partitioning.partitionBoundText(table) ?? "")"
      + tail
  }

  private func identities(of table: TableDefinition) -> [String] {
    table.columns.compactMap { column in
      guard let identity = column.identity, let sequence = column.sequenceID.flatMap({ image.sequences[$0] }),
        sequence.ownerTableID == table.id
      else { return nil }
      return
        "ALTER TABLE \(name(table.id)) ALTER \(Quoting.name(column.name)) ADD GENERATED \(identity == .always ? "ALWAYS" : "BY DEFAULT") "
        + "AS IDENTITY (SEQUENCE NAME \(name(sequence.id)) \(options(sequence)))"
    }
  }

  private func column(_ column: ColumnDefinition, of table: TableDefinition) -> String {
    var words = [Quoting.name(column.name), typeName(column.type)]
    if column.identity == nil, let value = value(of: column, table) {
      words.append(column.isGenerated ? "GENERATED ALWAYS AS (\(value)) STORED" : "DEFAULT " + value)
    }
    return (words + (column.isNotNull ? ["NOT NULL"] : [])).joined(separator: " ")
  }

  private func value(of column: ColumnDefinition, _ table: TableDefinition) -> String? {
    column.defaultExpression.map { sql(text.labelled(text.expression($0, of: table.id.rawValue))) }
  }

  /// Without those that a partition has from its parent.
  private func checks(of table: TableDefinition, areValid: Bool) -> [String] {
    let inherited = table.partition.flatMap { image.tables[$0.parentID] }?.checks.map(\.name) ?? []
    return table.checks.filter { !inherited.contains($0.name) && objects.isValidated($0, of: table) == areValid }.map {
      "CONSTRAINT \(Quoting.name($0.name)) CHECK (\(sql(text.condition($0.expression, of: table))))"
        + (image.properties(of: table.id).contains(.inheritance(.ownCheck($0.name))) ? " NO INHERIT" : "")
        + (areValid ? "" : " NOT VALID")
    }
  }

  func indexes(_ table: TableDefinition) -> [String] { image.indexes(of: table.id).compactMap(creation(of:)) }

  func creation(of index: IndexDefinition) -> String? {
    guard index.isConstraint else { return text.indexDefinition(index.id.rawValue).map(sql) }
    return text.constraintDefinition(CatalogOID.constraint(of: index)).map {
      "ALTER TABLE ONLY \(name(index.tableID)) ADD CONSTRAINT \(Quoting.name(index.name)) \($0)"
    }
  }

  func attachment(_ index: IndexDefinition) -> String? {
    index.parentID.map { "ALTER INDEX \(name($0)) ATTACH PARTITION \(name(index.id))" }
  }

  /// What can be defined only when all objects and indexes exist.
  func rules(_ id: ObjectID) -> [String] {
    var actions: [String] = []
    if let table = image.tables[id] {
      if let parent = table.partition.flatMap({ image.tables[$0.parentID] }) {
        for column in table.columns {
          let (inherited, head) = (
            parent.columns.first { $0.name == column.name }, "ALTER \(Quoting.name(column.name)) "
          )
          if column.isNotNull, inherited?.isNotNull == false { actions.append(head + "SET NOT NULL") }
          guard column.defaultExpression != inherited?.defaultExpression, inherited?.identity == nil,
            !column.isGenerated
          else { continue }
          actions.append(head + (value(of: column, table).map { "SET DEFAULT " + $0 } ?? "DROP DEFAULT"))
        }
        actions += checks(of: table, areValid: true).map { "ADD " + $0 }
      }
      actions += checks(of: table, areValid: false).map { "ADD " + $0 }
      actions += image.inheritance.parents(of: id).map { "INHERIT " + name($0.id) }
      actions += table.foreignKeys.compactMap { key in
        text.foreignKeyDefinition(key.id.rawValue).map { "ADD CONSTRAINT \(Quoting.name(key.name)) \($0)" }
      }
      switch objects.publications.identity(of: id) {
      case .primaryKey: break
      case .full: actions.append("REPLICA IDENTITY FULL")
      case .nothing: actions.append("REPLICA IDENTITY NOTHING")
      case .index(let index):
        actions += image.indexes[index].map { ["REPLICA IDENTITY USING INDEX " + Quoting.name($0.name)] } ?? []
      }
      if image.properties(of: id).contains(.rowSecurity(.enabled)) { actions.append("ENABLE ROW LEVEL SECURITY") }
      if image.properties(of: id).contains(.rowSecurity(.forced)) { actions.append("FORCE ROW LEVEL SECURITY") }
    }
    return actions.map { "ALTER TABLE \(name(id)) \($0)" } + (image.attachments[id] ?? []).flatMap(creation(of:))
  }

  private func member(_ member: Attachment) -> String {
    guard let table = image.tables[member.parentID], let membership = member.membership else {
      return "TABLES IN SCHEMA " + Quoting.name(image.schemas[member.parentID]?.name ?? "")
    }
    let columns = membership.attributes.compactMap(table.column(ofAttribute:)).map {
      Quoting.name(table.columns[$0 - 1].name)
    }
    return "TABLE ONLY " + name(table.id) + (columns.isEmpty ? "" : " (\(columns.joined(separator: ", ")))")
      + (membership.filter.isEmpty ? "" : " WHERE (\(sql(membership.filter)))")
  }

  func creation(of attachment: Attachment) -> [String] {
    let (own, table) = (Quoting.name(attachment.name), name(attachment.parentID))
    switch attachment.content {
    case .option, .property, .membership: return []
    case .publication(let publication):
      let actions = Publication.Action.allCases.filter(publication.actions.contains).map(\.rawValue)
      let members = objects.publications.members(of: attachment).map(member).joined(separator: ", ")
      let scope = publication.hasAllTables ? " FOR ALL TABLES" : members.isEmpty ? "" : " FOR " + members
      return [
        "CREATE PUBLICATION \(own)\(scope) WITH (publish = '\(actions.joined(separator: ", "))', "
          + "publish_via_partition_root = \(publication.usesPartitionRoot))"
      ]
    case .trigger(let trigger):
      let state = ["D": "DISABLE", "R": "ENABLE REPLICA", "A": "ENABLE ALWAYS"][trigger.firing]
      let rule = text.definition(ofRule: attachment).map { String($0.dropLast()) }
      return [
        (rule ?? text.triggerDefinition(attachment.id.rawValue, isPretty: false)).map(sql),
        state.map { "ALTER TABLE \(table) \($0) \(attachment.kind.uppercased()) \(own)" },
      ]
      .compactMap { $0 }
    case .policy(let policy):
      var words =
        ["CREATE POLICY \(own) ON \(table)"] + (policy.isPermissive ? [] : ["AS RESTRICTIVE"]) + [
          "FOR " + policy.command.uppercased()
        ]
      if !policy.roles.isEmpty {
        words.append("TO " + policy.roles.map { Quoting.name(names.roleName($0.rawValue)) }.joined(separator: ", "))
      }
      if !policy.condition.isEmpty { words.append("USING (\(sql(policy.condition)))") }
      if !policy.check.isEmpty { words.append("WITH CHECK (\(sql(policy.check)))") }
      return [words.joined(separator: " ")]
    }
  }

  func comments(_ id: ObjectID) -> [String] {
    guard let comments = image.comments[id], let (kind, name) = title(id) else { return [] }
    return comments.compactMap { comment in
      let subject: String? =
        switch comment.subject {
        case .object: "\(kind) \(name)"
        case .constraint(let constraint):
          "CONSTRAINT \(Quoting.name(constraint)) ON \(kind == "DOMAIN" ? "DOMAIN " : "")\(name)"
        case .column(let number): columnName(number, of: id).map { "COLUMN \(name).\($0)" }
        }
      return subject.flatMap { subject in comment.text.map { "COMMENT ON \(subject) IS \(Quoting.literal($0))" } }
    }
  }

  func columnName(_ attribute: Int, of id: ObjectID) -> String? {
    image.asTable(id).flatMap { table in
      table.column(ofAttribute: attribute).map { Quoting.name(table.columns[$0 - 1].name) }
    }
  }
}
