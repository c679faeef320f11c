import Metadata
import ProtocolMetadata
import SQLTypes

extension TypeEvent {
  var wireKind: Kunlog_Metadata_V1_Event.OneOf_Kind {
    switch self {
    case .created(let type): .typeCreated(type.wire)
    case .altered(let type): .typeAltered(type.wire)
    case .dropped(let id): .typeDropped(.with { $0.typeID = id.rawValue })
    case .extensionCreated(let installed): .extensionCreated(installed.wire)
    case .extensionDropped(let id): .extensionDropped(.with { $0.extensionID = id.rawValue })
    }
  }

}

extension TypeCommand {
  var wireKind: Kunlog_Metadata_V1_Command.OneOf_Kind {
    switch self {
    case .create(let type): .createType(type.wire)
    case .replace(let type): .replaceType(type.wire)
    case .drop(let ids, let isCascade): .dropTypes(TypeCommand.drop(ids, isCascade))
    case .createExtension(let installed): .createExtension(installed.wire)
    case .dropExtensions(let ids, let isCascade): .dropExtensions(TypeCommand.drop(ids, isCascade))
    }
  }

  private static func drop(_ ids: [ObjectID], _ isCascade: Bool) -> Kunlog_Metadata_V1_DropObjects {
    .with {
      $0.ids = ids.map(\.rawValue)
      $0.cascade = isCascade
    }
  }

}

extension TypeDefinition {
  var wire: Kunlog_Metadata_V1_Type {
    .with {
      $0.id = id.rawValue
      $0.schemaID = schemaID.rawValue
      $0.name = name
      $0.ownerID = ownerID.rawValue
      $0.arrayID = arrayID.rawValue
      $0.version = version
      $0.comparesByValue = comparesByValue
      switch kind {
      case .enumeration(let labels):
        $0.enumeration.labels = labels.map { label in
          .with {
            $0.name = label.name
            $0.position = label.position
          }
        }
        // An enum may have no values.
        if labels.isEmpty { $0.enumeration = .init() }
      case .domain(let domain):
        $0.domain.base = domain.base.wire
        $0.domain.notNull = domain.isNotNull
        if let expression = domain.defaultExpression { $0.domain.defaultExpression = expression }
        $0.domain.constraints = domain.constraints.map { constraint in
          .with {
            $0.name = constraint.name
            $0.expression = constraint.expression
          }
        }
      case .range(let subtype): $0.rangeSubtype = subtype.wire
      case .multirange(let range): $0.multirangeOf = range.wire
      case .composite(let attributes):
        $0.composite = .with {
          $0.attributes = attributes.map { attribute in
            .with {
              $0.name = attribute.name
              $0.type = attribute.type.wire
            }
          }
        }
      }
    }
  }

  init(wire: Kunlog_Metadata_V1_Type) throws(WireError) {
    let kind: Kind
    switch wire.kind {
    case .enumeration(let enumeration):
      kind = .enumeration(enumeration.labels.map { EnumForm.Label(name: $0.name, position: $0.position) })
    case .domain(let domain):
      kind = .domain(
        Domain(
          base: SQLType(wire: domain.base), isNotNull: domain.notNull,
          defaultExpression: domain.hasDefaultExpression ? domain.defaultExpression : nil,
          constraints: domain.constraints.map { DomainForm.Constraint(name: $0.name, expression: $0.expression) }))
    case .composite(let composite):
      kind = .composite(
        composite.attributes.map { CompositeForm.Attribute(name: $0.name, type: SQLType(wire: $0.type)) })
    case .rangeSubtype(let subtype): kind = .range(subtype: SQLType(wire: subtype))
    case .multirangeOf(let range): kind = .multirange(of: SQLType(wire: range))
    case nil: throw .malformed("type \(wire.name) of an unknown kind")
    }
    self.init(
      id: ObjectID(rawValue: wire.id), schemaID: ObjectID(rawValue: wire.schemaID), name: wire.name,
      ownerID: ObjectID(rawValue: wire.ownerID), arrayID: ObjectID(rawValue: wire.arrayID), kind: kind,
      version: wire.version)
    comparesByValue = wire.comparesByValue
  }
}

extension ExtensionDefinition {
  var wire: Kunlog_Metadata_V1_Extension {
    .with {
      $0.id = id.rawValue
      $0.schemaID = schemaID.rawValue
      $0.name = name
      $0.ownerID = ownerID.rawValue
      $0.version = version
    }
  }

  init(wire: Kunlog_Metadata_V1_Extension) {
    self.init(
      id: ObjectID(rawValue: wire.id), schemaID: ObjectID(rawValue: wire.schemaID), name: wire.name,
      ownerID: ObjectID(rawValue: wire.ownerID), version: wire.version)
  }
}
