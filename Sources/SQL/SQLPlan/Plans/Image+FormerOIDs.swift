import Metadata
import SQLTypes

extension Image {
  /// Whether tables may hold oids as older versions stored them: with a sign, or as a name within a composite value.
  /// `ClusterDecider` records the setting when it raises the feature level.
  var hasFormerOIDs: Bool { featureLevel < FeatureLevel.revisedFunctions || settings["sql.former_oids"] != nil }

  /// Whether a unique key may hold the same object both as a name and as an oid, which tablets take for different values.
  package func mixesNamesAndOIDs(_ index: IndexDefinition) -> Bool {
    guard index.isUnique, hasFormerOIDs, let table = tables[index.tableID] else { return false }
    return index.parts.contains { part in
      let type = part.expression?.type ?? table.columns[part.column - 1].type
      return type.holdsNames && type.hasPart { $0.composite != nil }
    }
  }

  /// Whether compute nodes lock the index's values and look for conflicts.
  package func needsGuard(_ index: IndexDefinition) -> Bool { isGuarded(index) || mixesNamesAndOIDs(index) }
}
