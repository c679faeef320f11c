import Metadata
import SQLTypes

// Keys in which equal values can have different bytes, which tablets take for different values.
// `ClusterDecider` records the settings when it raises the feature level.
extension Image {
  /// Whether tables may hold oids as older versions stored them: with a sign, or as a name within a composite value.
  package var hasFormerOIDs: Bool { featureLevel < FeatureLevel.revisedFunctions || settings["sql.former_oids"] != nil }

  /// Whether new arrays of `regclass` and similar types store oids. Checks from before feature level 29 may compare their bytes.
  package var hasOIDsInArrays: Bool { !hasFormerOIDs }

  /// Whether stored values of the type may hold the same object in several forms: under its names, or as an oid.
  package func mixesNamesAndOIDs(_ type: SQLType) -> Bool {
    type.holdsNames
      && type.hasPart { hasFormerOIDs ? $0.composite != nil : $0.isArray && $0.holdsNames }
  }

  /// Whether an equal key can have other bytes.
  package func hasOtherSpellings(_ key: [StoredValue], in index: IndexDefinition) -> Bool {
    zip(key, keyTypes(of: index)).contains {
      mixesNamesAndOIDs($1) || $1.hasSpellings && Spellings(of: $0, as: $1).areSeveral
    }
  }

  /// Whether the index is unique, and compute nodes look for the other spellings of its keys.
  package func comparesByValue(_ index: IndexDefinition) -> Bool {
    index.isUnique && keyTypes(of: index).contains { mixesNamesAndOIDs($0) || $0.hasSpellings && !isFormerKey(index) }
  }

  /// Whether the index is older than `FeatureLevel.exactValues`, so that its rows may already have equal values.
  package func isFormerKey(_ index: IndexDefinition) -> Bool { isFormer(index.id, listedIn: "sql.former_keys") }

  /// The index that has all keys equal to those of this one. Two spellings of a partition key may lead to different partitions.
  package func indexOfEqualKeys(_ index: IndexDefinition) -> IndexDefinition {
    guard index.parentID != nil, comparesByValue(index) else { return index }
    return Array(sequence(first: index) { $0.parentID.flatMap { indexes[$0] } }).last { above in
      guard let table = tables[above.tableID] else { return false }
      return table.partitioning?.columns.contains { table.columns[$0 - 1].type.hasSpellings } == true
    } ?? index
  }

  /// Whether compute nodes lock the index's values and look for conflicts.
  package func needsGuard(_ index: IndexDefinition) -> Bool { isGuarded(index) || comparesByValue(index) }
}
