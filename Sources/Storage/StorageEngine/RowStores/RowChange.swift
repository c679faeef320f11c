import SQLTypes

/// One change of a changeset, decoded.
package struct RowChange {
  /// nil for an insert. A column is nil if the changeset lacks its old value.
  package let old: [StoredValue?]?
  /// nil for a delete. A column is nil if an update leaves it as it is.
  package let new: [StoredValue?]?

  /// - Parameters: the places of the values, as `ChangeReader` gives them.
  package init(_ kind: ChangeFormat.Kind, old: [Range<Int>], new: [Range<Int>], in bytes: UnsafeRawBufferPointer)
    throws(SQLError)
  {
    self.old = kind == .insert ? nil : try Self.values(old, in: bytes)
    self.new = kind == .delete ? nil : try Self.values(new, in: bytes)
  }

  private static func values(_ places: [Range<Int>], in bytes: UnsafeRawBufferPointer) throws(SQLError)
    -> [StoredValue?]
  {
    let present = places.filter { bytes[$0.lowerBound] != ChangeFormat.unchangedTag }
    var encoded: [UInt8] = []
    for place in present { encoded += UnsafeRawBufferPointer(rebasing: bytes[place]) }
    guard var values = (try? RowCodec.decode(encoded))?.makeIterator() else { throw damaged }
    return places.map { bytes[$0.lowerBound] == ChangeFormat.unchangedTag ? nil : values.next() }
  }

  private static let damaged = SQLError(.dataCorrupted, "the logged changes are damaged")

  /// The whole rows before and after the change. Throws if it was logged without all old values.
  package func wholeRows() throws(SQLError) -> (old: TabletRow?, new: TabletRow?) {
    let before = old?.compactMap(\.self)
    guard before?.count == old?.count else { throw SQLError(.internalError, "a logged change lacks old values") }
    return (before, new.map { new in new.indices.map { new[$0] ?? before?[$0] ?? .null } })
  }

  /// Calls the body for each change of a changeset without definitions. Blocks.
  package static func forEach(in changes: LargeBytes, _ body: (RowChange) throws(SQLError) -> Void) throws(SQLError) {
    guard !changes.isEmpty else { return }
    var (old, new): ([Range<Int>], [Range<Int>]) = ([], [])
    for piece in try ChangeFormat.split(changes) {
      let result: Result<Void, any Error> = try piece.read().withUnsafeBytes { bytes in
        Result {
          var reader = try ChangeReader(bytes)
          while let kind = try reader.nextKind() {
            guard kind != .definition else { throw damaged }
            if kind != .insert { try reader.nextRow(into: &old) }
            if kind != .delete { try reader.nextRow(into: &new) }
            try body(RowChange(kind, old: old, new: new, in: bytes))
          }
        }
      }
      try result.mapError { $0 as? SQLError ?? damaged }.get()
    }
  }
}
