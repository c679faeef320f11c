import SQLTypes

/// The functions of texts and bytes that begin at feature level 29.
enum StringFunctions {
  static let all =
    texts + digests
    + MySQLFunction.table(
      """
      lengthb b>i length($1)
      regexp,regexp_like css>i mysql_regexp('like', $1, $2, $3)
      regexp_replace csss>s mysql_regexp('replace', $1, $2, $3, $4)
      regexp_substr css>s mysql_regexp('substr', $1, $2, $3)
      regexp_instr css>i mysql_regexp('instr', $1, $2, $3)
      """)

  private static let texts: [MySQLFunction] = [
    MySQLFunction("substring_index", "ssi>s") { a in
      guard !a.text(1).isEmpty else { return .text("") }
      let (parts, count) = (TextFunctions.split(a.text(0), a.text(1)), a.wrapped(2))
      return .text((count < 0 ? parts.suffix(-count) : parts.prefix(count)).joined(separator: a.text(1)))
    },
    MySQLFunction("locate", "css|i>i") { a in
      let texts = a.collation.alike([a.text(1), a.text(2)])
      let (skipped, text) = (a.small(3, or: 1) - 1, texts[1].unicodeScalars)
      guard a.count < 4 || (0..<text.count).contains(skipped) else { return .integer(0) }
      let place = TextFunctions.position(of: texts[0], in: String(text.dropFirst(skipped)))
      return StoredValue(place == 0 ? 0 : place + skipped)
    },
    MySQLFunction("find_in_set", "css>i") { a in
      let texts = a.collation.alike([a.text(1), a.text(2)])
      return StoredValue(texts[1].isEmpty ? 0 : (TextFunctions.split(texts[1], ",").firstIndex(of: texts[0]) ?? -1) + 1)
    },
    // A text or bytes, and a character set.
    MySQLFunction("_recode", "vt>t") { a in
      let repertoire = Repertoire(characterSet: a.text(3))
      var text = a.value(0).text(a.context)
      if case .blob(let bytes) = a[0] {
        text =
          [.latin1, .ascii].contains(repertoire)
          ? MySQLLatin1.text(bytes) : String(validating: bytes, as: UTF8.self) ?? ColumnFit.repaired(bytes)
      }
      return .text(repertoire.replacingMissing(in: text) ?? text)
    },
    MySQLFunction("make_set", "ns*s>s", acceptsNull: true) { a in
      let bits = a.bits(0)
      let chosen = a.values.dropFirst().enumerated().filter { bits >> $0.offset & 1 == 1 }
      return a[0].isNull ? .null : .text(chosen.compactMap(\.element.textValue).joined(separator: ","))
    },
    MySQLFunction("export_set", "nss|si>s") { a in
      let (bits, count) = (a.bits(0), a.count > 4 && (0..<64).contains(a.wrapped(4)) ? a.wrapped(4) : 64)
      let parts = (0..<count).map { (place: Int) in a.text(bits >> place & 1 == 1 ? 1 : 2) }
      return .text(parts.joined(separator: a.count > 3 ? a.text(3) : ","))
    },
    MySQLFunction("chr", "i>t") { a throws(SQLError) in
      StoredValue(
        String(validating: try MySQLFunction.call("char", a.values, a.context).blobValue ?? [], as: UTF8.self))
    },
    // The result of GROUP_CONCAT, its greatest length in bytes, and whether more is an error.
    MySQLFunction("_cut", "tii>t") { a throws(SQLError) in
      var room = a.small(1)
      guard a.text(0).utf8.count > room else { return a[0] }
      let error = SQLError(mysql: 1260, "A row was cut by GROUP_CONCAT()")
      guard a.integer(2) == 0 else { throw error }
      a.context.warn?(error)
      let kept = a.text(0).unicodeScalars.prefix {
        room -= UTF8.width($0)
        return room >= 0
      }
      return StoredValue(scalars: kept)
    },
    // A pattern of LIKE and its escape character, which stands for itself at the end. From feature level 29 on.
    MySQLFunction("_closed_pattern", "st>s") { a in
      let count = a.text(0).unicodeScalars.reversed().prefix { [$0] == a.scalars(1) }.count
      return count.isMultiple(of: 2) ? a[0] : .text(a.text(0) + a.text(1))
    },
    MySQLFunction("soundex", "t>t") { a in .text(soundex(a.scalars(0))) },
    MySQLFunction("natural_sort_key", "t>t") { a in .text(naturalSortKey(a.text(0))) },
  ]

  /// Unlike the usual Soundex, it has no greatest length, and vowels do not separate equal codes.
  private static func soundex(_ text: [Unicode.Scalar]) -> String {
    let codes = Array("01230120022455012623010202")
    func code(_ letter: Unicode.Scalar) -> Character { letter.isASCII ? codes[Int(letter.value | 0x20) - 0x61] : "0" }
    let letters = text.filter { $0.value >= 0xc0 || $0.isASCII && $0.properties.isAlphabetic }
    guard let first = letters.first else { return "" }
    var digits = [code(first)]
    for next in letters.map(code) where next != "0" && next != digits.last { digits.append(next) }
    digits += repeatElement("0", count: max(0, 4 - digits.count))
    return (first.isASCII ? String(first).uppercased() : String(first)) + String(digits.dropFirst())
  }

  /// Each number loses its leading zeros, and gets a prefix that sorts by its length.
  private static func naturalSortKey(_ text: String) -> String {
    var (key, rest) = ([UInt8](), Array(text.utf8)[...])
    while !rest.isEmpty {
      let written = rest.takeDigits()
      guard !written.isEmpty else {
        key.append(rest.removeFirst())
        continue
      }
      let digits = written.suffix(max(1, written.drop { $0 == 0x30 }.count))
      let length = digits.count - 1
      let prefix =
        length < 27
        ? String(repeating: "9", count: length / 9) + String(length % 9) : "9990" + naturalSortKey(String(length))
      key += Array(prefix.utf8) + digits
    }
    return String(decoding: key, as: UTF8.self)
  }

  /// With two arguments, the first is the checksum of the preceding bytes.
  private static func checksum(_ kind: CyclicChecksum) -> [MySQLFunction] {
    ["b>i", "ib>i"].map { signature in
      MySQLFunction("\(kind)", signature) { a in
        StoredValue(kind.of(a.bytes(a.count - 1), after: UInt32(truncatingIfNeeded: a.count > 1 ? a.integer(0) : 0)))
      }
    }
  }

  private static let digests: [MySQLFunction] =
    checksum(.crc32) + checksum(.crc32c) + [
      MySQLFunction("sha2", "bi>t", acceptsNull: true) { a in
        let (bytes, bits) = (a.bytes(0), a.integer(1))
        guard !a[0].isNull, [0, 224, 256, 384, 512].contains(bits) else { return .null }
        return .text(
          ByteaText.hexadecimal(
            bits > 256 ? Digest.sha512(bytes, is384: bits == 384) : Digest.sha256(bytes, is224: bits == 224)))
      },
      MySQLFunction("password", "b>t", acceptsNull: true) { a in
        .text(a.bytes(0).isEmpty ? "" : "*" + ByteaText.hexadecimal(Digest.sha1(Digest.sha1(a.bytes(0)))).uppercased())
      },
    ]
}
