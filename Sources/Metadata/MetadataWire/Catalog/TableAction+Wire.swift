import Metadata
import ProtocolMetadata
import SQLTypes

extension TableAction {
  /// As the protocol has it.
  var wire: Kunlog_Metadata_V1_TableAction { .with { $0.kind = wireKind } }

  private var wireKind: Kunlog_Metadata_V1_TableAction.OneOf_Kind {
    switch self {
    case .addColumn(let draft, let value):
      .addColumn(
        .with {
          $0.column = draft.wire
          if let value { $0.missingValue = value.wire }
        })
    case .dropColumn(let name): .dropColumn(name)
    case .renameColumn(let name, let newName): .renameColumn(Self.rename(name, newName))
    case .setDefault(let name, let expression):
      .setDefault(
        .with {
          $0.column = name
          if let expression { $0.expression = expression }
        })
    case .setNotNull(let name, let isNotNull):
      .setNotNull(
        .with {
          $0.column = name
          $0.notNull = isNotNull
        })
    case .setType(let name, let type, let expression):
      .setType(
        .with {
          $0.column = name
          $0.type = type.wire
          $0.storageExpression = expression ?? ""
        })
    case .setIdentity(let name, let identity, let sequence):
      .setIdentity(
        .with {
          $0.column = name
          $0.identity = ColumnDefinition.Identity.wire(identity)
          if let sequence {
            $0.sequence = .with {
              $0.name = sequence.name ?? ""
              $0.options = sequence.options.wire
            }
          }
        })
    case .addCheck(let check):
      .addCheck(
        .with {
          $0.name = check.name ?? ""
          $0.column = check.column ?? ""
          $0.expression = check.expression
          $0.storageExpression = check.storageExpression
        })
    case .addKey(let key): .addKey(key.wire)
    case .dropConstraint(let name): .dropConstraint(name)
    case .renameConstraint(let name, let newName): .renameConstraint(Self.rename(name, newName))
    case .replaceExpression(let old, let new): .replaceExpression(Self.rename(old, new))
    case .replaceCheck(let check): .replaceCheck(check.wire)
    case .attachPartition(let id, let bound):
      .attachPartition(
        .with {
          $0.tableID = id.rawValue
          $0.bound = bound.wire
        })
    case .detachPartition(let id): .detachPartition(id.rawValue)
    case .addForeignKey(let draft): .addForeignKey(draft.wire)
    case .validateForeignKey(let name): .validateForeignKey(name)
    case .alterForeignKey(let name, let isDeferrable, let isInitiallyDeferred):
      .alterForeignKey(
        .with {
          $0.name = name
          $0.isDeferrable = isDeferrable
          $0.isInitiallyDeferred = isInitiallyDeferred
        })
    }
  }

  private static func rename(_ name: String, _ newName: String) -> Kunlog_Metadata_V1_TableAction.Rename {
    .with {
      $0.name = name
      $0.newName = newName
    }
  }

  /// From the protocol.
  init(wire: Kunlog_Metadata_V1_TableAction) throws(WireError) {
    switch wire.kind {
    case .addColumn(let action):
      self = .addColumn(
        try ColumnDraft(wire: action.column),
        missingValue: action.hasMissingValue ? StoredValue(wire: action.missingValue) : nil)
    case .dropColumn(let name): self = .dropColumn(name)
    case .renameColumn(let action): self = .renameColumn(action.name, to: action.newName)
    case .setDefault(let action):
      self = .setDefault(action.column, expression: action.hasExpression ? action.expression : nil)
    case .setNotNull(let action): self = .setNotNull(action.column, action.notNull)
    case .setType(let action):
      self = .setType(
        action.column, SQLType(wire: action.type),
        storageExpression: action.storageExpression.isEmpty ? nil : action.storageExpression)
    case .setIdentity(let action):
      self = .setIdentity(
        action.column, try ColumnDefinition.Identity.from(action.identity),
        action.hasSequence
          ? OwnedSequenceDraft(
            name: action.sequence.name.isEmpty ? nil : action.sequence.name,
            options: SequenceOptions(wire: action.sequence.options)) : nil)
    case .addCheck(let check):
      self = .addCheck(
        CheckDraft(
          name: check.name.isEmpty ? nil : check.name, column: check.column.isEmpty ? nil : check.column,
          expression: check.expression, storageExpression: check.storageExpression))
    case .addKey(let key): self = .addKey(try KeyDraft(wire: key))
    case .dropConstraint(let name): self = .dropConstraint(name)
    case .renameConstraint(let action): self = .renameConstraint(action.name, to: action.newName)
    case .replaceExpression(let action): self = .replaceExpression(action.name, with: action.newName)
    case .replaceCheck(let check): self = .replaceCheck(CheckDefinition(wire: check))
    case .attachPartition(let action):
      self = .attachPartition(ObjectID(rawValue: action.tableID), try PartitionBound(wire: action.bound))
    case .detachPartition(let id): self = .detachPartition(ObjectID(rawValue: id))
    case .addForeignKey(let draft): self = .addForeignKey(try ForeignKeyDraft(wire: draft))
    case .validateForeignKey(let name): self = .validateForeignKey(name)
    case .alterForeignKey(let action):
      self = .alterForeignKey(
        action.name, isDeferrable: action.isDeferrable, isInitiallyDeferred: action.isInitiallyDeferred)
    case nil: throw .unknownCommand
    }
  }
}

extension ObjectChange {
  /// As the protocol has it.
  func wire(of id: ObjectID) -> Kunlog_Metadata_V1_AlterObject {
    .with {
      $0.id = id.rawValue
      switch self {
      case .name(let name): $0.name = name
      case .schema(let schema): $0.schemaID = schema.rawValue
      case .owner(let owner): $0.ownerID = owner.rawValue
      }
    }
  }

  /// From the protocol.
  init(wire: Kunlog_Metadata_V1_AlterObject) throws(WireError) {
    switch wire.change {
    case .name(let name): self = .name(name)
    case .schemaID(let schema): self = .schema(ObjectID(rawValue: schema))
    case .ownerID(let owner): self = .owner(ObjectID(rawValue: owner))
    case nil: throw .unknownCommand
    }
  }
}
