import Coordination
import Metadata
import SQLTypes
import StorageModel

/// A transaction's changes in one tablet.
package struct TabletChangeset: Sendable, Hashable {
  /// A part between two changes of the definition.
  package enum Step: Sendable, Hashable {
    /// In `ChangeFormat`, without definitions.
    case rows(LargeBytes)
    case definition(TabletRedefinition)
  }

  package var tabletID: TabletID
  /// In `ChangeFormat`.
  package var bytes: LargeBytes
  /// The definitions that `bytes` refers to by place.
  package var definitions: [TabletRedefinition]
  /// Ascending. Only published changes have them.
  package var marks: [ChangeMark]
  /// The record of the metadata log with which the last definition takes effect; 0: not decided yet, or there is none.
  package var definitionIndex: UInt64 = 0
  /// When the transaction has committed; zero: unknown. The log has it once, in the entry.
  package var timestamp = Timestamp.zero
  /// The time of a commit over several shards, whose timestamp has none.
  package var preparedMicroseconds: UInt64 = 0

  package init(tabletID: TabletID, bytes: LargeBytes, definitions: [TabletRedefinition] = [], marks: [ChangeMark] = [])
  {
    self.marks = marks
    self.tabletID = tabletID
    self.bytes = bytes
    self.definitions = definitions
  }

  /// The changes in order. The last definition has the final `definitionIndex`. Blocks.
  package func steps() throws(SQLError) -> [Step] {
    guard !definitions.isEmpty else { return [.rows(bytes)] }
    var found: [ChangeFormat.Place] = []
    let end = try ChangeFormat.scan(bytes) { if $0.definition != nil { found.append($0) } }
    guard end == bytes.count, end > 0, found.allSatisfy({ definitions.indices.contains($0.definition!) }) else {
      throw SQLError(.dataCorrupted, "the logged changes are damaged")
    }
    var steps: [Step] = []
    var (start, header) = (ChangeFormat.headerBytes, try bytes[0..<ChangeFormat.headerBytes].read())
    func addRows(to end: Int) {
      if end > start { steps.append(.rows(ChangeFormat.changeset(header, bytes[start..<end]))) }
    }
    for place in found {
      addRows(to: place.range.lowerBound)
      var definition = definitions[place.definition!]
      if place.range == found.last?.range { definition.table.definitionIndex = definitionIndex }
      steps.append(.definition(definition))
      (start, header) = (place.range.upperBound, ChangeFormat.header(columnCount: place.columnCount))
    }
    addRows(to: end)
    return steps
  }
}

/// A definition that a transaction gives to a tablet.
package struct TabletRedefinition: Sendable, Hashable {
  /// Its `definitionIndex` is the one that only the transaction knows, see `TableDefinition.provisionalBit`.
  package var table: TableDefinition
  package var indexes: [IndexDefinition]
  package init(table: TableDefinition, indexes: [IndexDefinition]) {
    self.table = table
    self.indexes = indexes
  }
}
