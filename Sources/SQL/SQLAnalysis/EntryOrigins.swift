import Metadata

/// What the entries of the range table stand for in the text. Unlike `RangeTable.Entry`, this does not pass to an entry's copies.
package struct EntryOrigins {
  package struct Origin {
    package var alias: String?
    /// That of the table, view or system relation that FROM names.
    package var oid: UInt32?
    /// Its place in `PlanDependencies.access`.
    package var accessPlace: Int?
    /// For the proposed row of an upsert: the entry of its table.
    package var upsertedEntry: Int?
    /// Whether it is a table with those that inherit from it. Its last column is then hidden.
    var isUnion = false
    var securedRead: SecuredRead?
  }

  /// A table with row security, and the owner of the view whose policies apply. A class, so that `Origin` stays small.
  final class SecuredRead {
    let table: TableDefinition
    let viewOwner: ObjectID?

    init(table: TableDefinition, viewOwner: ObjectID?) { (self.table, self.viewOwner) = (table, viewOwner) }
  }

  package private(set) var all: [Int: Origin] = [:]

  package subscript(id: Int) -> Origin {
    get { all[id] ?? Origin() }
    set { all[id] = newValue }
  }
}
