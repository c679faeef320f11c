import Metadata
import ProtocolStorage
import SQLTypes
import StorageEngine

/// Encodes and decodes schema changes in the shard's log. Of a table's definition, only what a tablet needs is logged.
enum TabletChangeCoding {
  static func message(_ change: TabletChange) -> Kunlog_Storage_V1_LoggedTabletChange {
    .with {
      $0.tabletID = change.tabletID.rawValue
      switch change {
      case .create(_, let table, let indexes, let generation):
        $0.create.table = message(table)
        $0.create.indexes = indexes.map { message($0, of: table) }
        $0.create.generation = generation
      case .drop:
        $0.drop = true
      case .createIndex(_, let table, let index):
        $0.createIndex.table = message(table)
        $0.createIndex.index = message(index, of: table)
      case .dropIndex(_, let index):
        $0.dropIndex = index.rawValue
      case .clear(_, let generation):
        $0.clear = generation
      case .alter(_, let table, let indexes):
        $0.alter.table = message(table)
        $0.alter.indexes = indexes.map { message($0, of: table) }
      case .beginShadow(_, let table, let indexes):
        $0.beginShadow.table = message(table)
        $0.beginShadow.indexes = indexes.map { message($0, of: table) }
      case .endShadow: $0.endShadow = true
      case .compact: $0.compact = true
      case .dropConflicts(_, let count): $0.dropConflicts = UInt64(count)
      }
    }
  }

  static func change(_ message: Kunlog_Storage_V1_LoggedTabletChange) throws -> TabletChange {
    let id = TabletID(rawValue: message.tabletID)
    switch message.kind {
    case .create(let create): return try self.create(id, create)
    case .drop:
      return .drop(id)
    case .createIndex(let create):
      let table = try table(create.table)
      return .createIndex(id, table, try index(create.index, of: table))
    case .dropIndex(let index):
      return .dropIndex(id, ObjectID(rawValue: index))
    case .clear(let generation):
      return .clear(id, generation: generation)
    case .alter(let alter):
      let definition = try redefinition(alter)
      return .alter(id, definition.table, indexes: definition.indexes)
    case .beginShadow(let shadow):
      let definition = try redefinition(shadow)
      return .beginShadow(id, definition.table, indexes: definition.indexes)
    case .endShadow: return .endShadow(id)
    case .compact: return .compact(id)
    case .dropConflicts(let count): return .dropConflicts(id, count: Int(clamping: count))
    case nil:
      throw DamagedEntry(reason: "it has a change of tablet \(id) that this version does not know")
    }
  }

  /// Decodes a new definition of a tablet.
  static func redefinition(_ message: Kunlog_Storage_V1_AlterTablet) throws -> TabletRedefinition {
    let table = try table(message.table)
    return TabletRedefinition(table: table, indexes: try message.indexes.map { try index($0, of: table) })
  }

  /// Decodes the creation of a tablet.
  static func create(_ id: TabletID, _ message: Kunlog_Storage_V1_CreateTablet) throws -> TabletChange {
    let table = try table(message.table)
    return .create(
      id, table, indexes: try message.indexes.map { try index($0, of: table) }, generation: message.generation)
  }

  private static func message(_ table: TableDefinition) -> Kunlog_Storage_V1_LoggedTable {
    .with {
      $0.tableID = table.id.rawValue
      $0.name = table.name
      $0.columns = table.columns.map { column in
        .with {
          $0.name = column.name
          // Tablets know nothing of types that users define.
          $0.typeOid = column.type.stored.oid
          $0.typeModifier = column.type.withoutDomain.modifier
          $0.isNotNull = column.isNotNull
          $0.keepsNegativeZero = column.keepsNegativeZero
          $0.isFolded = column.type.isFolded
          if let folding = column.type.folding, folding != .folded { $0.collationOid = UInt32(folding.oid) }
          if let value = column.missingValue { $0.missingValue = .init(RowCodec.encode([value])) }
        }
      }
      $0.checks = table.checks.map { check in
        .with {
          $0.name = check.name
          $0.storageExpression = check.storageExpression
          $0.expression = check.expression
        }
      }
      $0.definitionIndex = table.definitionIndex
      $0.droppedAttributes = table.droppedAttributes.map { UInt32(clamping: $0) }
      $0.valueAttributes = table.valueAttributes.map { UInt32(clamping: $0) }
      $0.declaredPositions = table.declaredPositions.map { UInt32(clamping: $0) }
      $0.conversions = table.conversions.map { conversion in
        .with {
          $0.recordIndex = conversion.recordIndex
          $0.attribute = UInt32(clamping: conversion.attribute)
          $0.storageExpression = conversion.storageExpression
        }
      }
    }
  }

  private static func table(_ message: Kunlog_Storage_V1_LoggedTable) throws -> TableDefinition {
    var table = TableDefinition(
      id: ObjectID(rawValue: message.tableID), schemaID: ObjectID(rawValue: 0), name: message.name,
      ownerID: ObjectID(rawValue: 0),
      columns: message.columns.map {
        ColumnDefinition(
          name: $0.name,
          type: SQLType(oid: $0.typeOid, modifier: $0.typeModifier).with(
            collation: $0.collationOid != 0
              ? TextCollation(oid: UInt16(clamping: $0.collationOid)) : $0.isFolded ? .folded : nil),
          isNotNull: $0.isNotNull)
      },
      checks: message.checks.map {
        CheckDefinition(name: $0.name, expression: $0.expression, storageExpression: $0.storageExpression)
      })
    table.definitionIndex = message.definitionIndex
    table.droppedAttributes = message.droppedAttributes.map { Int($0) }
    table.valueAttributes = message.valueAttributes.map { Int($0) }
    table.declaredPositions = message.declaredPositions.map { Int($0) }
    table.conversions = message.conversions.map {
      ColumnConversion(
        recordIndex: $0.recordIndex, attribute: Int($0.attribute), storageExpression: $0.storageExpression)
    }
    for (place, column) in message.columns.enumerated() {
      table.columns[place].keepsNegativeZero = column.keepsNegativeZero
      guard !column.missingValue.isEmpty else { continue }
      table.columns[place].missingValue = try RowCodec.decode([UInt8](column.missingValue)).first
    }
    return table
  }

  private static func message(_ index: IndexDefinition, of table: TableDefinition) -> Kunlog_Storage_V1_LoggedIndex {
    .with {
      $0.indexID = index.id.rawValue
      $0.name = index.name
      $0.parts = index.parts.map { part in
        .with {
          $0.column = UInt32(part.column)
          $0.isDescending = part.isDescending
          $0.nullsFirst = part.nullsFirst
          $0.expression = part.expression?.storageExpression ?? ""
          guard index.options.hasTypedKeys else { return }
          $0.typeOid = part.expression?.type.stored.oid ?? 0
          // Tablets know a `tsvector` only as text, and a range only as bytes.
          let type = part.expression?.type ?? table.columns[part.column - 1].type
          $0.operatorClass =
            type.withoutDomain == .tsvector ? IndexDefinition.Part.lexemeClass : part.operatorClass ?? ""
          if index.options.hasExtendedKeys, type.isRangeOrMultirange {
            $0.operatorClass = IndexDefinition.Part.rangeClass
          }
        }
      }
      for (place, language) in index.languages(in: table).enumerated() {
        $0.parts[place].languageOid = UInt32(language?.oid ?? 0)
      }
      $0.isUnique = index.isUnique
      $0.isDeferrable = index.options.deferral != nil && index.isUnique
      ($0.typedKeys, $0.extendedKeys) = (index.options.hasTypedKeys, index.options.hasExtendedKeys)
      $0.constraint =
        switch index.constraint {
        case nil: 0
        case .primaryKey: 1
        case .unique: 2
        }
      $0.condition = index.options.condition?.storageExpression ?? ""
      $0.method = index.options == IndexOptions() || index.options.isExclusion ? "" : index.options.method
    }
  }

  private static func index(
    _ message: Kunlog_Storage_V1_LoggedIndex, of table: TableDefinition
  ) throws -> IndexDefinition {
    let columns = message.parts.filter(\.expression.isEmpty).map(\.column)
    guard columns.allSatisfy({ (1...UInt32(max(1, table.columns.count))).contains($0) }) else {
      throw DamagedEntry(reason: "index \(message.indexID) names a column that its table does not have")
    }
    let constraint: IndexDefinition.Constraint? =
      switch message.constraint {
      case 1: .primaryKey
      case 2: .unique
      default: nil
      }
    var options = IndexOptions(
      method: message.method.isEmpty ? IndexOptions().method : message.method,
      condition: expression(message.condition), deferral: message.isDeferrable ? .initiallyImmediate : nil)
    (options.hasTypedKeys, options.hasExtendedKeys) = (message.typedKeys, message.extendedKeys)
    var index = IndexDefinition(
      id: ObjectID(rawValue: message.indexID), schemaID: ObjectID(rawValue: 0), name: message.name, tableID: table.id,
      parts: message.parts.map {
        IndexDefinition.Part(
          column: Int($0.column), isDescending: $0.isDescending, nullsFirst: $0.nullsFirst,
          expression: expression($0.expression, type: $0.typeOid),
          operatorClass: $0.operatorClass.isEmpty ? nil : $0.operatorClass)
      },
      isUnique: message.isUnique, constraint: constraint,
      options: options)
    for (place, part) in message.parts.enumerated() where part.languageOid != 0 {
      index.options.defaultCollation = .standard
      index.parts[place].collation = TextCollation(oid: UInt16(clamping: part.languageOid))
      index.parts[place].expression?.type = .text
    }
    return index
  }

  /// nil if the text is empty. Tablets do not need PostgreSQL's text.
  private static func expression(_ text: String, type: UInt32 = 0) -> IndexExpression? {
    text.isEmpty
      ? nil : IndexExpression(expression: "", storageExpression: text, type: type == 0 ? .bool : SQLType(oid: type))
  }
}
