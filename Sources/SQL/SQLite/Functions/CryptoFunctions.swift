import CCrypt
import SQLTypes

/// Digests and random bytes, as in pgcrypto.
enum CryptoFunctions {
  /// A hash of a password cannot be cancelled. This takes seconds.
  private static let maximumCost = 16

  static let all: [ScalarFunction] = [
    ScalarFunction("pg_digest", 2) { a, _ throws(SQLError) in .blob(try algorithm(a.text(1)).hash(a.blob(0))) },
    // RFC 2104.
    ScalarFunction("pg_hmac", 3) { a, _ throws(SQLError) in
      let (hash, blockBytes) = try algorithm(a.text(2))
      var key = a.blob(1).count > blockBytes ? hash(a.blob(1)) : a.blob(1)
      key += repeatElement(0, count: blockBytes - key.count)
      return .blob(hash(key.map { $0 ^ 0x5c } + hash(key.map { $0 ^ 0x36 } + a.blob(0))))
    },
    // For `ctid` and `xmin`: 63 bits.
    ScalarFunction("pg_row_hash", -1, isStrict: false) { a, _ in
      .integer(
        Digest.md5(RowCodec.encode((0..<a.count).map { a[$0] })).prefix(8).reduce(0) { $0 << 8 | Int64($1) } & .max)
    },
    ScalarFunction("pg_random_bytes", 1, isDeterministic: false) { a, _ throws(SQLError) in
      guard (1...1024).contains(a.integer(0)) else {
        throw SQLError(SQLState(rawValue: "39000"), "Length not in range")
      }
      return .blob((0..<a.integer(0)).map { _ in UInt8.random(in: 0...255) })
    },
    ScalarFunction("pg_gen_salt", 2, isDeterministic: false) { a, _ throws(SQLError) in
      let count = UInt(clamping: a.integer(1))
      let kinds: [String: (prefix: String, count: UInt)] = [
        "bf": ("$2a$", 6), "md5": ("$1$", 0), "des": ("", 0), "xdes": ("_", 725),
      ]
      var salt = [CChar](repeating: 0, count: Int(CRYPT_GENSALT_OUTPUT_SIZE))
      guard let kind = kinds[a.text(0).lowercased()], a.integer(1) >= 0,
        crypt_gensalt_rn(kind.prefix, count == 0 ? kind.count : count, nil, 0, &salt, Int32(salt.count)) != nil
      else { throw SQLError(.invalidParameterValue, "gen_salt: unknown algorithm, or a wrong number of rounds") }
      return .text(String(decoding: salt.prefix { $0 != 0 }.map(UInt8.init(truncatingIfNeeded:)), as: UTF8.self))
    },
    ScalarFunction("pg_crypt", 2) { a, _ throws(SQLError) in
      let (salt, invalid) = (a.text(1), SQLError(.invalidParameterValue, "invalid salt"))
      guard !salt.hasPrefix("$") || salt.hasPrefix("$1$") || salt.hasPrefix("$2") else { throw invalid }
      guard !salt.hasPrefix("$2") || Int(salt.dropFirst(4).prefix(2)) ?? 0 <= maximumCost else {
        throw SQLError(.programLimitExceeded, "crypt takes a cost of at most \(maximumCost)")
      }
      var work = [UInt8](repeating: 0, count: MemoryLayout<crypt_data>.size)
      let hash = work.withUnsafeMutableBytes {
        crypt_rn(a.text(0), salt, $0.baseAddress, Int32($0.count)).map { String(cString: $0) }
      }
      guard let hash else { throw invalid }
      return .text(hash)
    },
  ]

  private static func algorithm(_ name: String) throws(SQLError) -> (hash: ([UInt8]) -> [UInt8], blockBytes: Int) {
    switch name.lowercased() {
    case "md5": (Digest.md5, 64)
    case "sha1": (Digest.sha1, 64)
    case "sha224": ({ Digest.sha256($0, is224: true) }, 64)
    case "sha256": ({ Digest.sha256($0) }, 64)
    case "sha384": ({ Digest.sha512($0, is384: true) }, 128)
    case "sha512": ({ Digest.sha512($0) }, 128)
    default: throw SQLError(.invalidParameterValue, "Cannot use \"\(name)\": No such hash algorithm")
    }
  }
}
