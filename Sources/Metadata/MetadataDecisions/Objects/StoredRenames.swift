import Metadata
import SQLTypes

/// The renames that need no analysis, because compute nodes store these names in fixed forms: `::type`, `'label'::type`,
/// `'schema.table'::regclass` and similar constants, `schema.function(…)`.
struct StoredRenames {
  /// The new texts of `regclass` constants, by the former ones.
  var relations: [ExactText: String]
  var types: [(old: QualifiedType, new: QualifiedType)]
  /// An enum's former name, and its new labels by the former ones.
  var labels: (type: QualifiedType, names: [ExactText: String])?
  var schema: (old: String, new: String)?
  var function: (old: QualifiedFunction, new: QualifiedFunction)?

  var isEmpty: Bool { relations.isEmpty && types.isEmpty && labels == nil && schema == nil && function == nil }

  func applied(to sql: String) -> String {
    // Most renames are those of tables, which few texts name in a constant or a cast.
    let mayHaveType =
      types.count > 8
      || types.contains { !$0.old.isRowType || sql.contains(TextFunctions.quoteIdentifier($0.old.name)) }
    guard mayHaveType || labels != nil || schema != nil || sql.contains("::reg") else { return sql }
    let tokens = StoredTokens(sql)
    return tokens.replacing { place in
      if tokens.kind(at: place) == .string {
        return constant(at: place, tokens).map { (1, TextFunctions.quoteLiteral($0)) }
      }
      return type(at: place, tokens) ?? qualifier(at: place, tokens).map { (1, $0) }
    }
  }

  private func constant(at place: Int, _ tokens: StoredTokens) -> String? {
    let cast = place + 3
    guard tokens.followsCast(cast), let value = tokens.literal(at: place) else { return nil }
    let count = labels?.type.tokenCount(at: cast, tokens)
    guard count != nil || tokens[cast + 1] != "." else { return nil }
    func renamed(_ old: String) -> String? {
      let new = count == nil ? registered(old, as: tokens.name(at: cast)) : labels?.names[old]
      return new == old ? nil : new
    }
    guard tokens[cast + (count ?? 1)] == "[" else { return renamed(value) }
    guard let array = try? ArrayText.parse(value), array.texts.contains(where: { $0.flatMap(renamed) != nil }) else {
      return nil
    }
    return try? ArrayText.text(array.mapped { renamed($0) ?? $0 })
  }

  private func type(at place: Int, _ tokens: StoredTokens) -> (count: Int, text: String)? {
    guard mayBeType(at: place, tokens) else { return nil }
    for (old, new) in types {
      guard let count = old.tokenCount(at: place, tokens) else { continue }
      let isShort = tokens.followsCast(place) && new.isSchemaImplied
      return (
        count,
        (isShort ? [new.name] : [new.schema, new.name]).map(TextFunctions.quoteIdentifier).joined(separator: ".")
      )
    }
    return nil
  }

  /// `x::type`, `CAST(x AS schema.type)` and `schema.type 'constant'`. No alias has a schema.
  private func mayBeType(at place: Int, _ tokens: StoredTokens) -> Bool {
    tokens.followsCast(place) || tokens.isKeyword("as", at: place - 1) || tokens.kind(at: place + 3) == .string
  }

  /// The schema of a function, an operator, a collation or an extension's type.
  private func qualifier(at place: Int, _ tokens: StoredTokens) -> String? {
    // `mysql.` marks the functions of that dialect.
    guard let (old, new) = schema, old != "mysql", tokens[place + 1] == ".", tokens.name(at: place) == old,
      tokens[place + 3] == "(" || mayBeType(at: place, tokens) || tokens.isKeyword("collate", at: place - 1)
        || tokens[place - 1] == "(" && tokens.isKeyword("operator", at: place - 2)
    else { return nil }
    return TextFunctions.quoteIdentifier(new)
  }
}

/// A user's type, as stored casts name it.
struct QualifiedType: Equatable {
  var schema: String
  var name: String
  /// The type of a table's or view's rows, which always has its schema.
  let isRowType: Bool

  init?(_ id: ObjectID, in image: Image) {
    let found = image.types[id].map { ($0.schemaID, $0.name) } ?? image.asTable(id).map { ($0.schemaID, $0.name) }
    guard let (schemaID, name) = found, let schema = image.schemas[schemaID] else { return nil }
    (self.schema, self.name, isRowType) = (schema.name, name, image.types[id] == nil)
  }

  static func == (left: Self, right: Self) -> Bool { left.schema == right.schema && left.name == right.name }

  /// After `::`, the schema `public` is left out, unless a built-in type has the same name.
  fileprivate var isSchemaImplied: Bool {
    !isRowType && schema == "public" && SQLType.named(name)?.isOfExtension != false
  }

  /// The number of tokens that name it from a place on; nil if they name something else.
  fileprivate func tokenCount(at place: Int, _ tokens: StoredTokens) -> Int? {
    guard let first = tokens.name(at: place) else { return nil }
    if tokens[place + 1] == "." { return first == schema && tokens.name(at: place + 2) == name ? 3 : nil }
    return first == name && isSchemaImplied && tokens.followsCast(place) ? 1 : nil
  }
}
