import SQLTypes

// An index sorts texts by their bytes, so that equality and uniqueness do not depend on ICU's version. If a language orders
// one of its keys, tablets keep a second B-tree in that order, which serves only ORDER BY and ranges.
extension IndexDefinition {
  /// For each part, the language by which the second B-tree sorts it; empty if there is no such tree.
  package func languages(in table: TableDefinition) -> [TextCollation?] {
    guard let standard = options.defaultCollation else { return [] }
    let all = parts.map { $0.language(of: table.type(of: $0), default: standard) }
    return all.contains { $0 != nil } ? all : []
  }

  /// Whether it can be a partition's part of the other index, although only one of them may be sorted by languages.
  package func isDefined(like other: IndexDefinition) -> Bool {
    var own = options
    own.defaultCollation = other.options.defaultCollation
    return parts == other.parts && isUnique == other.isUnique && own == other.options
  }
}

extension IndexDefinition.Part {
  /// Its COLLATE clause, unless a change of the key's type has made that needless.
  package func shownCollation(for type: SQLType) -> TextCollation? {
    let isText = (type.withoutDomain.elementType ?? type).category == .string
    return isText && !type.isFolded && collation != type.collation ? collation : nil
  }

  fileprivate func language(of type: SQLType, default standard: TextCollation) -> TextCollation? {
    let texts = [SQLType.text.oid, SQLType.varchar.oid, SQLType.bpchar.oid]
    guard texts.contains(type.withoutDomain.oid), !type.isOrderedByParts, !type.isFolded,
      operatorClass?.hasSuffix("_pattern_ops") != true
    else { return nil }
    let own = collation ?? type.collation ?? type.withoutDomain.collation ?? .standard
    let order = own == .standard ? standard : own
    return order.locale == nil ? nil : order
  }
}

extension Image {
  /// `IndexOptions.defaultCollation` for an index that is built now.
  package func defaultCollation(for index: IndexDefinition, on table: TableDefinition) -> TextCollation? {
    guard featureLevel >= FeatureLevel.languageIndexes, index.options.method == "btree", !index.options.isExclusion
    else { return nil }
    let database = schemas[table.schemaID]?.databaseID ?? WellKnown.firstDatabase
    let standard = properties(of: database).collationOID.map(TextCollation.init(oid:)) ?? .standard
    let hasLanguage = index.parts.contains { $0.language(of: described(table.type(of: $0)), default: standard) != nil }
    return hasLanguage ? standard : nil
  }
}
