/// The hash function of hash partitions. It must never change: stored rows were placed by it.
///
/// Values that are equal in SQL have equal hashes, whatever their stored form: 1.0 and 1.00, 0.0 and -0.0, '1 mon' and
/// '30 days'. It is not PostgreSQL's hash: the two systems place the same key differently.
///
/// Definition, in 64-bit arithmetic modulo 2^64: a key's hash starts at `seed`; for each value, `hash = mix(hash ^
/// valueHash) + seed`. The hash of an integer is `mix(value)`; of bytes (UTF-8 text, a blob), their FNV-1a hash mixed
/// with the length; of a real, that of its bit pattern; of null, 0. `mix` is the finalizer of SplitMix64.
package enum PartitionHash {
  private static let seed: UInt64 = 0x9E37_79B9_7F4A_7C15

  /// The hash of a key; `types` are the types of the key columns.
  package static func hash(_ key: [StoredValue], types: [SQLType]) -> UInt64 {
    var hash = seed
    for (value, type) in zip(key, types) {
      // An older dump makes a column's UUIDs plain, and loads each row into its former partition.
      hash =
        mix(hash ^ self.hash(type.oid == SQLType.mysqlUUID.oid ? value.convertingUUID(to: .uuid) : value, type)) &+ seed
    }
    return hash
  }

  /// Whether equal values of the type have equal hashes. Composite values and numeric ranges may differ in their bytes.
  package static func isReliable(for type: SQLType) -> Bool {
    let base = type.withoutDomain
    return base.composite == nil && base.oid != SQLType.numrange.oid
  }

  /// The hash by which a key finds its piece. It says nothing about the key's partition, which may be split too.
  package static func ofPiece(_ value: StoredValue, _ type: SQLType) -> UInt64 { mix(hash(value, type) &+ seed) }

  private static func hash(_ value: StoredValue, _ type: SQLType) -> UInt64 {
    switch type.oid == SQLType.int4.oid || type.oid == SQLType.int8.oid ? value : KeyOrder.normalized(value, type) {
    case .null: return 0
    case .integer(let integer): return mix(UInt64(bitPattern: integer))
    case .real(let real): return mix((real == 0 ? 0.0 : real).bitPattern)
    case .text(let text): return hash(bytes: text.utf8)
    case .blob(let bytes): return hash(bytes: bytes)
    }
  }

  /// The hash of a blob.
  package static func hash(bytes: some Sequence<UInt8>) -> UInt64 {
    var hash: UInt64 = 0xCBF2_9CE4_8422_2325
    var count: UInt64 = 0
    for byte in bytes {
      hash = (hash ^ UInt64(byte)) &* 0x0000_0100_0000_01B3
      count &+= 1
    }
    return mix(hash ^ count)
  }

  private static func mix(_ value: UInt64) -> UInt64 {
    var mixed = value
    mixed = (mixed ^ (mixed >> 30)) &* 0xBF58_476D_1CE4_E5B9
    mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
    return mixed ^ (mixed >> 31)
  }
}
