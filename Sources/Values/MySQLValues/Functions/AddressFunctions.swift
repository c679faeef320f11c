import SQLTypes

/// The functions of IP addresses that begin at feature level 29.
enum AddressFunctions {
  static let all: [MySQLFunction] = [
    // In a short form such as `127.1`, the last number is the last byte.
    MySQLFunction("inet_aton", "t>i") { a in
      let parts = a.text(0).split(separator: ".", omittingEmptySubsequences: false)
      var bytes = parts.compactMap { UInt8("0" + $0) }
      guard bytes.count == parts.count, parts.last?.isEmpty == false else { return .null }
      bytes.insert(contentsOf: repeatElement(0, count: max(0, 4 - bytes.count)), at: bytes.count - 1)
      return .integer(bytes.reduce(0) { $0 << 8 | Int64($1) })
    },
    MySQLFunction("inet6_aton", "t>b") { a in bytes(a.text(0)).map { .blob($0) } ?? .null },
    MySQLFunction("inet6_ntoa", "v>t") { a in
      guard case .blob(let bytes) = a[0], bytes.count == 4 || bytes.count == 16 else { return .null }
      let text = NetworkAddress(bytes: bytes, prefixLength: bytes.count * 8).host
      // MariaDB also abbreviates a single group of zeros.
      let groups = text.split(separator: ":").map(String.init)
      guard groups.count == 8, let zero = groups.firstIndex(of: "0") else { return .text(text) }
      return .text(groups[..<zero].joined(separator: ":") + "::" + groups[(zero + 1)...].joined(separator: ":"))
    },
    MySQLFunction("is_ipv4", "t>i", acceptsNull: true) { a in .boolean(bytes(a.text(0))?.count == 4) },
    MySQLFunction("is_ipv6", "t>i", acceptsNull: true) { a in .boolean(bytes(a.text(0))?.count == 16) },
    MySQLFunction("is_ipv4_compat", "v>i", acceptsNull: true) { a in
      .boolean(embeddedIPv4(a[0], behind: 0).map { [0, 0, 0, 1].lexicographicallyPrecedes($0) } ?? false)
    },
    MySQLFunction("is_ipv4_mapped", "v>i", acceptsNull: true) { a in .boolean(embeddedIPv4(a[0], behind: 0xff) != nil)
    },
  ]

  private static func bytes(_ text: String) -> [UInt8]? {
    guard text.allSatisfy({ $0.isHexDigit || $0 == ":" || $0 == "." }) else { return nil }
    let numbers = (text.split(separator: ":").last ?? "").split(separator: ".", omittingEmptySubsequences: false)
    let isDotted = numbers.count == 4 && numbers.allSatisfy { (1...3).contains($0.count) }
    return isDotted || numbers.count == 1 && text.contains(":") ? NetworkAddress(text, isNetwork: false)?.bytes : nil
  }

  /// The last four bytes of an IPv6 address that begins with ten zeros and twice this byte.
  private static func embeddedIPv4(_ address: StoredValue, behind mark: UInt8) -> [UInt8]? {
    let all = if case .blob(let all) = address { all } else { address.textValue.flatMap(bytes) ?? [] }
    return all.count == 16 && all.starts(with: repeatElement(0, count: 10) + [mark, mark]) ? all.suffix(4) : nil
  }
}
