import SQLTypes
import StorageModel

extension TabletChangeset {
  /// Searching larger changes would hold up the loop.
  private static let searchedBytes = 16 << 10

  /// See `ShardFragment.mayRead`.
  package func mayAffect(_ query: ShardFragment) -> Bool {
    guard definitions.isEmpty, bytes.count <= Self.searchedBytes, let changes = bytes.inMemory else { return true }
    return query.mayRead(anyOf: changes)
  }
}

// Compares `keyParameters` with a changeset. The fragment must be planned for the definition under which the changes were made.
extension ShardFragment {
  private enum Match { case same, different, unknown }

  /// False only if every changed row, before and after its change, has another key than the fragment asks for.
  package func mayRead(anyOf changes: [UInt8]) -> Bool {
    var areDifferent = true
    let isRead = compareKey(with: changes) { match, _ in if match != .different { areDifferent = false } }
    return !isRead || !areDifferent
  }

  /// For a write by key. True only if the changes have inserted or updated its row, and the row still has that key.
  package func findsRow(writtenBy changes: [UInt8]) -> Bool {
    var exists = false
    let isRead = compareKey(with: changes) { match, isNew in
      if match != .different { exists = match == .same && isNew }
    }
    return isRead && exists
  }

  /// Passes the result for each old and new row, in order. False: the fragment has no single key, or the changes cannot be read.
  private func compareKey(with changes: [UInt8], _ body: (Match, _ isNew: Bool) -> Void) -> Bool {
    guard parameterRows <= 1, !keyParameters.isEmpty else { return false }
    return parameters.withUnsafeBytes { parameters in
      let key = keyParameters.map { Self.value($0, of: parameters) }
      return changes.withUnsafeBytes { (try? Self.compare(key, with: $0, body)) != nil }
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

  private static func compare(
    _ key: [Slice<UnsafeRawBufferPointer>?], with changes: UnsafeRawBufferPointer, _ body: (Match, Bool) -> Void
  ) throws(ChangeReader.Failure) {
    func match(_ row: [Range<Int>]) -> Match {
      var result = Match.same
      for case (let wanted?, let place) in zip(key, row) where !wanted.elementsEqual(changes[place]) {
        // SQLite may convert a value of another kind before it compares.
        if wanted.first == changes[place.lowerBound] { return .different }
        result = .unknown
      }
      return result
    }
    var reader = try ChangeReader(changes)
    var (row, new): ([Range<Int>], [Range<Int>]) = ([], [])
    while let kind = try reader.nextKind() {
      try reader.nextRow(into: &row)
      body(match(row), kind == .insert)
      guard kind == .update else { continue }
      try reader.nextRow(into: &new)
      for column in row.indices where changes[new[column].lowerBound] != ChangeFormat.unchangedTag {
        row[column] = new[column]
      }
      body(match(row), true)
    }
  }
}
