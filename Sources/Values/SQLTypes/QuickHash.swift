/// A hash for the keys that every statement looks up many times, in a tenth of `Hasher`'s time. Dictionaries and sets ask a key
/// for it by `_rawHashValue`. Its seed is random in each process, as `Hasher`'s is.
package enum QuickHash {
  private static let secret = UInt64(truncatingIfNeeded: 0.hashValue)

  package static func of(_ number: UInt64, seed: Int) -> Int {
    Int(truncatingIfNeeded: mix(mix(number, with: UInt64(truncatingIfNeeded: seed) ^ secret), with: secret))
  }

  package static func of(_ bytes: UnsafeRawBufferPointer, seed: Int) -> Int {
    var (state, place) = (secret ^ UInt64(bytes.count), 0)
    while place + 8 <= bytes.count {
      state = mix(bytes.loadUnaligned(fromByteOffset: place, as: UInt64.self), with: state)
      place += 8
    }
    var rest: UInt64 = 0
    while place < bytes.count {
      rest = rest << 8 | UInt64(bytes[place])
      place += 1
    }
    return of(mix(rest, with: state), seed: seed)
  }

  /// The usual hash, for a key's rare cases. Its `hashValue` would ask `_rawHashValue` again.
  package static func slowly(_ key: some Hashable, seed: Int) -> Int {
    var hasher = Hasher()
    hasher.combine(seed)
    key.hash(into: &hasher)
    return hasher.finalize()
  }

  @inline(__always) private static func mix(_ word: UInt64, with state: UInt64) -> UInt64 {
    let (high, low) = (word ^ state).multipliedFullWidth(by: 0x9E37_79B9_7F4A_7C15)
    return high ^ low
  }
}
