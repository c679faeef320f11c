// What the planner's SQL says about itself. A constant with these words only makes a plain insert pass for an upsert.
extension ShardFragment {
  package var isInsert: Bool { sql.utf8.starts(with: "INSERT".utf8) }

  package var isUpsert: Bool { isInsert && sql.hasBytes("ON CONFLICT") }

  /// Whether it inserts each of its rows, or fails.
  package var isPlainInsert: Bool { sql.utf8.starts(with: "INSERT INTO ".utf8) && !isUpsert }
}

extension String {
  fileprivate func hasBytes(_ word: StaticString) -> Bool {
    var text = self
    let wanted = UnsafeBufferPointer(start: word.utf8Start, count: word.utf8CodeUnitCount)
    return text.withUTF8 { bytes in
      bytes.indices.contains { bytes[$0] == wanted[0] && bytes[$0...].starts(with: wanted) }
    }
  }
}
