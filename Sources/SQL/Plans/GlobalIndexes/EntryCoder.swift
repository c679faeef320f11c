import Metadata
import SQLTypes

/// Makes the entries of one global index from rows. Writers, the builder and the check share it.
package struct EntryCoder: Sendable {
  package let global: GlobalIndex
  /// The attribute numbers of the values that it needs: those of `GlobalIndex.columns`, then `ComputedKey.inputs`.
  package let attributes: [Int]
  /// Of the index's parts.
  package let types: [SQLType]

  package init(_ global: GlobalIndex, _ table: TableDefinition) {
    self.global = global
    attributes = global.columns.map(table.attributeNumber(ofColumn:)) + (global.computedKey?.inputs ?? [])
    types = global.index.parts.map { $0.expression?.type ?? table.columns[$0.column - 1].type }
  }

  /// The entry for a row's values of `attributes`; nil if the row has none.
  ///
  /// - Parameter address: the row's tablet and hidden key, if the index `hasRowAddress`.
  package func entry(for row: [StoredValue], at address: @autoclosure () -> [StoredValue], _ evaluate: Evaluate)
    throws(SQLError) -> [StoredValue]?
  {
    guard let computed = global.computedKey else { return row.prefix(global.keyCount).contains(.null) ? nil : row }
    let values = try evaluate(computed.query, Array(row.dropFirst(global.columns.count)))
    guard !values.isEmpty, global.index.options.nullsAreEqual || !values.contains(.null) else { return nil }
    let (key, spelling) = (encoded(values), RowCodec.encode(values))
    let ending: StoredValue = key.joined().elementsEqual(spelling) ? .null : .blob(spelling)
    let leading = key.map(StoredValue.blob) + (global.hasRowAddress ? address() : [])
    return leading + Array(row.prefix(global.columns.count)) + [ending]
  }

  /// The leading columns of the entries for the index's first value, or for all its values.
  func key(for values: [StoredValue]) -> [StoredValue] {
    guard global.computedKey != nil else { return values }
    return encoded(values).prefix(values.count < types.count ? 1 : 2).map(StoredValue.blob)
  }

  /// The bytes are equal exactly if a tablet's index finds the values equal. They are stored, so this must never change.
  private func encoded(_ values: [StoredValue]) -> [[UInt8]] {
    let normal = zip(values, types).map { value, type -> StoredValue in
      if case .real(let real) = value, let whole = Int64(exactly: real) { return .integer(whole) }
      if case .integer(let whole) = value, type.sqliteColumnType == "TEXT" {
        return KeyOrder.normalized(.text("\(whole)"), type)
      }
      return KeyOrder.normalized(value, type)
    }
    return [RowCodec.encode([normal[0]]), RowCodec.encode(Array(normal.dropFirst()))]
  }
}

extension GlobalIndex {
  /// SQLite's condition for the stored entries that can belong to a row. Its parameters are the entry that the row would get now.
  ///
  /// A split or merge gives rows new addresses, and leaves their entries alone. Rows with one split key share a tablet, so an entry
  /// that names another tablet is older than that migration. The values were unique then, so it fits only one row of that time.
  package var entryCondition: String {
    var tests = entryTable.columns.enumerated().map { "\($1.name) \($0 < keyCount ? "=" : "IS") ?\($0 + 1)" }
    if hasRowAddress { tests[addressPlaces] = ["(NOT \(tests[addressPlaces].joined(separator: " OR ")))"] }
    return tests.joined(separator: " AND ")
  }

  /// Where an entry has its row's address, if it has one.
  package var addressPlaces: Range<Int> { hasRowAddress ? ComputedKey.keyNames.count..<firstCopy : 0..<0 }

  /// The index's values in an entry, if it `enforcesUniqueness`.
  package func values(in entry: [StoredValue]) -> [StoredValue] {
    guard computedKey != nil else { return Array(entry.prefix(keyCount)) }
    return (entry.last == .null ? entry.prefix(keyCount) : entry.suffix(1)).flatMap { part -> [StoredValue] in
      if case .blob(let bytes) = part { (try? RowCodec.decode(bytes)) ?? [] } else { [] }
    }
  }
}
