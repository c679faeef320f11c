import Metadata
import SQLPlanner
import SQLTypes

// The oids of catalogs, constraints and defaults.
extension CatalogOID {
  static let databaseOwner = PredefinedRole.databaseOwner.rawValue
  static let btree: UInt32 = 403
  static let heap: UInt32 = 2
  /// Constraints have no ids of their own: the oid of a key is its index's plus this; a check's contains its table's.
  static let constraintOffset: UInt32 = 0x4000_0000

  static func constraint(of index: IndexDefinition) -> UInt32 { index.id.rawValue + constraintOffset }

  static func check(_ table: TableDefinition, _ position: Int) -> UInt32 { check(table.id, position) }

  /// - Parameter owner: a table or a domain.
  static func check(_ owner: ObjectID, _ position: Int) -> UInt32 {
    0x8000_0000 + (owner.rawValue & (checkedTables - 1)) << 8 + UInt32(position & 0xff)
  }

  /// The number of tables whose checks have distinct oids.
  static let checkedTables: UInt32 = 0x40_0000

  /// The low bits of the table's oid and the position, from the result of `check`.
  static func placeOfCheck(_ oid: UInt32) -> (table: UInt32, position: Int)? {
    guard oid >= 0x8000_0000, oid < 0xc000_0000 else { return nil }
    return (oid - 0x8000_0000) >> 8 < checkedTables ? ((oid - 0x8000_0000) >> 8, Int(oid & 0xff)) : nil
  }

  /// That of a NOT NULL constraint, from the low bits of its table's oid and from the column's number.
  static func notNull(_ table: ObjectID, _ attribute: Int) -> UInt32 {
    firstNotNull + (table.rawValue % notNullTables) << 11 + UInt32(attribute & 0x7ff)
  }

  static let firstNotNull: UInt32 = 0x6000_0000
  static let notNullTables: UInt32 = 0x4_0000

  /// A default's oid, from its table and column.
  static func columnDefault(_ table: TableDefinition, _ column: Int) -> UInt32 {
    0xc000_0000 + (table.id.rawValue & 0x1f_ffff) << 9 + UInt32(column & 0x1ff)
  }

  // The oids of catalogs in pg_class.
  static let relationCatalog: UInt32 = 1259
  static let schemaCatalog: UInt32 = 2615
  static let functionCatalog: UInt32 = 1255
  static let constraintCatalog: UInt32 = 2606
  static let databaseCatalog: UInt32 = 1262
  static let roleCatalog: UInt32 = 1260
  static let typeCatalog: UInt32 = 1247
  static let extensionCatalog: UInt32 = 3079

  static let catalogs: [String: UInt32] = [
    "pg_class": relationCatalog, "pg_namespace": schemaCatalog, "pg_proc": functionCatalog,
    "pg_constraint": constraintCatalog, "pg_database": databaseCatalog, "pg_authid": roleCatalog,
    "pg_type": typeCatalog, "pg_extension": extensionCatalog, "pg_trigger": triggerCatalog, "pg_policy": 3256,
    "pg_rewrite": ruleCatalog, "pg_operator": 2617, "pg_cast": 2605, "pg_collation": 3456,
    "pg_statistic_ext": statisticsCatalog, "pg_ts_config": 3602,
  ]

  static let defaultCatalog: UInt32 = 2604
  static let statisticsCatalog: UInt32 = 3381
  static let ruleCatalog: UInt32 = 2618
  static let triggerCatalog: UInt32 = 2620
  static let proceduralLanguage: UInt32 = 13_600
}
