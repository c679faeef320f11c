import Metadata
import SQLPlanner
import SQLTypes

// Domains, composite types and collations, and the types of columns and parameters.
extension InformationSchema {
  /// The name of a type, in three columns.
  func naming(_ prefix: String, _ type: SQLType) -> CatalogRow {
    if let relation = type.isArray ? nil : type.rowRelation.flatMap(image.relation) {
      return naming(prefix, relation.schemaID, relation.name)
    }
    let definition = image.types[ObjectID(rawValue: (type.elementType ?? type).oid)]
    return naming(prefix, definition?.schemaID ?? WellKnown.catalogSchema, type.forClients.entry?.name ?? "unknown")
  }

  func dataType(_ type: SQLType, prefix: String = "udt") -> CatalogRow {
    let isOfUser = type.catalogOID >= ObjectID.firstUser.rawValue
    let name = type.entry?.category == .array ? "ARRAY" : isOfUser ? "USER-DEFINED" : type.forClients.entry?.displayName
    return naming(prefix, type) + ["data_type": .text(name ?? "unknown")]
  }

  /// The length, precision and collation of a type.
  func modifiers(_ type: SQLType) -> CatalogRow {
    var row: CatalogRow = [:]
    row["collation_name"] = type.collation.map { .name($0.name) }
    row["character_maximum_length"] = type.characterLength.map { .number($0) }
    if type.entry?.category == .dateTime || type.entry?.category == .timespan {
      row["datetime_precision"] = .number(type.oid == SQLType.date.oid ? 0 : type.fractionalSecondDigits ?? 6)
    }
    if let numbers = type.numericPrecision {
      row.add(["numeric_precision": .number(numbers.precision), "numeric_scale": .number(numbers.scale)])
    }
    if type.oid == SQLType.numeric.oid { row["numeric_precision_radix"] = .integer(10) }
    if let bits = Self.integerBits[type.oid] ?? Self.mantissaBits[type.oid] {
      row.add(["numeric_precision": .number(bits), "numeric_precision_radix": .integer(2)])
    }
    if Self.integerBits[type.oid] != nil { row["numeric_scale"] = .integer(0) }
    return row
  }

  private static let integerBits = [SQLType.int2.oid: 16, SQLType.int4.oid: 32, SQLType.int8.oid: 64]
  private static let mantissaBits = [SQLType.float4.oid: 24, SQLType.float8.oid: 53]

  /// The type on which a domain is defined; nil for other types.
  func base(of type: SQLType) -> SQLType? {
    guard case .domain(let domain)? = image.types[ObjectID(rawValue: type.oid)]?.kind else { return nil }
    return image.described(domain.base).with(collation: type.withoutDomain.collation)
  }

  var definedDomains: [(type: TypeDefinition, domain: TypeDefinition.Domain)] {
    objects.definedTypes.compactMap { type in
      if case .domain(let domain) = type.kind, objects.isShown(type.id) { (type, domain) } else { nil }
    }
  }

  var composites: [(type: TypeDefinition, attributes: [CompositeForm.Attribute])] {
    objects.compositeTypes.filter { objects.isShown($0.type.id) }
  }

  func domains() -> [CatalogRow] {
    definedDomains.map { type, domain in
      let base = image.described(domain.base)
      var row = naming("domain", type.schemaID, type.name) + dataType(base) + modifiers(base)
      row["domain_default"] = domain.defaultExpression.map { .text(RegisteredNames.text($0, names)) }
      return row + ["dtd_identifier": .name("1")]
    }
  }

  func domainConstraints() -> [CatalogRow] {
    definedDomains.flatMap { type, domain in
      domain.constraints.map {
        naming("constraint", type.schemaID, $0.name) + naming("domain", type.schemaID, type.name)
          + ["is_deferrable": .yes(false), "initially_deferred": .yes(false)]
      }
    }
  }

  func userDefinedTypes() -> [CatalogRow] {
    composites.map {
      naming("user_defined_type", $0.type.schemaID, $0.type.name)
        + ["user_defined_type_category": .text("STRUCTURED"), "is_instantiable": .yes(true)]
    }
  }

  func attributes() -> [CatalogRow] {
    composites.flatMap { composite, attributes in
      zip(1..., attributes).map { number, attribute in
        let type = image.described(attribute.type)
        let row: CatalogRow = [
          "attribute_name": .name(attribute.name), "ordinal_position": .number(number), "is_nullable": .yes(true),
          "dtd_identifier": .name("\(number)"), "is_derived_reference_attribute": .yes(false),
        ]
        return row + naming("udt", composite.schemaID, composite.name) + dataType(type, prefix: "attribute_udt")
          + modifiers(base(of: type) ?? type)
      }
    }
  }

  /// Each place in users' objects that has a type. The standard calls it a data type descriptor.
  private var descriptors: [(object: CatalogRow, identifier: StoredValue, type: SQLType)] {
    var all: [(CatalogRow, StoredValue, SQLType)] = []
    func add(_ kind: String, _ schema: ObjectID, _ name: String, _ types: [(Int, SQLType)]) {
      let object = naming("object", schema, name) + ["object_type": .text(kind)]
      all += types.map { (object, .name("\($0)"), image.described($1)) }
    }
    for table in tablesAndViews {
      let shown = zip(1..., table.columns).filter { objects.isShown($1.name, of: table.id) }
      add("TABLE", table.schemaID, table.name, shown.map { (table.attributeNumber(ofColumn: $0), $1.type) })
    }
    for (type, domain) in definedDomains { add("DOMAIN", type.schemaID, type.name, [(1, domain.base)]) }
    for (type, attributes) in composites {
      add("USER-DEFINED TYPE", type.schemaID, type.name, Array(zip(1..., attributes.map(\.type))))
    }
    for function in shownRoutines {
      let result = function.isProcedure ? [] : [(0, function.result ?? .void)]
      add("ROUTINE", function.schemaID, function.specificName, result + zip(1..., function.arguments.map(\.type)))
    }
    return all
  }

  func dataTypePrivileges() -> [CatalogRow] { descriptors.map { $0.object + ["dtd_identifier": $0.identifier] } }

  func elementTypes() -> [CatalogRow] {
    descriptors.compactMap { object, identifier, type in
      guard base(of: type) == nil, let element = type.elementType else { return nil }
      let own = StoredValue.name("a" + (identifier.textValue ?? ""))
      return object + dataType(element) + ["collection_type_identifier": identifier, "dtd_identifier": own]
    }
  }

  func characterSets() -> [CatalogRow] {
    [
      [
        "character_set_name": .name("UTF8"), "character_repertoire": .name("UCS"), "form_of_use": .name("UTF8"),
        "default_collate_catalog": database,
      ]
    ]
  }

  /// The name of each collation, with these cells.
  func collations(with cells: CatalogRow) -> [CatalogRow] {
    let own = objects.functions.filter { $0.collation != nil }.map { ($0.schemaID, $0.shownName) }
    let builtIn = TextCollation.all.map { (WellKnown.catalogSchema, $0.name) }
    return (builtIn + own).map { naming("collation", $0, $1) + cells }
  }
}
