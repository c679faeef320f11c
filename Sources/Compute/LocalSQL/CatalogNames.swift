import Metadata
import SQLPlanner
import SQLTypes
import Settings

/// Translates between names and OIDs of `regclass` and similar types.
package struct CatalogNames: Sendable {
  let image: Image
  package let session: SessionInfo

  package init(image: Image, session: SessionInfo) {
    self.image = image
    self.session = session
  }

  /// The conversion context of a session.
  ///
  /// - Parameter formats: the session's formats, if already computed.
  package func conversion(transactionTimeMicroseconds: Int64, formats: ValueFormats? = nil) -> ConversionContext {
    var context = ConversionContext(transactionTimestamp: transactionTimeMicroseconds)
    context.findTimeZone = { TimeZones.found($0) }
    context.timeZone = context.zone(named: session.timeZone) ?? .utc
    context.setFormats(formats ?? ValueFormats(session.settings))
    context.findObject = { (type, name, isStored) throws(SQLError) in
      try isStored ? findStored(type, name) : find(type, name)
    }
    context.nameObject = { type, oid in
      type == DumpComment.type ? image.tables[ObjectID(rawValue: oid)]?.commentedType(image) : name(type, oid)
    }
    if !image.hasOIDsInArrays { context.storesOIDs = false }
    context.findType = { oid in image.describedTypes[ObjectID(rawValue: oid)] }
    return context
  }

  private var names: SessionNames { SessionNames(image: image, session: session) }

  private func find(_ type: SQLType, _ text: String, isStored: Bool = false) throws(SQLError) -> UInt32 {
    if let oid = UInt32(text) { return oid }
    if text == "-" { return 0 }
    switch type.oid {
    case SQLType.regproc.oid, SQLType.regprocedure.oid:
      return try Planner(image: names.image, session: names.session, parse: CatalogText.parse)
        .functionOID(named: text, as: type)
    case SQLType.regclass.oid: return try RelationNames.oid(text, names, isStored: isStored)
    case SQLType.regnamespace.oid:
      let name = try RelationNames.parts(text).last ?? ""
      if let oid = image.schema(named: name)?.id.rawValue ?? CatalogOID.schemas[name] { return oid }
      throw SQLError(.undefinedObject, "schema \"\(name)\" does not exist")
    case SQLType.regrole.oid:
      let name = try RelationNames.parts(text).last ?? ""
      if let role = image.role(named: name) { return role.id.rawValue }
      throw SQLError.missingRole(name)
    case SQLType.regconfig.oid:
      if let own = names.searchConfiguration(named: text) { return own.id.rawValue }
      return try ConversionContext.noObject(type, text)
    case SQLType.regtype.oid:
      if let type = names.userType(named: text) { return type.oid }
      return try ConversionContext.noObject(type, text)
    default: return try ConversionContext.noObject(type, text)
    }
  }

  /// A stored name lacks its schema if that was in the writer's search path. Outside of the reader's, it must be unique.
  private func findStored(_ type: SQLType, _ text: String) throws(SQLError) -> UInt32 {
    do { return try find(type, text, isStored: true) } catch {
      var (writer, found) = (session, Set<UInt32>())
      for schema in image.schemas.values where !schema.name.hasPrefix("pg_") {
        writer.searchPath = [schema.name, "public"]
        if let oid = try? CatalogNames(image: image, session: writer).find(type, text) { found.insert(oid) }
      }
      guard found.count == 1, let oid = found.first else { throw error }
      return oid
    }
  }

  private func name(_ type: SQLType, _ oid: UInt32) -> String? {
    let id = ObjectID(rawValue: oid)
    switch type.oid {
    case SQLType.regclass.oid:
      guard let (schema, name) = names.relationName(oid) else { return nil }
      return names.visibleRelationOID(name) == oid
        ? TextFunctions.quoteIdentifier(name)
        : TextFunctions.quoteIdentifier(schema) + "." + TextFunctions.quoteIdentifier(name)
    case SQLType.regproc.oid, SQLType.regprocedure.oid: return FunctionNames.name(oid, as: type, names)
    case SQLType.regnamespace.oid:
      return image.schemas[id].map { TextFunctions.quoteIdentifier($0.name) }
        ?? CatalogOID.schemas.first { $0.value == oid }?.key
    case SQLType.regrole.oid: return image.role(id).map { TextFunctions.quoteIdentifier($0.name) }
    case SQLType.regconfig.oid, SQLType.regdictionary.oid: return names.registeredName(oid, as: type)
    case SQLType.regtype.oid where oid >= SQLType.firstUserOID || SQLType(oid: oid).isOfExtension:
      return names.userTypeName(oid) ?? name(.regclass, oid)
    default: return ConversionContext.typeName(type, oid)
    }
  }
}
