import Metadata
import SQLTree
import SQLTypes

// Types of users and extensions.
extension SessionNames {
  /// The user's type that a name, with or without its schema, refers to.
  package func userType(named text: String) -> SQLType? {
    let isArray = text.hasSuffix("[]")
    guard let parts = try? RelationNames.parts(isArray ? String(text.dropLast(2)) : text) else { return nil }
    for schema in parts.count > 1 ? [parts[parts.count - 2]] : searchPath {
      if let named = SQLType.named(parts[parts.count - 1]), named.isOfExtension,
        let installed = image.extensions.values.first(where: {
          $0.name == named.extensionName && image.schemas[$0.schemaID]?.name == schema
        })
      {
        let type = image.extensionType(named, in: installed.schemaID)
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

  /// A value of `regclass` or a similar type as a name; nil for a built-in type or function, and for an unknown oid.
  package func registeredName(_ oid: UInt32, as type: SQLType) -> String? {
    switch type.oid {
    case SQLType.regclass.oid: displayName(oid)
    case SQLType.regtype.oid: userTypeName(oid)
    case SQLType.regproc.oid, SQLType.regprocedure.oid:
      routine(oid) == nil ? nil : FunctionNames.name(oid, as: type, self)
    case SQLType.regnamespace.oid: image.schemas[ObjectID(rawValue: oid)].map { Quoting.name($0.name) }
    case SQLType.regconfig.oid, SQLType.regdictionary.oid: searchObjectName(oid)
    case SQLType.regrole.oid: image.role(ObjectID(rawValue: oid)).map { Quoting.name($0.name) }
    default: nil
    }
  }

  /// A user's type as `regtype` and `format_type` print it: with its schema if its name alone would not find it.
  package func userTypeName(_ oid: UInt32) -> String? {
    let type = image.described(SQLType(oid: oid))
    if type.isOfExtension {
      let name = (type.elementType ?? type).entry?.name ?? ""
      let schema =
        image.extensions.values.first { $0.name == type.extensionName }.map { schemaName($0.schemaID) } ?? "public"
      return (userType(named: name) == nil ? Quoting.name(schema) + "." : "") + name + (type.isArray ? "[]" : "")
    }
    guard let element = type.elementType ?? Optional(type),
      let definition = image.types[ObjectID(rawValue: element.oid)]
    else { return nil }
    let name = Quoting.name(definition.name)
    let isVisible = userType(named: name)?.oid == element.oid
    return (isVisible ? "" : Quoting.name(schemaName(definition.schemaID)) + ".") + name
      + (type.elementType == nil ? "" : "[]")
  }
}
