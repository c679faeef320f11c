import Metadata
import SQLTypes
import StorageEngine

/// A logged change with whole rows, by attribute number. An insert has no old row, a delete no new one.
struct RowChange {
  var old: [StoredValue]?
  var new: [StoredValue]?
  /// Tells equal rows of a table without a primary key apart.
  var hiddenKey = StoredValue.null
  var lengthBytes = 0

  var action: Publication.Action { old == nil ? .insert : new == nil ? .delete : .update }

  /// Reads changes in `ChangeFormat`.
  static func all(_ changes: [UInt8], of table: TableDefinition) throws(SQLError) -> [RowChange] {
    let result = changes.withUnsafeBytes { bytes in Result { try read(bytes, table) } }
    do { return try result.get() } catch {
      throw .lostChanges("changes of table \"\(table.name)\" do not fit its definition")
    }
  }

  /// Whether it comes from DDL: an update that changes only generated columns, or the hidden columns of index values.
  func onlyFillsComputedValues(of table: TableDefinition) -> Bool {
    guard let old, let new, old != new else { return false }
    return old.indices.allSatisfy { place in
      if old[place] == new[place] || table.valueAttributes.contains(place + 1) { return true }
      return table.column(ofAttribute: place + 1).map { table.columns[$0 - 1].isGenerated } ?? false
    }
  }

  private struct Mismatch: Error {}

  private static func read(_ bytes: UnsafeRawBufferPointer, _ table: TableDefinition) throws -> [RowChange] {
    var (reader, places) = (try ChangeReader(bytes), [Range<Int>]())
    // A table without a primary key has a hidden one first.
    let hidden = reader.columnCount - table.attributeCount
    guard hidden == 0 || hidden == 1 else { throw Mismatch() }
    var hiddenKey = StoredValue.null
    func row(after old: [StoredValue]?) throws -> [StoredValue] {
      try reader.nextRow(into: &places)
      if hidden == 1, old == nil {
        var values = RowReader(Array(bytes[places[0]]))
        hiddenKey = try values.next()
      }
      return try places.dropFirst(hidden).enumerated().map { attribute, range in
        guard bytes[range.lowerBound] == ChangeFormat.unchangedTag else {
          var values = RowReader(Array(bytes[range]))
          return try values.next()
        }
        guard let old else { throw Mismatch() }
        return old[attribute]
      }
    }
    var changes: [RowChange] = []
    while case let start = reader.offset, let kind = try reader.nextKind() {
      guard kind != .definition else { throw Mismatch() }
      let old = kind == .insert ? nil : try row(after: nil)
      let new = kind == .delete ? nil : try row(after: old)
      changes.append(RowChange(old: old, new: new, hiddenKey: hiddenKey, lengthBytes: reader.offset - start))
    }
    return changes
  }
}
