import Metadata
import SQLPlanner
import SQLTypes

/// Finds the deleted row to which a child row referred.
package struct ParentRows {
  private static let compatibleTypes = [
    [SQLType.int2, .int4, .int8, .xid8].map(\.oid), [SQLType.text, .varchar].map(\.oid),
  ]

  private let columns: [Int]
  private let referenced: KeyColumns
  private var numbers: [[StoredValue]: Int] = [:]

  /// nil if the two tables may store equal keys differently.
  package init?(_ reference: ReferenceChecks.Reference, among keys: [CheckedKeys] = [], _ image: Image) {
    guard let child = image.tables[reference.tableID], let parent = image.tables[reference.key.referencedTableID]
    else { return nil }
    columns = reference.key.columns
    referenced = KeyColumns(reference.key.referencedColumns, of: parent)
    for (column, type) in zip(columns, referenced.types) {
      let own = child.columns[column - 1].type
      guard !image.mixesNamesAndOIDs(type),
        own == type || own.isUUID && type.isUUID
          || Self.compatibleTypes.contains(where: { $0.contains(own.oid) && $0.contains(type.oid) })
      else { return nil }
    }
    for (check, changes) in keys.flatMap({ zip($0.checks.referenced, $0.changes) })
    where check.reference.key.id == reference.key.id {
      for change in changes { numbers[referenced.identity(change.old)] = change.row }
    }
  }

  /// The number of the parent row in its statement.
  package func number(of child: [StoredValue]) -> Int? { numbers[referenced.identity(columns.map { child[$0 - 1] })] }
}
