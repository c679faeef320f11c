import Coordination
import Metadata
import SQLTypes

/// A transaction's changes in one tablet.
package struct TabletChangeset: Sendable, Hashable {
  /// A part between two changes of the definition.
  package enum Step: Sendable, Hashable {
    /// In `ChangeFormat`, without definitions.
    case rows([UInt8])
    case definition(TabletRedefinition)
  }

  package var tabletID: TabletID
  /// In `ChangeFormat`.
  package var bytes: [UInt8]
  /// The definitions that `bytes` refers to by place.
  package var definitions: [TabletRedefinition]
  /// The record of the metadata log with which the last definition takes effect; 0: not decided yet, or there is none.
  package var definitionIndex: UInt64 = 0
  /// Set at the leader when the transaction commits. It is not logged.
  package var timestamp = Timestamp.zero

  package init(tabletID: TabletID, bytes: [UInt8], definitions: [TabletRedefinition] = []) {
    self.tabletID = tabletID
    self.bytes = bytes
    self.definitions = definitions
  }

  /// The changes in order. The last definition has the final `definitionIndex`.
  package func steps() throws(SQLError) -> [Step] {
    guard !definitions.isEmpty else { return [.rows(bytes)] }
    do {
      return try bytes.withUnsafeBytes { bytes throws(ChangeReader.Failure) in
        var reader = try ChangeReader(bytes)
        var steps: [Step] = []
        var (start, columns) = (reader.offset, reader.columnCount)
        var row: [Range<Int>] = []
        func addRows(to end: Int) {
          guard end > start else { return }
          steps.append(.rows(ChangeFormat.header(columnCount: columns) + bytes[start..<end]))
        }
        while true {
          let end = reader.offset
          guard let kind = try reader.nextKind() else { break }
          if kind == .definition {
            let place = try reader.nextDefinition()
            guard definitions.indices.contains(place) else { throw .damaged(offset: end) }
            addRows(to: end)
            steps.append(.definition(definitions[place]))
            (start, columns) = (reader.offset, reader.columnCount)
          } else {
            try reader.nextRow(into: &row)
            if kind == .update { try reader.nextRow(into: &row) }
          }
        }
        addRows(to: reader.offset)
        if let last = steps.lastIndex(where: { if case .definition = $0 { true } else { false } }),
          case .definition(var definition) = steps[last]
        {
          definition.table.definitionIndex = definitionIndex
          steps[last] = .definition(definition)
        }
        return steps
      }
    } catch {
      throw SQLError(.dataCorrupted, "the logged changes are damaged: \(error)")
    }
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
