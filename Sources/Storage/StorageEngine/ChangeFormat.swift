import SQLTypes

/// How a tablet's row changes are written in the shard's log. Every engine writes and reads this format, so that a tablet can move
/// to a shard with another engine.
///
/// Changes are in the order in which they happened: applying them in that order violates no constraint. (SQLite's changesets lose
/// the order, so a swap of two unique values cannot be applied from one.)
///
///     changeset := version (1 byte, 1) columnCount (UInt16 LE) change*
///     change    := kind (1 byte) row{1,2} | definition
///     row       := value{columnCount}     as RowCodec writes them; tag 5: unchanged, or not needed
///
///     definition := 4 place (UInt16 LE) columnCount (UInt16 LE)
///
/// A definition says that the table has changed, within the transaction, to the one at this place in
/// `TabletChangeset.definitions`. Rows after it have that many columns.
///
/// The columns are the table's. A table without primary key has a hidden integer key before them (`TabletSchema.hiddenKeyColumn`).
///
/// An insert carries the new row, a delete the old one, an update the old row (key columns, changed columns, and all
/// columns of the unique indexes, and of their conditions, that have a changed one; all if the key changes, or while there are
/// replication slots) and the new row (changed columns).
package enum ChangeFormat {
  package static let version: UInt8 = 1
  package static let headerBytes = 3
  package static let definitionBytes = 5
  /// The tag of a value that an update does not change.
  package static let unchangedTag: UInt8 = 5

  package enum Kind: UInt8, Sendable {
    case insert = 1
    case update = 2
    case delete = 3
    case definition = 4
  }

  /// The first bytes of a changeset.
  package static func header(columnCount: Int) -> [UInt8] {
    [version, UInt8(truncatingIfNeeded: columnCount), UInt8(truncatingIfNeeded: columnCount >> 8)]
  }

  /// The change that gives the table another definition.
  package static func definition(at place: Int, columnCount: Int) -> [UInt8] {
    let (place, columns) = (UInt16(truncatingIfNeeded: place), UInt16(truncatingIfNeeded: columnCount))
    return [
      Kind.definition.rawValue, UInt8(truncatingIfNeeded: place), UInt8(place >> 8), UInt8(truncatingIfNeeded: columns),
      UInt8(columns >> 8),
    ]
  }

  /// The changeset that undoes one without definitions.
  package static func inverse(_ bytes: UnsafeRawBufferPointer) throws(ChangeReader.Failure) -> [UInt8] {
    var reader = try ChangeReader(bytes)
    var (forward, ends): ([UInt8], [Int]) = ([], [0])
    var (old, new): ([Range<Int>], [Range<Int>]) = ([], [])
    while let kind = try reader.nextKind() {
      guard kind != .definition else { throw .damaged(offset: reader.offset) }
      try reader.nextRow(into: &old)
      if kind == .update {
        try reader.nextRow(into: &new)
        let isChanged = new.map { bytes[$0.lowerBound] != unchangedTag }
        forward.append(kind.rawValue)
        for column in old.indices { forward += bytes[isChanged[column] ? new[column] : old[column]] }
        for column in old.indices { forward += bytes[isChanged[column] ? old[column] : new[column]] }
      } else {
        forward.append((kind == .insert ? Kind.delete : .insert).rawValue)
        for value in old { forward += bytes[value] }
      }
      ends.append(forward.count)
    }
    var inverse = Array(bytes.prefix(headerBytes))
    inverse.reserveCapacity(bytes.count)
    for (start, end) in zip(ends.dropLast().reversed(), ends.reversed()) { inverse += forward[start..<end] }
    return inverse
  }

  /// Joins changesets of one tablet.
  package static func join(_ changes: [[UInt8]]) -> [UInt8] {
    guard var joined = changes.first else { return [] }
    if changes.count > 1 { joined.reserveCapacity(changes.reduce(0) { $0 + $1.count }) }
    for more in changes.dropFirst() { joined += more.dropFirst(headerBytes) }
    return joined
  }
}

/// Reads a changeset. Every access is checked, so the bytes may come from anywhere.
package struct ChangeReader {
  package enum Failure: Error { case damaged(offset: Int) }

  private let bytes: UnsafeRawBufferPointer
  package private(set) var offset: Int
  /// Columns of the next row.
  package private(set) var columnCount: Int

  package init(_ bytes: UnsafeRawBufferPointer) throws(Failure) {
    guard bytes.count >= ChangeFormat.headerBytes, bytes[0] == ChangeFormat.version else { throw .damaged(offset: 0) }
    self.bytes = bytes
    columnCount = Int(bytes[1]) | Int(bytes[2]) << 8
    offset = ChangeFormat.headerBytes
    guard columnCount > 0 else { throw .damaged(offset: 1) }
  }

  /// The kind of the next change; nil at the end.
  package mutating func nextKind() throws(Failure) -> ChangeFormat.Kind? {
    guard offset < bytes.count else { return nil }
    guard let kind = ChangeFormat.Kind(rawValue: bytes[offset]) else { throw .damaged(offset: offset) }
    offset += 1
    return kind
  }

  /// Goes on at the start of a later change.
  package mutating func skip(to start: Int) { offset = start }

  /// The place of a definition, after its kind.
  package mutating func nextDefinition() throws(Failure) -> Int {
    guard offset + 4 <= bytes.count else { throw .damaged(offset: offset) }
    defer { offset += 4 }
    columnCount = Int(bytes[offset + 2]) | Int(bytes[offset + 3]) << 8
    guard columnCount > 0 else { throw .damaged(offset: offset) }
    return Int(bytes[offset]) | Int(bytes[offset + 1]) << 8
  }

  /// Stores the byte ranges of the next row's values in `places`.
  package mutating func nextRow(into places: inout [Range<Int>]) throws(Failure) {
    places.removeAll(keepingCapacity: true)
    places.reserveCapacity(min(columnCount, bytes.count - offset))
    for _ in 0..<columnCount {
      let start = offset
      let isUnchanged = start < bytes.count && bytes[start] == ChangeFormat.unchangedTag
      guard let length = isUnchanged ? 1 : RowCodec.length(at: start, in: bytes) else { throw .damaged(offset: start) }
      offset += length
      places.append(start..<offset)
    }
  }
}
