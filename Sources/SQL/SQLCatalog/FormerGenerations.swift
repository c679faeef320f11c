import Metadata
import SQLTree
import SQLTypes

/// Built-in functions that stored values keep, although the cluster has reached `FeatureLevel.revisedFunctions`. Oldest first.
///
/// ALTER COLUMN … TYPE translates an index or a check in the newest generation that it matches, so any of them can be stored.
package enum FunctionGeneration: Comparable, CaseIterable, Sendable {
  /// No revision applies. Indexes and checks from before that level have these functions.
  case original
  /// Only `FunctionRevisions.patternSQL` and the casts between integers and oids are revised. The routines in
  /// `sql.former_routines` have these functions, and indexes and generated columns store their results.
  case formerRoutines
  /// All revisions but those of `citext`, `pg_trgm`, `xid8`, and the collations of `jsonb` and ANY.
  case formerLocales
}

/// A routine and a stored expression of MySQL's dialect carry a number, and follow the rules up to that number.
///
/// A new definition gets the cluster's feature level. The numbers here are not feature levels, but stored definitions can have
/// them: `keepingOlderTypes` writes one, and release 11a5c3b could run at each of them.
package enum StoredGeneration {
  package static let mysqlOrders: UInt32 = 23
  package static let mysqlFunctions: UInt32 = 24
  /// Also `RareCalls`.
  package static let mysqlDates: UInt32 = 25
  package static let commonYearZero: UInt32 = 26
  package static let mysqlViews: UInt32 = 26
  package static let inlinedCollations: UInt32 = 26
  /// Also the collations of casts.
  package static let mysqlCalendar: UInt32 = 27
  package static let characterSets: UInt32 = 28
  package static let transactionIDs: UInt32 = 28
}

extension Image {
  /// Whether the object is older than `FeatureLevel.exactValues`.
  package func isFormer(_ id: ObjectID, listedIn setting: String) -> Bool {
    featureLevel < FeatureLevel.exactValues || isListed(id, in: setting)
  }

  /// Whether the rule is from a version that ran it once for each row, or a copy of such a rule.
  package func isFormerRule(_ id: ObjectID, _ rule: Trigger) -> Bool {
    rule.kind.contains(.formerRule) || isFormer(id, listedIn: "sql.former_rules")
  }
}
