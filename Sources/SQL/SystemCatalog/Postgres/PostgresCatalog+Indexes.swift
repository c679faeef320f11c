import Metadata
import SQLPlanner
import SQLTypes

// pg_index, pg_am and pg_opclass.
extension PostgresCatalog {
  func indexRows() -> [CatalogRow] {
    objects.indexes.compactMap { index in
      guard let table = image.tables[index.tableID] else { return nil }
      let types = index.parts.map { part in
        let type = table.type(of: part)
        return part.shownCollation(for: type).map(type.with(collation:)) ?? type
      }
      let expressions = index.parts.compactMap(\.expression)
      let numbers =
        index.parts.map { $0.expression == nil ? table.attributeNumber(ofColumn: $0.column) : 0 }
        + index.options.includedColumns.map { table.attributeNumber(ofColumn: $0) }
      let options = index.parts.map { ($0.isDescending ? 1 : 0) + ($0.nullsFirst ? 2 : 0) }
      return [
        "indexrelid": .oid(index.id.rawValue), "indrelid": .oid(index.tableID.rawValue),
        "indnatts": .number(numbers.count),
        "indnkeyatts": .number(index.parts.count), "indisunique": .boolean(index.isUnique),
        "indisprimary": .boolean(index.constraint == .primaryKey),
        "indimmediate": .boolean(index.options.deferral == nil),
        "indisexclusion": .boolean(index.options.isExclusion),
        "indnullsnotdistinct": .boolean(index.options.nullsAreEqual),
        "indisreplident": .boolean(objects.publications.identity(of: index.tableID) == .index(index.id)),
        "indisvalid": .boolean(true), "indisready": .boolean(true), "indislive": .boolean(true),
        "indkey": .text(numbers.map(String.init).joined(separator: " ")),
        "indcollation": .text(types.map { String(Self.collation(of: $0)) }.joined(separator: " ")),
        "indclass": .text(
          zip(index.parts, types).map {
            String(SystemOperatorClass.oid($0.shownOperatorClass, index.options.method, of: $1))
          }.joined(separator: " ")),
        "indoption": .text(options.map(String.init).joined(separator: " ")),
        "indexprs": expressions.isEmpty ? .null : .text(expressions.map(\.shown).joined(separator: ", ")),
        "indpred": index.options.condition.map { .text("(\($0.expression))") } ?? .null,
      ]
    }
  }

  /// The columns of indexes in `pg_attribute`: name and type.
  func columns(of index: IndexDefinition) -> [(name: String, type: SQLType)] {
    guard let table = image.tables[index.tableID] else { return [] }
    let types = index.parts.map { $0.expression?.type ?? table.columns[$0.column - 1].type }
    let included = index.options.includedColumns.map { table.columns[$0 - 1] }
    return Array(zip(table.indexColumnNames(index.parts), types)).map { (name: $0, type: $1) }
      + included.map { (name: $0.name, type: $0.type) }
  }

  /// `pg_am`: the heap and the kinds of indexes.
  func accessMethods() -> [CatalogRow] {
    [["oid": .oid(CatalogOID.heap), "amname": .name("heap"), "amtype": .text("t")]]
      + Self.indexMethods.map { ["oid": .oid($0.oid), "amname": .name($0.name), "amtype": .text("i")] }
  }

  private static let indexMethods: [(oid: UInt32, name: String)] = [
    (CatalogOID.btree, "btree"), (405, "hash"), (783, "gist"), (2742, "gin"), (4000, "spgist"), (3580, "brin"),
    (14_300, "bloom"), (14_301, "hnsw"), (14_302, "ivfflat"),
  ]

  /// The oid of an index's kind in `pg_am`.
  static func accessMethod(of index: IndexDefinition) -> UInt32 { accessMethod(named: index.options.method) }

  static func accessMethod(named name: String) -> UInt32 {
    indexMethods.first { $0.name == name }?.oid ?? CatalogOID.btree
  }

  private var installedClasses: [SystemOperatorClass] {
    let installed = Set(image.extensions.values.map(\.name))
    return SystemOperatorClass.all.filter { $0.extensionName.map(installed.contains) ?? true }
  }

  func operatorFamilies() -> [CatalogRow] {
    var seen: Set<UInt32> = []
    return installedClasses.filter { seen.insert($0.family).inserted }.map {
      [
        "oid": .oid($0.family), "opfname": .name($0.familyName), "opfmethod": .oid(Self.accessMethod(named: $0.method)),
        "opfnamespace": .oid(CatalogOID.catalogSchema), "opfowner": .oid(CatalogOID.bootstrapOwner),
      ]
    }
  }

  func operatorClasses() -> [CatalogRow] {
    installedClasses.map {
      [
        "oid": .oid($0.oid), "opcname": .name($0.name), "opcmethod": .oid(Self.accessMethod(named: $0.method)),
        "opcnamespace": .oid(CatalogOID.catalogSchema), "opcowner": .oid(CatalogOID.bootstrapOwner),
        "opcfamily": .oid($0.family), "opcintype": .oid($0.type), "opcdefault": .boolean($0.isDefault),
        "opckeytype": .oid($0.keyType),
      ]
    }
  }
}
