/// Values for tests that compare a coder with protobuf's.
extension Chance {
  /// All lengths are about equally likely, and 0 is frequent.
  package mutating func number() -> UInt64 { next() >> (next() % 73) }

  package mutating func uint32() -> UInt32 { UInt32(truncatingIfNeeded: number()) }

  package mutating func flag() -> Bool { next() % 2 == 0 }

  /// Lengths near 128 change the size of the length.
  package mutating func bytes() -> [UInt8] {
    let count = Int(flag() ? next() % 3 : 100 + next() % 32)
    return count == 0 ? [] : [UInt8(next() & 255)] + [UInt8](repeating: UInt8(next() & 255), count: count - 1)
  }

  package mutating func list<Item>(_ make: (inout Chance) -> Item) -> [Item] {
    (0..<next() % 4).map { _ in make(&self) }
  }

  /// The message itself, then copies that are changed, cut, doubled, or have a field of a later version.
  package mutating func variants(of message: [UInt8]) -> [[UInt8]] {
    var variants = [
      message, message + message, message + [0xF8, 0x7F, 1], Array(message.prefix(pick(0...message.count))),
    ]
    for _ in 0..<min(6, message.count) {
      var changed = message
      changed[pick(message.indices)] = UInt8(truncatingIfNeeded: number())
      variants.append(changed)
    }
    return variants
  }
}
