import Metadata
import SQLTree
import SQLTypes

// Type names, and names of oid types.
extension TypeResolver {
  /// The type with a name, including its modifier: 42704 if there is none.
  package func type(_ name: TypeName) throws(SQLError) -> SQLType {
    let words = name.name
    try analyzer.lookUp(schema: words.dropLast().last, at: name.location)
    if let type = try userType(name) { return type }
    if let type = try rowType(name) { return type }
    guard let last = words.last, words.count == 1 || words[0] == "pg_catalog" else {
      throw failure(
        .undefinedObject, "type \"\(words.joined(separator: "."))\" does not exist", at: name.location)
    }
    // An unqualified "char" must have been written in quotes: CHAR is pg_catalog.bpchar.
    guard var type = ["char": .char, TypeName.trimmedCharacters: .bpchar][last] ?? SQLType.named(last),
      !type.isOfExtension
    else {
      throw failure(.undefinedObject, "type \"\(last)\" does not exist", at: name.location)
    }
    type = transactionIDs.available(type)
    if type.isOfLevel17 {
      try requireLevel(FeatureLevel.textSearch, for: "type \(last)", at: name.location)
    }
    if (type.elementType ?? type) == .lsn {
      try requireLevel(FeatureLevel.streams, for: "type \(last)", at: name.location)
    }
    type.modifier = try TypeModifiers(analyzer: analyzer).modifier(type, name)
    if last != TypeName.trimmedCharacters { type = blanks.keeping(type) }
    if type != type.forClients { try requireLevel(FeatureLevel.mysqlTables, for: "this type", at: name.location) }
    if type.category == .pseudo,
      ![SQLType.record.oid, SQLType.void.oid, SQLType.anyarray.oid].contains(type.oid) || name.arrayDimensions > 0
    {
      throw failure(.undefinedObject, "type \"\(last)\" cannot be used here", at: name.location)
    }
    guard name.arrayDimensions > 0 else { return type }
    guard let array = type.arrayType else {
      throw failure(.undefinedObject, "type \"\(last)[]\" does not exist", at: name.location)
    }
    return array
  }

  /// The type of a table's rows, for `NULL::orders`; nil if there is no such table.
  private func rowType(_ name: TypeName) throws(SQLError) -> SQLType? {
    guard let last = name.name.last, SQLType.named(last) == nil,
      case .relation(let relation)? = try analyzer.findRelation(
        RelationName(schema: name.name.dropLast().last, name: last, location: name.location)),
      let type = planner.image.rowType(of: relation.id)
    else { return nil }
    if case .table(let table) = relation { analyzer.use(table) }
    analyzer.noteName { $0.rowTypes[name.location] = relation.id }
    return name.arrayDimensions > 0 ? type.arrayType : type
  }

  /// A type that users have defined, or the array type `_name`; nil if there is none of that name.
  private func userType(_ name: TypeName) throws(SQLError) -> SQLType? {
    guard !planner.image.types.isEmpty || !planner.image.extensions.isEmpty, let last = name.name.last else {
      return nil
    }
    let isBuiltIn = SQLType.named(last)?.isOfExtension == false
    // Stored texts leave out the schema `public`. The search path finds temporary types, and those of earlier versions' texts.
    let path =
      (analyzer.readsStoredText ? ["pg_catalog", "public"] : []) + analyzer.effectiveSearchPath
      + (analyzer.mayReadStoredText ? ["public"] : [])
    for schema in name.name.count > 1 ? [name.name[name.name.count - 2]] : path {
      if schema == "pg_catalog", isBuiltIn { return nil }
      guard var found = userType(last, in: schema) else { continue }
      if found.elementType ?? found == .halfvec {
        try requireLevel(FeatureLevel.postgreSQL18, for: "type halfvec", at: name.location)
      }
      if found.isOfExtension { found.modifier = try TypeModifiers(analyzer: analyzer).modifier(found, name) }
      guard name.modifiers.isEmpty || found.isOfExtension else {
        throw failure(.syntaxError, "type modifier is not allowed for type \"\(last)\"", at: name.location)
      }
      analyzer.noteName { $0.types[name.location] = (schema, last) }
      return name.arrayDimensions > 0 ? found.arrayType : found
    }
    return nil
  }

  private func userType(_ name: String, in schema: String) -> SQLType? {
    guard let schemaID = planner.image.schema(named: schema)?.id else { return nil }
    if let type = SQLType.named(name), type.isOfExtension {
      let isInstalled = planner.image.extensions.values.contains {
        $0.name == type.extensionName && $0.schemaID == schemaID
      }
      return isInstalled ? planner.image.extensionType(type, in: schemaID) : nil
    }
    let isArray = name.hasPrefix("_") && planner.image.type(named: name, in: schemaID) == nil
    guard let type = planner.image.type(named: isArray ? String(name.dropFirst()) : name, in: schemaID) else {
      return nil
    }
    let described = planner.image.described(SQLType(oid: type.id.rawValue))
    use(described)
    return isArray ? described.arrayType : described
  }

  /// Records that the plan depends on a user's type.
  func use(_ type: SQLType) {
    guard type.definition != nil, type.oid >= SQLType.firstUserOID else { return }
    let id = ObjectID(rawValue: (type.isArray ? type.elementType ?? type : type).oid)
    analyzer.dependencies.types[id] = planner.image.versions[id]
  }

  // MARK: - regclass and similar types

  /// The oid for a literal of type regclass, regtype, …; nil for a type that only the compute node can resolve.
  func registeredConstant(
    _ literal: String, _ target: SQLType, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression? {
    func oid(_ value: UInt32) -> TypedExpression { .constant(.integer(Int64(value)), target.base) }
    if literal == "-" { return oid(0) }
    if let number = UInt32(literal) { return oid(number) }
    for schema in planner.schemas(namedIn: literal, as: target) { try analyzer.lookUp(schema: schema, at: location) }
    switch target.oid {
    case SQLType.regclass.oid:
      let name = try qualifiedName(literal, at: location)
      let relation = RelationName(
        schema: name.count > 1 ? name[name.count - 2] : nil, name: name[name.count - 1], location: location)
      guard let found = try analyzer.findRelation(relation) else { throw analyzer.noRelation(relation) }
      return oid(found.oid)
    case SQLType.regproc.oid, SQLType.regprocedure.oid:
      do throws(SQLError) {
        let found = try planner.functionOID(named: literal, as: target)
        if let name = planner.names.routine(found)?.name {
          analyzer.dependencies.functions[name] = planner.image.functions(named: name)
        }
        return oid(found)
      } catch {
        throw error.at(position(location))
      }
    case SQLType.regtype.oid:
      let known = SQLType.named(literal) ?? SQLType.named(String(literal.split(separator: ".").last ?? ""))
      let own = known?.isOfExtension != false || literal.contains(".") ? planner.names.userType(named: literal) : nil
      guard let type = own ?? known else {
        throw failure(.undefinedObject, "type \"\(literal)\" does not exist", at: location)
      }
      use(type)
      return oid(type.oid)
    case SQLType.regnamespace.oid:
      let name = try qualifiedName(literal, at: location)[0]
      guard let schema = schemaOID(name) else {
        throw failure(.invalidSchemaName, "schema \"\(name)\" does not exist", at: location).about(name)
      }
      analyzer.dependencies.registered[ObjectID(rawValue: schema)] =
        planner.image.schemas[ObjectID(rawValue: schema)]?.name
      return oid(schema)
    case SQLType.regconfig.oid: return SearchConfigurations(analyzer: analyzer).oid(named: literal).map(oid)
    case SQLType.regrole.oid:
      let name = try qualifiedName(literal, at: location)[0]
      guard let role = planner.image.role(named: name) else {
        throw failure(.undefinedObject, "role \"\(name)\" does not exist", at: location).caused(by: .roleName)
      }
      analyzer.dependencies.registered[role.id] = planner.image.roles[role.id]?.name
      return oid(role.id.rawValue)
    default: return nil
    }
  }

  /// Adds the objects that such a literal, or an array of them, names to `ResolvedNames.constants`.
  func noteObjects(in literal: String, of type: SQLType) {
    let element = type.elementType ?? type
    guard element.namesObjects else { return }
    for case let name? in type.namesObjects ? [literal] : (try? ArrayText.parse(literal).texts) ?? [] {
      guard case .constant(.integer(let number), _)? = try? registeredConstant(name, element, at: -1),
        let oid = UInt32(exactly: number), oid >= SQLType.firstUserOID || element.oid == SQLType.regnamespace.oid
      else { continue }
      analyzer.noteName { $0.constants.insert(oid) }
    }
  }

  /// A schema's oid, including system schemas.
  func schemaOID(_ name: String) -> UInt32? {
    if let schema = planner.image.schema(named: name) { return schema.id.rawValue }
    return CatalogOID.schemas[name]
  }

  /// Splits `"A b".c` into its parts, with unquoted ones in lower case.
  func qualifiedName(_ text: String, at location: SourceLocation) throws(SQLError) -> [String] {
    var parts: [String] = []
    var current = ""
    var isQuoted = false
    var wasQuoted = false
    var characters = text.unicodeScalars.makeIterator()
    var pending = characters.next()
    while let character = pending {
      pending = characters.next()
      if character == "\"" {
        if isQuoted, pending == "\"" {
          current.unicodeScalars.append(character)
          pending = characters.next()
        } else {
          isQuoted.toggle()
          wasQuoted = true
        }
      } else if character == ".", !isQuoted {
        parts.append(current)
        current = ""
      } else {
        current += isQuoted ? String(character) : String(character).lowercased()
      }
    }
    parts.append(current)
    guard !isQuoted, parts.allSatisfy({ !$0.isEmpty }) || wasQuoted else {
      throw failure(.invalidName, "invalid name syntax", at: location)
    }
    return parts
  }
}
