import Metadata
import SQLPlanner
import SQLTypes

// Lookups by key.
extension CatalogView {
  /// The catalog with the rows for these values only.
  ///
  /// - Parameter loaded: returns the values of a column of an input; nil if they were too many to keep.
  package func restricted(
    by key: VirtualKey?, loaded: (_ input: Int, _ column: Int) -> [StoredValue]?
  ) -> CatalogView {
    guard let key, let values = values(key.source, loaded) else { return self }
    var ids: Set<ObjectID> = []
    for value in values {
      let id = value.integerValue.flatMap { UInt32(exactly: $0) }.map { ObjectID(rawValue: $0) }
      switch key.key {
      case .relation, .table: if let id { ids.insert(id) }
      case .referenced:
        // All other constraints have 0 there.
        guard value.integerValue != 0 else { return self }
        if let id { ids.formUnion(image.referencingTables[id] ?? []) }
      case .history: break
      case .schema:
        guard let found = value.textValue.flatMap(relations(inSchema:)) else { return self }
        ids.formUnion(found)
      case .name: if let name = value.textValue { ids.formUnion(relations(named: name)) }
      }
    }
    if key.key == .table || key.key == .name { for id in ids { ids.formUnion(image.indexesOfTable[id] ?? []) } }
    var copy = self
    copy.only = ids
    return copy
  }

  private func values(
    _ source: VirtualKey.Source, _ loaded: (Int, Int) -> [StoredValue]?
  ) -> [StoredValue]? {
    switch source {
    case .input(let input, let column): return loaded(input, column)
    case .comparisons: return nil
    case .like(let pattern):
      guard case .constant(.text(let text)) = pattern, !text.hasPrefix("%") else { return nil }
      guard text.contains(where: { "%_\\".contains($0) }) else { return [.text(text)] }
      let like = LikePattern(text)
      let names = image.relationNames.map(\.key.name) + systemRelations.map(\.name)
      return try? names.filter { try like.matches($0) }.map { .text($0) }
    case .pattern(let pattern):
      guard case .constant(.text(let text)) = pattern, text.hasPrefix("^("), text.hasSuffix(")$") else { return nil }
      let name = text.dropFirst(2).dropLast(2)
      let isPlain = name.utf8.allSatisfy { $0 == 95 || (48...57).contains($0) || (97...122).contains($0) }
      return isPlain ? [.text(String(name))] : nil
    case .values(let parameters):
      var values: [StoredValue] = []
      for parameter in parameters {
        guard case .constant(let value) = parameter else { return nil }
        values.append(value)
      }
      return values
    }
  }

  /// nil unless it is a schema of users. MySQL's catalog compares names without their case.
  private func relations(inSchema name: String) -> [ObjectID]? {
    let wanted = name.lowercased()
    guard image.schemaNames[name] != nil, !session.systemRelations.all.contains(where: { $0.schema == wanted }) else {
      return nil
    }
    let schemas = Set(image.schemas.values.filter { $0.name.lowercased() == wanted }.map(\.id))
    return image.relationNames.compactMap { schemas.contains($0.key.schemaID) ? $0.value : nil }
  }

  private func relations(named name: String) -> [ObjectID] {
    names.schemas.flatMap { schema in
      [
        image.relationNames[RelationKey(schemaID: schema.id, name: name)],
        session.systemRelations.relation(schema: schema.name, name: name).map { ObjectID(rawValue: $0.oid) },
      ].compactMap { $0 }
    }
  }
}
