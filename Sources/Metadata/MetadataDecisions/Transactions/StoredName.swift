import Metadata
import SQLTypes

/// A way in which stored SQL refers to an object of its database. A false match only makes a statement wait or start again.
enum StoredName: Sendable, Hashable {
  case schema(String)
  /// A relation, a type, a collation or a text search configuration.
  case member(schema: String, String)
  /// A function or an operator.
  case call(schema: String?, String)
  case object(ObjectID)

  /// The ways to refer to an object; none if the image lacks it.
  static func all(of id: ObjectID, in image: Image) -> [StoredName] {
    if let schema = image.schemas[id] { return [.object(id), .schema(schema.name)] }
    if let function = image.functions[id], let schema = image.schemas[function.schemaID]?.name {
      guard function.name == function.shownName else {
        return [.object(id), .member(schema: schema, function.shownName)]
      }
      return [.object(id), .call(schema: schema, function.name), .call(schema: nil, function.name)]
    }
    let found = image.types[id].map { ($0.schemaID, $0.name) } ?? image.relation(id).map { ($0.schemaID, $0.name) }
    guard let (schemaID, name) = found, let schema = image.schemas[schemaID] else { return [] }
    return [.object(id), .member(schema: schema.name, name)]
  }

  /// The names in stored SQL, found by its tokens.
  static func all(in sql: String) -> [StoredName] {
    let tokens = StoredTokens(sql)
    var names: [StoredName] = []
    for place in tokens.places {
      guard let name = tokens.name(at: place) else { continue }
      // A constant of regclass, regproc or the like. Those of types leave out the schema, as casts do.
      if name.hasPrefix("reg"), tokens.followsCast(place), let constant = tokens.literal(at: place - 3) {
        names += all(in: "::" + constant + (["regproc": "(", "regnamespace": "."][name] ?? ""))
      }
      let schema = tokens[place - 1] == "." ? tokens.name(at: place - 2) : nil
      if tokens[place + 1] == "." {
        names.append(.schema(name))
      } else if let owner = schema ?? (tokens.followsCast(place) ? "public" : nil) {
        names += [.schema(owner), .member(schema: owner, name)]
      }
      guard tokens[place + 1] == "(" else { continue }
      names.append(.call(schema: schema, name))
      if name == "operator", tokens[place + 3] == "." {
        let symbol = tokens.places.dropFirst(place + 4).prefix { tokens[$0] != ")" }.map { tokens[$0] }
        names.append(.call(schema: tokens.name(at: place + 2), symbol.joined()))
      }
    }
    return names
  }
}
