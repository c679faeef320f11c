import BinaryCoding
import SQLTypes

extension MySQLFunction {
  static let texts =
    parts + searches + encodings
    + table(
      """
      lower,lcase t>t pg_lower($1)
      upper,ucase t>t pg_upper($1)
      char_length,character_length s>i pg_length($1)
      length,octet_length b>i length($1)
      bit_length b>i (8 * length($1))
      left si>s pg_left($1, max(0, min($2, 2147483647)))
      right si>s pg_right($1, max(0, min($2, 2147483647)))
      ltrim s>s pg_ltrim($1)
      rtrim s>s pg_rtrim($1)
      replace sss>s pg_replace($1, $2, $3)
      reverse s>s pg_reverse($1)
      repeat si>s pg_repeat($1, min($2, 2147483647))
      space i>t pg_repeat(' ', min($1, 2147483647))
      md5 b>t pg_md5($1)
      hex b>t (CASE WHEN $1 IS NOT NULL THEN hex($1) END)
      """)

  private static func pad(_ name: String, onLeft: Bool) -> MySQLFunction {
    MySQLFunction(name, "si|s>s") { a throws(SQLError) in
      let (length, fill) = (a.small(1), a.count > 2 ? a.text(2) : " ")
      guard (0...1 << 24).contains(length), !fill.isEmpty || length <= a.scalars(0).count else { return .null }
      return .text(try TextFunctions.pad(a.text(0), Int64(length), with: fill, onLeft: onLeft))
    }
  }

  private static let parts: [MySQLFunction] = [
    pad("lpad", onLeft: true), pad("rpad", onLeft: false),
    MySQLFunction("concat", "s*s>s") { a in .text(a.values.compactMap(\.textValue).joined()) },
    MySQLFunction("concat_ws", "ss*s>s", acceptsNull: true) { a in
      a[0].isNull ? .null : .text(a.values.dropFirst().compactMap(\.textValue).joined(separator: a.text(0)))
    },
    MySQLFunction("substring,substr,mid", "si|i>s") { a in
      let (text, place) = (a.scalars(0), a.small(1))
      let start = place > 0 ? place - 1 : text.count + place
      return StoredValue(scalars: start < 0 ? [] : text.dropFirst(start).prefix(max(0, a.small(2, or: .max))))
    },
    MySQLFunction("insert", "siis>s") { a in
      let (text, start, count) = (a.scalars(0), a.small(1) - 1, a.small(2))
      guard text.indices.contains(start) else { return a[0] }
      return StoredValue(
        scalars: [text[..<start], a.scalars(3)[...], text.dropFirst(count < 0 ? text.count : start + count)].joined())
    },
    // The third argument is `leading`, `trailing` or `both`.
    MySQLFunction("trim", "sst>s") { a in
      var text = a.scalars(0)[...]
      let part = a.scalars(1)[...]
      while !part.isEmpty, a.text(2) != "trailing", text.starts(with: part) { text.removeFirst(part.count) }
      while !part.isEmpty, a.text(2) != "leading", text.suffix(part.count) == part { text.removeLast(part.count) }
      return StoredValue(scalars: text)
    },
    MySQLFunction("elt", "is*s>s", acceptsNull: true) { a in a.small(0) > 0 ? a[a.small(0)] : .null },
    MySQLFunction("quote", "s>s", acceptsNull: true) { a in
      let escapes: [Unicode.Scalar: String] = ["'": "\\'", "\\": "\\\\", "\0": "\\0", "\u{1a}": "\\Z"]
      return .text(a[0].isNull ? "NULL" : "'" + a.scalars(0).map { escapes[$0] ?? String($0) }.joined() + "'")
    },
    // GROUP_CONCAT with DISTINCT, from an array.
    MySQLFunction("_join_distinct", "itt>t") { a throws(SQLError) in
      var seen: Set<[UInt8]> = []
      let texts = try ArrayText.parse(a.text(1)).texts.compactMap { $0 }.filter {
        seen.insert(Array(a.collation.key($0).utf8)).inserted
      }
      return texts.isEmpty ? .null : .text(texts.joined(separator: a.text(2)))
    },
    // The same with a key for each value (or no keys, to keep duplicates), an offset and a count.
    MySQLFunction("_join_part", "ittt|ii>t") { a throws(SQLError) in
      var seen: Set<[UInt8]> = []
      let keys = try ArrayText.parse(a.text(3)).texts.map { Array(a.collation.key($0 ?? "").utf8) }
      let texts = try ArrayText.parse(a.text(1)).texts.enumerated().compactMap { place, text in
        text != nil && (place >= keys.count || seen.insert(keys[place]).inserted) ? text : nil
      }
      let part = texts.dropFirst(max(0, a.small(4))).prefix(max(0, a.small(5, or: .max)))
      return texts.isEmpty ? .null : .text(part.joined(separator: a.text(2)))
    },
    // The number of a value of ENUM or SET.
    MySQLFunction("_label_number", "tt>i") { a in
      StoredValue(MySQLType(encoded: a.text(1))?.number(ofLabels: a.text(0)))
    },
  ]

  private static let searches: [MySQLFunction] = [
    MySQLFunction("like", "css|t>i") { a throws(SQLError) in
      var pattern = a.count > 3 ? try LikePattern.replacingEscape(a.text(2), a.text(3)) : a.text(2)
      if pattern.utf8.reversed().prefix(while: { $0 == 0x5c }).count % 2 == 1 { pattern += "\\" }
      let texts = a.collation.alike([pattern, a.text(1)])
      return .boolean(try LikePattern(texts[0]).matches(texts[1]))
    },
    MySQLFunction("instr", "css>i") { a in
      let texts = a.collation.alike([a.text(1), a.text(2)])
      return StoredValue(TextFunctions.position(of: texts[1], in: texts[0]))
    },
    // The last argument says whether the texts are decimals.
    MySQLFunction("_nullif", "cssi>s", acceptsNull: true) { a in
      if a[1].isNull || a[2].isNull { return a[1] }
      guard a.integer(3) == 0 else { return a.decimal(1) == a.decimal(2) ? .null : a[1] }
      return a.collation.key(a.text(1)).utf8.elementsEqual(a.collation.key(a.text(2)).utf8) ? .null : a[1]
    },
    // A text that is compared with a UUID; NULL if it is none.
    MySQLFunction("_text_uuid", "t>b") { a in MySQLValue.uuid(a.text(0)) ?? .null },
    // The same for bytes, and for texts before feature level 29.
    MySQLFunction("_uuid", "t>b") { a in
      let bytes = a.bytes(0).count == 16 ? a.bytes(0) : try? ByteaText.parseUUID(a.text(0))
      return bytes.map { StoredValue.blob($0).convertingUUID(to: .mysqlUUID) } ?? .null
    },
    MySQLFunction("strcmp", "css>i") { a in
      let (left, right) = (a.collation.key(a.text(1)).utf8, a.collation.key(a.text(2)).utf8)
      return .integer(left.elementsEqual(right) ? 0 : left.lexicographicallyPrecedes(right) ? -1 : 1)
    },
    // The query, whether it is in boolean mode, and the columns.
    MySQLFunction("match", "tit*t>f", acceptsNull: true) { a in
      .real(
        WordSearch(a.text(0), isBoolean: a.integer(1) != 0).score(
          a.values.dropFirst(2).compactMap(\.textValue)))
    },
  ]

  private static let encodings: [MySQLFunction] = [
    // Functions for texts work on bytes as characters below 256.
    MySQLFunction("_characters", "b>t") { a in StoredValue(scalars: a.bytes(0).map { Unicode.Scalar($0) }) },
    MySQLFunction("_bytes", "t>b") { a in .blob(a.text(0).unicodeScalars.map { UInt8(truncatingIfNeeded: $0.value) }) },
    MySQLFunction("_latin1_text", "b>t") { a in .text(MySQLLatin1.text(a.bytes(0))) },
    // Bytes as a text. If they are not UTF-8, the second argument chooses between an error and NULL.
    MySQLFunction("_text", "bi>t") { a throws(SQLError) in
      let text = String(validating: a.bytes(0), as: UTF8.self)
      guard text != nil || a.integer(1) == 0 else { throw SQLError(invalidUTF8: a.bytes(0)) }
      return StoredValue(text)
    },
    MySQLFunction("ascii", "b>i") { a in StoredValue(a.bytes(0).first ?? 0) },
    MySQLFunction("ord", "t>i") { a in
      StoredValue(String(a.text(0).unicodeScalars.prefix(1)).utf8.reduce(0) { $0 << 8 | Int($1) })
    },
    MySQLFunction("char", "i*i>b", acceptsNull: true) { a in
      .blob(
        a.values.compactMap(\.integerValue).flatMap { code in
          let bytes = withUnsafeBytes(of: UInt32(truncatingIfNeeded: code).bigEndian, Array.init)
          return bytes.dropLast().drop { $0 == 0 } + bytes.suffix(1)
        })
    },
    MySQLFunction("unhex", "b>b") { a in
      let digits = a.bytes(0)
      return (try? ByteaText.parseHexadecimal(ArraySlice(digits.count % 2 == 1 ? [0x30] + digits : digits))).map {
        .blob($0)
      } ?? .null
    },
    MySQLFunction("to_base64", "b>t") { a throws(SQLError) in .text(try BinaryEncoding.encode(a.bytes(0), "base64")) },
    MySQLFunction("from_base64", "b>b") { a in Base64.decode(a.bytes(0).filter { $0 > 0x20 }).map { .blob($0) } ?? .null
    },
    MySQLFunction("sha1,sha", "b>t") { a in .text(ByteaText.hexadecimal(Digest.sha1(a.bytes(0)))) },
  ]
}

extension MySQLArguments {
  /// The text as the collation compares it, which the first argument tells.
  package var collation: TextCollation {
    integer(0) == 1 ? .folded : TextCollation(oid: UInt16(clamping: integer(0)))
  }
}

extension TextCollation {
  /// As the first argument of a function. Stored definitions have 0 for bytes and 1 for `folded`.
  package var argument: Int { self == .folded ? 1 : isFolded ? Int(oid) : 0 }
}
