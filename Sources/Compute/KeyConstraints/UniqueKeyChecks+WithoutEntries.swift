import Metadata
import SQLTypes

// Searches a table's rows for values, which on a split table means all its pieces. A split table needs that if the index has
// no readable global index (before feature level 29, during a build, with `global = false`), or the transaction cannot trust it.
extension UniqueKeyChecks {
  func existInRows(_ values: [Value], _ index: IndexDefinition, _ purpose: KeyStatement.IndexPurpose)
    async throws(SQLError) -> Bool
  {
    for part in BoundKeyStatement.batches(values, of: access.batchSize) {
      if try await !access.newestRows(of: index.statement(purpose, keys: part)).isEmpty { return true }
    }
    return false
  }

  /// Each value that a row has, followed by the row's value in this column, from 0.
  func locateInRows(_ values: [Value], _ index: IndexDefinition, column: Int) async throws(SQLError) -> [Value] {
    var found: [Value] = []
    for part in BoundKeyStatement.batches(values, of: access.batchSize) {
      found += try await access.newestRows(of: index.statement(.locate(column), keys: part))
    }
    return found
  }
}
