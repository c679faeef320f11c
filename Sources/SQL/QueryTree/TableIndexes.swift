import Metadata
import SQLTypes
import TabletSQL

/// The indexes of a table for which SQLite must find conditions in a certain form.
package struct TableIndexes {
  /// A column or an expression of a GIN or GiST index.
  package struct Keys {
    package var kind: KeyTable.Kind
    /// The number of the index's part, from 1.
    package var part: Int
    /// The column or the expression, as the tablets' triggers have it.
    package var value: String
    /// The index of each partition, or of the table itself, by table.
    package var indexes: [ObjectID: ObjectID]
    /// That of a partial index.
    package var condition: IndexExpression?
  }

  package var keys: [Keys] = []
  /// Keys of B-trees that are expressions, as SQLite has them.
  package var expressions: [String] = []
  /// Conditions of partial indexes, as SQLite has them.
  package var conditions: [String] = []
  /// Whether a B-tree has a part whose type `hasSpellings`, and tablets can compute their bounds.
  package var findsSpellings = false

  init() {}

  package init(_ table: TableDefinition, _ image: Image) {
    let indexes = image.indexes(of: table.id)
    for index in indexes where index.options.isOrdered {
      expressions += index.parts.compactMap { $0.expression?.storageExpression }
      if index.parts.contains(where: { table.type(of: $0).hasSpellings }) {
        findsSpellings = image.featureLevel >= FeatureLevel.exactValues
      }
      if let condition = index.options.condition, !conditions.contains(condition.storageExpression) {
        conditions.append(condition.storageExpression)
      }
    }
    for index in indexes where !index.options.isOrdered {
      let tables = KeyTable.tables(of: index, in: table)
      guard !tables.isEmpty, let counterparts = Self.counterparts(of: index, table, image) else { continue }
      keys += tables.map {
        Keys(kind: $0.kind, part: $0.part, value: $0.value, indexes: counterparts, condition: index.options.condition)
      }
    }
    if !keys.isEmpty, Self.rowColumns(of: table, image) == nil { keys = [] }
  }

  /// See `TabletSchema.keyColumns`; nil if a partition has a primary key of its own.
  package static func rowColumns(of table: TableDefinition, _ image: Image) -> [String]? {
    let columns = TabletSchema.keyColumns(table, indexes: image.indexes(of: table.id))
    let isUniform = image.leaves(of: table.id).allSatisfy {
      TabletSchema.keyColumns($0, indexes: image.indexes(of: $0.id)) == columns
    }
    return isUniform ? columns : nil
  }

  /// The index on each partition; nil if one lacks it.
  package static func counterparts(
    of index: IndexDefinition, _ table: TableDefinition, _ image: Image
  ) -> [ObjectID: ObjectID]? {
    guard table.partitioning != nil else { return [table.id: index.id] }
    var all: [ObjectID: ObjectID] = [:]
    for partition in image.partitions(of: table.id) {
      guard let child = image.indexes(of: partition.id).first(where: { $0.parentID == index.id }),
        let below = counterparts(of: child, partition, image)
      else { return nil }
      all.merge(below) { $1 }
    }
    return all
  }
}
