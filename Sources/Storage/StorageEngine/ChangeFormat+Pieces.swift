import SQLTypes

// A changeset may be larger than the memory. It is read a piece at a time, each of which is a changeset of its own.
extension ChangeFormat {
  /// The size of a piece, unless the caller needs another.
  package static let pieceBytes = 1 << 20

  /// Where a change is in a changeset.
  struct Place {
    var range: Range<Int>
    /// Of the rows after it.
    var columnCount: Int
    /// Set for a definition: its place in `TabletChangeset.definitions`.
    var definition: Int?
  }

  /// Cuts a changeset after each change that fills a piece. What is damaged ends the last piece, whose reader reports it.
  /// Blocks.
  package static func split(_ changes: LargeBytes, pieceBytes: Int = pieceBytes) throws(SQLError) -> [LargeBytes] {
    guard changes.count > max(pieceBytes, headerBytes) else { return [changes] }
    var pieces: [LargeBytes] = []
    var (start, header) = (headerBytes, try changes[0..<headerBytes].read())
    try scan(changes) { place in
      guard place.range.upperBound - start >= pieceBytes else { return }
      pieces.append(changeset(header, changes[start..<place.range.upperBound]))
      (start, header) = (place.range.upperBound, self.header(columnCount: place.columnCount))
    }
    if start < changes.count { pieces.append(changeset(header, changes[start..<changes.count])) }
    return pieces
  }

  /// Puts a header before changes.
  package static func changeset(_ header: [UInt8], _ changes: LargeBytes) -> LargeBytes {
    var all = LargeBytes(header)
    all.append(changes)
    return all
  }

  /// Calls the body for each change. Blocks.
  ///
  /// - Returns: the end of the last whole change. Anything after it is damaged.
  @discardableResult
  static func scan(_ changes: LargeBytes, _ body: (Place) -> Void) throws(SQLError) -> Int {
    guard changes.count >= headerBytes else { return 0 }
    var (start, header, window) = (headerBytes, try changes[0..<headerBytes].read(), pieceBytes)
    while start < changes.count {
      let (first, end) = (start, min(start + window, changes.count))
      try changeset(header, changes[first..<end]).read().withUnsafeBytes { bytes in
        guard var reader = try? ChangeReader(bytes) else { return }
        var row: [Range<Int>] = []
        // The window may end within a change.
        while let kind = try? reader.nextKind() {
          var definition: Int?
          do throws(ChangeReader.Failure) {
            if kind == .definition { definition = try reader.nextDefinition() } else { try reader.nextRow(into: &row) }
            if kind == .update { try reader.nextRow(into: &row) }
          } catch {
            return
          }
          let next = first + reader.offset - headerBytes
          body(Place(range: start..<next, columnCount: reader.columnCount, definition: definition))
          start = next
          if kind == .definition { header = self.header(columnCount: reader.columnCount) }
        }
      }
      guard end < changes.count else { break }
      window = start == first ? window * 2 : pieceBytes
    }
    return start
  }
}
