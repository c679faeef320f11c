import Metadata
import SQLTypes

/// Words the facts about objects as named fields. Differences, listings, the image's tree and the texts of events are made of these fields.
package struct Describer {
  typealias Field = ObjectDescription.Field

  let names: ObjectNames
  var image: Image { names.image }

  package init(_ image: Image) { names = ObjectNames(image) }
  init(names: ObjectNames) { self.names = names }

  /// Describes objects by all their facts; nil for an object that the image does not have.
  func describe(_ objects: [ObjectIdentity]) -> [ObjectDescription?] {
    let parts = ImageParts(image)
    return objects.map { object in
      if object == .cluster { return image.clusterID == nil ? nil : describeCluster() }
      let facts = parts.facts(about: object)
      for case .state(let state) in facts { return describe(state) }
      for case .definition(let definition) in facts { return describe(definition, facts: facts) }
      return nil
    }
  }

  func describe(_ object: CatalogObject) -> ObjectDescription {
    describe(object, facts: ImageParts(image).facts(about: .object(object.id)))
  }

  package func describe(_ object: CatalogObject, facts: [ObjectFact]) -> ObjectDescription {
    let name: String =
      switch object {
      case .trigger(let attachment, _), .policy(let attachment, _):
        "\(names.qualified(attachment.parentID)).\(object.name)"
      case .extension: object.name
      default: (object.schemaID.map { names.name($0) + "." } ?? "") + names.name(of: object)
      }
    let fields = facts.flatMap { self.fields(of: $0, on: object.id) }
    return ObjectDescription(kind: object.kind, id: "\(object.id)", name: name, fields: fields)
  }

  func fields(of fact: ObjectFact, on id: ObjectID) -> [Field] {
    switch fact {
    case .definition(let object): return fields(of: object)
    case .state(let object): return describe(object).fields
    case .materialized(let view):
      return [
        Field("materialized view of", view.query),
        Field("populated", view.isPopulated ? "as of index \(view.refreshedIndex)" : "no"),
        Field("reads", view.dependencies.map(names.qualified)),
      ]
    case .property(let property): return [field(of: property, on: id)]
    case .viewOption(let name, let value): return [Field("option \(name)", value)]
    case .published(let publication, let membership):
      let columns = membership.attributes.map { names.column(attribute: $0, of: id) }.joined(separator: ", ")
      let rows = membership.filter.isEmpty ? "" : " where \(membership.filter)"
      return [Field("publication \(publication)", (columns.isEmpty ? "all columns" : "columns \(columns)") + rows)]
    case .members(let ids): return Field.present(["members": ids.map(names.qualified).joined(separator: ", ")])
    case .membership(let membership):
      return [Field("member of \(names.name(membership.roleID))", membership.isAdmin ? "with admin option" : "yes")]
    case .privileges(let grants): return grants.map { Field("privileges of \(title(of: $0))", text(of: $0)) }
    case .comment(let comment):
      let subject =
        switch comment.subject {
        case .object: ""
        case .column(let attribute): " on column \(names.column(attribute: attribute, of: id))"
        case .constraint(let name): " on constraint \(name)"
        }
      return [Field("comment" + subject, comment.text ?? "(none)")]
    }
  }

  func title(of grant: PrivilegeGrant) -> String {
    grant.title(names.name) { names.column(attribute: $0, of: grant.objectID) }
  }

  func text(of grant: PrivilegeGrant) -> String {
    let options = grant.grantOptions.words
    return (grant.privileges.isEmpty ? "nothing" : grant.privileges.words.joined(separator: ", "))
      + (options.isEmpty ? "" : "; with grant option: \(options.joined(separator: ", "))")
  }

  private func field(of property: Property, on id: ObjectID) -> Field {
    switch property {
    case .rowSecurity, .role(.bypassesRowSecurity), .role(.noInherit), .role(.replicates), .uncheckedReferences,
      .unlogged:
      Field(property.name, "on")
    case .role(.validUntil(let time)): Field(property.name, Self.text(ofTimestamp: time))
    case .inheritance(.parent(let parent, let position)):
      Field("parent table \(names.qualified(parent))", "at position \(position)")
    case .inheritance(.child(let child, let position)):
      Field("child table \(names.qualified(child))", "at position \(position)")
    case .inheritance(.inheritedColumns(let attributes)):
      Field(property.name, attributes.map { names.column(attribute: $0, of: id) })
    case .inheritance(.ownCheck(let name)): Field("no inherit of check \(name)", "on")
    case .notNullName(let number, let name):
      Field("not null constraint of column \(names.column(attribute: number, of: id))", name)
    case .virtualColumn(let number): Field("virtual of column \(names.column(attribute: number, of: id))", "on")
    case .unvalidatedCheck(let name): Field("not valid of check \(name)", "on")
    case .statistics(let statistics): Field(property.name, "\(statistics.rowCount) rows")
    case .replicaIdentity(.primaryKey): Field(property.name, "default")
    case .replicaIdentity(.nothing): Field(property.name, "nothing")
    case .replicaIdentity(.full): Field(property.name, "full")
    case .replicaIdentity(.index(let index)): Field(property.name, "using index \(names.name(index))")
    case .triggerFiring(let trigger, let firing):
      Field(
        "trigger \(names.name(trigger))",
        ["D": "disabled", "R": "enabled for replicas", "A": "enabled for all sessions"][firing] ?? "enabled")
    case .viewDefault(let column, let expression): Field("default of column \(column)", expression)
    case .setting(let name, let value): Field("\(id == WellKnown.catalogSchema ? "system " : "")setting \(name)", value)
    case .locale(.collate(let name)), .locale(.characterClasses(let name)): Field(property.name, name)
    case .locale(.collation(let oid)): Field("collation", TextCollation(oid: oid).name)
    case .globalIndex(let state): Field("global index \(names.name(state.indexID))", state.text)
    case .claimedRuns: Field("claimed runs", property.optionText)
    }
  }

  /// A timestamp of SQL in the format of the log's times.
  private static func text(ofTimestamp time: Int64) -> String {
    if time == .min { return "-infinity" }
    let (sinceUnixEpoch, overflows) = time.addingReportingOverflow(CivilCalendar.unixEpochMicroseconds)
    if overflows { return "infinity" }
    // The log's format ends at milliseconds.
    guard time % 1000 != 0 else { return AuditTime.text(sinceUnixEpoch) }
    return TypeOutput.text(.integer(time), as: .timestamptz, context: .standard) ?? ""
  }
}

extension ObjectDescription.Field {
  init(_ name: String, _ items: [String]) { self.init(name, items.joined(separator: ", ")) }

  /// The fields whose values are neither nil nor empty.
  static func present(_ values: KeyValuePairs<String, String?>) -> [Self] {
    values.compactMap { name, value in value.flatMap { $0.isEmpty ? nil : Self(name, $0) } }
  }

  /// The flags that are set.
  static func flags(_ values: KeyValuePairs<String, Bool>) -> [Self] {
    values.filter(\.value).map { Self($0.key, "yes") }
  }
}
