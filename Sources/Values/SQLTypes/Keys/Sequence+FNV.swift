extension Sequence<UInt8> {
  /// The 64-bit FNV-1a hash. Unlike `hashValue`, it is the same in every process and version.
  package var fnvHash: UInt64 { reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 } }
}
