import Metadata
import SQLTypes

// Types of users and extensions: pg_type, pg_enum, pg_extension.
extension CatalogView {
  var definedTypes: [TypeDefinition] {
    image.types.values.filter { image.schemas[$0.schemaID] != nil }.sorted { $0.id < $1.id }
  }

  /// Composite types, which are relations too, with the type's oid.
  var compositeTypes: [(type: TypeDefinition, attributes: [CompositeForm.Attribute])] {
    definedTypes.compactMap { type in
      if case .composite(let attributes) = type.kind { (type, attributes) } else { nil }
    }
  }

  /// The rows of pg_type that come after the built-in types'.
  func userTypes() -> [CatalogRow] {
    var rows: [CatalogRow] = []
    for type in definedTypes {
      let described = image.described(SQLType(oid: type.id.rawValue))
      var row = typeRow(described, type.schemaID, type.ownerID)
      row["typacl"] = accessList(type.id)
      if case .composite = type.kind { row["typrelid"] = .oid(type.id.rawValue) }
      rows.append(row)
      if let array = described.arrayType { rows.append(typeRow(array, type.schemaID, type.ownerID)) }
    }
    for installed in image.extensions.values.sorted(by: { $0.id < $1.id }) {
      guard let type = SQLType.named(installed.name), type.isOfExtension else { continue }
      rows.append(typeRow(type, installed.schemaID, installed.ownerID))
      if let array = type.arrayType { rows.append(typeRow(array, installed.schemaID, installed.ownerID)) }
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
    row["typtypmod"] = .integer(Int64(domain.base.modifier))
    row["typnotnull"] = .boolean(domain.isNotNull)
    row["typcollation"] = .oid(Self.collation(of: domain.base))
    if let expression = domain.defaultExpression {
      row["typdefault"] = .text(RegisteredNames.text(expression, self))
      row["typdefaultbin"] = .text(expression)
    }
    return row
  }

  /// pg_enum. A value's oid is made from its type's and its place.
  func enumLabels() -> [CatalogRow] {
    definedTypes.flatMap { type -> [CatalogRow] in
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
      "oid": .oid(13_500), "extname": .name("plpgsql"), "extowner": .oid(Self.bootstrapOwnerOID),
      "extnamespace": .oid(Self.catalogSchemaOID), "extrelocatable": .boolean(false), "extversion": .text("1.0"),
    ]
    let installed: [CatalogRow] = image.extensions.values.sorted { $0.id < $1.id }.map {
      [
        "oid": .oid($0.id.rawValue), "extname": .name($0.name), "extowner": .oid($0.ownerID.rawValue),
        "extnamespace": .oid($0.schemaID.rawValue), "extrelocatable": .boolean(true), "extversion": .text($0.version),
      ]
    }
    return [standard] + installed
  }

  /// The user's type that a name, with or without its schema, refers to.
  func userType(named text: String) -> SQLType? {
    let isArray = text.hasSuffix("[]")
    guard let parts = try? RelationNames.parts(isArray ? String(text.dropLast(2)) : text) else { return nil }
    for schema in parts.count > 1 ? [parts[parts.count - 2]] : searchPath {
      if let type = SQLType.named(parts[parts.count - 1]), type.isOfExtension,
        image.extensions.values.contains(where: {
          $0.name == type.entry?.name && image.schemas[$0.schemaID]?.name == schema
        })
      {
        return isArray ? type.arrayType : type
      }
      guard let id = image.schema(named: schema)?.id, let type = image.type(named: parts[parts.count - 1], in: id)
      else {
        continue
      }
      let described = image.described(SQLType(oid: type.id.rawValue))
      return isArray ? described.arrayType : described
    }
    return nil
  }

  /// A constant of a user's type, `'new'::public.state`, with the type named as the search path needs it.
  func labelled(_ constant: String) -> String {
    guard constant.hasPrefix("'"), let end = constant.lastIndex(of: "'"), constant[end...].hasPrefix("'::"),
      let name = userType(named: String(constant[end...].dropFirst(3))).flatMap({ userTypeName($0.oid) })
    else { return constant }
    return constant[...end] + "::" + name
  }

  /// Stored definitions name types of `public` without their schema, and those of earlier versions any type. This adds
  /// the schema where the search path lacks it.
  func withQualifiedTypes(_ sql: String) -> String {
    guard !image.types.isEmpty || !image.extensions.isEmpty, sql.contains("::") else { return sql }
    var (result, rest, quote) = ("", sql.unicodeScalars[...], Unicode.Scalar?.none)
    while let character = rest.popFirst() {
      result.unicodeScalars.append(character)
      if character == quote {
        quote = nil
      } else if quote == nil, "'\"".unicodeScalars.contains(character) {
        quote = character
      }
      guard quote == nil, result.hasSuffix("::") else { continue }
      let name =
        rest.first == "\""
        ? "\"\(String(rest.dropFirst().prefix { $0 != "\"" }))\""
        : String(rest.prefix { !$0.isASCII || $0.properties.isIDContinue })
      guard rest.dropFirst(name.unicodeScalars.count).first != ".", SQLType.named(name)?.isOfExtension != false,
        userType(named: name) == nil
      else { continue }
      result +=
        (["public"] + schemas.map(\.name)).lazy.map { Self.quote($0) + "." }.first { userType(named: $0 + name) != nil }
        ?? ""
    }
    return result
  }

  /// A user's type as `regtype` and `format_type` print it: with its schema if its name alone would not find it.
  func userTypeName(_ oid: UInt32) -> String? {
    let type = image.described(SQLType(oid: oid))
    if type.isOfExtension {
      let name = (type.elementType ?? type).entry?.name ?? ""
      let schema = image.extensions.values.first { $0.name == name }.map { schemaName($0.schemaID) } ?? "public"
      return (userType(named: name) == nil ? Self.quote(schema) + "." : "") + name + (type.isArray ? "[]" : "")
    }
    guard let element = type.elementType ?? Optional(type),
      let definition = image.types[ObjectID(rawValue: element.oid)]
    else { return nil }
    let name = Self.quote(definition.name)
    let isVisible = userType(named: name)?.oid == element.oid
    return (isVisible ? "" : Self.quote(schemaName(definition.schemaID)) + ".") + name + (type.isArray ? "[]" : "")
  }
}

/// Names of users' types, for conversions of `regtype`.
package enum UserTypeNames {
  /// The type of that name; nil if there is none.
  package static func type(_ name: String, _ image: Image, _ session: SessionInfo) -> SQLType? {
    view(image, session).userType(named: name)
  }

  /// See `CatalogView.userTypeName`.
  package static func name(_ oid: UInt32, _ image: Image, _ session: SessionInfo) -> String? {
    view(image, session).userTypeName(oid)
  }

  private static func view(_ image: Image, _ session: SessionInfo) -> CatalogView {
    CatalogView(image: image, session: session) { (_) throws(SQLError) in
      throw SQLError(.internalError, "a name is no statement")
    }
  }
}
