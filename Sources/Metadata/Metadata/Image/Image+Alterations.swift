/// Definitions that replace others of the same object.
extension Image {
  mutating func applyAlteration(_ table: TableDefinition, changesTablets: Bool, at recordIndex: UInt64) {
    guard let old = tables[table.id] else { return }
    var table = table
    if changesTablets {
      table.definitionIndex = recordIndex
      for place in table.conversions.indices where table.conversions[place].recordIndex == 0 {
        table.conversions[place].recordIndex = recordIndex
      }
    }
    regroup(old, by: table.options)
    forgetName(old.id, old.name, in: old.schemaID)
    tables[table.id] = described(table)
    if old.foreignKeys != table.foreignKeys {
      unlink(old)
      link(table)
    }
    name(table.id, table.name, in: table.schemaID)
    touch(table.id, recordIndex)
    guard old.partition?.parentID != table.partition?.parentID else { return }
    if let parent = old.partition?.parentID { remove(table.id, from: \.partitionsOfTable, of: parent) }
    guard let parent = table.partition?.parentID else { return }
    // By id, as an image from a snapshot has them.
    partitionsOfTable[parent] = ((partitionsOfTable[parent] ?? []) + [table.id]).sorted()
  }

  /// Lists a table in the group that its new options name.
  mutating func regroup(_ table: TableDefinition, by options: [String: String]) {
    let (old, new) = (table.options[TableDefinition.groupOption], options[TableDefinition.groupOption])
    guard old != new else { return }
    if let old { remove(table.id, from: \.tablesOfGroup, of: old) }
    // By id, as an image from a snapshot has them.
    if let new { tablesOfGroup[new] = ((tablesOfGroup[new] ?? []) + [table.id]).sorted() }
  }

  mutating func applyAlteration(_ index: IndexDefinition, at recordIndex: UInt64) {
    guard let old = indexes[index.id], old.tableID == index.tableID else { return }
    forgetName(old.id, old.name, in: old.schemaID)
    indexes[index.id] = described(index)
    name(index.id, index.name, in: index.schemaID)
    touch(index.id, recordIndex)
  }

  mutating func applyAlteration(_ schema: SchemaDefinition, at recordIndex: UInt64) {
    guard let old = schemas[schema.id] else { return }
    if schemaNames[old.key] == old.id { schemaNames[old.key] = nil }
    schemas[schema.id] = schema
    schemaNames[schema.key] = schema.id
    touch(schema.id, recordIndex)
    // A type is shown with the name of its schema.
    guard old.name != schema.name else { return }
    for type in types.values where type.schemaID == schema.id { describe(type.id) }
  }
}
