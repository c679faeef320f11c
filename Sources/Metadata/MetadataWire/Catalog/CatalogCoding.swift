import Metadata
import SQLTypes
import WireFormat

// Tables, indexes and tablets, coded by hand, because an image can contain hundreds of thousands. The bytes equal those
// of the generated code (catalog.proto, topology.proto), which still handles the rare cases: partitions and partitioned
// tables, altered tables, indexes with options, and messages with any field not handled here.

extension Event {
  // Members of `Event` in event.proto.
  private static let tableField: UInt64 = 33
  private static let indexField: UInt64 = 36
  private static let tabletField: UInt64 = 80

  /// Writes the event as a field of a message; false, without output, if the generated code must do it.
  func writeCatalog(_ field: UInt64, to writer: inout FieldWriter) -> Bool {
    switch self {
    case .tableCreated(let table):
      guard table.partitioning == nil, table.partition == nil, table.definitionIndex == 0, table.foreignKeys.isEmpty,
        table.droppedAttributes.isEmpty
      else { return false }
      writer.nested(field) { $0.nested(Event.tableField) { table.write(to: &$0) } }
    case .indexCreated(let index):
      guard index.isPlain else { return false }
      writer.nested(field) { $0.nested(Event.indexField) { index.write(to: &$0) } }
    case .tabletCreated(let tablet):
      guard tablet.piece == nil, !tablet.isPinned, tablet.automaticMirror == nil else { return false }
      writer.nested(field) { $0.nested(Event.tabletField) { tablet.write(to: &$0) } }
    default: return false
    }
    return true
  }

  /// Reads the member of `Event`'s union; nil if it is another one.
  static func catalog(_ fields: inout FieldReader) -> Event? {
    fields.nested(tableField) { Event.tableCreated(TableDefinition(&$0)) }
      ?? fields.nested(indexField) { Event.indexCreated(IndexDefinition(&$0)) }
      ?? fields.nested(tabletField) { Event.tabletCreated(TabletDefinition(&$0)) }
  }
}

extension TableDefinition {
  fileprivate func write(to writer: inout FieldWriter) {
    writer.integer(1, UInt64(id.rawValue))
    writer.integer(2, UInt64(schemaID.rawValue))
    writer.string(3, name)
    writer.integer(4, UInt64(ownerID.rawValue))
    for column in columns { writer.nested(5) { column.write(to: &$0) } }
    for check in checks {
      writer.nested(6) {
        $0.string(1, check.name)
        $0.string(2, check.expression)
        $0.string(3, check.storageExpression)
      }
    }
    for option in options.sorted(by: { $0.key < $1.key }) {
      writer.nested(9) {
        $0.string(1, option.key)
        $0.string(2, option.value)
      }
    }
    writer.integer(10, version)
  }

  fileprivate init(_ fields: inout FieldReader) {
    self.init(
      id: ObjectID(rawValue: fields.uint32(1)), schemaID: ObjectID(rawValue: fields.uint32(2)), name: fields.string(3),
      ownerID: ObjectID(rawValue: fields.uint32(4)), columns: fields.repeated(5) { ColumnDefinition(&$0) })
    checks = fields.repeated(6) {
      CheckDefinition(name: $0.string(1), expression: $0.string(2), storageExpression: $0.string(3))
    }
    while let (name, value) = fields.nested(9, { ($0.string(1), $0.string(2)) }) { options[name] = value }
    version = fields.integer(10)
  }
}

extension ColumnDefinition {
  fileprivate func write(to writer: inout FieldWriter) {
    writer.string(1, name)
    writer.nested(2) {
      $0.integer(1, UInt64(type.oid))
      $0.integer(2, UInt64(UInt32(bitPattern: type.modifier << 1 ^ type.modifier >> 31)))
      if let collation = type.collation { $0.integer(3, UInt64(collation.oid)) }
    }
    writer.integer(3, isNotNull ? 1 : 0)
    if let defaultExpression { writer.nested(4) { $0.append(defaultExpression) } }
    writer.integer(5, UInt64(Identity.wire(identity).rawValue))
    writer.integer(6, UInt64(sequenceID?.rawValue ?? 0))
    writer.integer(8, isGenerated ? 1 : 0)
    writer.integer(9, keepsNegativeZero ? 1 : 0)
  }

  fileprivate init(_ fields: inout FieldReader) {
    self.init(name: fields.string(1), type: fields.nested(2) { SQLType(&$0) } ?? SQLType(oid: 0, modifier: 0))
    isNotNull = fields.flag(3)
    defaultExpression = fields.optionalString(4)
    switch fields.integer(5) {
    case 0: identity = nil
    case 1: identity = .always
    case 2: identity = .byDefault
    default: fields.reject()
    }
    sequenceID = objectID(fields.uint32(6))
    isGenerated = fields.flag(8)
    keepsNegativeZero = fields.flag(9)
  }
}

extension SQLType {
  fileprivate init(_ fields: inout FieldReader) {
    let (oid, zigzag) = (fields.uint32(1), fields.uint32(2))
    self.init(oid: oid, modifier: Int32(bitPattern: zigzag >> 1) ^ -Int32(zigzag & 1))
    if let oid = fields.optional(3) { collation = TextCollation(oid: UInt16(clamping: oid)) }
  }
}

extension IndexDefinition {
  fileprivate func write(to writer: inout FieldWriter) {
    writer.integer(1, UInt64(id.rawValue))
    writer.integer(2, UInt64(schemaID.rawValue))
    writer.string(3, name)
    writer.integer(4, UInt64(tableID.rawValue))
    for part in parts {
      writer.nested(5) {
        $0.integer(1, UInt64(UInt32(part.column)))
        $0.integer(2, part.isDescending ? 1 : 0)
        $0.integer(3, part.nullsFirst ? 1 : 0)
      }
    }
    writer.integer(6, isUnique ? 1 : 0)
    writer.integer(7, UInt64(Constraint.wire(constraint).rawValue))
    writer.integer(8, UInt64(parentID?.rawValue ?? 0))
  }

  fileprivate init(_ fields: inout FieldReader) {
    self.init(
      id: ObjectID(rawValue: fields.uint32(1)), schemaID: ObjectID(rawValue: fields.uint32(2)), name: fields.string(3),
      tableID: ObjectID(rawValue: fields.uint32(4)),
      parts: fields.repeated(5) { Part(column: Int($0.uint32(1)), isDescending: $0.flag(2), nullsFirst: $0.flag(3)) },
      isUnique: fields.flag(6))
    switch fields.integer(7) {
    case 0: constraint = nil
    case 1: constraint = .primaryKey
    case 2: constraint = .unique
    default: fields.reject()
    }
    parentID = objectID(fields.uint32(8))
  }
}

extension TabletDefinition {
  fileprivate func write(to writer: inout FieldWriter) {
    writer.integer(1, id.rawValue)
    writer.integer(2, UInt64(tableID.rawValue))
    writer.integer(3, UInt64(shardID.rawValue))
    writer.integer(4, epoch)
    writer.integer(5, generation)
    guard !copies.isEmpty else { return }
    writer.nested(6) { for shard in copies { $0.varint(UInt64(shard.rawValue)) } }
  }

  fileprivate init(_ fields: inout FieldReader) {
    self.init(
      id: TabletID(rawValue: fields.integer(1)), tableID: ObjectID(rawValue: fields.uint32(2)),
      shardID: ShardID(rawValue: fields.uint32(3)), epoch: fields.integer(4), generation: fields.integer(5))
  }
}
