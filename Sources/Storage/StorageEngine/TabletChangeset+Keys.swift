import SQLTypes
import StorageModel

extension TabletChangeset {
  /// Searching larger changes would hold up the loop.
  private static let searchedBytes = 16 << 10

  /// False only if every changed row, before and after its change, has another key than the query asks for.
  ///
  /// - Parameter query: planned for the definition under which the changes were made.
  package func mayAffect(_ query: ShardFragment) -> Bool {
    guard query.parameterRows <= 1, definitions.isEmpty, bytes.count <= Self.searchedBytes, let changes = bytes.inMemory
    else { return true }
    return query.parameters.withUnsafeBytes { parameters in
      let key = query.keyParameters.map { Self.value($0, of: parameters) }
      return changes.withUnsafeBytes { (try? Self.mayContain(key, $0)) ?? true }
    }
  }

  /// The encoded parameter with that number, from 1.
  private static func value(_ number: Int, of parameters: UnsafeRawBufferPointer) -> Slice<UnsafeRawBufferPointer>? {
    var found: Slice<UnsafeRawBufferPointer>?
    for _ in 0..<number {
      let start = found?.endIndex ?? 0
      guard let length = RowCodec.length(at: start, in: parameters) else { return nil }
      found = parameters[start..<start + length]
    }
    return found
  }

  private static func mayContain(_ key: [Slice<UnsafeRawBufferPointer>?], _ changes: UnsafeRawBufferPointer)
    throws(ChangeReader.Failure) -> Bool
  {
    func differs(_ row: [Range<Int>]) -> Bool {
      zip(key, row).contains { wanted, place in
        // SQLite may convert a value of another kind before it compares.
        wanted.map { $0.first == changes[place.lowerBound] && !$0.elementsEqual(changes[place]) } == true
      }
    }
    var reader = try ChangeReader(changes)
    var (row, new): ([Range<Int>], [Range<Int>]) = ([], [])
    while let kind = try reader.nextKind() {
      try reader.nextRow(into: &row)
      guard differs(row) else { return true }
      guard kind == .update else { continue }
      try reader.nextRow(into: &new)
      for column in row.indices where changes[new[column].lowerBound] != ChangeFormat.unchangedTag {
        row[column] = new[column]
      }
      guard differs(row) else { return true }
    }
    return false
  }
}
