import Metadata
import SQLPlanner
import SQLTypes

/// The SQL form of an object's description. The switches have no default, so the compiler names a part without SQL.
struct PartStatements: CatalogPart {
  private typealias Phase = ScriptStatement.Phase

  let objects: CatalogView
  private let create: CreateStatements
  private let parts: ImageParts
  private var tables: TableStatements { TableStatements(create) }
  private var access: AccessStatements { AccessStatements(objects) }

  /// See `CreateStatements`.
  init(_ objects: CatalogView, incomplete: Set<ObjectID> = [], pinsShards: Bool = false) {
    (self.objects, create) = (objects, CreateStatements(objects, incomplete: incomplete, pinsShards: pinsShards))
    parts = ImageParts(objects.names.image)
  }

  func statements(of object: CatalogObject) -> [ScriptStatement] {
    parts.facts(about: .object(object.id)).flatMap { fact -> [ScriptStatement] in
      switch fact {
      case .definition: definition(of: object) + Phase.owners.statements(access.ownership(of: object))
      // The definition includes these.
      case .materialized, .viewOption: []
      // Each member has a `published` fact.
      case .members: []
      // Only objects that SQL does not define have a state.
      case .state: []
      case .property(let property): statements(of: property, on: object)
      case .published(let publication, let membership):
        Phase.publishedTables.statements([
          "ALTER PUBLICATION \(Quoting.name(publication)) ADD \(create.member(object, membership))"
        ])
      case .membership(let membership): Phase.memberships.statements([access.grant(membership)])
      case .privileges(let grants): access.privileges(grants, on: object)
      case .comment(let comment): Phase.comments.statements(create.comment(comment, on: object))
      }
    }
  }

  private func definition(of object: CatalogObject) -> [ScriptStatement] {
    let own = Quoting.name(object.name)
    func created(_ first: [String], later: [String] = []) -> [ScriptStatement] {
      Phase.objects.statements(first) + Phase.completions.statements(later)
    }
    switch object {
    case .database(let database):
      return created(database.id == WellKnown.firstDatabase ? [] : [create.creation(of: database)])
    case .schema(let schema):
      return created(schema.name == "public" || schema.id.isSystemSchema ? [] : ["CREATE SCHEMA \(own)"])
    case .role(let role):
      return created([access.creation(of: role)]) + Phase.roleFlags.statements(access.flags(ofExisting: role))
    case .table(let table):
      return created(tables.creation(of: table), later: tables.completion(of: table))
        + Phase.unvalidatedChecks.statements(tables.addedChecks(of: table, areValidated: false))
        + Phase.foreignKeys.statements(tables.foreignKeys(of: table))
    case .index(let index):
      let attachment = index.parentID.map {
        ["ALTER INDEX \(create.name($0)) ATTACH PARTITION \(create.name(index.id))"]
      }
      return created(tables.creation(of: index), later: attachment ?? [])
    case .sequence(let sequence): return created(create.creation(of: sequence), later: create.completion(of: sequence))
    case .view(let view):
      guard create.incomplete.contains(view.id) else { return created(["CREATE " + create.definition(of: view)]) }
      return created([create.placeholder(for: view)], later: ["CREATE OR REPLACE " + create.definition(of: view)])
    case .function(let function): return created([create.creation(of: function)])
    // Its range type makes it.
    case .type(let type) where type.rangeID != nil: return created([], later: [])
    case .type(let type): return created([create.creation(of: type)], later: create.completion(of: type))
    case .extension(let installed):
      return created([
        "CREATE EXTENSION IF NOT EXISTS \(own) WITH SCHEMA \(Quoting.name(names.schemaName(installed.schemaID)))"
      ])
    case .trigger(let attachment, let trigger):
      return Phase.attachments.statements(create.creation(of: attachment, trigger))
    case .policy(let attachment, let policy):
      return Phase.attachments.statements([create.creation(of: attachment, policy)])
    case .statistics: return Phase.attachments.statements(StatisticsEntry(object.id.rawValue, objects)?.script ?? [])
    case .publication(let attachment, let publication):
      return Phase.attachments.statements([create.creation(of: attachment, publication)])
    }
  }

  private func statements(of property: Property, on object: CatalogObject) -> [ScriptStatement] {
    guard let action = action(setting: property, on: object.id) else { return [] }
    let (kind, name) = create.title(object)
    let subject = object.id == WellKnown.catalogSchema ? "SYSTEM" : "\(kind) \(name)"
    return [ScriptStatement(phase: object.schemaID == nil ? .cluster : .properties, sql: "ALTER \(subject) \(action)")]
  }

  /// What follows `ALTER kind name`.
  private func action(setting property: Property, on id: ObjectID) -> String? {
    switch property {
    case .rowSecurity(.enabled): "ENABLE ROW LEVEL SECURITY"
    case .rowSecurity(.forced): "FORCE ROW LEVEL SECURITY"
    case .role(.bypassesRowSecurity): "BYPASSRLS"
    case .role(.noInherit): "NOINHERIT"
    case .role(.replicates): "REPLICATION"
    case .role(.validUntil(let time)):
      TypeOutput.text(.integer(time), as: .timestamptz, context: .standard).map { "VALID UNTIL " + Quoting.literal($0) }
    case .replicaIdentity(.primaryKey): "REPLICA IDENTITY DEFAULT"
    case .replicaIdentity(.full): "REPLICA IDENTITY FULL"
    case .replicaIdentity(.nothing): "REPLICA IDENTITY NOTHING"
    case .replicaIdentity(.index(let index)):
      "REPLICA IDENTITY " + (image.indexes[index].map { "USING INDEX " + Quoting.name($0.name) } ?? "NOTHING")
    case .uncheckedReferences: "DISABLE TRIGGER ALL"
    case .unlogged: "SET UNLOGGED"
    case .notNullName(let number, let name):
      image.tables[id]?.definition(ofAttribute: number).map {
        "ADD CONSTRAINT \(Quoting.name(name)) NOT NULL \(Quoting.name($0.name))"
      }
    case .viewDefault(let column, let expression):
      image.asTable(id)?.columnNumber(column) == nil
        ? nil : "ALTER \(Quoting.name(column)) SET DEFAULT \(create.sql(RegisteredNames.text(expression, names)))"
    case .setting(let name, let value):
      "SET \(Quoting.name(name)) TO \(Self.values(value, isList: name == "search_path"))"
    // The definition includes these.
    case .inheritance(.parent), .inheritance(.child), .inheritance(.inheritedColumns), .inheritance(.ownCheck),
      .unvalidatedCheck, .triggerFiring, .virtualColumn,
      .locale(.collate), .locale(.collation), .locale(.characterClasses):
      nil
    // The cluster records these by itself.
    case .statistics, .claimedRuns, .globalIndex: nil
    }
  }

  /// A setting's value as literals. SET quotes each item of a list again.
  private static func values(_ value: String, isList: Bool) -> String {
    guard isList else { return Quoting.literal(value) }
    var (items, isQuoted, previous) = ([""], false, Unicode.Scalar?.none)
    for character in value.unicodeScalars {
      defer { previous = character }
      switch character {
      case "\"":
        if !isQuoted, previous == "\"" { items[items.count - 1] += "\"" }
        isQuoted.toggle()
      case "," where !isQuoted: items.append("")
      case " " where !isQuoted: break
      default: items[items.count - 1].unicodeScalars.append(character)
      }
    }
    return items.map(Quoting.literal).joined(separator: ", ")
  }
}
