import Metadata
import SQLTypes

// Constants of `regclass`, `regtype` and similar types. Users' objects have their schemas in them.
extension StoredRenames {
  /// The new text of a value of the type with this name; nil if there is none.
  func registered(_ value: String, as type: String?) -> String? {
    switch type {
    case "regclass": return relations[value]
    case "regnamespace":
      guard let (old, new) = schema, StoredTokens(value).words == [old] else { return nil }
      return TextFunctions.quoteIdentifier(new)
    case "regtype", "regproc", "regprocedure", "regconfig":
      let tokens = StoredTokens(value)
      return tokens.replacing { place in
        guard tokens[place + 1] == "." else { return nil }
        let name =
          place == 0 && type != "regtype"
          ? functionName(tokens, isSearch: type == "regconfig") : typeName(at: place, tokens)
        if let name { return (3, qualified(name.schema, name.name)) }
        guard let (old, new) = schema, tokens.name(at: place) == old else { return nil }
        return (1, TextFunctions.quoteIdentifier(new))
      }
    default: return nil
    }
  }

  private func typeName(at place: Int, _ tokens: StoredTokens) -> (schema: String, name: String)? {
    let found = types.first { $0.old.schema == tokens.name(at: place) && $0.old.name == tokens.name(at: place + 2) }
    return found.map { ($0.new.schema, $0.new.name) }
  }

  private func functionName(_ tokens: StoredTokens, isSearch: Bool) -> (schema: String, name: String)? {
    guard let (old, new) = function, old.isSearch == isSearch, old.isNamed(by: tokens.words) else { return nil }
    return (new.schema, new.name)
  }
}

/// A user's function, as constants of `regproc` and `regprocedure` name it, or a configuration in those of `regconfig`.
struct QualifiedFunction {
  let schema: String
  let name: String
  let isSearch: Bool
  private let arguments: [String]
  private let isOverloaded: Bool

  init?(_ id: ObjectID, in image: Image) {
    guard let function = image.functions[id], let schema = image.schemas[function.schemaID] else { return nil }
    isSearch = function.kind == FunctionDefinition.searchKind
    (self.schema, name) = (schema.name, isSearch ? function.shownName : function.name)
    let types = function.inputs.map { Self.name(of: $0.type, in: image.containers(of: id).last, image) }
    arguments = StoredTokens("(\(types.joined(separator: ",")))").words
    isOverloaded = image.functions(named: function.name).contains { $0.schemaID == schema.id && $0.id != id }
  }

  fileprivate func isNamed(by words: [String]) -> Bool {
    words == [schema, ".", name] + arguments || words == [schema, ".", name] && !isOverloaded
  }

  private static func name(of declared: SQLType, in database: ObjectID?, _ image: Image) -> String {
    if let row = declared.rowRelation.flatMap({ QualifiedType($0, in: image) }) {
      return qualified(row.schema, row.name) + (declared.oid == SQLType.record.oid ? "" : "[]")
    }
    let type = image.described(declared)
    let (element, brackets) = (type.elementType ?? type, type.elementType == nil ? "" : "[]")
    if type.isOfExtension {
      let installed = image.extensions.values.first {
        $0.name == type.extensionName && image.containers(of: $0.schemaID).last == database
      }
      let schema = installed.flatMap { image.schemas[$0.schemaID]?.name }
      return qualified(schema ?? "public", element.entry?.name ?? "") + brackets
    }
    guard let own = QualifiedType(ObjectID(rawValue: element.oid), in: image) else { return declared.displayName }
    return qualified(own.schema, own.name) + brackets
  }
}

private func qualified(_ schema: String, _ name: String) -> String {
  [schema, name].map(TextFunctions.quoteIdentifier).joined(separator: ".")
}

extension StoredTokens {
  /// The tokens, with identifiers unquoted.
  fileprivate var words: [String] { places.map { name(at: $0) ?? self[$0] } }
}
