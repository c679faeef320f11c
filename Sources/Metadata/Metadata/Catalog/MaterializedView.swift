/// Makes a table a materialized view: it contains the rows of a query. The table has its name, columns and tablet.
package struct MaterializedViewDefinition: Sendable, Hashable {
  package var tableID: ObjectID
  /// The SELECT as text.
  package var query: String
  /// Tables, views and sequences that it uses: they cannot be dropped without CASCADE.
  package var dependencies: [ObjectID]
  /// Whether it can be read: only after it has been filled once.
  package var isPopulated: Bool
  /// The index of the log as of which the query was run; 0: none.
  package var refreshedIndex: UInt64
  package init(
    tableID: ObjectID, query: String, dependencies: [ObjectID], isPopulated: Bool = false, refreshedIndex: UInt64 = 0
  ) {
    self.tableID = tableID
    self.query = query
    self.dependencies = dependencies
    self.isPopulated = isPopulated
    self.refreshedIndex = refreshedIndex
  }
}
