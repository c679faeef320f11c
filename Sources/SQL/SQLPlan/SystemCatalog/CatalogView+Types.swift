import Metadata
import SQLTypes

// pg_type and pg_proc.
extension CatalogView {
  func types() -> [CatalogRow] {
    TypeTable.entries.filter { !SQLType(oid: $0.oid).isOfExtension }.map { typeRow($0) } + userTypes() + rowTypes()
  }

  /// Whether `pg_type` lists all of these built-in types. Functions and operators of other types are not listed.
  func lists(types: [UInt32]) -> Bool {
    types.allSatisfy { oid in
      guard let entry = TypeTable.entry(oid: oid) else { return false }
      guard SQLType(oid: oid).isOfExtension else { return true }
      let name = TypeTable.entry(oid: entry.elementOID)?.name ?? entry.name
      return image.extensions.values.contains { $0.name == name }
    }
  }

  /// A type's row.
  func typeRow(
    _ entry: TypeEntry, schema: UInt32 = catalogSchemaOID, owner: UInt32 = bootstrapOwnerOID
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
    return tables.map { row($0.id, $0.name, $0.schemaID, $0.ownerID) }
      + views.map { row($0.id, $0.name, $0.schemaID, $0.ownerID) }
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

  func procedures() -> [CatalogRow] {
    let functions = only?.sorted().compactMap { SystemFunctions.function(oid: $0.rawValue) } ?? SystemFunctions.all
    return functions.filter { lists(types: $0.arguments + [$0.result]) }.map { function in
      let kind = function.kind == .aggregate ? "a" : function.kind == .window ? "w" : "f"
      var row: CatalogRow = ["oid": .oid(function.oid), "proname": .name(function.name)]
      row["prosrc"] = .text(function.name)
      row["pronamespace"] = .oid(Self.catalogSchemaOID)
      row["proowner"] = .oid(Self.bootstrapOwnerOID)
      row["prolang"] = .oid(12)
      row["prokind"] = .text(kind)
      row["proisstrict"] = .boolean(function.isStrict)
      row["provolatile"] = .text(function.volatility.rawValue)
      row["proparallel"] = .text("s")
      row["pronargs"] = .number(function.arguments.count)
      row["prorettype"] = .oid(function.result)
      row["proargtypes"] = .text(function.arguments.map(String.init).joined(separator: " "))
      return row
    }
  }
}

extension CatalogView {
  func ranges() -> [CatalogRow] {
    TypeTable.entries.compactMap { entry in
      (entry.form as? RangeForm).map { ["rngtypid": .oid(entry.oid), "rngsubtype": .oid($0.subtype.oid)] }
    }
  }
}
