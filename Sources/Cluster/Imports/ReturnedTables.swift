import Metadata
import SQLTypes
import StreamFormats

/// Matches the tables of the cluster's change stream with the source's, by the names of their columns.
///
/// After the cutover, operators run DDL on both sides, in any order. So a change may have other columns than the source.
struct ReturnedTables {
  private let run: ImportRun
  private let source: any Database
  private let cluster: PostgresDatabase
  /// The source's tables in the order of their places.
  private let tables: [ImportedTable]

  init(_ run: ImportRun, _ tables: [ImportedTable], from cluster: PostgresDatabase, to source: any Database) {
    (self.run, self.tables, self.cluster, self.source) = (run, tables, cluster, source)
  }

  /// nil if both sides have dropped the table.
  ///
  /// - Parameter isAltered: the stream has described the table differently before.
  func layout(of relation: PostgresFeed.Relation, isAltered: Bool) throws -> PostgresFeed.Layout? {
    func isNamed(_ table: ImportedTable) -> Bool {
      table.includes(relation.schema == run.home.schema ? table.schema : relation.schema, relation.name)
    }
    let place = tables.firstIndex(where: isNamed)
    var found = place.map { tables[$0] }
    if isAltered || found?.stored.map(\.name) != relation.columns.map(\.name) {
      found = try run.control.copiedTables(of: source).first(where: isNamed)
    }
    guard let present = found else {
      if try columnsInCluster(relation).isEmpty { return nil }
      throw ImportFailure("the source lacks \(relation.text); create or rename it there too")
    }
    guard let place else { throw ImportFailure("\(relation.text) is new at the source", .retry) }
    let stored = present.stored
    let (sourceKey, sentKey) = (present.key.map { stored[$0].name }, relation.columns.filter(\.isKey).map(\.name))
    let wanted = relation.sendsWholeRows ? sourceKey : sentKey
    let hasKey = wanted.allSatisfy { sentKey.contains($0) && stored.map(\.name).contains($0) }
    var table = present
    (table.columns, table.key) = ([], [])
    var layout = PostgresFeed.Layout(place, table)
    for sent in relation.columns {
      guard var column = stored.first(where: { $0.name == sent.name }) else {
        // If the column was renamed, the proof finds the rows that lack its values.
        guard try !columnsInCluster(relation).contains(sent.name) else {
          throw ImportFailure("the source lacks column \(sent.name) of \(relation.text); add it there too")
        }
        layout.columns.append(nil)
        continue
      }
      column.isInKey = hasKey && wanted.contains(sent.name)
      layout.table.add(column)
      layout.columns.append(column)
    }
    return layout
  }

  /// A value of the stream, as the source writes it.
  func value(_ bytes: [UInt8], of column: ImportedTable.Column) -> [UInt8] {
    run.adapter.value(fromStream: bytes, of: column)
  }

  private func columnsInCluster(_ relation: PostgresFeed.Relation) throws -> [String] {
    let name = cluster.literal(cluster.quoted(relation.schema) + "." + cluster.quoted(relation.name))
    return try cluster.texts("SELECT attname FROM pg_attribute WHERE attrelid = to_regclass(\(name))").map { $0[0] }
  }
}
