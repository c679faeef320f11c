/// An address of IPv4 or IPv6 with the length of its network's prefix: `inet` and `cidr`.
///
/// Stored as bytes that sort like the addresses: the family, the network, the prefix length, then the whole address if it
/// has bits beyond the network.
package struct NetworkAddress: Sendable, Hashable {
  /// 4 or 16 bytes.
  package var bytes: [UInt8]
  package var prefixLength: Int

  package init(bytes: [UInt8], prefixLength: Int) {
    self.bytes = bytes
    self.prefixLength = prefixLength
  }

  package var isIPv4: Bool { bytes.count == 4 }
  package var bitCount: Int { bytes.count * 8 }

  /// The mask of a prefix, in bytes.
  package static func mask(_ length: Int, count: Int) -> [UInt8] {
    (0..<count).map { place in
      let bits = min(max(length - place * 8, 0), 8)
      return bits == 0 ? 0 : 0xff << UInt8(8 - bits)
    }
  }

  private var mask: [UInt8] { Self.mask(prefixLength, count: bytes.count) }

  /// The address with the bits beyond the prefix cleared.
  package var network: NetworkAddress {
    NetworkAddress(bytes: zip(bytes, mask).map { $0 & $1 }, prefixLength: prefixLength)
  }

  /// The address with the bits beyond the prefix set.
  package var broadcast: NetworkAddress {
    NetworkAddress(bytes: zip(bytes, mask).map { $0 | ~$1 }, prefixLength: prefixLength)
  }

  /// Whether the other one's network is this one's, or a part of it.
  package func contains(_ other: NetworkAddress) -> Bool {
    guard bytes.count == other.bytes.count, prefixLength <= other.prefixLength else { return false }
    return zip(zip(bytes, other.bytes), mask).allSatisfy { $0.0 & $1 == $0.1 & $1 }
  }

  package var stored: StoredValue {
    let network = network.bytes
    return .blob([isIPv4 ? 4 : 6] + network + [UInt8(prefixLength)] + (network == bytes ? [] : bytes))
  }

  package init?(stored: [UInt8]) {
    let count = stored.first == 4 ? 4 : 16
    guard stored.count == count + 2 || stored.count == 2 * count + 2 else { return nil }
    bytes = Array(stored.count == count + 2 ? stored[1...count] : stored[(count + 2)...])
    prefixLength = Int(stored[count + 1])
  }

  // MARK: Text

  /// Reads an address. A `cidr` may leave out bytes and the prefix length.
  package init?(_ text: String, isNetwork: Bool) {
    let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    var length: Int?
    if parts.count == 2 {
      guard parts[1].utf8.count <= 3, parts[1].utf8.allSatisfy(isDigit), let bits = Int(parts[1]) else { return nil }
      length = bits
    }
    if parts[0].contains(":") {
      guard let address = Self.readIPv6(parts[0]), length ?? 0 <= 128 else { return nil }
      self.init(bytes: address, prefixLength: length ?? 128)
      return
    }
    guard var address = Self.readIPv4(parts[0]), length ?? 0 <= 32 else { return nil }
    let given = address.count
    if length == nil, given < 4 {
      guard isNetwork else { return nil }
      // The classes of the time before CIDR.
      let byClass = address[0] >= 240 ? 32 : address[0] >= 224 ? 8 : address[0] >= 192 ? 24 : address[0] >= 128 ? 16 : 8
      length = max(byClass, given * 8)
    }
    while address.count < 4 { address.append(0) }
    self.init(bytes: address, prefixLength: length ?? 32)
  }

  /// One to four bytes.
  private static func readIPv4(_ text: Substring) -> [UInt8]? {
    let parts = text.split(separator: ".", omittingEmptySubsequences: false)
    guard (1...4).contains(parts.count) else { return nil }
    var bytes: [UInt8] = []
    for part in parts {
      guard (1...3).contains(part.utf8.count), part.utf8.allSatisfy(isDigit), let byte = UInt8(part) else { return nil }
      bytes.append(byte)
    }
    return bytes
  }

  private static func readIPv6(_ text: Substring) -> [UInt8]? {
    func words(_ text: Substring, mayEndInIPv4: Bool) -> [UInt8]? {
      if text.isEmpty { return [] }
      let parts = text.split(separator: ":", omittingEmptySubsequences: false)
      var bytes: [UInt8] = []
      for (place, part) in parts.enumerated() {
        if mayEndInIPv4, place == parts.count - 1, part.contains(".") {
          guard let tail = readIPv4(part), tail.count == 4 else { return nil }
          bytes += tail
        } else {
          guard (1...4).contains(part.utf8.count), let word = UInt16(part, radix: 16), part.first != "+" else {
            return nil
          }
          bytes += [UInt8(word >> 8), UInt8(word & 0xff)]
        }
      }
      return bytes
    }
    guard let gap = text.utf8Range(of: "::") else {
      guard let bytes = words(text, mayEndInIPv4: true), bytes.count == 16 else { return nil }
      return bytes
    }
    guard let head = words(text[..<gap.lowerBound], mayEndInIPv4: false),
      let tail = words(text[gap.upperBound...], mayEndInIPv4: true), head.count + tail.count <= 14
    else { return nil }
    return head + [UInt8](repeating: 0, count: 16 - head.count - tail.count) + tail
  }

  /// The address without its prefix length.
  package var host: String {
    if isIPv4 { return bytes.map { String($0) }.joined(separator: ".") }
    let words = (0..<8).map { UInt16(bytes[2 * $0]) << 8 | UInt16(bytes[2 * $0 + 1]) }
    // The first of the longest runs of zeros becomes `::`.
    var best = 0..<0
    var start = 0
    while start < 8 {
      var end = start
      while end < 8, words[end] == 0 { end += 1 }
      if end - start > best.count, end - start > 1 { best = start..<end }
      start = max(end, start + 1)
    }
    let holdsIPv4 = best.lowerBound == 0 && (best.count == 6 || best.count == 5 && words[5] == 0xffff)
    let count = holdsIPv4 ? 6 : 8
    var text = ""
    var place = 0
    while place < count {
      if !best.isEmpty, place == best.lowerBound {
        text += "::"
        place = best.upperBound
        continue
      }
      if !text.isEmpty, !text.hasSuffix(":") { text += ":" }
      text += String(words[place], radix: 16)
      place += 1
    }
    guard holdsIPv4 else { return text }
    return text + (text.hasSuffix(":") ? "" : ":") + bytes[12...].map { String($0) }.joined(separator: ".")
  }

  /// With the prefix length, unless it is the whole address of an `inet`.
  package func text(isNetwork: Bool) -> String {
    !isNetwork && prefixLength == bitCount ? host : "\(host)/\(prefixLength)"
  }
}

extension Substring {
  /// The first place of an ASCII text.
  fileprivate func utf8Range(of text: String) -> Range<Index>? {
    var place = startIndex
    while place < endIndex {
      if self[place...].hasPrefix(text) { return place..<index(place, offsetBy: text.count) }
      formIndex(after: &place)
    }
    return nil
  }
}

/// `inet`, and `cidr`, whose values are networks.
struct AddressForm: TypeForm {
  let isNetwork: Bool

  private var name: String { isNetwork ? "cidr" : "inet" }
  var storedType: SQLType { .bytea }

  func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    guard let address = NetworkAddress(text, isNetwork: isNetwork) else {
      throw SQLError(.invalidTextRepresentation, "invalid input syntax for type \(name): \"\(text)\"")
    }
    if isNetwork, address.network != address {
      throw SQLError(
        .invalidTextRepresentation, "invalid cidr value: \"\(text)\"",
        detail: "Value has bits set to right of mask.")
    }
    return address.stored
  }

  func text(_ value: StoredValue, _ context: ConversionContext) -> String {
    NetworkAddress(stored: value.blobValue ?? [])?.text(isNetwork: isNetwork) ?? ""
  }

  /// The family (2 or 3), the prefix length, whether it is a cidr, the number of bytes, and these.
  func encode(_ value: StoredValue, _ context: ConversionContext) throws(SQLError) -> [UInt8] {
    guard let address = NetworkAddress(stored: value.blobValue ?? []) else { return [] }
    return [
      address.isIPv4 ? 2 : 3, UInt8(address.prefixLength), isNetwork ? 1 : 0, UInt8(address.bytes.count),
    ] + address.bytes
  }

  func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    guard bytes.count >= 4, bytes[0] == 2 || bytes[0] == 3, bytes[3] == (bytes[0] == 2 ? 4 : 16),
      bytes.count == 4 + Int(bytes[3]), bytes[1] <= bytes[3] * 8
    else {
      throw SQLError(.invalidBinaryRepresentation, "invalid address in external \"\(name)\" value")
    }
    let address = NetworkAddress(bytes: Array(bytes[4...]), prefixLength: Int(bytes[1]))
    guard !isNetwork || address.network == address else {
      throw SQLError(
        .invalidBinaryRepresentation, "invalid external \"cidr\" value", detail: "Value has bits set to right of mask.")
    }
    return address.stored
  }
}

/// `macaddr` and `macaddr8`: hexadecimal digits, alone or in groups of equal length.
struct HardwareAddressForm: TypeForm {
  let byteCount: Int

  private var name: String { byteCount == 6 ? "macaddr" : "macaddr8" }
  var storedType: SQLType { .bytea }

  func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    let trimmed = trimSpaces(text)
    let separators = Set(trimmed.utf8.filter { !isHexadecimal($0) })
    let groups = trimmed.split(omittingEmptySubsequences: false) { !isHexadecimal($0.utf8.first ?? 0) }
    let digits = groups.joined()
    let size = groups.first?.utf8.count ?? 0
    var bytes: [UInt8] = []
    var rest = Substring(digits)
    while rest.utf8.count >= 2, let byte = UInt8(rest.prefix(2), radix: 16) {
      bytes.append(byte)
      rest = rest.dropFirst(2)
    }
    // An address of six bytes is one of eight with FF and FE in the middle.
    if byteCount == 8, bytes.count == 6 { bytes.insert(contentsOf: [0xff, 0xfe], at: 3) }
    guard rest.isEmpty, bytes.count == byteCount, separators.count <= 1, size % 2 == 0,
      groups.allSatisfy({ $0.utf8.count == size }), separators.isSubset(of: [0x3a, 0x2d, 0x2e])
    else {
      throw SQLError(.invalidTextRepresentation, "invalid input syntax for type \(name): \"\(text)\"")
    }
    return .blob(bytes)
  }

  private func isHexadecimal(_ byte: UInt8) -> Bool {
    isDigit(byte) || (0x61...0x66).contains(lowercase(byte))
  }

  func text(_ value: StoredValue, _ context: ConversionContext) -> String {
    (value.blobValue ?? []).map { ByteaText.hexadecimal([$0]) }.joined(separator: ":")
  }

  func encode(_ value: StoredValue, _ context: ConversionContext) throws(SQLError) -> [UInt8] { value.blobValue ?? [] }

  func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    guard bytes.count == byteCount else { throw BinaryFormat.invalid }
    return .blob(bytes)
  }
}
