import Metadata
import SQLTypes

/// Tells which columns hold the same kind of value, by foreign keys or else by names. A wrong guess costs only speed.
struct KeyOrigins {
  /// A column of a table that is no partition, by its position from 1.
  struct Column: Hashable {
    var tableID: ObjectID
    var position: Int
  }

  /// A column's name in lower case and without underscores.
  struct Name: Hashable {
    var schemaID: ObjectID
    var text: String
  }

  /// Where a column's values come from.
  enum Origin: Hashable {
    case column(Column)
    /// No table has them as its key, but longer keys begin with a column of this name.
    case name(Name)
  }

  private static let tenantNames: Set = [
    "tenantid", "orgid", "organizationid", "organisationid", "companyid", "workspaceid",
  ]

  private let image: Image
  /// The tables that can belong to a family, by id.
  let tables: [TableDefinition]
  /// Primary keys of one column, by the names that columns which refer to them usually have.
  private var keysByName: [Name: Column] = [:]
  private var leadingNames: Set<Name> = []
  /// For each origin, one column of each table in which it begins a unique key of several columns.
  private(set) var leaders: [Origin: [Column]] = [:]
  /// The tables to which other tables refer.
  private(set) var parents: Set<ObjectID> = []

  init(_ image: Image) {
    self.image = image
    tables = image.tables.values.filter { $0.partition == nil && !$0.isEntryTable }.sorted { $0.id < $1.id }
    var leading: [Column] = []
    for table in tables {
      let firsts = image.indexes(of: table.id).compactMap(\.keyColumns).filter { $0.count > 1 }.map { $0[0] }
      leading += Set(firsts).sorted().map { Column(tableID: table.id, position: $0) }
      leadingNames.formUnion(firsts.map { name(of: $0, in: table) }.filter { $0.text.count > 2 })
      guard let key = image.rowKey(of: table.id)?.keyColumns, key.count == 1 else { continue }
      let column = Column(tableID: table.id, position: key[0])
      for noun in table.nouns { keysByName[Name(schemaID: table.schemaID, text: noun + "id")] = column }
      for text in [table.columns[key[0] - 1].name.plain, name(of: key[0], in: table).text] where text.namesAKey {
        let name = Name(schemaID: table.schemaID, text: text)
        keysByName[name] = keysByName[name] ?? column
      }
    }
    for column in leading { leaders[origin(of: column), default: []].append(column) }
    for table in tables {
      let referenced = table.columns.indices.compactMap { parent(of: Column(tableID: table.id, position: $0 + 1)) }
      parents.formUnion(
        (referenced.map(\.tableID) + table.foreignKeys.map(\.referencedTableID)).filter { $0 != table.id })
    }
  }

  func column(_ position: Int, of table: TableDefinition) -> Column {
    Column(tableID: image.ancestry(of: table).last?.id ?? table.id, position: position)
  }

  /// The column of another table to which this one refers.
  func parent(of column: Column) -> Column? {
    guard let table = image.tables[column.tableID] else { return nil }
    for key in table.foreignKeys where key.referencedTableID != table.id {
      guard let place = key.columns.firstIndex(of: column.position), let other = image.tables[key.referencedTableID]
      else { continue }
      return self.column(key.referencedColumns[place], of: other)
    }
    guard let key = keysByName[name(of: column.position, in: table)], key.tableID != table.id,
      image.tables[key.tableID]?.columns[key.position - 1].type.isPlaced(like: table.columns[column.position - 1].type)
        == true
    else { return nil }
    return key
  }

  func origin(of column: Column) -> Origin {
    var path = [column]
    while let next = parent(of: path[path.count - 1]) {
      if let start = path.firstIndex(of: next) {
        return .column(path[start...].min { $0.tableID < $1.tableID } ?? next)
      }
      path.append(next)
    }
    let last = path[path.count - 1]
    guard let table = image.tables[last.tableID], image.rowKey(of: table.id)?.keyColumns != [last.position],
      case let name = name(of: last.position, in: table),
      leadingNames.contains(name) || Self.tenantNames.contains(name.text)
    else { return .column(last) }
    return .name(name)
  }

  func hasTenantName(_ position: Int, in table: TableDefinition) -> Bool {
    Self.tenantNames.contains(name(of: position, in: table).text)
  }

  /// Whether the keys of several tables begin with it, or its name is a usual one for tenants.
  func isTenant(_ origin: Origin) -> Bool {
    if leaders[origin, default: []].count > 1 { return true }
    switch origin {
    case .name(let name): return Self.tenantNames.contains(name.text)
    case .column(let key):
      return image.tables[key.tableID]?.nouns.contains { Self.tenantNames.contains($0 + "id") } == true
    }
  }

  /// Leaves out a short prefix that nearly all columns of the table have, as `d_` in `d_w_id`.
  private func name(of position: Int, in table: TableDefinition) -> Name {
    let full = table.columns[position - 1].name
    let prefix = full.prefix { $0 != "_" } + "_"
    let isShared =
      prefix.count <= 3 && table.columns.count { $0.name.hasPrefix(prefix) } >= max(2, table.columns.count - 1)
    return Name(schemaID: table.schemaID, text: (isShared ? String(full.dropFirst(prefix.count)) : full).plain)
  }
}

extension TableDefinition {
  /// What one of its rows may be called: its name, with and without the endings of a plural.
  var nouns: [String] {
    let name = name.plain
    return [name]
      + [("s", ""), ("es", ""), ("ies", "y")].filter { name.hasSuffix($0.0) }.map {
        String(name.dropLast($0.count)) + $1
      }
  }
}

extension String {
  var plain: String { lowercased().filter { $0 != "_" } }

  /// Whether this plain name means one table's key wherever it occurs, as `userid` does and `id` does not.
  var namesAKey: Bool { (hasSuffix("id") || hasSuffix("key")) && !["id", "key", "uuid", "guid"].contains(self) }
}
