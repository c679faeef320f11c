import Metadata
import SQLTypes
import SessionModel
import TabletSQL

/// Tells which queries a new index will not speed up, although it would in PostgreSQL.
enum IndexWarning {
  /// For GIN, GiST and other methods without an order; nil if queries can use the index.
  static func unused(_ index: IndexDefinition, on table: TableDefinition, _ image: Image) -> SQLNotice? {
    guard !index.options.isOrdered else { return nil }
    let rowKeys = Set(image.family(of: table.id).map { TabletSchema.keyColumns($0, indexes: image.indexes(of: $0.id)) })
    let reason: String
    if index.options.condition?.isComputed == true {
      reason = "Its condition calls a function that only compute nodes can run."
    } else if KeyTable.tables(of: index, in: table).isEmpty {
      reason =
        image.featureLevel < FeatureLevel.extendedKeys
        ? "Below feature level 30, queries use only GIN indexes on jsonb or arrays, and text indexes, and no partial ones."
        : "Queries use only GIN indexes on jsonb or arrays, and indexes of ranges or for text search."
    } else if rowKeys.count > 1 {
      reason = "A partition has a primary key of its own."
    } else {
      return nil
    }
    return .notice("no query uses such an index of access method \"\(index.options.method)\" yet", detail: reason)
  }

  /// For a B-tree with keys of these types; nil unless one has a language's order that the index lacks.
  static func unordered(_ types: [SQLType], _ image: Image) -> SQLNotice? {
    let unsorted = types.filter { $0.isOrderedByParts || image.featureLevel < FeatureLevel.languageIndexes }
    guard let collation = unsorted.compactMap(\.withoutDomain.collation).first(where: { $0.locale != nil }) else {
      return nil
    }
    return .notice(
      "the index does not speed up ORDER BY or ranges under collation \"\(collation.name)\"",
      detail: "It sorts these values by code point. Searches with = can use the index.")
  }
}

extension SQLNotice {
  static var unclustered: SQLNotice {
    .warning(
      .featureNotSupported, "CLUSTER has no effect: the rows keep their order, and the index is not marked as clustered"
    )
  }
}
