import Metadata
import SQLPlanner
import SQLTypes

// pg_type, pg_range, pg_enum and pg_extension.
extension PostgresCatalog {
  func types() -> [CatalogRow] {
    TypeTable.entries.filter { !SQLType(oid: $0.oid).isOfExtension && lists(types: [$0.oid]) }.map { typeRow($0) }
      + userTypes() + rowTypes()
  }

  /// Whether `pg_type` lists all of these built-in types. Functions and operators of other types are not listed.
  func lists(types: [UInt32]) -> Bool {
    types.allSatisfy { oid in
      guard let entry = TypeTable.entry(oid: oid), SQLType(oid: oid).forClients.oid == oid else { return false }
      let type = SQLType(oid: entry.oid)
      return !type.isOfExtension
        || image.extensions.values.contains { image.schemas[$0.schemaID] != nil && image.belongs(type, to: $0) }
    }
  }

  /// A type's row.
  func typeRow(
    _ entry: TypeEntry, schema: UInt32 = CatalogOID.catalogSchema, owner: UInt32 = CatalogOID.bootstrapOwner
  ) -> CatalogRow {
    let functions = TypeFunctions.of(entry)
    return [
      "oid": .oid(entry.oid), "typname": .name(entry.name), "typnamespace": .oid(schema), "typowner": .oid(owner),
      "typlen": .number(Int(entry.lengthBytes)), "typbyval": .boolean(entry.isByValue),
      "typtype": .text(entry.typtype), "typcategory": .text(String(entry.category.rawValue)),
      "typispreferred": .boolean(entry.isPreferred), "typisdefined": .boolean(true), "typdelim": .text(","),
      "typelem": .oid(entry.elementOID), "typarray": .oid(entry.arrayOID), "typinput": .oid(functions.input),
      "typoutput": .oid(functions.output), "typreceive": .oid(functions.receive), "typsend": .oid(functions.send),
      "typmodin": .oid(functions.modifierInput), "typmodout": .oid(functions.modifierOutput),
      "typalign": .text(Self.alignment(of: entry)),
      "typstorage": .text(Self.storage(of: SQLType(oid: entry.oid))), "typtypmod": .integer(-1),
      "typcollation": .oid(Self.collation(of: SQLType(oid: entry.oid))),
    ]
  }

  /// The types of rows. They have the oids of their relations.
  private func rowTypes() -> [CatalogRow] {
    func row(_ id: ObjectID, _ name: String, _ schema: ObjectID, _ owner: ObjectID) -> CatalogRow {
      let functions = TypeFunctions.record
      return [
        "oid": .oid(id.rawValue), "typname": .name(name), "typnamespace": .oid(schema.rawValue),
        "typowner": .oid(owner.rawValue), "typlen": .integer(-1), "typtype": .text("c"), "typcategory": .text("C"),
        "typisdefined": .boolean(true), "typdelim": .text(","), "typrelid": .oid(id.rawValue),
        "typinput": .oid(functions.input), "typoutput": .oid(functions.output), "typreceive": .oid(functions.receive),
        "typsend": .oid(functions.send), "typalign": .text("d"), "typstorage": .text("x"), "typtypmod": .integer(-1),
      ]
    }
    return objects.tables.map { row($0.id, $0.name, $0.schemaID, $0.ownerID) }
      + objects.views.map { row($0.id, $0.name, $0.schemaID, $0.ownerID) }
  }

  /// `typalign` and `attalign`: by byte, short, integer or double.
  static func alignment(of entry: TypeEntry?) -> String {
    guard let entry else { return "i" }
    if entry.category == .array, let element = TypeTable.entry(oid: entry.elementOID) {
      return alignment(of: element) == "d" ? "d" : "i"
    }
    switch entry.oid {
    case SQLType.interval.oid, SQLType.timetz.oid, SQLType.record.oid: return "d"
    case SQLType.name.oid, SQLType.uuid.oid: return "c"
    default: break
    }
    return switch entry.lengthBytes {
    case 1, -2: "c"
    case 2, 6: "s"
    case 8: "d"
    default: "i"
    }
  }

  func ranges() -> [CatalogRow] {
    func row(_ oid: UInt32, _ subtype: SQLType, multirange: StoredValue) -> CatalogRow {
      [
        "rngtypid": .oid(oid), "rngsubtype": .oid(subtype.oid), "rngmultitypid": multirange,
        "rngsubopc": .oid(SystemOperatorClass.oid(nil, "btree", of: subtype)),
      ]
    }
    let builtIn = TypeTable.entries.compactMap { entry in
      (entry.form as? MultirangeForm).map {
        row(SQLType.named($0.range.name)?.oid ?? 0, $0.range.subtype, multirange: .oid(entry.oid))
      }
    }
    return builtIn
      + objects.definedTypes.compactMap { type in
        guard case .range(let subtype) = type.kind else { return nil }
        return row(
          type.id.rawValue, subtype, multirange: image.multirange(of: type.id).map { .oid($0.id.rawValue) } ?? .null)
      }
  }

  /// The rows of pg_type that come after the built-in types'.
  func userTypes() -> [CatalogRow] {
    var rows: [CatalogRow] = []
    for type in objects.definedTypes {
      let described = image.described(SQLType(oid: type.id.rawValue))
      var row = typeRow(described, type.schemaID, type.ownerID)
      row["typacl"] = CatalogGrants(objects).accessList(type.id)
      if case .composite = type.kind { row["typrelid"] = .oid(type.id.rawValue) }
      rows.append(row)
      if let array = described.arrayType { rows.append(typeRow(array, type.schemaID, type.ownerID)) }
    }
    for installed in image.extensions.values.sorted(by: { $0.id < $1.id }) {
      rows += TypeTable.entries.map { SQLType(oid: $0.oid) }.filter { image.belongs($0, to: installed) }.map {
        typeRow($0, installed.schemaID, installed.ownerID)
      }
    }
    return rows
  }

  private func typeRow(_ type: SQLType, _ schema: ObjectID, _ owner: ObjectID) -> CatalogRow {
    guard let entry = type.entry else { return [:] }
    var row = typeRow(entry, schema: schema.rawValue, owner: owner.rawValue)
    row["typstorage"] = .text(Self.storage(of: type))
    row["typcollation"] = .oid(Self.collation(of: type))
    guard let domain = type.definition?.domain, entry.elementOID == 0 else { return row }
    row["typbasetype"] = .oid(domain.base.oid)
    row["typtypmod"] = .integer(Int64(domain.base.typmod))
    row["typnotnull"] = .boolean(domain.isNotNull)
    row["typcollation"] = .oid(Self.collation(of: domain.base))
    if let expression = domain.defaultExpression {
      row["typdefault"] = .text(RegisteredNames.text(expression, names))
      row["typdefaultbin"] = .text(expression)
    }
    return row
  }

  /// pg_enum. A value's oid is made from its type's and its place.
  func enumLabels() -> [CatalogRow] {
    objects.definedTypes.flatMap { type -> [CatalogRow] in
      guard case .enumeration(let labels) = type.kind else { return [] }
      return labels.enumerated().map { place, label in
        [
          "oid": .oid(0xe000_0000 + (type.id.rawValue & 0x3_ffff) << 10 + UInt32(place & 0x3ff)),
          "enumtypid": .oid(type.id.rawValue),
          "enumsortorder": .real(Double(label.position) / Double(EnumForm.distance)), "enumlabel": .name(label.name),
        ]
      }
    }
  }

  /// plpgsql belongs to every database of PostgreSQL.
  func extensions() -> [CatalogRow] {
    let standard: CatalogRow = [
      "oid": .oid(13_500), "extname": .name("plpgsql"), "extowner": .oid(CatalogOID.bootstrapOwner),
      "extnamespace": .oid(CatalogOID.catalogSchema), "extrelocatable": .boolean(false), "extversion": .text("1.0"),
    ]
    let installed: [CatalogRow] = image.extensions.values.sorted { $0.id < $1.id }.map {
      [
        "oid": .oid($0.id.rawValue), "extname": .name($0.name), "extowner": .oid($0.ownerID.rawValue),
        "extnamespace": .oid($0.schemaID.rawValue), "extrelocatable": .boolean(true), "extversion": .text($0.version),
      ]
    }
    return [standard] + installed
  }
}
