import Metadata
import SQLTree
import SQLTypes

/// What USE INDEX, FORCE INDEX and IGNORE INDEX leave of a table's indexes (MySQL 8.4 manual, "Index Hints").
package struct IndexHints {
  /// Those that may find rows, and those that may give an order.
  package let searched: Set<ObjectID>
  package let ordering: Set<ObjectID>
  /// Whether a scan of the table is only the last resort.
  package let isForced: Bool

  /// - Parameter isStored: the hints are part of a view, which still works if an index has been dropped.
  /// - Throws: MySQL's 1176 for an unknown index.
  package init(_ hints: [IndexHint], of table: TableDefinition, _ image: Image, isStored: Bool) throws(SQLError) {
    let all = MySQLTable(table, image).indexes
    var named: [(hint: IndexHint, ids: [ObjectID])] = []
    for hint in hints {
      var ids: [ObjectID] = []
      for name in hint.names {
        let begun = all.filter { $0.name.lowercased().hasPrefix(name.lowercased()) }
        let found = begun.count == 1 ? begun.first : begun.first { $0.name.lowercased() == name.lowercased() }
        guard found != nil || isStored else {
          throw SQLError(mysql: 1176, "Key '\(name)' doesn't exist in table '\(table.name)'")
        }
        if let found { ids.append(found.definition.id) }
      }
      named.append((hint, ids))
    }
    func allowed(for purpose: IndexHint.Purpose) -> Set<ObjectID> {
      let own = named.filter { $0.hint.purpose ?? purpose == purpose }
      let used = own.filter { $0.hint.kind != .ignore }
      return Set(used.isEmpty ? all.map(\.definition.id) : used.flatMap(\.ids))
        .subtracting(own.filter { $0.hint.kind == .ignore }.flatMap(\.ids))
    }
    (searched, ordering) = (allowed(for: .search), allowed(for: .order))
    isForced = hints.contains { $0.kind == .force }
  }
}
