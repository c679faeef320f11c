/// A row of the text protocol. It points into the connection's buffer, so it is valid only in the closure that gets it.
package struct MySQLRow {
  package let count: Int
  let fields: UnsafePointer<UnsafeMutablePointer<CChar>?>
  let lengths: UnsafePointer<UInt>

  /// nil: NULL.
  package subscript(place: Int) -> UnsafeRawBufferPointer? {
    precondition(place >= 0 && place < count)
    guard let start = fields[place] else { return nil }
    return UnsafeRawBufferPointer(start: start, count: Int(lengths[place]))
  }

  /// A copy of the fields as texts.
  package var texts: [String?] { (0..<count).map { self[$0].map { String(decoding: $0, as: UTF8.self) } } }
}
