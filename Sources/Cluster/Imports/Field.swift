/// A value as text in UTF-8, or the bytes of a binary column of MySQL; nil is NULL.
typealias Field = [UInt8]?

extension [Field] {
  /// An estimate.
  var memoryBytes: Int { reduce(0) { $0 + 40 + ($1?.count ?? 0) } }
}

extension [UInt8] {
  /// Differs from process to process. Unlike `hashValue`, it takes all bytes at once.
  var keyedHash: Int {
    var hasher = Hasher()
    withUnsafeBytes { hasher.combine(bytes: $0) }
    return hasher.finalize()
  }

  /// Like `contains(where:)`, but a loop that the compiler makes fast also where it optimizes for size.
  @inline(__always) func hasByte(where test: (UInt8) -> Bool) -> Bool {
    var place = 0
    while place < count, !test(self[place]) { place += 1 }
    return place < count
  }
}
