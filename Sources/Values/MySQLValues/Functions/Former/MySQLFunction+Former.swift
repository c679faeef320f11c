import SQLTypes

// The functions as they were before feature level 29. Stored expressions call them, so their results must not change.
extension MySQLFunction {
  static let former =
    formerDates + formerOthers + FormerJSONFunctions.all + FormerJSONFunctions.all.map(\.readingEscapedZero)
    + ["cot", "degrees", "radians"].flatMap { table("\($0) f>f pg_float8_\($0)($1)") }
    + table(
      """
      regexp,regexp_like css>i pg_regexp_like($2, replace($3, '\\b', '\\y'), iif($1, 'i', 'c'))
      regexp_replace csss>s pg_regexp_replace($2, replace($3, '\\b', '\\y'), $4, iif($1, 'gi', 'g'))
      regexp_substr css>s coalesce(pg_regexp_substr($2, $3, 1, 1, iif($1, 'i', 'c')), substr($2 || $3, 1, 0))
      regexp_instr css>i pg_regexp_instr($2, $3, 1, 1, 0, iif($1, 'i', 'c'))
      """)

  /// A JSON function under its name with a leading `_`. The plain one takes `\u0000` for invalid, as older stored expressions expect.
  private var readingEscapedZero: MySQLFunction {
    MySQLFunction("_" + name, signature, acceptsNull: acceptsNull) { a throws(SQLError) in
      try body?(MySQLArguments(values: a.values, context: a.context, readsEscapedZero: true)) ?? .null
    }
  }

  private static let formerDates: [MySQLFunction] = [
    MySQLFunction("year", "m>i") { a in StoredValue(a.moment(0)?.year ?? 0) },
    MySQLFunction("month", "m>i") { a in StoredValue(a.moment(0)?.month ?? 0) },
    MySQLFunction("day,dayofmonth", "m>i") { a in StoredValue(a.moment(0)?.day ?? 0) },
    ofDate("quarter") { date, _ in StoredValue((date.month + 2) / 3) },
    ofDate("week", "m|i>i") { date, a in StoredValue(date.week(mode: a.small(1)).week) },
    ofDate("yearweek", "m|i>i") { date, a in
      let (year, week) = date.week(mode: a.small(1) | 2)
      return StoredValue(year * 100 + week)
    },
    ofDate("monthname", "m>t") { date, _ in .text(DateFormat("%M").text(date)) },
    ofDate("date_format", "mt>t") { date, a in .text(DateFormat(a.text(1)).text(date)) },
    MySQLFunction("time_format", "ht>t") { a in
      var date = MySQLMoment(timestamp: 0)
      date.time = abs(a.time(0))
      return .text((a.time(0) < 0 ? "-" : "") + DateFormat(a.text(1)).text(date))
    },
    // A value, an amount, its unit, and 1 or -1.
    ofDate("_add", "mtti>m") { date, a in timestamp(MySQLInterval(a)?.added(to: date)) },
    MySQLFunction("_add_to_time", "htti>h") { a in
      StoredValue(MySQLInterval(a).map { MySQLTime.clamped(a.time(0) + $0.microseconds) })
    },
    MySQLFunction("_add_to_text", "ttti>t") { a in
      guard let date = MySQLMoment(a.text(0)), !date.isZero,
        let sum = timestamp(MySQLInterval(a)?.added(to: date)).integerValue
      else { return .null }
      let result = MySQLMoment(timestamp: sum)
      return .text(date.hasTime || !MySQLInterval.isOfDays(a.text(2)) ? result.text(digits: nil) : result.dateText)
    },
    MySQLFunction("timediff", "tt>h") { a in
      switch (dated(a.text(0)), dated(a.text(1))) {
      case (let one?, let other?): return .integer(MySQLTime.clamped(one - other))
      case (nil, nil):
        guard let one = MySQLTime.read(a.text(0)), let other = MySQLTime.read(a.text(1)) else { return .null }
        return .integer(MySQLTime.clamped(one - other))
      default: return .null
      }
    },
    MySQLFunction("_add_time", "thi>t") { a in
      let amount = a.time(1) * a.integer(2).signum()
      if let date = dated(a.text(0)) { return .text(MySQLMoment(timestamp: date + amount).text(digits: nil)) }
      return StoredValue(MySQLTime.read(a.text(0)).map { MySQLTime.text(MySQLTime.clamped($0 + amount), digits: nil) })
    },
    MySQLFunction("period_add", "ii>i") { a in
      let sum = months(ofPeriod: a.small(0)) + a.small(1)
      return StoredValue(sum / 12 * 100 + sum % 12 + 1)
    },
    MySQLFunction("period_diff", "ii>i") { a in StoredValue(months(ofPeriod: a.small(0)) - months(ofPeriod: a.small(1)))
    },
    ofDate("timestamp", "m|h>m") { date, a in timestamp(date.timestamp + a.time(1)) },
    MySQLFunction("from_days", "i>d") { a in
      (366...3_652_424).contains(a.integer(0)) ? .integer(a.integer(0) - epochDay) : .null
    },
    MySQLFunction("makedate", "ii>d") { a in
      guard let first = MySQLMoment(year: a.small(0), month: 1, day: 1), (1...3_652_424).contains(a.small(1)) else {
        return .null
      }
      return .integer(first.days + a.integer(1) - 1)
    },
    MySQLFunction("sec_to_time", "n>h") { a in StoredValue(a.microseconds(0).map(MySQLTime.clamped)) },
    ofDate("convert_tz", "mtt>m") { date, a in
      guard let from = a.context.zone(mysqlName: a.text(1)), let to = a.context.zone(mysqlName: a.text(2)) else {
        return .null
      }
      return timestamp(to.wallClock(at: from.instant(wallClock: date.timestamp)))
    },
    MySQLFunction("_read_date", "tt>m") { a in timestamp(DateFormat(a.text(1)).read(a.text(0))?.timestamp) },
  ]

  /// The timestamp of a text with a date; nil for a time alone.
  private static func dated(_ text: String) -> Int64? {
    guard text.dropFirst().contains("-"), let date = MySQLMoment(text), !date.isZero else { return nil }
    return date.timestamp
  }

  private static func months(ofPeriod period: Int) -> Int {
    let year = period / 100
    return (year < 70 ? year + 2000 : year < 100 ? year + 1900 : year) * 12 + period % 100 - 1
  }

  private static let formerOthers: [MySQLFunction] = [
    bitwise("_<<") { $0 << $1 }, bitwise("_>>") { $0 >> $1 },
    MySQLFunction("find_in_set", "css>i") { a in
      let texts = a.collation.alike([a.text(1), a.text(2)])
      return StoredValue((TextFunctions.split(texts[1], ",").firstIndex(of: texts[0]) ?? -1) + 1)
    },
    MySQLFunction("interval", "ff*f>i", acceptsNull: true) { a in
      StoredValue(a[0].isNull ? -1 : a.values.indices.dropFirst().prefix { a.double($0) <= a.double(0) }.count)
    },
    MySQLFunction("format", "ni>t") { a in
      let number = a.decimal(0).rounded(toScale: min(38, max(0, a.small(1))))
      var digits = Array(number.absolute().text)
      for place in stride(from: (digits.firstIndex(of: ".") ?? digits.count) - 3, to: 0, by: -3) {
        digits.insert(",", at: place)
      }
      return .text((number.isNegative ? "-" : "") + digits)
    },
    MySQLFunction("bin", "n>t") { a in .text(String(a.bits(0), radix: 2)) },
    MySQLFunction("oct", "n>t") { a in .text(String(a.bits(0), radix: 8)) },
    MySQLFunction("conv", "tii>t") { a in
      let (from, to, text) = (abs(a.small(1)), abs(a.small(2)), a.text(0))
      guard (2...36).contains(from), (2...36).contains(to) else { return .null }
      var bits =
        UInt64("0" + text.drop { $0 == "-" }.prefix { Int(String($0), radix: from) != nil }, radix: from) ?? .max
      if text.first == "-" { bits = 0 &- bits }
      return .text(
        a.small(2) < 0
          ? String(Int64(bitPattern: bits), radix: to, uppercase: true) : String(bits, radix: to, uppercase: true))
    },
    MySQLFunction("crc32", "b>i") { a in
      var sum = UInt32.max
      for byte in a.bytes(0) {
        sum ^= UInt32(byte)
        for _ in 0..<8 { sum = sum & 1 == 0 ? sum >> 1 : sum >> 1 ^ 0xedb8_8320 }
      }
      return StoredValue(~sum)
    },
    MySQLFunction("inet_aton", "t>i") { a in
      let parts = a.text(0).split(separator: ".").map { UInt8($0) }
      return parts.count == 4 && !parts.contains(nil) ? StoredValue(parts.reduce(0) { $0 << 8 | Int($1 ?? 0) }) : .null
    },
    MySQLFunction("substring_index", "ssi>s") { a in
      guard !a.text(1).isEmpty else { return .text("") }
      let (parts, count) = (TextFunctions.split(a.text(0), a.text(1)), a.small(2))
      return .text((count < 0 ? parts.suffix(-count) : parts.prefix(count)).joined(separator: a.text(1)))
    },
    MySQLFunction("make_set", "ns*s>s", acceptsNull: true) { a in
      let bits = a.bits(0)
      return .text(
        a.values.dropFirst().enumerated().filter { bits >> $0.offset & 1 == 1 }.compactMap(\.element.textValue).joined(
          separator: ","))
    },
    MySQLFunction("locate", "css|i>i") { a in
      let texts = a.collation.alike([a.text(1), a.text(2)])
      let (skipped, text) = (a.small(3, or: 1) - 1, texts[1].unicodeScalars)
      guard (0...text.count).contains(skipped) else { return .integer(0) }
      let place = TextFunctions.position(of: texts[0], in: String(text.dropFirst(skipped)))
      return StoredValue(place == 0 ? 0 : place + skipped)
    },
    MySQLFunction("chr", "i*i>t") { a in
      StoredValue(scalars: a.values.indices.compactMap { Unicode.Scalar(a.small($0)) })
    },
    MySQLFunction("sha2", "bi>t") { a in
      let (bytes, bits) = (a.bytes(0), a.integer(1))
      guard [0, 224, 256, 384, 512].contains(bits) else { return .null }
      return .text(
        ByteaText.hexadecimal(
          bits > 256 ? Digest.sha512(bytes, is384: bits == 384) : Digest.sha256(bytes, is224: bits == 224)))
    },
  ]
}

extension DateFormat {
  package var hasDate: Bool { parts.contains { $0.isField && "YymcMbdeDj".contains($0.character) } }
  package var hasTime: Bool { parts.contains { $0.isField && "HkhIlisSf".contains($0.character) } }

  /// nil if the text does not have the format. A time alone is on 2000-01-01.
  fileprivate func read(_ text: String) -> MySQLMoment? {
    var rest = Array(text.lowercased().utf8)[...]
    var (year, month, day) = hasDate ? (0, 0, 0) : (2000, 1, 1)
    var (seconds, microseconds) = (0, Int64(0))
    for (letter, isField) in parts where letter != " " {
      rest = rest.drop { $0 == 0x20 }
      if rest.isEmpty { break }
      guard isField else {
        guard rest.starts(with: letter.lowercased().utf8) else { return nil }
        rest.removeFirst(letter.lowercased().utf8.count)
        continue
      }
      let isWord = "MbWap".contains(letter)
      let field =
        isWord
        ? rest.prefix { (0x61...0x7a).contains($0) }
        : rest.prefix(letter == "Y" ? 4 : letter == "f" ? 6 : 2).prefix(while: isDigit)
      guard !field.isEmpty else { return nil }
      rest = rest.dropFirst(field.count + (letter == "D" ? 2 : 0))
      let value = isWord ? 0 : Int(number(field))
      switch letter {
      case "Y", "y": year = field.count > 2 ? value : value + (value < 70 ? 2000 : 1900)
      case "m", "c": month = value
      case "M", "b": month = (Self.months.firstIndex { $0.lowercased().utf8.starts(with: field) } ?? -1) + 1
      case "d", "e", "D": day = value
      case "H", "k": seconds += value * 3600
      case "h", "I", "l": seconds += value % 12 * 3600
      case "p": if field.first == UInt8(ascii: "p") { seconds += 12 * 3600 }
      case "i" where value < 60: seconds += value * 60
      case "s" where value < 60, "S" where value < 60: seconds += value
      case "f": microseconds = fraction(field)
      case "W", "a", "w": break
      default: return nil
      }
    }
    return MySQLMoment(year: year, month: month, day: day, time: Int64(seconds) * MySQLMoment.second + microseconds)
  }
}
