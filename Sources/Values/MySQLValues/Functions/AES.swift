/// AES-128 (FIPS 197) as AES_ENCRYPT uses it: ECB mode, PKCS #7 padding, and a key that is folded into 16 bytes.
struct AES {
  private var roundKeys = [UInt8](repeating: 0, count: 16)

  init(key: [UInt8]) {
    for (place, byte) in key.enumerated() { roundKeys[place % 16] ^= byte }
    var constant: UInt8 = 1
    while roundKeys.count < 176 {
      var word = Array(roundKeys.suffix(4))
      if roundKeys.count % 16 == 0 {
        word = [1, 2, 3, 0].map { Self.box[Int(word[$0])] }
        word[0] ^= constant
        constant = Self.product(constant, 2)
      }
      for byte in word { roundKeys.append(byte ^ roundKeys[roundKeys.count - 16]) }
    }
  }

  func encrypt(_ plain: [UInt8]) -> [UInt8] {
    let padding = 16 - plain.count % 16
    var state = addingKey(0, to: plain + repeatElement(UInt8(padding), count: padding))
    for round in 1...10 {
      state = Self.substituted(state, by: Self.box, stride: 5)
      state = addingKey(round, to: round < 10 ? Self.mixed(state, by: [2, 3, 1, 1]) : state)
    }
    return state
  }

  /// nil if the length or the padding is wrong.
  func decrypt(_ cipher: [UInt8]) -> [UInt8]? {
    guard cipher.count % 16 == 0 else { return nil }
    var state = addingKey(10, to: cipher)
    for round in (0..<10).reversed() {
      state = addingKey(round, to: Self.substituted(state, by: Self.inverseBox, stride: 13))
      if round > 0 { state = Self.mixed(state, by: [14, 11, 13, 9]) }
    }
    guard let padding = state.last, (1...16).contains(padding), state.suffix(Int(padding)).allSatisfy({ $0 == padding })
    else { return nil }
    return state.dropLast(Int(padding))
  }

  private func addingKey(_ round: Int, to state: [UInt8]) -> [UInt8] {
    state.indices.map { state[$0] ^ roundKeys[round * 16 + $0 % 16] }
  }

  /// SubBytes and ShiftRows, which takes every fifth byte of a block. Its inverse takes every thirteenth.
  private static func substituted(_ state: [UInt8], by box: [UInt8], stride: Int) -> [UInt8] {
    state.indices.map { (place: Int) in
      let source: Int = place / 16 * 16 + place * stride % 16
      return box[Int(state[source])]
    }
  }

  /// MixColumns.
  private static func mixed(_ state: [UInt8], by factors: [UInt8]) -> [UInt8] {
    state.indices.map { (place: Int) in
      let column = place - place % 4
      var sum: UInt8 = 0
      for row in 0..<4 { sum ^= product(state[column + (place + row) % 4], factors[row]) }
      return sum
    }
  }

  /// Multiplication in GF(2^8).
  private static func product(_ left: UInt8, _ right: UInt8) -> UInt8 {
    var (sum, left, right) = (UInt8(0), left, right)
    while right != 0 {
      if right & 1 == 1 { sum ^= left }
      let carry: UInt8 = (left >> 7) * 0x1b
      (left, right) = (left << 1 ^ carry, right >> 1)
    }
    return sum
  }

  private static let box = (UInt8.min...UInt8.max).map { (byte: UInt8) -> UInt8 in
    let inverse = (UInt8.min...UInt8.max).first { product($0, byte) == 1 } ?? 0
    var sum: UInt8 = 0x63
    for count in UInt8(0)...4 { sum ^= inverse << count | inverse >> (8 - count) }
    return sum
  }
  private static let inverseBox = (UInt8.min...UInt8.max).sorted { box[Int($0)] < box[Int($1)] }
}
