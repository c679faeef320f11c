/// A user's object as an element of a stored array of `regclass` or a similar type.
///
/// The oid identifies the object, whatever its name is now. Shards have no catalog, so their checks and conversions print the
/// name that it had when it was stored. Built-in objects, and elements from before feature level 29, are only names.
struct StoredObject {
  private static let separator: UInt8 = 0x1f

  let oid: UInt32
  let name: String

  var text: String { "\(oid)\(Unicode.Scalar(Self.separator))\(name)" }
}

extension StoredObject {
  init?(text: String) {
    let parts = text.utf8.split(separator: Self.separator, maxSplits: 1).map { String(decoding: $0, as: UTF8.self) }
    guard parts.count == 2, let oid = UInt32(parts[0]) else { return nil }
    self.init(oid: oid, name: parts[1])
  }
}
