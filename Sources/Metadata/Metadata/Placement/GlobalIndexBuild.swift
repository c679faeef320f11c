/// A global index that is being built or dropped, or whose build has failed, as lists of migrations show it.
package struct GlobalIndexBuild: Sendable {
  package let index: IndexDefinition
  /// With its schema.
  package let tableName: String
  package let state: GlobalIndexState
  /// An estimate, from the finished pieces and the table's statistics.
  package let percent: Int

  /// nil if the index is not meant to be global.
  package init?(of index: IndexDefinition, _ image: Image) {
    let indexes = GlobalIndexes(image)
    let state = indexes.state(of: index) ?? GlobalIndexState(indexID: index.id)
    guard state.entryTableID != nil || indexes.wanted(index) != nil, let table = image.tables[index.tableID] else {
      return nil
    }
    (self.index, self.state, tableName) = (index, state, table.qualifiedName(in: image))
    let (pieces, rowCount) = (image.tablets(of: table.id), Double(image.statistics(of: table.id)?.rowCount ?? 0))
    let (done, count) = (Double(pieces.count { $0.id < state.progress.tabletID }), Double(max(1, pieces.count)))
    // Statistics may be outdated, so they only tell the progress within the current piece.
    let byRows = rowCount > 0 ? Double(state.progress.rowCount) / rowCount : 0
    let share = min(max(byRows, done / count), (done + 1) / count)
    percent = state.phase == .readable ? 100 : min(99, Int(100 * share))
  }

  /// By index. Reads all indexes of the catalog.
  package static func unfinished(in image: Image) -> [Self] {
    image.indexes.values.compactMap { Self(of: $0, image) }.filter { $0.state.phase != .readable }
      .sorted { $0.index.id < $1.index.id }
  }
}
