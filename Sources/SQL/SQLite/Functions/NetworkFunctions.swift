import SQLTypes

/// Functions of network addresses.
enum NetworkFunctions {
  static let all: [ScalarFunction] = parts + comparisons + arithmetic

  private static func address(_ a: SQLiteArguments, _ index: Int = 0) throws(SQLError) -> NetworkAddress {
    guard let address = NetworkAddress(stored: a.blob(index)) else {
      throw SQLError(.invalidBinaryRepresentation, "a stored network address cannot be read")
    }
    return address
  }

  private static func part(
    _ name: String, _ body: @escaping @Sendable (NetworkAddress) -> StoredValue
  ) -> ScalarFunction {
    ScalarFunction("pg_inet_\(name)", 1) { a, _ throws(SQLError) in body(try address(a)) }
  }

  private static let parts: [ScalarFunction] = [
    part("host") { .text($0.host) }, part("family") { .integer($0.isIPv4 ? 4 : 6) },
    part("masklen") { .int($0.prefixLength) }, part("network") { $0.network.stored },
    part("broadcast") { $0.broadcast.stored }, part("text") { .text($0.text(isNetwork: true)) },
    part("netmask") {
      NetworkAddress(
        bytes: NetworkAddress.mask($0.prefixLength, count: $0.bytes.count), prefixLength: $0.bitCount
      ).stored
    },
    part("hostmask") {
      NetworkAddress(
        bytes: NetworkAddress.mask($0.prefixLength, count: $0.bytes.count).map { ~$0 }, prefixLength: $0.bitCount
      ).stored
    },
    ScalarFunction("pg_cidr_abbrev", 1) { a, _ throws(SQLError) in
      let address = try address(a)
      guard address.isIPv4 else { return .text(address.text(isNetwork: true)) }
      let count = max(1, (address.prefixLength + 7) / 8)
      return .text(
        address.bytes.prefix(count).map { String($0) }.joined(separator: ".") + "/\(address.prefixLength)")
    },
    ScalarFunction("pg_macaddr8_to_macaddr", 1) { a, _ throws(SQLError) in
      let bytes = a.blob(0)
      guard bytes.count == 8, bytes[3...4] == [0xff, 0xfe] else {
        throw SQLError(
          .numericValueOutOfRange, "macaddr8 data out of range to convert to macaddr",
          hint: "The fourth and fifth byte must be FF and FE.")
      }
      return .blob(Array(bytes[..<3] + bytes[5...]))
    },
    ScalarFunction("pg_inet_set_masklen", 2) { a, _ throws(SQLError) in try withLength(a).stored },
    ScalarFunction("pg_cidr_set_masklen", 2) { a, _ throws(SQLError) in try withLength(a).network.stored },
    ScalarFunction("pg_inet_merge", 2) { a, _ throws(SQLError) in
      let (left, right) = (try address(a), try address(a, 1))
      guard left.bytes.count == right.bytes.count else {
        throw SQLError(.invalidParameterValue, "cannot merge addresses from different families")
      }
      var merged = left
      merged.prefixLength = min(left.prefixLength, right.prefixLength)
      while !merged.contains(NetworkAddress(bytes: right.bytes, prefixLength: merged.prefixLength)) {
        merged.prefixLength -= 1
      }
      return merged.network.stored
    },
  ]

  private static func withLength(_ a: SQLiteArguments) throws(SQLError) -> NetworkAddress {
    var address = try address(a)
    let length = a.integer(1) == -1 ? Int64(address.bitCount) : a.integer(1)
    guard (0...Int64(address.bitCount)).contains(length) else {
      throw SQLError(.invalidParameterValue, "invalid mask length: \(length)")
    }
    address.prefixLength = Int(length)
    return address
  }

  private static let comparisons: [ScalarFunction] = [
    ScalarFunction("pg_inet_within", 2) { a, _ throws(SQLError) in
      let (inner, outer) = (try address(a), try address(a, 1))
      return .boolean(outer.contains(inner) && outer.prefixLength < inner.prefixLength)
    },
    ScalarFunction("pg_inet_within_or_equals", 2) { a, _ throws(SQLError) in
      .boolean(try address(a, 1).contains(address(a)))
    },
    ScalarFunction("pg_inet_overlaps", 2) { a, _ throws(SQLError) in
      let (left, right) = (try address(a), try address(a, 1))
      return .boolean(left.contains(right) || right.contains(left))
    },
  ]

  private static func combine(
    _ a: SQLiteArguments, _ name: String, _ body: (UInt8, UInt8) -> UInt8
  ) throws(SQLError) -> StoredValue {
    let (left, right) = (try address(a), try address(a, 1))
    guard left.bytes.count == right.bytes.count else {
      throw SQLError(.invalidParameterValue, "cannot \(name) inet values of different sizes")
    }
    return NetworkAddress(
      bytes: zip(left.bytes, right.bytes).map(body), prefixLength: max(left.prefixLength, right.prefixLength)
    ).stored
  }

  private static func number(_ bytes: [UInt8]) -> UInt128 { bytes.reduce(0) { $0 << 8 | UInt128($1) } }

  private static let arithmetic: [ScalarFunction] = [
    ScalarFunction("pg_inet_and", 2) { a, _ throws(SQLError) in try combine(a, "AND") { $0 & $1 } },
    ScalarFunction("pg_inet_or", 2) { a, _ throws(SQLError) in try combine(a, "OR") { $0 | $1 } },
    part("not") { NetworkAddress(bytes: $0.bytes.map { ~$0 }, prefixLength: $0.prefixLength).stored },
    ScalarFunction("pg_bytes_and", 2) { a, _ in .blob(zip(a.blob(0), a.blob(1)).map { $0 & $1 }) },
    ScalarFunction("pg_bytes_or", 2) { a, _ in .blob(zip(a.blob(0), a.blob(1)).map { $0 | $1 }) },
    ScalarFunction("pg_bytes_not", 1) { a, _ in .blob(a.blob(0).map { ~$0 }) },
    ScalarFunction("pg_inet_add", 2) { a, _ throws(SQLError) in
      var address = try address(a)
      let (number, distance) = (Self.number(address.bytes), UInt128(a.integer(1).magnitude))
      let isSum = a.integer(1) >= 0
      let greatest = address.isIPv4 ? UInt128(UInt32.max) : .max
      guard isSum ? greatest - number >= distance : number >= distance else {
        throw SQLError(.numericValueOutOfRange, "result is out of range")
      }
      var result = isSum ? number + distance : number - distance
      for place in address.bytes.indices.reversed() {
        address.bytes[place] = UInt8(truncatingIfNeeded: result)
        result >>= 8
      }
      return address.stored
    },
    ScalarFunction("pg_inet_distance", 2) { a, _ throws(SQLError) in
      let (left, right) = (try address(a), try address(a, 1))
      guard left.bytes.count == right.bytes.count else {
        throw SQLError(.invalidParameterValue, "cannot subtract inet values of different sizes")
      }
      let (one, other) = (number(left.bytes), number(right.bytes))
      let distance = one >= other ? one - other : other - one
      guard distance <= UInt128(Int64.max) else {
        throw SQLError(.numericValueOutOfRange, "result is out of range")
      }
      return .integer(one >= other ? Int64(distance) : -Int64(distance))
    },
  ]
}
