/// Compares the rows of all tables, several at a time.
struct TableComparison {
  let tables: [ImportedTable]
  let workers: Workers

  /// The cluster must have the changes up to the snapshot, and no others.
  func compare() throws {
    try workers.eachTable(tables) { table, source, target in
      let (theirs, ours) = (try checksum(table, source), try checksum(table, target))
      guard theirs != ours else { return }
      throw ImportFailure(
        theirs.rows == ours.rows
          ? "the cluster has other values than the source"
          : "the source has \(theirs.rows) rows, the cluster \(ours.rows)",
        .copyAgain)
    }
  }

  /// It does not depend on the order of the rows.
  private func checksum(_ table: ImportedTable, _ database: any Database) throws -> (rows: Int, sum: Int) {
    var result = (rows: 0, sum: 0)
    try database.scan(table) { line in
      var hasher = Hasher()
      line.withUnsafeBytes { hasher.combine(bytes: $0) }
      result = (result.rows + 1, result.sum &+ hasher.finalize())
    }
    return result
  }
}
