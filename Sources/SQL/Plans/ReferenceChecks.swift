import Metadata
import SQLTypes
import TabletSQL

/// What a write must check because of foreign keys and `UniqueKey`s. Its SQL returns the values that are needed for it, behind the
/// columns of RETURNING: first columns of the written row (the deleted one for DELETE), then columns as they were
/// before an UPDATE.
package struct ReferenceChecks: Sendable {
  /// A foreign key and the table that declares it.
  package struct Reference: Sendable, Hashable {
    package var tableID: ObjectID
    package var key: ForeignKeyDefinition
    package init(tableID: ObjectID, key: ForeignKeyDefinition) {
      self.tableID = tableID
      self.key = key
    }
  }
  /// Written rows need a referenced row. `values` are places among the returned values.
  package struct Referencing: Sendable, Hashable {
    package var reference: Reference
    package var values: [Int]
    /// Whether the referenced table stores the key's UUIDs in another order.
    package var convertsUUIDs: Bool

    package init(reference: Reference, values: [Int], convertsUUIDs: Bool) {
      (self.reference, self.values, self.convertsUUIDs) = (reference, values, convertsUUIDs)
    }
  }
  /// The referenced table is missing, so no row may get a new reference. `new` and `old` are places among the returned values.
  package struct Postponed: Sendable {
    package var key: PostponedForeignKey
    package var new: [Int]
    /// Empty for INSERT.
    package var old: [Int]

    package init(key: PostponedForeignKey, new: [Int], old: [Int]) { (self.key, self.new, self.old) = (key, new, old) }

    package func isViolated(by values: ArraySlice<StoredValue>) -> Bool {
      let reference = new.map { values[values.startIndex + $0] }
      return !reference.contains(.null) && reference != old.map { values[values.startIndex + $0] }
    }
  }
  /// Rows may refer to a key that is deleted or changed.
  package struct Referenced: Sendable {
    package var reference: Reference
    package var old: [Int]
    /// nil for DELETE.
    package var new: [Int]?
    /// Set if the key refers to one partition of the written table, so that only its rows count.
    package var partition: PartitionRouter?
    /// That partition's name, if it has partitions itself. As in PostgreSQL, no row can then move out of it.
    package var closedPartition: String?
    /// The columns that decide the partition, with the places of their old and new values.
    package var routed: [(column: Int, old: Int, new: Int)] = []

    package init(reference: Reference, old: [Int], new: [Int]? = nil) {
      (self.reference, self.old, self.new) = (reference, old, new)
    }

    /// Whether a row was, or is now, in the referenced table.
    package func isReferenced(_ values: ArraySlice<StoredValue>, isOld: Bool) -> Bool {
      guard let partition else { return true }
      var row = [StoredValue](repeating: .null, count: (routed.map(\.column).max() ?? 0) + 1)
      for part in routed { row[part.column] = values[values.startIndex + (isOld ? part.old : part.new)] }
      return (try? partition.leaves(for: row, knowing: [])) != nil
    }
  }

  /// Written rows must not share their values of an index with others.
  package struct Distinct: Sendable, Hashable {
    package var key: UniqueKey
    /// The places of the key's columns.
    package var values: [Int]
    /// false: its values are only locked, because the index of the partitioned table is checked.
    package var isCounted: Bool

    package init(key: UniqueKey, values: [Int], isCounted: Bool) {
      (self.key, self.values, self.isCounted) = (key, values, isCounted)
    }
  }

  /// The table that the statement names.
  package let tableID: ObjectID
  package var distinct: [Distinct] = []
  package var referencing: [Referencing] = []
  package var referenced: [Referenced] = []
  package var postponed: [Postponed] = []
  /// Indexes of the returned columns, from 0. Hidden ones follow the table's own: see `position(ofValue:)`.
  package var written: [Int] = []
  package var former: [Int] = []

  package init(tableID: ObjectID) { self.tableID = tableID }

  /// nil if nothing else is to be checked.
  package var withoutReferencing: ReferenceChecks? {
    var rest = self
    rest.referencing = []
    return distinct.isEmpty && referenced.isEmpty && postponed.isEmpty ? nil : rest
  }

  /// The number of returned values.
  package var columnCount: Int { written.count + former.count }

  /// The returned values for a row that the compute node has; `written` is the deleted row for DELETE.
  ///
  /// - Parameter indexValues: the row's hidden columns by position. Only `distinct` needs them.
  package func values(of row: [StoredValue], old: [StoredValue], indexValues: [Int: StoredValue] = [:]) -> [StoredValue]
  {
    written.map { $0 < row.count ? row[$0] : indexValues[$0] ?? .null } + former.map { old[$0] }
  }
}

extension SQLState {
  /// An UPDATE that checks no references would change one: see `ModifyPlan.fallback`. Clients never see it.
  package static let changedReference = SQLState(rawValue: "23K10")
}

extension WritePlan {
  package var checks: ReferenceChecks? {
    switch self {
    case .insert(let plan): plan.checks
    case .modify(let plan): plan.checks
    case .rowwise: nil
    }
  }
}

extension Image {
  /// A table and all partitions below it.
  package func family(of id: ObjectID) -> [TableDefinition] {
    (tables[id].map { [$0] } ?? []) + partitions(of: id).flatMap { family(of: $0.id) }
  }
}

/// Finds keys of a referenced table and locks their rows, so that they stay until the end of the transaction.
package struct KeyLookup: Sendable {
  private let columns: [Int]
  private let columnCount: Int
  /// By column.
  private let isNumeric: [Bool]
  private let tree: PartitionTree
  private let isUndivided: Bool
  private var template: SQLTemplate
  /// For the copies of an automatic mirror.
  private var copyTemplate: SQLTemplate?
  /// Set if a global index can tell the piece of a key, and the key itself cannot.
  package let entries: EntrySource?

  /// What the fragments do for each key.
  package enum Purpose: Sendable {
    /// Lock the row and return its key, if there is one.
    case find
    /// The same without a lock.
    case see
    /// Lock the row and return nothing.
    case lock
    /// Fail with 23503 if there is no row. Clients never see that error.
    case require
    /// Return the whole row, without a lock.
    case read
  }

  /// nil if the table no longer exists.
  package init?(_ key: ForeignKeyDefinition, image: Image, _ purpose: Purpose = .find) {
    guard let table = image.tables[key.referencedTableID] else { return nil }
    columns = key.referencedColumns.map { $0 - 1 }
    columnCount = table.columns.count
    isNumeric = table.columns.map { $0.type.oid == SQLType.numeric.oid }
    tree = PartitionTree(table.id, image: image)
    isUndivided = !image.isDivided(table)
    template = Self.template(table, columns.map { table.columns[$0].name }, image: image, purpose)
    entries = EntrySource.all(of: table.id, in: image).first { [columns] in
      $0.global.enforcesUniqueness && $0.global.index.servesAllRows
        && Set($0.global.index.parts.map { $0.column - 1 }) == Set(columns) && !columns.contains($0.splitColumn)
    }
    if purpose == .lock, image.rowKey(of: table.id)?.parts.count == columns.count {
      template.findWrittenKey(of: table, on: tree.leaves, image) { column in
        key.referencedColumns.firstIndex(of: column + 1).map { $0 + 1 }
      }
    }
    guard tree.leaves.first?.hasAutomaticCopies == true else { return }
    let names = key.referencedColumns.map { table.columns[$0 - 1].name }
    copyTemplate = Self.template(table, names, image: image, purpose, isAtCopy: true)
  }

  /// A query on the copy of an automatic mirror on one of these shards, if it was made up to that record. It locks nothing.
  /// For `lock`, it returns a row for each missing key.
  package func atCopy(among shards: Set<ShardID>, upTo index: @autoclosure () -> UInt64) -> Fragment? {
    guard let copyTemplate, let copy = tree.leaves[0].automaticCopy(among: shards, upTo: index()) else { return nil }
    return copyTemplate.fragment([copy], [])
  }

  /// Whether all keys are looked up by the same fragment.
  package var hasOneFragment: Bool { isUndivided && copyTemplate == nil }

  /// The keys with their parts in the order that `entries` has.
  package func entryValues(_ keys: [[StoredValue]]) -> [[StoredValue]] {
    let places = entries?.global.index.parts.compactMap { columns.firstIndex(of: $0.column - 1) } ?? []
    return keys.map { key in places.map { key[$0] } }
  }

  /// The text that locks rows by these columns and returns their values.
  package static func template(
    _ table: TableDefinition, _ names: [String], image: Image, _ purpose: Purpose = .find, isAtCopy: Bool = false
  ) -> SQLTemplate {
    // Writing a value to its own place locks the row and changes nothing. Indexed columns cost more.
    let indexed = Set(image.indexes(of: table.id).flatMap(\.parts).map { $0.column - 1 })
    let unchecked = Set(table.columns.indices).subtracting(UnvalidatedChecks(of: table, in: image).columns)
    let touched = TabletSchema.quoted(table.columns[unchecked.subtracting(indexed).min() ?? unchecked.min() ?? 0].name)
    let tests = names.enumerated().map { place, name in
      let function = table.columnNumber(name).flatMap { table.columns[$0 - 1].type.sqliteKeyFunction }
      return [TabletSchema.quoted(name), "?\(place + 1)"].map { side in function.map { "\($0)(\(side))" } ?? side }
        .joined(separator: " = ")
    }.joined(separator: " AND ")
    let values = names.indices.map { "?\($0 + 1)" }.joined(separator: ", ")
    let update = " SET \(touched) = \(touched) WHERE \(tests)"
    let parts: [SQLTemplate.Part]
    switch purpose {
    case .find where isAtCopy, .see: parts = [.text("SELECT \(values) FROM "), .table(0), .text(" WHERE \(tests)")]
    case .lock where isAtCopy:
      parts = [.text("SELECT 1 WHERE NOT EXISTS (SELECT 1 FROM "), .table(0), .text(" WHERE \(tests))")]
      return SQLTemplate(parts: parts, parameters: [], columnCount: 1)
    case .find: parts = [.text("UPDATE "), .table(0), .text("\(update) RETURNING \(values)")]
    case .lock: parts = [.text("UPDATE "), .table(0), .text(update)]
    case .read:
      let columns = table.columns.map { TabletSchema.quoted($0.name) }
      parts = [.text("SELECT \(columns.joined(separator: ", ")) FROM "), .table(0), .text(" WHERE \(tests)")]
      return SQLTemplate(parts: parts, parameters: [], columnCount: columns.count)
    case .require:
      parts = [
        .text("SELECT CASE WHEN EXISTS (SELECT 1 FROM "), .table(0),
        .text(" WHERE \(tests)) THEN 1 ELSE pg_raise('23503', 'a referenced row is missing') END"),
      ]
    }
    return SQLTemplate(parts: parts, parameters: [], columnCount: purpose == .find || purpose == .see ? names.count : 0)
  }

  /// The fragments that look for these keys, and for each the indexes of its keys: its parameter rows. They return the
  /// keys that exist. Keys that belong to no partition are left out.
  ///
  /// - Parameter near: shards that are part of the transaction; the copy of a mirror table there is preferred.
  package func fragments(_ keys: [[StoredValue]], near shards: Set<ShardID>) -> [RoutedRows] {
    var byLeaf: [Int: [Int]] = [:]
    let router = PartitionRouter(tree: tree)
    for (index, key) in keys.enumerated() {
      var row = [StoredValue](repeating: .null, count: columnCount)
      for (column, value) in zip(columns, key) {
        // An integer may refer to a numeric, whose partitions are found by its text.
        if isNumeric[column], case .integer(let number) = value {
          row[column] = .text("\(number)")
        } else {
          row[column] = value
        }
      }
      guard !tree.leaves.isEmpty, let leaves = try? router.leaves(for: row, knowing: columns) else { continue }
      for leaf in leaves { byLeaf[leaf, default: []].append(index) }
    }
    return byLeaf.keys.sorted().map { leaf in
      var tablet = tree.leaves[leaf]
      if let copy = tablet.copies.first(where: shards.contains) { tablet = tablet.on(copy) }
      return RoutedRows(
        fragment: template.fragment([tablet], [], isWrite: true, isKeyed: true), rows: byLeaf[leaf] ?? [])
    }
  }
}
