import SQLTypes

/// Chooses different names for the columns, or for the indexes, of one table.
struct MySQLNames {
  private var taken = Set(
    texts: ["PRIMARY", "GEN_CLUST_INDEX", "FTS_DOC_ID", "FTS_DOC_ID_INDEX", "DB_ROW_ID", "DB_TRX_ID", "DB_ROLL_PTR"]
      .map(key))

  /// The wanted name, quoted. It gets the number as a suffix if MySQL would take it for an earlier or a reserved name.
  mutating func take(_ wanted: String, number: Int) -> String {
    var (name, suffix) = (Self.identifier(wanted, suffix: nil), String(number))
    while !taken.insert(Self.key(name)).inserted {
      name = Self.identifier(wanted, suffix: suffix)
      suffix = "\(number)_\(suffix)"
    }
    return name.quoted(with: "`")
  }

  /// Equal for all names that MySQL takes for the same, and for some more.
  private static func key(_ name: String) -> String { FoldedText.letters(FoldedText.letters(name).lowercased()) }

  /// See `MySQLTable.identifier`.
  static func identifier(_ wanted: String, suffix: String?) -> String {
    let plain = shortened(wanted, leaving: 0)
    if suffix == nil, plain == wanted, !plain.isEmpty { return wanted }
    let ending = "_" + (suffix ?? ByteaText.hexadecimal(Array(Digest.md5(Array(wanted.utf8)).prefix(4))))
    return shortened(wanted, leaving: ending.utf8.count) + ending
  }

  /// Replaces what MySQL refuses in a name. A table's name is also that of a file, in which a special character takes five bytes.
  private static func shortened(_ name: String, leaving room: Int) -> String {
    var (kept, characters, fileBytes) = (String.UnicodeScalarView(), room, room)
    for scalar in name.unicodeScalars {
      // MySQL's own names begin with these signs.
      let isRefused = scalar.value == 0 || scalar.value > 0xFFFF || kept.isEmpty && (scalar == "#" || scalar == "!")
      let isPlain = scalar.isASCII && (scalar.properties.isAlphabetic || ("0"..."9").contains(scalar) || scalar == "_")
      (characters, fileBytes) = (characters + 1, fileBytes + (isPlain ? 1 : 5))
      guard characters <= 64, fileBytes <= 200 else { break }
      kept.append(isRefused ? "_" : scalar)
    }
    while kept.last?.properties.isWhitespace == true { kept.removeLast() }
    return String(kept)
  }
}
